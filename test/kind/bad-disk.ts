// The reactions to a bad disk that depend on how a member is packaged and supervised: both need the
// native module koffi, one executes the program again, and one runs in a worker thread.
import assert from 'node:assert/strict';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { check } from './check.ts';
import { sh } from './shell.ts';

export const FAULT_MOUNT = '-v "$PWD/test/kind/inside:/inside:ro"';
export const FAULT_SETTINGS: readonly string[] = [
  'NODE_OPTIONS=--require=/inside/block-loop.cjs',
  'ETCD_DISK_STALL_TIMEOUT=10s',
];

/** Compression leaves it as it is. */
const VALUE = 'q7Zk2Xw9Lp4Vb8Rt';

/** One of three members. */
export interface Supervised {
  readonly container: string;
  restart(): Promise<unknown>;
  log(): Promise<string>;
  /** Its process ID and state, as the supervisor sees them. */
  state(): Promise<string>;
  /** Of the last failure, if there was one. */
  exitCode(): Promise<string | undefined>;
}

export async function checkBadDisk(tally: Tally, member: Supervised): Promise<void> {
  const exec = (command: string) => sh(`docker exec ${member.container} ${command}`);
  const read = () => until('a read', () => exec('etcdctl get cold --print-value-only'));

  await check(tally, 'a damaged store is repaired in the same process', async () => {
    await until('a write', () => exec(`etcdctl put cold ${VALUE}`));
    // A start turns RocksDB's log into tables.
    await member.restart();
    await read();
    const before = await member.state();
    await exec(`node /inside/flip-bit.cjs ${VALUE}`);
    await assert.rejects(exec('etcdctl scrub'));
    await until('the repair', async () => (await member.log()).includes('repaired the store from'));
    assert.equal(await read(), VALUE);
    assert.equal(await member.state(), before);
  });

  await check(tally, 'the watchdog thread ends a blocked member with code 1', async () => {
    await exec(`node -e 'fs.writeFileSync("/var/lib/etcd/block", "")'`);
    assert.equal(await until('the exit', () => member.exitCode()), '1');
    assert.match(await member.log(), /watchdog-worker.*longer than --disk-stall-timeout/);
  });
}
