// Parses the report that the agent writes when it has stored or restored a backup. A Pod's output
// is untrusted, so each field is validated.

import { archiveMomentName } from '../../../lib/base/archive-moment.ts';
import { USED_VOLUME } from '../../../lib/base/used-volume.ts';
import type { EtcdBackupStatus } from '../../api/gen/etcd-backup.ts';
import type { Pod } from '../../api/kube-objects.ts';

type Report = Required<
  Pick<
    EtcdBackupStatus,
    | 'file'
    | 'sizeBytes'
    | 'sha256'
    | 'revision'
    | 'raftIndex'
    | 'hash'
    | 'clusterID'
    | 'member'
    | 'version'
  >
> &
  Pick<EtcdBackupStatus, 'recipients'>;

export interface AgentEnd {
  readonly isSuccess: boolean;
  /** The result, or why there is none. */
  readonly report: string;
}

/**
 * Undefined while the agent runs. Checks the container rather than the Pod, because an injected
 * sidecar may keep running, or fail when it is stopped.
 */
export function agentEnd({ status }: Pod): AgentEnd | undefined {
  const { phase, agentExitCode, report, problem } = status ?? {};
  if (agentExitCode === undefined && phase !== 'Succeeded' && phase !== 'Failed') return undefined;
  const isSuccess = agentExitCode === undefined ? phase === 'Succeeded' : agentExitCode === 0;
  return { isSuccess, report: report || (problem ?? 'it failed') };
}

/** Returns undefined unless the text is a complete, valid report. */
export function readReport(text: string): Report | undefined {
  const said = parseRecord(text);
  const word = (key: string, pattern: RegExp): string => {
    const value = said.get(key);
    return typeof value === 'string' && pattern.test(value) ? value : '';
  };
  const count = (key: string): number => {
    const value = said.get(key);
    return Number.isSafeInteger(value) ? Number(value) : -1;
  };
  const report = {
    file: word('name', /^[-\w./]{1,1024}$/),
    sizeBytes: count('sizeBytes'),
    sha256: word('sha256', /^[0-9a-f]{64}$/),
    revision: count('revision'),
    raftIndex: count('raftIndex'),
    hash: count('hash'),
    clusterID: word('clusterID', /^[0-9a-f]{1,16}$/),
    // The endpoint's host name starts with the member name.
    member: /^https?:\/\/([-a-z0-9]{1,63})\./.exec(word('endpoint', /./))?.[1] ?? '',
    version: word('version', /^\d[-.\w+]{0,63}$/),
  };
  const isWhole = Object.values(report).every((value) => value !== '' && value !== -1);
  const named = said.get('recipients');
  const recipients = (Array.isArray(named) ? named : [])
    .map(String)
    .filter((name) => /^age1\w{58}$/.test(name));
  return isWhole ? { ...report, ...(recipients.length > 0 && { recipients }) } : undefined;
}

/** Parses a JSON object. Invalid JSON yields an empty map. */
export function parseRecord(text: string): ReadonlyMap<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    return new Map(Object.entries(typeof value === 'object' && value !== null ? value : {}));
  } catch {
    return new Map();
  }
}

export interface Restored {
  readonly file: string;
  readonly revision: number;
  readonly hash: number;
}

/** The report of the restore container; undefined until it has succeeded. */
export function restoredBy({ status }: Pod): Restored | undefined {
  const said = parseRecord(status?.report ?? '');
  const [file, revision, hash] = ['name', 'revision', 'hash'].map((key) => said.get(key));
  if (typeof file !== 'string' || typeof revision !== 'number') return undefined;
  return typeof hash === 'number' ? { file, revision, hash } : undefined;
}

/** An exit code proves nothing: the report has to name the source that was asked for. */
export function whyUnproven(
  restored: Restored | undefined,
  { file, toTime }: { readonly file?: string; readonly toTime?: string },
): string | undefined {
  if (restored === undefined) return 'the restore reported no source, revision and hash';
  const wanted = toTime === undefined ? file : archiveMomentName(toTime);
  return restored.file === wanted ? undefined : `${USED_VOLUME}, not ${wanted}`;
}
