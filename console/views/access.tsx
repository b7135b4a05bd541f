// The view of users and roles, with their permissions and limits.
import type { JSX } from 'preact';
import type { Permissions } from '../../server/console/api.ts';
import { LimitFacts, SetLimits } from '../access/account-limits.tsx';
import { type Account, AddAccount, DeleteAccount, UserActions } from '../access/accounts.tsx';
import { GrantPermission, Grants } from '../access/grants.tsx';
import { describe } from '../access/ranges.ts';
import { Table } from '../parts/display.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { linkTo, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

export function Access({ params, session, mayEdit: isSwitchedOn }: ViewProps) {
  const query = useApi('accounts', {});
  const { data, reload } = query;
  const mayEdit = isSwitchedOn && session.isAdmin;
  const kind = params.role === undefined ? 'user' : 'role';
  const name = params[kind] ?? session.user;
  const list = (listed: Account['kind'], names: readonly string[]) => (
    <ul>
      {names.map((one) => (
        <li key={one}>
          <a
            class="choice"
            href={linkTo('access', { [listed]: one })}
            aria-current={listed === kind && one === name}
          >
            {one}
          </a>
        </li>
      ))}
    </ul>
  );
  return (
    <>
      {session.user === '' && <p class="problem info">{t.authDisabled}</p>}
      {isSwitchedOn && !mayEdit && <p class="problem info">{t.needsRoot}</p>}
      <div class="split">
        <div class="card">
          <Loaded query={query}>
            {({ users, roles }) => (
              <>
                <h2>{t.users}</h2>
                {list('user', users)}
                {mayEdit && <AddAccount kind="user" onDone={reload} />}
                <h2>{t.roles}</h2>
                {list('role', roles)}
                {mayEdit && <AddAccount kind="role" onDone={reload} />}
              </>
            )}
          </Loaded>
        </div>
        <section class="card" aria-label={t.details} tabIndex={0}>
          {name ? (
            <Details
              key={kind + name}
              mayEdit={mayEdit}
              allRoles={data?.roles ?? []}
              isAuthEnabled={session.user !== ''}
              onDeleted={reload}
              kind={kind}
              name={name}
            />
          ) : (
            <p class="empty">{t.selectAccount}</p>
          )}
        </section>
      </div>
    </>
  );
}

interface DetailProps extends Account {
  readonly mayEdit: boolean;
  readonly allRoles: readonly string[];
  readonly isAuthEnabled: boolean;
  readonly onDeleted: () => void;
}

function Details({
  kind,
  name,
  mayEdit,
  allRoles,
  isAuthEnabled,
  onDeleted,
}: DetailProps): JSX.Element {
  const query = useApi(kind, { name });
  const { data, reload } = query;
  if (data === undefined) return <Loaded query={query} />;
  const isUser = 'roles' in data;
  const isRoot = isUser ? data.roles.includes('root') : name === 'root';
  const editsGrants = mayEdit && !isUser && !isRoot;
  return (
    <>
      <h2>
        {t[kind]} {name}
      </h2>
      {mayEdit && (
        <div class="bar">
          {isUser && (
            <UserActions
              name={name}
              roles={data.roles}
              allRoles={allRoles}
              hasPassword={data.hasPassword}
              isAuthEnabled={isAuthEnabled}
              onDone={reload}
            />
          )}
          {editsGrants && <GrantPermission role={name} onDone={reload} />}
          {!isRoot && <SetLimits kind={kind} name={name} limits={data.limits} onDone={reload} />}
          <DeleteAccount
            kind={kind}
            name={name}
            users={isUser ? [] : data.users}
            isAuthEnabled={isAuthEnabled}
            onDone={onDeleted}
          />
        </div>
      )}
      {isUser && (
        <div class="bar">
          <small>{t.roles}</small>
          {data.roles.map((role) => (
            <a key={role} class="badge info" href={linkTo('access', { role })}>
              {role}
            </a>
          ))}
        </div>
      )}
      {editsGrants ? (
        <Grants role={name} grants={data.grants} onDone={reload} />
      ) : (
        <PermissionTable permissions={data} />
      )}
      <LimitFacts limits={isUser ? data.effectiveLimits : data.limits} />
    </>
  );
}

function PermissionTable({ permissions }: { permissions: Permissions }): JSX.Element {
  const rows = (['read', 'write'] as const).flatMap((permission) =>
    permissions[permission].map((interval) => {
      const [scope, keys] = describe(interval);
      return (
        <tr key={permission + keys}>
          <td>{t[permission]}</td>
          <td>{scope}</td>
          <td>
            <code>{keys}</code>
          </td>
        </tr>
      );
    }),
  );
  return (
    <Table head={[t.permission, t.scope, t.keys]} empty={t.noPermissions}>
      {rows}
    </Table>
  );
}
