// Drafts spec.options from the source's settings, and names each setting that it leaves out. Pure.

import { ETCD_FLAGS } from '../api/gen/etcd-flags.ts';
import { EXTRA_ARG_LENGTH_MAX } from '../api/limits.ts';
import type { Json } from '../kube/decode.ts';
import { type Drafting, lose } from './drafting.ts';
import { fateOf } from './takeover-settings.ts';

export const JWT_FOLDER = '/etc/etcd-jwt';

export function optionsOf(drafting: Drafting, volumeSize: string): Json {
  const { settings, notes } = drafting;
  const known = (flag: string): string | undefined =>
    settings.isUnknown(flag) ? undefined : settings.get(flag);
  const number = (flag: string): number | undefined =>
    Number(known(flag)) > 0 ? Number(known(flag)) : undefined;
  const milliseconds = (flag: string): string | undefined => number(flag)?.toString().concat('ms');
  const retention = known('auto-compaction-retention');
  const level = known('log-level')?.replace(/^(panic|fatal)$/, 'error');
  const hasNoQuota = Number(known('quota-backend-bytes')) < 0;
  if (hasNoQuota) {
    notes.push(
      `The source has no quota, but an EtcdCluster needs one. It is set to the size of the volumes, ${volumeSize}; raise both if the database may grow beyond that.`,
    );
  }
  return {
    quotaBackendBytes: hasNoQuota ? volumeSize : number('quota-backend-bytes')?.toString(),
    autoCompactionMode: retention && (known('auto-compaction-mode') ?? 'periodic'),
    autoCompactionRetention: retention,
    heartbeatInterval: milliseconds('heartbeat-interval'),
    electionTimeout: milliseconds('election-timeout'),
    maxRequestBytes: number('max-request-bytes'),
    logLevel: level === 'info' ? undefined : level,
    extraArgs: [...carry(drafting), ...tokenArgs(drafting)],
  };
}

/** Returns the arguments for the new members. */
function carry(drafting: Drafting): readonly string[] {
  const { settings, notes } = drafting;
  const args: string[] = [];
  const gates: string[] = [];
  const harmless: string[] = [];
  const foreign: string[] = [];
  for (const name of settings.unread) lose(drafting, name, 'the settings in it could not be read');
  for (const name of settings.names) {
    const fate = fateOf(name);
    const drop = (why: string): void => {
      if (fate?.isRestriction) lose(drafting, name, why);
      else notes.push(`Not carried over: ${name} (${why}).`);
    };
    const arg = argumentOf(name, settings.get(name) ?? '');
    if (fate === undefined) foreign.push(name);
    else if (fate.kind === 'harmless') harmless.push(name);
    else if (fate.kind === 'dropped') drop(fate.advice);
    else if (fate.kind === 'managed' || name === 'root-password') continue;
    else if (settings.isUnknown(name)) drop('its value is known only inside the Pod');
    else if (fate.kind === 'gate') gates.push(`${fate.gate}=${settings.isOn(name)}`);
    else if (name === 'feature-gates') gates.push(settings.get(name) ?? '');
    else if (fate.kind === 'field') continue;
    else if (arg.length > EXTRA_ARG_LENGTH_MAX) drop('too long for extraArgs; use spec.pod.env');
    else args.push(arg);
  }
  if (harmless.length > 0)
    notes.push(`Not carried over, with no effect on clients: ${harmless.join(', ')}.`);
  if (foreign.length > 0)
    notes.push(`Not carried over, as they are no settings of etcd: ${foreign.join(', ')}.`);
  return gates.length === 0 ? args : [...args, `--feature-gates=${gates.join(',')}`];
}

function argumentOf(name: string, value: string): string {
  // A configuration file gives durations in nanoseconds.
  const isDuration = ETCD_FLAGS.some(([flag, shape]) => flag === name && shape === 'duration');
  return `--${name}=${value}${isDuration && /^\d+$/.test(value) ? 'ns' : ''}`;
}

function tokenArgs({ name, settings, notes, copies }: Drafting): readonly string[] {
  const token = settings.get('auth-token');
  if (token?.startsWith('jwt') !== true || settings.isUnknown('auth-token')) return [];
  const moved = token.replace(
    /(priv-key|pub-key)=([^,]+)/g,
    (whole, option: string, path: string) => {
      const origin = settings.secretAt(path);
      if (origin === undefined) {
        notes.push(`Mount the JWT key ${path} with spec.pod.volumes and volumeMounts.`);
        return whole;
      }
      copies.set(`${name}-jwt`, { ...copies.get(`${name}-jwt`), [option]: origin });
      return `${option}=${JWT_FOLDER}/${option}`;
    },
  );
  return [`--auth-token=${moved}`];
}
