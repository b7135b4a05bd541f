// The table of slow suites. `npm run test:slow`, .ci/run and the table in README.md follow from it.

/** The steps that do not always run are divided into this many parts, each within the budget. */
export const CI_PARTS = 17;
/** The time for those steps in one run. The others take about 28 minutes, and a run ends at 84. */
export const BUDGET_MINUTES = 20;

export interface Suite {
  readonly about: string;
  /** A TypeScript file below test/, or another command. The user's arguments follow it. */
  readonly run: string | readonly string[];
  /** Its README, below test/. */
  readonly page?: string;
  /** What is built first. Default: `programs`. */
  readonly needs?: 'nothing' | 'programs' | 'image';
  readonly steps: readonly Step[];
}

/** One run of a suite in CI. Steps run in the order of the table. */
export interface Step {
  /** Default: the name of the suite. */
  readonly name?: string;
  /** `full` means only with CI_FULL=1. */
  readonly parts: 'always' | 'full' | readonly number[];
  /** The time limit. */
  readonly minutes: number;
  /** An estimate for two cores, which a step with numbered parts needs. A run prints the times. */
  readonly usualMinutes?: number;
  /** Shell words, in which `$seed` is the commit's seed. */
  readonly args?: string;
  readonly env?: string;
  /** It is left out when this step runs, which includes its checks. */
  readonly within?: string;
  /** `busy` ignores the clock and may run beside downloads; `aside` runs beside the next step. */
  readonly mode?: 'busy' | 'aside';
}

const ALWAYS = { parts: 'always', mode: 'busy' } as const;
const SEEDED = 'SEED=$seed';
const SIM = '--seeds $seed-$((seed + 999)) --repeat-every 5';

export const SUITES: Readonly<Record<string, Suite>> = {
  long: {
    about: 'the files named `*.slow.test.ts`: operator histories, planted faults, charts',
    run: 'long.ts',
    needs: 'nothing',
    steps: [{ ...ALWAYS, minutes: 35 }],
  },
  properties: {
    about: 'the property tests, with a new seed',
    run: ['test/support/fresh-properties.sh'],
    needs: 'nothing',
    steps: [{ ...ALWAYS, minutes: 10, env: SEEDED }],
  },
  histories: {
    about: 'five new seeds of every simulator',
    run: ['test/support/fresh-histories.sh'],
    needs: 'nothing',
    steps: [{ ...ALWAYS, minutes: 15, env: SEEDED }],
  },
  image: {
    about: 'the programs of the container image',
    run: 'image/run.ts',
    needs: 'image',
    steps: [{ parts: 'always', minutes: 8 }],
  },
  addon: {
    about: "the store's tests on an addon that is compiled with our patches",
    run: 'addon.ts',
    needs: 'nothing',
    steps: [{ ...ALWAYS, minutes: 25, args: '--if-changed' }],
  },
  smoke: {
    about: 'the server on another Node.js, given as a path or a version',
    run: 'robustness/smoke.ts',
    steps: [{ ...ALWAYS, name: 'node-newest', minutes: 5, args: 'latest' }],
  },
  package: {
    about: 'the npm package, installed in three ways outside the checkout',
    run: 'package/run.ts',
    steps: [{ parts: [1], minutes: 15, usualMinutes: 5 }],
  },
  testing: {
    about: '`etcd-ts/testing` in test runners, and on Node.js, Bun and Deno',
    run: 'server/testing/run.ts',
    steps: [{ parts: [1], minutes: 8, usualMinutes: 3 }],
  },
  installs: {
    about: 'an installation from Git with npm 10 to 12, pnpm and Yarn',
    run: 'package/from-git.ts',
    needs: 'nothing',
    steps: [{ parts: [15], minutes: 20, usualMinutes: 5 }],
  },
  sim: {
    about: 'simulated clusters under faults',
    run: 'sim/main.ts',
    page: 'sim/README.md',
    needs: 'nothing',
    steps: [
      ...['archive', 'quotas', 'users', 'priorities'].map((feature) => ({
        name: `sim-${feature}`,
        parts: [4],
        minutes: 3,
        usualMinutes: 1.5,
        args: `${SIM} --ticks 600 --minutes 1 --${feature}`,
      })),
      {
        parts: [3],
        minutes: 8,
        usualMinutes: 5,
        args: `${SIM} --ticks 1000 --minutes 4`,
        mode: 'aside',
      },
    ],
  },
  crash: {
    about: 'one member that is killed and damaged',
    run: 'robustness/crash.ts',
    page: 'robustness/README.md',
    steps: [
      {
        parts: [3],
        minutes: 15,
        usualMinutes: 6,
        env: `${SEEDED} CRASH_ROUNDS=\${CRASH_ROUNDS:-10}`,
      },
      {
        ...{ name: 'crash-short', parts: 'always', minutes: 5, within: 'crash' },
        ...{ env: `${SEEDED} CRASH_ROUNDS=5`, args: 'kills' },
      },
    ],
  },
  power: {
    about: 'power cuts on ext4 and XFS, under members and tools; needs root',
    run: 'power/run.ts',
    page: 'power/README.md',
    steps: [
      { parts: [5], minutes: 15, usualMinutes: 8, env: `${SEEDED} POWER_CUTS=150` },
      {
        ...{ name: 'power-short', parts: 'always', minutes: 6, within: 'power' },
        ...{ env: `${SEEDED} POWER_CUTS=10`, args: 'short' },
      },
    ],
  },
  robustness: {
    about: 'the recorded history of a cluster under faults',
    run: 'robustness/robustness.ts',
    page: 'robustness/README.md',
    steps: [
      { parts: [6], minutes: 8, usualMinutes: 3, env: SEEDED, args: '--seconds 100' },
      {
        ...{ name: 'robustness-short', parts: 'always', minutes: 5, within: 'robustness' },
        ...{ env: SEEDED, args: '--short --seconds 20' },
      },
    ],
  },
  cost: {
    about: 'requests that could stall a member',
    run: 'robustness/cost.ts',
    page: 'robustness/README.md',
    steps: [{ parts: [4], minutes: 15, usualMinutes: 4, args: '--requests 30' }],
  },
  soak: {
    about: 'memory and disk use under a steady load',
    run: ['node', 'dist/bench/soak.js'],
    steps: [{ parts: [6], minutes: 8, usualMinutes: 4, args: '--minutes 3 --rate 2000' }],
  },
  age: {
    about: "a cluster with a year's files and counters, and leaks in each program",
    run: 'age/run.ts',
    page: 'age/README.md',
    steps: [
      {
        name: 'age-short',
        parts: [16],
        minutes: 12,
        usualMinutes: 2,
        within: 'age',
        args: '--short old member proxy',
      },
      { parts: 'full', minutes: 45 },
    ],
  },
  client: {
    about: 'the client while its endpoints are killed',
    run: 'client/kills/run.ts',
    steps: [{ parts: [6], minutes: 8, usualMinutes: 3 }],
  },
  memory: {
    about: 'members in cgroups of 256 MiB, with 1 GiB of data and all features; needs root',
    run: 'robustness/memory/run.ts',
    steps: [
      { parts: [9], minutes: 20, usualMinutes: 12 },
      { name: 'memory-pods', parts: [15], minutes: 15, usualMinutes: 5, args: '--only pods' },
      { name: 'memory-three', parts: [5], minutes: 20, usualMinutes: 12, args: '--members 3' },
      {
        name: 'memory-lists',
        parts: [9],
        minutes: 10,
        usualMinutes: 4,
        args: "--only 'eight|tools' --minutes 0 --store-mib 128",
      },
    ],
  },
  cluster: {
    about: "clusters of processes, also with Debian's etcd",
    run: 'cluster/run.ts',
    page: 'cluster/README.md',
    steps: [
      { name: 'swap', parts: [2, 6, 7, 8], minutes: 10, usualMinutes: 4, args: 'swap bulk' },
      { parts: [7], minutes: 20, usualMinutes: 14 },
    ],
  },
  samples: {
    about: "each sample's volume and quota, overwritten and filled to the brim; needs root",
    run: 'samples/run.ts',
    steps: [{ parts: 'full', minutes: 60, args: '--volume-mib=2048' }],
  },
  faults: {
    about: 'the same faults on this build, the previous release and Go etcd; needs root',
    run: 'faults/run.ts',
    page: 'faults/README.md',
    steps: [{ parts: 'full', minutes: 50 }],
  },
  manual: {
    about: "the manual's commands as printed, on machines made of namespaces; needs root",
    run: 'docs/run.ts',
    page: 'docs/README.md',
    steps: [
      {
        ...{ name: 'manual-short', parts: [2, 11, 12], minutes: 15, usualMinutes: 5 },
        args: 'upgrade point-in-time members tour users audit',
      },
      { parts: [8], minutes: 30, usualMinutes: 14 },
    ],
  },
  kubernetes: {
    about: 'the operator on a real API server, and on real kubelets with the image',
    run: 'kubernetes/run.ts',
    page: 'kubernetes/README.md',
    steps: [
      {
        ...{ name: 'shipped', parts: [1, 3, 4, 15], minutes: 25, usualMinutes: 8, within: 'nodes' },
        args: 'nodes shipped',
      },
      { name: 'nodes', parts: [10], minutes: 45, usualMinutes: 20, args: 'nodes' },
      {
        ...{ name: 'procedures', parts: [17], minutes: 35, usualMinutes: 8, within: 'nodes' },
        args: 'nodes some-procedures',
      },
      { name: 'stories', parts: [11], minutes: 25, usualMinutes: 12, args: 'loopback-stories' },
      { name: 'scenarios', parts: [12], minutes: 30, usualMinutes: 12, args: 'loopback-scenarios' },
    ],
  },
  transcripts: {
    about: "the output of our server and tools beside etcd's",
    run: 'compat/transcripts.ts',
    page: 'compat/README.md',
    steps: [{ parts: [13], minutes: 20, usualMinutes: 8 }],
  },
  console: {
    about: 'the console in Chromium, with an accessibility audit',
    run: 'console/run.ts',
    steps: [{ parts: [13], minutes: 8, usualMinutes: 4 }],
  },
  site: {
    about: "the manual's site in Chromium: links, sidebar and search",
    run: 'site/run.ts',
    needs: 'nothing',
    steps: [{ parts: [13], minutes: 12, usualMinutes: 1 }],
  },
  'on-call': {
    about: 'alerts under a real Prometheus, metrics, and staged incidents; needs root',
    run: 'on-call/run.ts',
    page: 'on-call/README.md',
    steps: [
      { parts: [17], minutes: 20, usualMinutes: 10 },
      { ...ALWAYS, name: 'alert-rules', minutes: 8, within: 'on-call', args: 'rules' },
    ],
  },
  buckets: {
    about: 'the tests of object stores on MinIO and Azurite, in place of the mock',
    run: [
      ...['env', 'TEST_S3=minio', 'TEST_AZURE=azurite', 'npx', 'vitest', 'run'],
      ...['test/lib/bucket/buckets.', 'test/lib/bucket/azure.', 'test/ctl/backup.'],
    ],
    needs: 'nothing',
    steps: [{ parts: [13], minutes: 5, usualMinutes: 3 }],
  },
  clientv3: {
    about: "etcd's Go client against our server",
    run: 'compat/clientv3.ts',
    page: 'compat/README.md',
    steps: [{ parts: [14], minutes: 20, usualMinutes: 5 }],
  },
  e2e: {
    about: "etcd's end-to-end tests against our server",
    run: 'compat/e2e.ts',
    page: 'compat/README.md',
    steps: [{ parts: [14], minutes: 30, usualMinutes: 14 }],
  },
  integration: {
    about: "etcd's integration tests against our server, with Debian's etcd as the control",
    run: 'compat/integration.ts',
    page: 'compat/README.md',
    steps: [
      { parts: [16], minutes: 30, usualMinutes: 15 },
      { name: 'integration-proxy', parts: [2], minutes: 15, usualMinutes: 5, args: '--proxy all' },
      { name: 'integration-control', parts: 'full', minutes: 30, args: '--control' },
    ],
  },
  kind: {
    about: 'the Dockerfile, the kind scripts, kubeadm and the systemd unit',
    run: 'kind/run.ts',
    page: 'kind/README.md',
    steps: [{ parts: 'full', minutes: 90 }],
  },
};
