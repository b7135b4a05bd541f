// Parses the report that the agent writes when it has stored a backup. A Pod can say anything, so
// each field is checked.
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
>;

export interface AgentEnd {
  readonly isSuccess: boolean;
  /** The result, or why there is none. */
  readonly report: string;
}

/**
 * Undefined while the agent runs. Its container is judged, not its Pod: an injected sidecar may run
 * on, or fail when it is stopped.
 */
export function agentEnd({ status }: Pod): AgentEnd | undefined {
  const { phase, agentExitCode, report, problem } = status ?? {};
  if (agentExitCode === undefined && phase !== 'Succeeded' && phase !== 'Failed') return undefined;
  const isSuccess = agentExitCode === undefined ? phase === 'Succeeded' : agentExitCode === 0;
  return { isSuccess, report: report || (problem ?? 'it failed') };
}

/** Undefined for anything else. */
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
    // Members are called by their own names.
    member: /^https?:\/\/([-a-z0-9]{1,63})\./.exec(word('endpoint', /./))?.[1] ?? '',
    version: word('version', /^\d[-.\w+]{0,63}$/),
  };
  const isWhole = Object.values(report).every((value) => value !== '' && value !== -1);
  return isWhole ? report : undefined;
}

/** What can be read of a text that should be a JSON object. */
export function parseRecord(text: string): ReadonlyMap<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    return new Map(Object.entries(typeof value === 'object' && value !== null ? value : {}));
  } catch {
    return new Map();
  }
}
