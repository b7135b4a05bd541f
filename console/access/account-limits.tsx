// Shows and edits the limits of a user or a role.
import type { JSX } from 'preact';
import type { Limits } from '../../server/console/api.ts';
import { showNumber } from '../format.ts';
import { Facts } from '../parts/display.tsx';
import { t } from '../texts/language.ts';
import type { Account, Editing } from './accounts.tsx';
import { Action, LimitField, limitOf } from './action.tsx';
import { change } from './changes.ts';

const NAMES = ['requestsPerSecond', 'bytesPerSecond', 'watchers', 'leases'] as const;

export function LimitFacts({ limits }: { limits: Limits }): JSX.Element {
  const facts = NAMES.map((name) => [
    t[name],
    limits[name] === 0 ? t.noLimit : showNumber(limits[name]),
  ]);
  return <Facts facts={Object.fromEntries(facts)} />;
}

export function SetLimits({
  kind,
  name,
  limits,
  onDone,
}: Account & Editing & { limits: Limits }): JSX.Element {
  const save = async (field: (name: string) => string): Promise<void> =>
    change('tenants/limits', {
      [kind]: name,
      ...Object.fromEntries(NAMES.map((limit) => [limit, limitOf(t[limit], field(limit)) ?? 0])),
    });
  return (
    <Action label={t.setLimits} subject={name} act={save} onDone={onDone}>
      {NAMES.map((limit) => (
        <LimitField key={limit} label={t[limit]} name={limit} value={limits[limit]} />
      ))}
      <small>{t.amountHint}</small>
    </Action>
  );
}
