// Owns the view of users and roles, and of the keys that each may read and write.
import type { Interval } from '../../server/console/api.ts';
import { END, prefixEnd } from '../../server/console/intervals.ts';
import { showKey } from '../binary.ts';
import { Problem, Table } from '../parts/display.tsx';
import { linkTo, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

interface Account {
  readonly kind: 'user' | 'role';
  readonly name: string;
}

export function Access({ params, session }: ViewProps) {
  const { data, error } = useApi('accounts', {});
  const kind = params.role === undefined ? 'user' : 'role';
  const name = params[kind] ?? session.user;
  const list = (listed: Account['kind'], names: readonly string[] = []) => (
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
      <Problem error={error} />
      <div class="split">
        <div class="card">
          <h2>{t.users}</h2>
          {list('user', data?.users)}
          <h2>{t.roles}</h2>
          {list('role', data?.roles)}
        </div>
        <section class="card" aria-label={t.details} tabIndex={0}>
          {name ? (
            <Permissions key={kind + name} kind={kind} name={name} />
          ) : (
            <p class="empty">{t.selectAccount}</p>
          )}
        </section>
      </div>
    </>
  );
}

function Permissions({ kind, name }: Account) {
  const { data, error } = useApi(kind, { name });
  if (data === undefined) return <Problem error={error} />;
  const rows = (['read', 'write'] as const).flatMap((permission) =>
    data[permission].map((interval) => {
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
    <>
      <h2>
        {t[kind]} {name}
      </h2>
      {'roles' in data && (
        <div class="bar">
          <small>{t.roles}</small>
          {data.roles.map((role) => (
            <a key={role} class="badge info" href={linkTo('access', { role })}>
              {role}
            </a>
          ))}
        </div>
      )}
      <Table head={[t.permission, t.scope, t.keys]} empty={t.noPermissions}>
        {rows}
      </Table>
    </>
  );
}

function describe({ begin, end }: Interval): [scope: string, keys: string] {
  if (begin <= '\0' && end === END) return [t.allKeys, '*'];
  if (end === `${begin}\0`) return [t.key, showKey(begin)];
  if (end === prefixEnd(begin)) return [t.prefix, showKey(begin)];
  return [t.range, `[${showKey(begin)}, ${end === END ? '∞' : showKey(end)})`];
}
