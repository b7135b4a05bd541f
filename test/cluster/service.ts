// Follows the manual as an administrator does: install as a service, back up and restore, upgrade,
// roll back, and swap back to Go etcd. The commands come from the pages. Three machines are three
// folders with ports of this one, and systemctl.sh stands in for systemd. Both sides of the upgrade
// are the checked-out commit; test/release has the data of earlier releases.
import { match, ok, strictEqual } from 'node:assert';
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../kubernetes/until.ts';
import { freePorts } from '../support/free-ports.ts';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import { debianEtcd } from './test-cluster.ts';

const MACHINES = [1, 2, 3];
const FOLDERS = ['opt', 'usr/local/bin', 'etc/systemd/system', 'etc/default', 'var/lib'];
const COMMAND_MS = 600_000;

export async function runService(tally: Tally): Promise<void> {
  await tally.tell('the manual, from the installation to the way back', async (steps) => {
    const site = new Site(await freePorts(MACHINES.length * 2));
    try {
      for (const step of [install, restore, upgrade, swapBack]) {
        if (!(await steps.run(`service: ${step.name}`, () => step(site).then(() => '')))) break;
      }
    } finally {
      await site.onAll('systemctl kill etcd');
      rmSync(site.folder, { recursive: true, force: true });
    }
  });
}

async function install(site: Site): Promise<void> {
  const installing = block('install', 'git clone');
  match(await site.on(1, installing), /etcd-ts Version/);
  await site.share('etcd-ts');
  for (const n of [2, 3]) await site.on(n, installing.slice(installing.indexOf('ln -s')));
  const [preparing = '', starting = ''] = block('install', 'useradd').split(/^(?=systemctl)/m);
  await site.onAll(`cd /opt/etcd-ts\n${preparing}`);
  for (const n of MACHINES) {
    const file = join(site.root(n), 'etc/default/etcd');
    const settings = readFileSync(file, 'utf8').replace(',http://127.0.0.1:2379', '');
    writeFileSync(file, site.localized(n, forMember(n, settings)));
  }
  await site.onAll(starting);
  await site.on(1, 'etcdctl put greeting hello');
  await checkCluster(site);
}

async function restore(site: Site): Promise<void> {
  await site.on(1, `${block('backup', 'snapshot status')}etcdctl put greeting lost`);
  await site.onAll('systemctl stop etcd && rm -r /var/lib/etcd');
  for (const n of MACHINES) await site.on(n, forMember(n, block('backup', 'snapshot restore')));
  await site.onAll('systemctl start etcd');
  await checkCluster(site);
}

async function upgrade(site: Site): Promise<void> {
  await site.on(1, block('upgrade', 'git clone'));
  await site.share('etcd-ts.new');
  for (const aside of ['old', 'new']) {
    for (const n of MACHINES) {
      await site.on(n, block('upgrade', `mv /opt/etcd-ts /opt/etcd-ts.${aside}`));
      await checkCluster(site);
    }
  }
}

async function swapBack(site: Site): Promise<void> {
  const row = /^\| 3\.5 .*/m.exec(page('migrate'))?.[0] ?? '';
  const [to36 = '', flag = '', to35 = ''] = [...row.matchAll(/`(.*?)`/g)].map(([, text]) => text);
  const downgrade = async (command: string): Promise<void> => {
    // Refused until the leader has seen the last downgrade end.
    await until(command, () => site.on(1, command));
    const version = `"etcdcluster":"${command.split(' ').at(-1)}.0"`;
    await until(version, async () => {
      const answers = await site.onAll('curl -fsS "http://$ETCDCTL_ENDPOINTS/version"');
      return answers.every((answer) => answer.includes(version)) || undefined;
    });
  };
  await downgrade(to36);
  const variable = flag.replace('--', 'ETCD_').replaceAll('-', '_').replace(' ', '=').toUpperCase();
  for (const n of MACHINES)
    await site.on(n, `systemctl stop etcd\n${variable} systemctl start etcd`);
  await downgrade(to35);
  const go = `PROGRAM='${await debianEtcd()}' systemctl start etcd`;
  for (const n of MACHINES) await site.on(n, block('migrate', 'swap-back').replace('etcd ...', go));
  await checkCluster(site);
  const versions = await site.on(1, 'etcdctl endpoint status --cluster -w json');
  strictEqual(versions.match(/"version":"3\.5\./g)?.length, MACHINES.length);
}

async function checkCluster(site: Site): Promise<void> {
  for (const value of await site.onAll('etcdctl get greeting'))
    strictEqual(value, 'greeting\nhello\n');
  const printed = await site.on(1, block('upgrade', 'endpoint health'));
  strictEqual(printed.match(/is healthy/g)?.length, MACHINES.length, printed);
  const hashes = printed.match(/(?<=^http:\S+, )\d+/gm) ?? [];
  ok(hashes.length === MACHINES.length && new Set(hashes).size === 1, printed);
}

function page(name: string): string {
  return readFileSync(join(ROOT, `docs/${name}.md`), 'utf8');
}

/** The first shell block of the page that contains `words`. */
function block(name: string, words: string): string {
  const found = page(name)
    .match(/(?<=```sh\n)[^`]+/g)
    ?.find((text) => text.includes(words));
  ok(found !== undefined, `docs/${name}.md has no command with "${words}"`);
  return found;
}

/** Pages show the first member. It becomes member `n`, except in the list of all members. */
function forMember(n: number, text: string): string {
  return text
    .replace(/infra1(?!=)/g, `infra${n}`)
    .replace(/(?<!infra1=http:\/\/)10\.0\.0\.1:/g, `10.0.0.${n}:`);
}

class Site {
  readonly folder = mkdtempSync(join(tmpdir(), 'etcd-service-'));
  readonly #ports: readonly number[];

  constructor(ports: readonly number[]) {
    this.#ports = ports;
    for (const root of MACHINES.map((n) => this.root(n))) {
      for (const folder of FOLDERS) mkdirSync(join(root, folder), { recursive: true });
      symlinkSync(join(ROOT, 'test/cluster/systemctl.sh'), join(root, 'usr/local/bin/systemctl'));
      symlinkSync('/bin/true', join(root, 'usr/local/bin/useradd'));
    }
    // The checkout may belong to another user.
    writeFileSync(join(this.folder, 'gitconfig'), '[safe]\ndirectory = *\n');
  }

  root(n: number): string {
    return join(this.folder, `machine${n}`);
  }

  localized(n: number, text: string): string {
    return text
      .replace(/(?<=[ =])\/(?:opt|usr\/local|etc|var)\//g, (path) => this.root(n) + path)
      .replaceAll('/path/to/checkout', `'${ROOT}'`)
      .replace(
        /10\.0\.0\.(\d):(2379|2380)/g,
        (_, host, port) => `127.0.0.1:${this.#ports[2 * (host - 1) + (port - 2379)]}`,
      );
  }

  /** Returns both outputs. Any line that fails is an error, also in the middle of an `&&`. */
  async on(n: number, commands: string): Promise<string> {
    const env = {
      ...Object.fromEntries(
        Object.entries(process.env).filter(([name]) => !/^ETCD|^npm_config_local/.test(name)),
      ),
      MACHINE: this.root(n),
      PATH: `${this.root(n)}/usr/local/bin:${process.env['PATH']}`,
      GIT_CONFIG_GLOBAL: join(this.folder, 'gitconfig'),
      ETCDCTL_ENDPOINTS: this.localized(n, `10.0.0.${n}:2379`),
      ETCDCTL_DIAL_TIMEOUT: '1m',
      ETCDCTL_COMMAND_TIMEOUT: '1m',
    };
    const script = this.localized(n, commands).replaceAll(' && ', '\n');
    const options = { cwd: this.folder, env, timeout: COMMAND_MS };
    const { stdout, stderr } = await promisify(execFile)('sh', ['-ec', script], options);
    return stdout + stderr;
  }

  onAll(commands: string): Promise<string[]> {
    return Promise.all(MACHINES.map((n) => this.on(n, commands)));
  }

  /** Gives the other machines what the first one built in /opt. */
  async share(name: string): Promise<void> {
    for (const n of [2, 3]) await this.on(n, `cp -al '${this.root(1)}/opt/${name}' /opt/`);
  }
}
