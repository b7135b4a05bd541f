// Adds and deletes users and roles, and changes a user's password and roles.
import type { JSX } from 'preact';
import { showNumber } from '../format.ts';
import { ROLE_USERS_MAX } from '../limits.ts';
import { Field } from '../parts/fields.tsx';
import { linkTo } from '../route.ts';
import { t } from '../texts/language.ts';
import { Action } from './action.tsx';
import { change } from './changes.ts';

export interface Account {
  readonly kind: 'user' | 'role';
  readonly name: string;
}

export interface Editing {
  readonly onDone: () => void;
}

export function AddAccount({ kind, onDone }: Pick<Account, 'kind'> & Editing): JSX.Element {
  const add = async (field: (name: string) => string): Promise<void> => {
    const [name, password] = [field('name').trim(), passwordOf(field)];
    const login = { password, options: { no_password: password === '' } };
    await change(`auth/${kind}/add`, { name, ...(kind === 'user' && login) });
    location.hash = linkTo('access', { [kind]: name });
  };
  return (
    <Action label={kind === 'user' ? t.addUser : t.addRole} act={add} onDone={onDone}>
      <Field label={t.accountName}>
        <input name="name" required autocomplete="off" spellcheck={false} />
      </Field>
      {kind === 'user' && (
        <>
          <Password isRequired={false} />
          <small>{t.noPasswordHint}</small>
        </>
      )}
    </Action>
  );
}

interface DeleteProps extends Account, Editing {
  /** Who loses the role. */
  readonly users: readonly string[];
  readonly isAuthEnabled: boolean;
}

export function DeleteAccount({
  kind,
  name,
  users,
  isAuthEnabled,
  onDone,
}: DeleteProps): JSX.Element {
  const more =
    users.length > ROLE_USERS_MAX ? [t.moreKeys(showNumber(users.length - ROLE_USERS_MAX))] : [];
  const losers = [...users.slice(0, ROLE_USERS_MAX), ...more].join(', ');
  const remove = async (): Promise<void> => {
    await change(`auth/${kind}/delete`, kind === 'user' ? { name } : { role: name });
    location.hash = linkTo('access', {});
  };
  return (
    <Action
      label={t.delete}
      verb={t.delete}
      subject={`${t[kind]} ${name}`}
      act={remove}
      refusal={isAuthEnabled && name === 'root' ? t.rootStays : undefined}
      onDone={onDone}
    >
      {kind === 'role' && <p>{losers === '' ? t.roleUnused : t.roleUsers(losers)}</p>}
    </Action>
  );
}

interface UserProps extends Editing {
  readonly name: string;
  readonly roles: readonly string[];
  readonly allRoles: readonly string[];
  readonly hasPassword: boolean;
  readonly isAuthEnabled: boolean;
}

export function UserActions({
  name,
  roles,
  allRoles,
  hasPassword,
  isAuthEnabled,
  onDone,
}: UserProps): JSX.Element {
  const revocable = roles.filter((role) => !(isAuthEnabled && name === 'root' && role === 'root'));
  const others = [...new Set([...allRoles, 'root'])].filter((role) => !roles.includes(role));
  const common = { subject: name, onDone };
  return (
    <>
      <Action
        {...common}
        label={t.changePassword}
        refusal={hasPassword ? undefined : t.hasNoPassword}
        act={async (field) => change('auth/user/changepw', { name, password: passwordOf(field) })}
      >
        <Password isRequired />
      </Action>
      {others.length > 0 && (
        <Action
          {...common}
          label={t.grantRole}
          act={(field) => change('auth/user/grant', { user: name, role: field('role') })}
        >
          <RoleChoice roles={others} />
        </Action>
      )}
      {revocable.length > 0 && (
        <Action
          {...common}
          label={t.revokeRole}
          verb={t.revoke}
          act={(field) => change('auth/user/revoke', { name, role: field('role') })}
        >
          <RoleChoice roles={revocable} />
        </Action>
      )}
    </>
  );
}

/** Asks twice, because a slip in root's password locks everybody out. */
function Password({ isRequired }: { isRequired: boolean }): JSX.Element {
  const input = { type: 'password', required: isRequired, autocomplete: 'new-password' } as const;
  return (
    <>
      <Field label={t.password}>
        <input name="password" {...input} />
      </Field>
      <Field label={t.repeatPassword}>
        <input name="repeated" {...input} />
      </Field>
    </>
  );
}

function passwordOf(field: (name: string) => string): string {
  if (field('password') !== field('repeated')) throw new Error(t.passwordsDiffer);
  return field('password');
}

/** Starts empty, so that nobody grants the root role by pressing Enter. */
function RoleChoice({ roles }: { roles: readonly string[] }): JSX.Element {
  return (
    <Field label={t.role}>
      <select name="role" required>
        {['', ...roles].map((role) => (
          <option key={role} value={role}>
            {role}
          </option>
        ))}
      </select>
    </Field>
  );
}
