// Shows and edits the quotas of prefixes.
import type { JSX } from 'preact';
import type { QuotaRow } from '../../server/console/api.ts';
import { fullness } from '../../server/console/fullness.ts';
import { parseKey, showKey } from '../binary.ts';
import { showNumber, showSize } from '../format.ts';
import { TOP_ROWS_MAX } from '../limits.ts';
import { Share, Table } from '../parts/display.tsx';
import { Field } from '../parts/fields.tsx';
import { ask } from '../requests.ts';
import { t } from '../texts/language.ts';
import type { Editing } from './accounts.tsx';
import { Action, LimitField, limitOf } from './action.tsx';
import { change } from './changes.ts';

interface Props extends Editing {
  readonly quotas: readonly QuotaRow[];
  readonly mayEdit: boolean;
}

export function Quotas({ quotas, mayEdit, onDone }: Props): JSX.Element {
  const fullest = [...quotas].sort((a, b) => fullness(b) - fullness(a)).slice(0, TOP_ROWS_MAX);
  return (
    <section class="card" aria-label={t.quotas}>
      <div class="bar">
        <h2 class="grow">{t.quotas}</h2>
        {mayEdit && <SetQuota onDone={onDone} />}
      </div>
      <Table
        head={[t.prefix, t.keys, t.size, t.share, ...(mayEdit ? [t.actions] : [])]}
        empty={t.none}
      >
        {fullest.map((row) => (
          <tr key={row.prefix}>
            <td>
              <code>{showKey(row.prefix)}</code>
            </td>
            <td>{ofLimit(row.usedKeys, row.maxKeys, showNumber)}</td>
            <td>{ofLimit(row.usedBytes, row.maxBytes, showSize)}</td>
            <td>
              <Share part={fullness(row)} whole={1} />
            </td>
            {mayEdit && (
              <td>
                <SetQuota quota={row} onDone={onDone} />{' '}
                <Action
                  label={t.removeQuota}
                  verb={t.removeQuota}
                  subject={showKey(row.prefix)}
                  act={() => change('tenants/quota', { prefix: btoa(row.prefix) })}
                  onDone={onDone}
                />
              </td>
            )}
          </tr>
        ))}
      </Table>
    </section>
  );
}

export function showUsage({ prefix, usedKeys, maxKeys, usedBytes, maxBytes }: QuotaRow): string {
  return `${showKey(prefix)} · ${t.keys} ${ofLimit(usedKeys, maxKeys, showNumber)} · ${t.size} ${ofLimit(usedBytes, maxBytes, showSize)}`;
}

function SetQuota({ quota, onDone }: Editing & { quota?: QuotaRow }): JSX.Element {
  const save = async (field: (name: string) => string): Promise<void> => {
    const prefix = quota?.prefix ?? parseKey(field('prefix'));
    const [keys, bytes] = [limitOf(t.maxKeys, field('keys')), limitOf(t.maxBytes, field('bytes'))];
    if (!keys && !bytes) throw new Error(t.emptyQuota);
    // Only the dialog of an existing quota shows its maximums, so only there may one be cleared.
    const kept = quota
      ? undefined
      : (await ask('tenants', {})).quotas.find((row) => row.prefix === prefix);
    await change('tenants/quota', {
      prefix: btoa(prefix),
      maxKeys: keys ?? kept?.maxKeys ?? 0,
      maxBytes: bytes ?? kept?.maxBytes ?? 0,
    });
  };
  const title = quota ? { label: t.edit, subject: showKey(quota.prefix) } : { label: t.setQuota };
  return (
    <Action {...title} act={save} onDone={onDone}>
      {quota === undefined && (
        <Field label={t.prefix}>
          <input name="prefix" required spellcheck={false} />
        </Field>
      )}
      <LimitField label={t.maxKeys} name="keys" value={quota?.maxKeys ?? 0} />
      <LimitField label={t.maxBytes} name="bytes" value={quota?.maxBytes ?? 0} />
      <small>
        {t.amountHint} {quota === undefined && t.keepsMaximum}
      </small>
    </Action>
  );
}

function ofLimit(used: number, limit: number, show: (value: number) => string): string {
  return limit === 0 ? show(used) : `${show(used)} / ${show(limit)}`;
}
