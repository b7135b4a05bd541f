// The network of the manual: machines at 10.0.0.N with their own /etc, /opt and /var, and no route
// to anywhere else. They share /mnt and root's home directory, which stands for copying files.
import { ok } from 'node:assert';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { dirname, join } from 'node:path';
import { Inconclusive } from '../support/failure.ts';
import { ROOT } from '../support/paths.ts';
import type { Block } from './blocks.ts';
import { Machine } from './machine.ts';

/** The test's own address. */
export const SWITCH = '10.0.0.254';

export interface Procedure {
  readonly name: string;
  /** It fails unless it has followed all of them. */
  readonly blocks: Readonly<Record<string, Block>>;
  /** It runs with TLS and users, and as NAME-plain without. */
  readonly isCluster?: true;
  /** Fetches or builds another program while there is a network. Returns the folder for `run`. */
  readonly prepare?: () => Promise<string>;
  readonly run: (site: Site, prepared: string) => Promise<void>;
}

export class Site {
  readonly folder: string;
  readonly home: string;
  readonly checkout: string;
  readonly isSecure: boolean;
  readonly environment: NodeJS.ProcessEnv;
  readonly followed: Set<Block> = new Set();
  readonly machines: Machine[] = [];

  constructor(folder: string, isSecure: boolean) {
    ok(Object.keys(networkInterfaces()).length === 0, 'a site needs namespaces of its own');
    this.folder = folder;
    this.isSecure = isSecure;
    this.home = join(folder, 'home');
    for (const name of ['home', 'home/bin', 'mnt']) mkdirSync(join(folder, name));
    this.checkout = this.share(ROOT, 'checkout');
    for (const name of ['bin/etcd', 'bin/etcdctl', 'docs'])
      symlinkSync(join(this.checkout, name), join(this.home, name));
    writeFileSync(join(this.home, '.gitconfig'), '[safe]\ndirectory = *\n');
    const node = this.share(dirname(dirname(process.execPath)), 'node');
    // The image's Node.js comes without npm.
    const npmBin = execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim();
    const npm = this.share(dirname(dirname(npmBin)), 'npm');
    this.environment = {
      HOME: this.home,
      PATH: `/usr/local/bin:${node}/bin:${npm}/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
      // A busy machine takes longer to check a password than etcdctl waits by default.
      ETCDCTL_DIAL_TIMEOUT: '1m',
    };
    execFileSync('ip', ['-batch', '-'], {
      input: `link set lo up\nlink add switch address 02:00:00:00:00:01 up type bridge\naddress add ${SWITCH}/24 dev switch\n`,
    });
  }

  /** A path to `source` for every machine and user, even if it is in a private home directory. */
  share(source: string, name: string): string {
    const path = join(this.folder, name);
    mkdirSync(path);
    execFileSync('mount', ['--rbind', source, path]);
    return path;
  }

  /** The manual says to write https:// with TLS. */
  withScheme(text: string): string {
    return this.isSecure ? text.replaceAll('http://', 'https://') : text;
  }

  async bareMachine(number: number): Promise<Machine> {
    const script = join(ROOT, 'test/docs/machine.sh');
    const child = spawn('unshare', ['--net', '--mount', 'bash', script, this.folder, `${number}`], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [said] = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    if (String(said) !== 'ready\n' || child.pid === undefined) {
      throw new Inconclusive(`machine ${number} cannot be set up`);
    }
    const machine = new Machine(this, number, child.pid);
    this.machines.push(machine);
    return machine;
  }

  /** A machine on which `build` is installed. */
  async machine(number: number, build: string = this.checkout): Promise<Machine> {
    const machine = await this.bareMachine(number);
    await machine.sh(
      `ln -s '${build}' /opt/etcd-ts; ln -s /opt/etcd-ts/bin/etcd{,ctl,utl} /usr/local/bin`,
    );
    return machine;
  }
}
