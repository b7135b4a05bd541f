// Parses the operator's command line (--name=value or --name value) and the environment variables
// that its Pod sets. Unknown flags are refused.

import { readGoFlag } from '../../lib/base/go-flag.ts';
import { shorten } from '../../lib/base/message-of.ts';
import { flagHint } from '../../lib/base/nearest-word.ts';
import { lookAlikeFlag, pastedValueProblem } from '../../lib/base/pasted.ts';
import { RELEASE } from '../../lib/base/release.ts';
import { DEFAULTS } from '../api/defaults.ts';

export interface OperatorConfig {
  /** Undefined: every namespace. */
  readonly watchNamespace: string | undefined;
  readonly kubeconfig: string | undefined;
  readonly leaderElect: boolean;
  /** Where the Lease is; undefined: the operator's own namespace. */
  readonly leaderElectionNamespace: string | undefined;
  readonly probeAddress: Address;
  readonly metricsAddress: Address;
  /** The cluster DNS domain; if undefined, it is read from the Pod's resolver configuration. */
  readonly clusterDomain: string | undefined;
  /** Image with etcd-ts-backup, for the Pods of backups. */
  readonly agentImage: string;
  readonly workers: number;
  /** Clusters that roll at a time after an upgrade of the operator. */
  readonly maxConcurrentRolls: number;
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
}

/** Port 0 picks a free port, and undefined disables the listener. */
export interface Address {
  readonly host: string;
  readonly port: number | undefined;
}

export type ParseOutcome =
  | { readonly kind: 'run'; readonly config: OperatorConfig }
  | { readonly kind: 'exit'; readonly code: number; readonly text: string };

/** The member image contains all programs. */
const AGENT_IMAGE: string = `${DEFAULTS.repository}:v${RELEASE}`;

export const USAGE: string = `etcd-ts-operator: reconciles the EtcdClusters of a Kubernetes cluster.

  --watch-namespace NAME             watch only this namespace (WATCH_NAMESPACE; default: all)
  --kubeconfig FILE                  how to reach the API server (KUBECONFIG; default: the Pod's service account)
  --leader-elect=true|false          act only while holding the Lease etcd-ts-operator (default: true)
  --leader-election-namespace NAME   namespace of the Lease (POD_NAMESPACE; default: that of the service account)
  --health-probe-bind-address ADDR   /healthz and /readyz (default: :8081, 0 for none)
  --metrics-bind-address ADDR        /metrics (default: :8080, 0 for none)
  --cluster-domain NAME              cluster DNS domain, for certificates (default: as in /etc/resolv.conf)
  --agent-image IMAGE                image of the Pods that save and restore backups (AGENT_IMAGE; default: ${AGENT_IMAGE})
  --workers N                        clusters to reconcile concurrently (default: 4)
  --max-concurrent-rolls N           clusters that roll at a time after an operator upgrade (default: 1, 0 pauses these rolls)
  --log-level LEVEL                  debug, info, warn or error (default: info)
  --version                          print the version
`;

const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
const NAMES = [
  'watch-namespace',
  'kubeconfig',
  'leader-elect',
  'leader-election-namespace',
  'health-probe-bind-address',
  'metrics-bind-address',
  'cluster-domain',
  'agent-image',
  'workers',
  'max-concurrent-rolls',
  'log-level',
] as const;
type FlagName = (typeof NAMES)[number];

export function parseFlags(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): ParseOutcome {
  const given = new Map<FlagName, string>();
  let index = 0;
  while (index < args.length) {
    const text = args[index] ?? '';
    if (text === '--help' || text === '-h') return { kind: 'exit', code: 0, text: USAGE };
    if (text === '--version')
      return { kind: 'exit', code: 0, text: `etcd-ts Version: ${RELEASE}\n` };
    const pasted = lookAlikeFlag(text, (name) => NAMES.some((each) => each === name));
    if (pasted !== undefined) return refuse(pasted);
    const read = readGoFlag(args, index, (name) => name === 'leader-elect');
    const name = NAMES.find((each) => each === read?.name);
    if (read === undefined || name === undefined) {
      const hint = flagHint(read?.name ?? text, NAMES);
      return refuse(`unknown argument ${JSON.stringify(text)}${hint}`);
    }
    const { value } = read;
    index = read.next;
    if (value === undefined) return refuse(`--${name} needs a value`);
    const problem = pastedValueProblem(value, name === 'kubeconfig');
    if (problem !== undefined) return refuse(`the value of --${name} ${problem}`);
    given.set(name, value);
  }
  return build(given, environment);
}

function build(
  given: ReadonlyMap<FlagName, string>,
  environment: Readonly<Record<string, string | undefined>>,
): ParseOutcome {
  const text = (name: FlagName, variable?: string): string | undefined => {
    const value = given.get(name) ?? (variable === undefined ? undefined : environment[variable]);
    return value === '' ? undefined : value;
  };
  const probeAddress = parseAddress(text('health-probe-bind-address') ?? ':8081');
  const metricsAddress = parseAddress(text('metrics-bind-address') ?? ':8080');
  const workers = Number(text('workers') ?? 4);
  const maxConcurrentRolls = Number(text('max-concurrent-rolls') ?? 1);
  const logLevel = LOG_LEVELS.find((level) => level === (text('log-level') ?? 'info'));
  const leaderElect = text('leader-elect') ?? 'true';
  if (probeAddress === undefined)
    return refuse('--health-probe-bind-address must be host:port, :port or 0');
  if (metricsAddress === undefined)
    return refuse('--metrics-bind-address must be host:port, :port or 0');
  if (!Number.isInteger(workers) || workers < 1 || workers > 1000) {
    return refuse('--workers must be a number from 1 to 1000');
  }
  if (!Number.isInteger(maxConcurrentRolls) || maxConcurrentRolls < 0) {
    return refuse('--max-concurrent-rolls must be a whole number, 0 or more');
  }
  if (logLevel === undefined) return refuse(`--log-level must be one of ${LOG_LEVELS.join(', ')}`);
  if (leaderElect !== 'true' && leaderElect !== 'false') {
    return refuse('--leader-elect must be true or false');
  }
  return {
    kind: 'run',
    config: {
      watchNamespace: text('watch-namespace', 'WATCH_NAMESPACE'),
      kubeconfig: text('kubeconfig'),
      leaderElect: leaderElect === 'true',
      leaderElectionNamespace: text('leader-election-namespace', 'POD_NAMESPACE'),
      probeAddress,
      metricsAddress,
      clusterDomain: text('cluster-domain'),
      agentImage: text('agent-image', 'AGENT_IMAGE') ?? AGENT_IMAGE,
      workers,
      maxConcurrentRolls,
      logLevel,
    },
  };
}

/** ":8080", "127.0.0.1:8080", "[::1]:8080", or "0". */
function parseAddress(text: string): Address | undefined {
  if (text === '0') return { host: '', port: undefined };
  const match = /^(\[[0-9a-fA-F:]+\]|[^:[\]]*):(\d{1,5})$/.exec(text);
  const port = Number(match?.[2]);
  if (match === null || port > 65_535) return undefined;
  return { host: (match[1] ?? '').replace(/^\[|\]$/g, ''), port };
}

function refuse(problem: string): ParseOutcome {
  return { kind: 'exit', code: 2, text: `${shorten(problem)}\n\n${USAGE}` };
}
