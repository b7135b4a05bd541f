// Adds and deletes users and roles, and changes a user's password and roles.
import type { JSX } from 'preact';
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
    const [name, password] = [field('name').trim(), field('password')];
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

export function DeleteAccount({ kind, name, onDone }: Account & Editing): JSX.Element {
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
      onDone={onDone}
    />
  );
}

interface UserProps extends Editing {
  readonly name: string;
  readonly roles: readonly string[];
  readonly allRoles: readonly string[];
}

export function UserActions({ name, roles, allRoles, onDone }: UserProps): JSX.Element {
  const others = [...new Set([...allRoles, 'root'])].filter((role) => !roles.includes(role));
  const common = { subject: name, onDone };
  return (
    <>
      <Action
        {...common}
        label={t.changePassword}
        act={(field) => change('auth/user/changepw', { name, password: field('password') })}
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
      {roles.length > 0 && (
        <Action
          {...common}
          label={t.revokeRole}
          verb={t.revoke}
          act={(field) => change('auth/user/revoke', { name, role: field('role') })}
        >
          <RoleChoice roles={roles} />
        </Action>
      )}
    </>
  );
}

function Password({ isRequired }: { isRequired: boolean }): JSX.Element {
  return (
    <Field label={t.password}>
      <input name="password" type="password" required={isRequired} autocomplete="new-password" />
    </Field>
  );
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
