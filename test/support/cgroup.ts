// A memory cgroup for one member, inside the limits that the test itself has. Needs root, or a
// delegated part of the hierarchy.

import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { memoryCgroups } from '../../server/host/memory-limit.ts';

export class Cgroup {
  /** Runs the command that follows inside the cgroup. */
  readonly prefix: readonly string[];
  readonly #path: string;
  readonly #isV1: boolean;

  /** The limit is on the parent of the process's cgroup, as that of a Pod or a systemd slice is. */
  constructor(name: string, limitBytes: number) {
    const parent = memoryCgroups().find(canHaveChildren);
    if (parent === undefined) throw new Error('this system has no memory controller');
    this.#path = join(parent, `etcd-ts-${process.pid}-${name}`);
    mkdirSync(join(this.#path, 'member'), { recursive: true });
    this.#isV1 = existsSync(join(this.#path, 'memory.limit_in_bytes'));
    writeFileSync(this.#file('memory.limit_in_bytes', 'memory.max'), String(limitBytes));
    // Version 1 counts sockets apart, and only if the process's own cgroup has a limit for them.
    const sockets = join(this.#path, 'member/memory.kmem.tcp.limit_in_bytes');
    if (existsSync(sockets)) writeFileSync(sockets, String(limitBytes));
    const swap = this.#file('memory.swappiness', 'memory.swap.max');
    if (existsSync(swap)) writeFileSync(swap, '0');
    this.prefix = ['sh', '-c', 'echo $$ > "$0" && exec "$@"', `${this.#path}/member/cgroup.procs`];
  }

  /** Repeats the limit on the process's own cgroup, as in a container. V8 reads only that one. */
  limitContainer(): void {
    const limit = this.#isV1 ? 'memory.limit_in_bytes' : 'memory.max';
    if (!this.#isV1) writeFileSync(join(this.#path, 'cgroup.subtree_control'), '+memory');
    writeFileSync(join(this.#path, 'member', limit), readFileSync(join(this.#path, limit)));
  }

  /** With the buffers of sockets, but without the page cache, which the kernel reclaims. */
  get usedBytes(): number {
    const stat = join(this.#path, 'memory.stat');
    return countIn(stat, this.#isV1 ? 'total_rss' : 'anon') + this.socketBytes;
  }

  get socketBytes(): number {
    if (!this.#isV1) return countIn(join(this.#path, 'memory.stat'), 'sock');
    return Number(readFileSync(join(this.#path, 'memory.kmem.tcp.usage_in_bytes'), 'utf8'));
  }

  get oomKills(): number {
    return countIn(this.#file('member/memory.oom_control', 'memory.events'), 'oom_kill');
  }

  remove(): void {
    rmdirSync(join(this.#path, 'member'));
    rmdirSync(this.#path);
  }

  #file(v1: string, v2: string): string {
    return join(this.#path, this.#isV1 ? v1 : v2);
  }
}

function canHaveChildren(path: string): boolean {
  const control = join(path, 'cgroup.subtree_control');
  return !existsSync(control) || readFileSync(control, 'utf8').includes('memory');
}

function countIn(file: string, name: string): number {
  const [, count] = new RegExp(`^${name} (\\d+)`, 'm').exec(readFileSync(file, 'utf8')) ?? [];
  if (count === undefined) throw new Error(`${file} lacks ${name}`);
  return Number(count);
}
