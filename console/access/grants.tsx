// Lists a role's permissions as they were granted, and grants and revokes them.
import type { JSX } from 'preact';
import { grantSteps } from '../../lib/base/grant-steps.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Grant } from '../../server/console/api.ts';
import { END, prefixEnd } from '../../server/console/intervals.ts';
import { parseKey } from '../binary.ts';
import { Table } from '../parts/display.tsx';
import { Field } from '../parts/fields.tsx';
import { ask } from '../requests.ts';
import { t } from '../texts/language.ts';
import type { Editing } from './accounts.tsx';
import { Action } from './action.tsx';
import { change } from './changes.ts';
import { describe } from './ranges.ts';

/** Indexed by etcd's permission type. */
const TYPES = ['read', 'write', 'readAndWrite'] as const;

interface Props extends Editing {
  readonly role: string;
  readonly grants: readonly Grant[];
}

export function Grants({ role, grants, onDone }: Props): JSX.Element {
  return (
    <Table head={[t.permission, t.scope, t.keys, t.actions]} empty={t.noPermissions}>
      {grants.map(({ key, rangeEnd, permType }) => {
        const end = rangeEnd === '\0' ? END : rangeEnd || `${key}\0`;
        const [scope, keys] = describe({ begin: key, end });
        const request = { role, key: btoa(key), range_end: btoa(rangeEnd) };
        return (
          <tr key={JSON.stringify(request)}>
            <td>{t[TYPES[permType] ?? 'none']}</td>
            <td>{scope}</td>
            <td>
              <code>{keys}</code>
            </td>
            <td>
              <Action
                label={t.revoke}
                verb={t.revoke}
                subject={`${scope} ${keys}`}
                act={() => change('auth/role/revoke', request)}
                onDone={onDone}
              />
            </td>
          </tr>
        );
      })}
    </Table>
  );
}

export function GrantPermission({ role, onDone }: Omit<Props, 'grants'>): JSX.Element {
  const grant = (field: (name: string) => string): Promise<void> => {
    const key = parseKey(field('key'));
    const end = field('isPrefix') === '' ? '' : prefixEnd(key);
    return setGrant(role, {
      key,
      rangeEnd: end === END ? '\0' : end,
      permType: Number(field('type')),
    });
  };
  return (
    <Action label={t.grantPermission} subject={role} act={grant} onDone={onDone}>
      <Field label={t.permission}>
        <select name="type">
          {TYPES.map((type, i) => (
            <option key={type} value={i}>
              {t[type]}
            </option>
          ))}
        </select>
      </Field>
      <Field label={t.key}>
        <input name="key" required spellcheck={false} />
      </Field>
      <label class="check">
        <input name="isPrefix" type="checkbox" defaultChecked /> {t.asPrefix}
      </label>
    </Action>
  );
}

async function setGrant(role: string, wanted: Grant): Promise<void> {
  const steps = grantSteps((await ask('role', { name: role })).grants, wanted);
  for (const [done, { action, key, rangeEnd, permType }] of steps.entries()) {
    const range = { key: btoa(key), range_end: btoa(rangeEnd) };
    const request =
      action === 'revoke' ? { role, ...range } : { name: role, perm: { ...range, permType } };
    try {
      await change(`auth/role/${action}`, request);
    } catch (cause) {
      throw done === 0 ? cause : new Error(t.grantStopped(messageOf(cause)), { cause });
    }
  }
}
