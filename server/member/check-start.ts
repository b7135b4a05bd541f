// The refusals that depend on what a member's disk and its archive hold. They come before a start
// changes anything, and `etcdutl check` runs them too. A directory that cannot be read passes here,
// because the start has the better message for it.

import { existsSync, statSync } from 'node:fs';
import type { Logger } from '../../lib/base/logger.ts';
import type { RootPassword, ServerConfig } from '../config/config.ts';
import { StartError } from '../host/start-error.ts';
import { readRootPassword, STAYS_OPEN } from './boot/root-password.ts';
import { isFounding } from './boot/stored-history.ts';
import { type Openness, readOpenness } from './boot/stored-users.ts';

const BITNAMI_DATA_DIR = '/bitnami/etcd/data';

/** Throws StartError. */
export async function checkStart(config: ServerConfig, logger: Logger): Promise<void> {
  if ((await checkBitnamiSettings(config)) === 'open') throw new StartError(STAYS_OPEN);
  await checkArchiveOf(config, logger);
}

/** Throws StartError. Undefined unless the member has data and ETCD_ROOT_PASSWORD. */
export async function checkBitnamiSettings(
  config: ServerConfig,
  bitnamiDir: string = BITNAMI_DATA_DIR,
): Promise<Openness | undefined> {
  await refuseMisnamedPassword(config);
  const { rootPassword, expectsSnapshot = false, dataDir, name } = config;
  const missesData = dataDir === `${name}.etcd` && existsSync(`${bitnamiDir}/member`);
  if (rootPassword === undefined && !expectsSnapshot && !missesData) return undefined;
  if (!(await isFounding(config).catch(() => false))) {
    return rootPassword && (await readOpenness(config).catch(() => undefined));
  }
  if (missesData) {
    throw new StartError(
      `${bitnamiDir} has the data of a member, and this one would start empty in ${dataDir}: set ETCD_DATA_DIR=${bitnamiDir}`,
    );
  }
  if (expectsSnapshot) {
    throw new StartError(
      `ETCD_START_FROM_SNAPSHOT is set, but ${dataDir} has no data, and a member does not restore by itself: ` +
        `run "etcdutl snapshot restore FILE --bump-revision auto --mark-compacted --data-dir ${dataDir}" first (docs/restore.md), or remove the variable to start empty`,
    );
  }
  if (rootPassword !== undefined && !isPipe(rootPassword)) readRootPassword(config, rootPassword);
  return undefined;
}

/** Where authentication is on, the variable belongs to the script that enabled it. */
async function refuseMisnamedPassword(config: ServerConfig): Promise<void> {
  const name = config.misnamedPassword;
  if (name === undefined) return;
  if (await isFounding(config).catch(() => false)) {
    throw new StartError(
      `${name} is not a setting, so the new cluster would be open to anyone: set ETCD_ROOT_PASSWORD, or ALLOW_NONE_AUTHENTICATION=yes if a script enables authentication after the start`,
    );
  }
  const openness = await readOpenness(config).catch(() => undefined);
  if (openness !== 'open' && openness !== 'maybe-open') return;
  throw new StartError(
    `${name} is not a setting, and authentication is off: start without the variable or with ALLOW_NONE_AUTHENTICATION=yes, and to close the cluster run "etcdctl user add root" and "etcdctl auth enable"`,
  );
}

/** Throws StartError. */
export async function checkArchiveOf(config: ServerConfig, logger: Logger): Promise<void> {
  if (config.archive === undefined) return;
  const { checkArchive } = await import('./duties/check-archive.ts');
  await checkArchive(config, config.archive, logger);
}

/** A pipe can be read only once, when the password is set. */
function isPipe({ file }: RootPassword): boolean {
  try {
    return statSync(file).isFIFO();
  } catch {
    return false;
  }
}
