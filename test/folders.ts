// The table from a folder to the steps of suites.ts that check it. choose-steps.ts applies it.

export interface Folder {
  /** These get their time before the others. Keep them short: see `chooseSteps`. */
  readonly first?: readonly string[];
  readonly steps: readonly string[];
}

const SIMS = ['sim-archive', 'sim-quotas', 'sim-users', 'sim-priorities'];
const MEMORY = ['memory', 'memory-lists', 'memory-pods', 'memory-three'];
const COMPAT = ['transcripts', 'clientv3', 'e2e', 'integration'];
const KUBERNETES = ['shipped', 'nodes', 'stories', 'scenarios'];

const CONSENSUS: Folder = {
  first: ['sim'],
  steps: [...SIMS, 'cluster', 'swap', 'robustness', 'integration'],
};
const STATE: Folder = { first: ['sim'], steps: [...SIMS, 'robustness', 'cost', ...COMPAT] };
const PROTOCOL: Folder = { steps: [...COMPAT, 'cost', 'memory', 'memory-lists', 'soak'] };
const MEMBER: Folder = { steps: ['cluster', 'swap', 'crash', 'manual-short', ...COMPAT] };
const INSTALLED: Folder = { steps: ['shipped', 'stories'] };
const PACKAGED: Folder = { steps: ['package', 'installs'] };

/** A changed file belongs to the longest path here that is the file or one of its folders. */
export const FOLDERS: Readonly<Record<string, Folder>> = {
  server: MEMBER,
  'server/raft': CONSENSUS,
  'server/node': CONSENSUS,
  'server/cluster': CONSENSUS,
  'server/member': { first: ['sim'], steps: [...SIMS, ...MEMBER.steps, 'robustness'] },
  'server/apply': STATE,
  'server/mvcc': STATE,
  'server/lease': STATE,
  'server/auth': STATE,
  'server/alarm': STATE,
  'server/storage': {
    steps: ['crash', 'power', 'swap', 'soak', 'age-short', 'cluster', ...MEMORY],
  },
  'server/repair': { steps: ['cluster', 'crash'] },
  'server/archive': {
    steps: ['sim-archive', 'age-short', 'cluster', 'manual-short', 'memory', 'shipped'],
  },
  'server/rpc': PROTOCOL,
  'server/http': PROTOCOL,
  'server/http2': PROTOCOL,
  'server/listen': PROTOCOL,
  'server/proxy': { steps: [...MEMBER.steps, 'age-short', 'integration-proxy'] },
  'server/console': { steps: ['console', 'on-call'] },
  'server/testing': { steps: ['testing', 'package'] },
  'server/embed': { steps: ['testing', 'package'] },
  lib: { steps: ['robustness', 'crash', 'power', 'memory', 'transcripts'] },
  'lib/proto': PROTOCOL,
  'lib/bucket': { steps: ['buckets', 'memory-lists', 'shipped'] },
  'lib/age': { steps: ['buckets', 'memory-lists', 'shipped'] },
  client: { steps: ['client', 'age-short', 'package', 'testing'] },
  ctl: { steps: ['transcripts', 'e2e', 'manual-short', 'buckets', 'memory-lists'] },
  console: { steps: ['console'] },
  operator: { first: ['procedures'], steps: KUBERNETES },
  charts: INSTALLED,
  manifests: INSTALLED,
  scripts: PACKAGED,
  'scripts/charts': { steps: ['on-call'] },
  bin: PACKAGED,
  'package.json': PACKAGED,
  'package-lock.json': PACKAGED,
  'scripts/site': { steps: ['site'] },
  docs: { steps: ['site', 'manual', 'manual-short'] },
  'docs/operator': INSTALLED,
  'test/sim': { first: ['sim'], steps: SIMS },
  'test/cluster': { steps: ['cluster', 'swap'] },
  'test/robustness': { steps: ['robustness', 'crash', 'cost'] },
  'test/robustness/memory': { steps: MEMORY },
  'test/age': { steps: ['age-short'] },
  'test/on-call': { steps: ['on-call'] },
  'test/power': { steps: ['power'] },
  'test/compat': { steps: COMPAT },
  'test/console': { steps: ['console'] },
  'test/site': { steps: ['site'] },
  'test/docs': { steps: ['manual', 'manual-short'] },
  'test/kubernetes': { steps: ['procedures', ...KUBERNETES] },
  'test/package': PACKAGED,
};
