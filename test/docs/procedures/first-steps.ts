// Installing from a checkout, and the pages that need only one member.
import { match, strictEqual } from 'node:assert';
import { mustRun } from '../../support/run.ts';
import { until } from '../../support/until.ts';
import { block } from '../blocks.ts';
import type { Fill, Machine } from '../machine.ts';
import type { Procedure, Site } from '../site.ts';

const HOUR = 'docs/zh-CN/first-hour.md';
const INSTALL = {
  install: block('docs/install.md', 'git clone'),
  beside: block('docs/upgrade.md', 'git clone'),
  start: block('README.md', 'npm start'),
  withFlags: block('README.zh-CN.md', 'npm start --'),
  cluster: block('README.md', 'npm run cluster'),
  use: block(HOUR, 'put greeting'),
};
const TOUR = {
  englishStart: block('README.md', 'put greeting hello'),
  english: block('README.md', 'put greeting hi'),
  chineseStart: block('README.zh-CN.md', 'put greeting hello'),
  chinese: block('README.zh-CN.md', 'put greeting hi'),
  leases: block(HOUR, 'lease grant'),
  elect: block(HOUR, 'etcdctl elect'),
  backup: block(HOUR, 'snapshot save'),
  console: block('docs/console.md', '--listen-console-urls'),
  v2: block('docs/v2-api.md', '--enable-v2'),
};
const LEASE: Fill = { '694d...': (output) => /lease (\w+) granted/.exec(output)?.[1] ?? '' };

export const FIRST_STEPS: readonly Procedure[] = [
  { name: 'tour', blocks: TOUR, run: tour },
  { name: 'install', blocks: INSTALL, prepare: () => npmSetting('cache'), run: install },
];

async function npmSetting(name: string): Promise<string> {
  return (await mustRun('npm', ['config', 'get', name])).trim();
}

/** It clones the last commit. Packages come from the cache that `npm ci` has filled. */
async function install(site: Site, cache: string): Promise<void> {
  const machine = await site.bareMachine(1);
  await machine.sh(`export npm_config_cache='${cache}' npm_config_offline=true`);
  // The cache is keyed by URL.
  site.environment['npm_config_registry'] = await npmSetting('registry');
  const from = { '/path/to/checkout': site.checkout };
  await machine.follow(INSTALL.install, /etcd-ts Version/, from);
  await machine.follow(
    INSTALL.beside,
    () => machine.sh('/opt/etcd-ts.new/bin/etcd --version'),
    from,
  );
  const serves = (name: RegExp, directory: string) => async (): Promise<void> => {
    await until(`${name} serves`, async () => name.test(await machine.sh('etcdctl member list')));
    await machine.follow(INSTALL.use, /greeting\nhello\n.*started/s);
    await machine.sh(`test -d ${directory}/member; systemctl stop etcd`);
  };
  await machine.follow(INSTALL.start, serves(/default/, 'default.etcd'));
  await machine.follow(INSTALL.withFlags, serves(/infra0/, '/var/lib/etcd'));
  await machine.follow(INSTALL.cluster, serves(/(?:, started.*){3}/s, 'infra3.etcd'));
}

/** Repeats `command` until a background command has printed `pattern`. */
function shows(machine: Machine, command: string, pattern: RegExp): Promise<unknown> {
  return until(`${pattern} is printed`, async () =>
    pattern.test(await machine.sh(`${command} >/dev/null; cat /run/jobs.log`)),
  );
}

async function tour(site: Site): Promise<void> {
  const [english, chinese, v2] = await Promise.all([1, 2, 3].map((n) => site.machine(n)));
  await english.follow(TOUR.console, async () =>
    match(await english.sh('curl -fsS http://localhost:2390'), /<html/),
  );
  await chinese.type('etcd --data-dir /var/lib/etcd');
  for (const [machine, start, commands] of [
    [english, TOUR.englishStart, TOUR.english],
    [chinese, TOUR.chineseStart, TOUR.chinese],
  ] as const) {
    await machine.follow(start, /^OK\ngreeting\nhello\n$/);
    await machine.follow(
      commands,
      /^OK\ngreeting\nhello\ngreeting\nhi\n.*Snapshot saved.*"health":"true"/s,
      LEASE,
    );
  }
  strictEqual(await english.sh("etcdctl get --prefix '' --print-value-only"), 'bar\nho\nyes\n');
  for (const machine of [english, chinese])
    await shows(machine, 'etcdctl put greeting again', /PUT\ngreeting\nagain/);

  await chinese.follow(TOUR.leases, /10\.0\.0\.7:80\n.*attached keys\(\[services/s, LEASE);
  await shows(chinese, 'etcdctl put services/web/b b', /keepalived.*PUT\nservices\/web\/b/s);
  await chinese.follow(TOUR.elect, /^done/m);
  await shows(chinese, 'true', /scheduler\/\w+\nnode-1/);
  await chinese.follow(TOUR.backup, async () => {
    await chinese.sh('systemctl kill etcd');
    await chinese.type('etcd --data-dir restored.etcd');
    strictEqual(await chinese.sh('etcdctl get greeting'), 'greeting\nagain\n');
  });

  await v2.sh('cd /var/lib');
  await v2.follow(TOUR.v2, /"value":"Hello world".*^\/message$/ms);
  await shows(v2, 'ETCDCTL_API=2 etcdctl set /message next', /"value":"next"/);
}
