// The settings that etcd 3.5 and 3.6 have and 3.7 does not, under every name they had. They are
// accepted as flags, variables and keys of a file, and translated with one warning each, so that a
// member starts with the settings that kubeadm, Talos or RKE2 wrote for the older release.
import { must } from '../../lib/base/assert.ts';
import { GATE_FLAGS, GRADUATED_FLAGS } from '../../lib/base/experimental-flags.ts';
import { ConfigError, type LogNote, warnNote } from './config-error.ts';
import type { FlagKind } from './flag-table.ts';
import { FLAGS, type Flag, type FlagValue } from './flag-values.ts';

const EXPERIMENTAL = 'experimental-';

/** Current flags that used to have the "experimental-" prefix. */
const RENAMED: readonly string[] = [
  'backend-bbolt-freelist-type',
  'max-learners',
  ...GRADUATED_FLAGS,
];

/** Maps old names to current names. */
const REPLACEMENTS: ReadonlyMap<string, string> = new Map([
  ...RENAMED.map((name) => [`${EXPERIMENTAL}${name}`, name] as const),
  // etcd: the key of the file is spelled differently from the flag.
  ['experimental-snapshot-catch-up-entries', 'snapshot-catchup-entries'],
]);

/**
 * Removed features and their replacements. Ignoring an enabled one would make the member start its
 * own cluster or serve different keys.
 */
const REMOVED: ReadonlyMap<string, string> = new Map([
  ['discovery', 'list the members with --initial-cluster'],
  ['proxy', 'start `etcd grpc-proxy` or `etcd gateway` instead'],
  ['experimental-enable-v2v3', 'read these keys with the v3 API'],
]);

/** Values that disable a removed feature. */
const OFF: ReadonlySet<FlagValue> = new Set(['', 'off', 'false']);

/** Settings of the removed features. */
const UNUSED: readonly string[] = [
  'discovery-proxy',
  ...['failure-wait', 'refresh-interval', 'dial-timeout', 'write-timeout', 'read-timeout'].map(
    (name) => `proxy-${name}`,
  ),
];

/** Every name that a member reads. */
export const ACCEPTED_FLAGS: ReadonlyMap<string, Flag> = new Map([
  ...FLAGS,
  ...[...REPLACEMENTS].map(([old, name]) => oldFlag(old, must(FLAGS.get(name), name).kind)),
  ...[...GATE_FLAGS.keys()].map((old) => oldFlag(old, 'bool')),
  ...[...REMOVED.keys(), ...UNUSED].map((old) => oldFlag(old, 'string')),
]);

function oldFlag(name: string, kind: FlagKind): readonly [string, Flag] {
  return [name, { name, kind, defaultText: '', usage: '', options: { hidden: true } }];
}

/**
 * Translates settings to their current names, which take precedence if both are given. `show`
 * formats a name as the user wrote it. Throws ConfigError if a removed feature is enabled.
 */
export function translateOldFlags(
  given: ReadonlyMap<string, FlagValue>,
  show: (name: string) => string,
  notes: LogNote[],
): ReadonlyMap<string, FlagValue> {
  const values = new Map([...given].filter(([name]) => FLAGS.has(name)));
  for (const [old, value] of given) {
    if (FLAGS.has(old)) continue;
    const advice = REMOVED.get(old);
    if (advice !== undefined && !OFF.has(value)) {
      throw new ConfigError(`${show(old)} was removed from etcd: ${advice}`);
    }
    const taken = takeOver(values, old, value);
    const message =
      taken === undefined
        ? `${show(old)} was removed from etcd and has no effect`
        : `${show(old)} is deprecated${taken.isOverridden ? ', and overridden by' : '; use'} ${taken.replacement}`;
    notes.push(warnNote(message, { 'flag-name': old }));
  }
  return values;
}

/** The given old setting from which `name` has its value. */
export function oldNameOf(name: string, given: ReadonlyMap<string, FlagValue>): string {
  const isSource = (old: string): boolean =>
    REPLACEMENTS.get(old) === name || (name === 'feature-gates' && GATE_FLAGS.has(old));
  return [...given.keys()].find(isSource) ?? name;
}

function takeOver(
  values: Map<string, FlagValue>,
  old: string,
  value: FlagValue,
): { readonly replacement: string; readonly isOverridden: boolean } | undefined {
  const name = REPLACEMENTS.get(old);
  if (name !== undefined) {
    const isOverridden = values.has(name);
    if (!isOverridden) values.set(name, value);
    return { replacement: `--${name}`, isOverridden };
  }
  const gate = GATE_FLAGS.get(old);
  if (gate === undefined) return undefined;
  const gates = String(values.get('feature-gates') ?? '');
  const named = gates.split(',').findLast((part) => part.split('=')[0]?.trim() === gate);
  const setting = `${gate}=${value}`;
  if (named === undefined) values.set('feature-gates', `${setting},${gates}`);
  return { replacement: `--feature-gates=${named ?? setting}`, isOverridden: named !== undefined };
}
