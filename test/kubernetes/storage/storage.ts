// Goal: an API server cannot tell our server from etcd. Method: the same objects, written, paged,
// watched and compacted through kube-apiserver, once stored in three of Debian's etcd and once in
// three of our members, with TLS and users, while members and API server are killed one by one.
// What clients hold in the end must be equal; the time is told side by side.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { printLine } from '../../../lib/process/output.ts';
import { openConnection } from '../../../operator/kube/connection.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { TestCluster } from '../../support/cluster.ts';
import { type Kind, TLS_FILES } from '../../support/cluster-member.ts';
import { NotConverged } from '../../support/failure.ts';
import type { Tally } from '../../support/tally.ts';
import { until } from '../../support/until.ts';
import { type ControlPlane, startApiServer } from '../control-plane.ts';
import { Kube } from '../kube.ts';
import { stopRunning } from '../processes.ts';
import { Follower } from './follower.ts';
import {
  changeDuring,
  create,
  digest,
  listPages,
  PATH,
  remove,
  seenOf,
  writeAll,
} from './objects.ts';

/** Of these a fifth are changed, and a tenth deleted. */
const OBJECTS = 5000;
/** Where the run plays a part of all suites. */
const OBJECTS_OF_A_PART = 1000;
const PAGE = 500;
/** So that a test can wait for it; by itself an API server does it every five minutes. */
const COMPACTION = '5s';

export interface StorageOptions {
  readonly assets: string;
  readonly folder: string;
  /** Whoever names it gets all of it. */
  readonly isNamed: boolean;
}

/** What clients saw in each part, and how long it took. */
type Outcome = ReadonlyMap<string, { readonly seen: string; readonly seconds: number }>;

interface PlayOptions {
  readonly assets: string;
  readonly folder: string;
  readonly count: number;
}

interface Storage {
  readonly cluster: TestCluster;
  readonly plane: ControlPlane;
  readonly kube: Kube;
  /** Of objects. */
  readonly count: number;
}

export async function runStorage(
  tally: Tally,
  { assets, folder, isNamed }: StorageOptions,
): Promise<void> {
  const count = isNamed || process.env['CI_FULL'] === '1' ? OBJECTS : OBJECTS_OF_A_PART;
  const options = { assets, folder, count };
  await tally.run('an API server sees no difference between etcd and our server', async () => {
    const etcd = await play('etcd', options);
    const ours = await play('ours', options);
    const wrong: string[] = [];
    for (const [part, { seen, seconds }] of ours) {
      const beside = etcd.get(part);
      const times = `${seconds.toFixed(1)} s, etcd ${beside?.seconds.toFixed(1)} s`;
      printLine(`      ${part}: ${times} (${seen})`);
      if (seen !== beside?.seen) wrong.push(`${part}: ${seen}, but with etcd ${beside?.seen}`);
    }
    if (wrong.length > 0) throw new NotConverged(wrong.join('\n'));
    return `${count} objects`;
  });
}

function play(kind: Kind, options: PlayOptions): Promise<Outcome> {
  const folder = mkdtempSync(join(options.folder, `${kind}-`));
  // The API server is alice, by the common name of its certificate.
  const users = { root: 'secret', alice: 'unused' };
  return TestCluster.run({ size: 3, kind, hasTls: true, users }, async (cluster) => {
    try {
      const plane = await startApiServer(options.assets, folder, [
        `--etcd-servers=${cluster.members.map(({ url }) => url)}`,
        `--etcd-cafile=${TLS_FILES.ca}`,
        `--etcd-certfile=${TLS_FILES.cert}`,
        `--etcd-keyfile=${TLS_FILES.key}`,
        `--etcd-compaction-interval=${COMPACTION}`,
      ]);
      const kube = new Kube(new Rest(openConnection(plane.kubeconfig)));
      return await playParts({ cluster, plane, kube, count: options.count });
    } finally {
      await stopRunning();
    }
  });
}

/** Each member serves again before the next is killed. */
async function killEach(cluster: TestCluster): Promise<void> {
  for (const member of cluster.members) {
    await member.kill();
    await cluster.restart(member);
    await until(`${member.name} serves`, () => member.client.kv.get('health'));
  }
}

async function playParts({ cluster, plane, kube, count }: Storage): Promise<Outcome> {
  const outcome = new Map<string, { seen: string; seconds: number }>();
  const followers: Follower[] = [];
  /** Each part begins with one watch more, and ends when all know what there is. */
  const part = async (name: string, work: () => Promise<unknown>): Promise<void> => {
    followers.push(await Follower.start(kube));
    const sinceMs = performance.now();
    await work();
    const seen = await settled(kube, followers);
    outcome.set(name, { seen, seconds: (performance.now() - sinceMs) / 1000 });
  };
  try {
    await part('created', () => writeAll(kube, count, create));
    const version = followers[0]?.version ?? '';
    await part('changed while members are killed', () =>
      changeDuring(kube, { count: count / 5, round: 'changed' }, () => killEach(cluster)),
    );
    await part('deleted while the API server is killed', async () => {
      const deleting = writeAll(kube, count / 10, remove);
      await Promise.all([deleting, plane.stopServer().then(plane.startServer)]);
    });
    await part('compacted by the API server', () => forgotten(kube, version));
  } finally {
    for (const follower of followers) follower.stop();
  }
  return outcome;
}

/**
 * Waits until every watch, and the API server's own memory, hold what is stored. Nobody writes any
 * more.
 */
async function settled(kube: Kube, followers: readonly Follower[]): Promise<string> {
  const stored = digest(await listPages(kube, PAGE));
  await until(`all hold ${stored}`, async () => {
    const remembered = (await kube.list(`${PATH}?resourceVersion=0`)).map(seenOf);
    const held = [remembered, ...followers.map(({ objects }) => objects)].map(digest);
    const others = held.filter((seen) => seen !== stored);
    if (others.length > 0) throw new Error(`some hold ${others.join(', ')}`);
    return true;
  });
  return stored;
}

/** Waits until a revision is compacted: nobody can list it any more. */
async function forgotten(kube: Kube, version: string): Promise<void> {
  const path = `${PATH}?limit=1&resourceVersion=${version}&resourceVersionMatch=Exact`;
  await until('the first objects are compacted', async () => {
    const answer = await kube.get(path).catch((error: unknown) => error);
    return (answer instanceof KubeError && answer.isExpired) || undefined;
  });
}
