// Runs a program without root's power over files, so that modes and owners apply to it.
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from './paths.ts';

const DROP = '-dac_override,-dac_read_search';
const SETPRIV = ['setpriv', `--bounding-set=${DROP}`, `--inh-caps=${DROP}`];

/** The checkout may be below a closed home directory, so it is mounted here for the program. */
const MOUNT_POINT = join(tmpdir(), 'etcd-ts-open-checkout');

export function runUnprivileged(
  command: readonly string[],
  cwd?: string,
): SpawnSyncReturns<string> {
  const [program, ...args] = process.getuid?.() === 0 ? withoutPowers(command) : command;
  return spawnSync(program, args, { cwd, encoding: 'utf8', timeout: 120_000 });
}

function withoutPowers(command: readonly string[]): readonly string[] {
  const [setpriv, ...flags] = SETPRIV;
  if (spawnSync(setpriv, [...flags, 'ls', ROOT]).status === 0) return [...SETPRIV, ...command];
  mkdirSync(MOUNT_POINT, { recursive: true });
  const mount = ['sh', '-c', 'mount --rbind "$0" "$1" && shift && exec "$@"', ROOT, MOUNT_POINT];
  const moved = command.map((word) => word.replace(ROOT, MOUNT_POINT));
  return ['unshare', '--mount', ...mount, ...SETPRIV, ...moved];
}

export const CAN_RUN_UNPRIVILEGED: boolean = runUnprivileged(['true']).status === 0;
