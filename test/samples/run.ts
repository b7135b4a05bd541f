// Goal: the volume and the quota that each sample gets from the operator fit together. Method: a
// member on such a volume takes ten times its size in overwrites, and is then filled to the brim. A
// failure means a refused write with room to spare, or an alarm that deletes do not end.
//
//   --volume-mib=N   shrinks larger volumes to this size, and their quotas in proportion
//   --replicas       starts all members of the sample instead of one

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { loadAll } from 'js-yaml';
import { defaultQuota } from '../../operator/api/default-quota.ts';
import { resolveSpec } from '../../operator/api/defaults.ts';
import { parseQuantity } from '../../operator/api/quantity.ts';
import { defaultQuotaModeOf } from '../../operator/specs/quota-mode.ts';
import { TestCluster } from '../support/cluster.ts';
import { expect } from '../support/failure.ts';
import { ROOT } from '../support/paths.ts';
import { Pods } from '../support/pods.ts';
import { runSuite } from '../support/suite.ts';
import { until } from '../support/until.ts';

const MIB = 2 ** 20;
const VALUE_BYTES = 128 * 1024;
const WRITERS = 4;
const VOLUMES_WRITTEN = 10;
/** Of the quota, for the keys and again for their history. */
const LIVE_FRACTION = 0.4;
const PATIENT = { timeoutMs: 120_000 };

const pods = new Pods();
const POOLS = {
  noise: createHash('shake256', { outputLength: 64 * MIB }).digest(),
  pods: Buffer.concat(Array.from({ length: 5000 }, (_, i) => pods.value(i))),
};

const volumeBytesMax = MIB * Number(/--volume-mib=(\d+)/.exec(process.argv.join())?.[1] ?? 2 ** 30);

/** Samples with the same volume, quota and memory are checked once, under all their names. */
function settings() {
  const found = new Map();
  for (const file of readdirSync(`${ROOT}/manifests/samples`).sort()) {
    const objects = loadAll(readFileSync(`${ROOT}/manifests/samples/${file}`, 'utf8'));
    const cluster = objects.find((object) => object?.kind === 'EtcdCluster');
    // Go etcd needs its defragmentations.
    if (cluster === undefined || cluster.spec.image !== undefined) continue;
    const { options, storage, replicas } = resolveSpec(cluster.spec);
    const scale = Math.min(1, volumeBytesMax / parseQuantity(storage.size));
    const quota = options.quotaBackendBytes ?? defaultQuota(cluster) ?? '2Gi';
    const setting = {
      volumeBytes: scale * parseQuantity(storage.size),
      quotaBytes: scale * parseQuantity(quota),
      mode: options.quotaMode ?? defaultQuotaModeOf(cluster, []) ?? 'size',
      memoryBytes: parseQuantity(cluster.spec.resources?.limits?.memory ?? '0'),
    };
    const known = found.get(JSON.stringify(setting)) ?? { ...setting, replicas, names: [] };
    found.set(JSON.stringify(setting), known);
    known.names.push(basename(file, '.yaml'));
  }
  return [...found.values()];
}

await runSuite({
  title: 'samples',
  secondTriesMax: 0,
  parts: settings().flatMap((setting) =>
    Object.entries(POOLS).map(([kind, pool]) => {
      const name = `${setting.names[0]}/${kind}`;
      const run = (tally) => tally.runBeside(name, () => check(setting, pool));
      return { name, groups: setting.names, run };
    }),
  ),
});

function check({ volumeBytes, quotaBytes, mode, memoryBytes, replicas }, pool): Promise<string> {
  const args = [`--quota-backend-bytes=${quotaBytes}`, `--quota-mode=${mode}`];
  if (memoryBytes > 0) args.push(`--memory-limit-bytes=${memoryBytes}`);
  const size = process.argv.includes('--replicas') ? replicas : 1;
  return TestCluster.run({ size, args, volumeBytes }, async (cluster) => {
    const [{ client }] = await cluster.leaderFirst();
    let count = 0;
    const write = async (keys: number, keyOf: (i: number) => string): Promise<void> => {
      let next = 0;
      const writer = async (): Promise<void> => {
        while (next < keys) {
          const at = (count++ * VALUE_BYTES) % (pool.length - VALUE_BYTES);
          await client.kv.put(keyOf(next++), pool.subarray(at, at + VALUE_BYTES), PATIENT);
        }
      };
      const ends = await Promise.allSettled(Array.from({ length: WRITERS }, writer));
      for (const end of ends) if (end.status === 'rejected') throw end.reason;
    };
    const compact = async (): Promise<void> => {
      const { header } = await client.kv.get('none');
      await client.kv.compact(header.revision, { physical: true, ...PATIENT });
    };
    const keyOf = (i: number): string => `${i % 3 === 0 ? 'old' : 'live'}/${i}`;
    const keys = Math.floor((LIVE_FRACTION * quotaBytes) / VALUE_BYTES);
    await write(keys, keyOf);
    // A twentieth of the keys is left out of each round, so that no table dies as a whole.
    for (let round = 0; count * VALUE_BYTES < VOLUMES_WRITTEN * volumeBytes; round++) {
      await write(keys, (i) => keyOf(i % 20 === round % 20 ? 0 : i));
      await compact();
    }
    const writtenMib = Math.round((count * VALUE_BYTES) / MIB);

    const refusal = await write(Infinity, (i) => keyOf(keys + i)).catch((error) => error);
    expect(/space exceeded/.test(refusal.message), `the brim: ${refusal.message}`);
    const { dbSizeInUse } = await cluster.members[0].status();
    await client.kv.delete('old/', { prefix: true, ...PATIENT });
    await compact();
    const hasErrors = async (member) => (await member.status()).errors.length > 0;
    await until(
      'room',
      async () => !(await Promise.all(cluster.members.map(hasErrors))).includes(true),
    );
    await write(Math.floor(dbSizeInUse / 10 / VALUE_BYTES), (i) => `new/${i}`);
    const exits = cluster.members.flatMap((member) => member.exits);
    expect(exits.length === 0, `members have exited: ${JSON.stringify(exits)}`);
    const [brim, quota] = [dbSizeInUse, quotaBytes].map((bytes) => Math.round(bytes / MIB));
    return `${writtenMib} MiB of overwrites; full at ${brim} of ${quota} MiB, and recovered`;
  });
}
