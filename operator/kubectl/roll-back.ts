// `roll-back`: moves the members of a cluster to an earlier release. This file checks that they can
// run it and changes the spec; the operator restarts them and has their volumes converted.

import { RELEASE } from '../../lib/base/release.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import { DEFAULTS } from '../api/defaults.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_SWAP_BACK } from '../api/labels.ts';
import { compareVersions, isOurRepository } from '../api/versions.ts';
import { recordAt } from '../kube/decode.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import { readEtcdctl } from './etcdctl.ts';
import { failure } from './follow.ts';
import { tryImage } from './image-trial.ts';
import { ROLL_FLAGS, roll } from './restart.ts';
import type { Workplace } from './workplace.ts';

/**
 * The release that added store format 3, quotas, the audit log, and a working archive in the image.
 */
const FORMAT_3_SINCE = '0.2.0';
/** The release that added encryption and Azure. */
const AGE_SINCE = '0.3.0';
const GZIP_SINCE = '0.4.0';

export const rollBackCommand: Command = command(
  {
    use: 'roll-back [cluster] --to=RELEASE',
    short: 'Moves the members to an earlier release of etcd-ts, one at a time',
    long: 'Runs swap-back on each volume where that release needs it. Roll the operator back afterwards.',
    flags: [
      { name: 'to', kind: 'text', initial: '', usage: 'release of etcd-ts, like 0.1.0 (required)' },
      { name: 'digest', kind: 'text', initial: '', usage: 'digest of its image' },
      {
        name: 'try-image',
        kind: 'bool',
        initial: 'true',
        usage: 'try the image in an extra Pod first',
      },
      ...ROLL_FLAGS,
    ],
    argsMax: 1,
  },
  async (workplace, { args, flags }) => {
    const release = flags.text('to').replace(/^v/, '');
    if (!/^\d+\.\d+\.\d+$/.test(release) || compareVersions(release, RELEASE) >= 0) {
      throw badArgs(`--to needs a release of etcd-ts before ${RELEASE}, like 0.1.0`);
    }
    const cluster = await findCluster(workplace, args[0]);
    const { name } = cluster.metadata;
    const { repository = DEFAULTS.repository } = cluster.spec.image ?? {};
    if (!isOurRepository(repository)) {
      return writeOut(`${name} is left as it is: ${repository} is not an image named etcd-ts\n`);
    }
    const [tag, digest] = [`v${release}`, flags.text('digest')];
    const image = `${repository}:${tag}${digest === '' ? '' : `@${digest}`}`;
    const isConverted = compareVersions(release, FORMAT_3_SINCE) < 0;
    const refusal =
      whyNotManaged(cluster) ??
      (compareVersions(release, AGE_SINCE) < 0
        ? await whyBackupsTooNew(workplace, cluster, tag)
        : undefined) ??
      (compareVersions(release, GZIP_SINCE) < 0
        ? await whyCompressed(workplace, cluster, tag)
        : undefined) ??
      (isConverted ? await whyTooNew(workplace, cluster, tag) : undefined) ??
      (flags.bool('try-image')
        ? await tryImage(workplace, cluster, image, flags.durationMs('timeout'))
        : undefined);
    if (refusal !== undefined) throw failure(`${name} is not rolled back: ${refusal}`);
    if (isConverted) {
      const metadata = { annotations: { [ANNOTATION_SWAP_BACK]: tag } };
      await workplace.patch(workplace.own(`etcdclusters/${name}`), { metadata });
    }
    const rolled = await roll(
      workplace,
      cluster,
      { image: { tag, digest: digest || null } },
      flags,
    );
    if (!flags.bool('wait')) return;
    // The next step of a script is the old operator, which destroys members that are not converted.
    if (rolled?.status?.members?.every((member) => member.image === image) !== true) {
      throw failure(`not all members of ${name} run ${image} yet: keep the operator as it is`);
    }
    writeOut(`all members of ${name} run ${image}\n`);
  },
);

function whyNotManaged({ spec, status }: EtcdCluster): string | undefined {
  if (spec.paused === true) return 'it is paused';
  if (spec.replicas === 0) return 'it is hibernated';
  const { operatorVersion = 'unknown' } = status ?? {};
  if (operatorVersion === RELEASE) return undefined;
  return `this plugin is of release ${RELEASE}, and the operator's is ${operatorVersion}`;
}

/** An earlier release would ignore the recipients, and store plaintext. */
async function whyBackupsTooNew(
  workplace: Workplace,
  { metadata, spec, status }: EtcdCluster,
  tag: string,
): Promise<string | undefined> {
  const lack = `${tag} supports neither encryption nor Azure`;
  if (spec.archive?.azure ?? spec.archive?.encryption ?? status?.archive?.keys)
    return `remove spec.archive: ${lack}`;
  const isAffected = (backup: Backup): boolean =>
    'encryption' in backup || 'azure' in recordAt(backup, 'bucket');
  return await whySchedule(workplace, metadata.name, isAffected, lack);
}

async function whyCompressed(
  workplace: Workplace,
  { metadata, spec }: EtcdCluster,
  tag: string,
): Promise<string | undefined> {
  const lack = `${tag} does not support compression`;
  if (spec.archive?.compress === true)
    return `remove spec.archive.compress, and give the archive a new folder: ${lack}`;
  return await whySchedule(workplace, metadata.name, (backup) => backup['compress'] === true, lack);
}

type Backup = ReturnType<typeof recordAt>;

async function whySchedule(
  workplace: Workplace,
  cluster: string,
  isAffected: (backup: Backup) => boolean,
  lack: string,
): Promise<string | undefined> {
  // Not every user may list schedules.
  const schedules = await workplace.list(workplace.own('etcdbackupschedules')).catch(() => []);
  const affected = schedules.find((schedule) => {
    const backup = recordAt(schedule, 'spec', 'backup');
    return backup['clusterName'] === cluster && isAffected(backup);
  });
  return (
    affected &&
    `change or delete the EtcdBackupSchedule ${recordAt(affected, 'metadata')['name']}: ${lack}`
  );
}

async function whyTooNew(
  workplace: Workplace,
  cluster: EtcdCluster,
  tag: string,
): Promise<string | undefined> {
  const { metadata, spec, status } = cluster;
  if (spec.archive !== undefined) return `remove spec.archive, which ${tag} cannot continue`;
  if (spec.audit?.enabled === true) return `turn spec.audit off: ${tag} has no audit log`;
  // An old member cannot list quotas, and none can be set while it is in the cluster.
  if (status?.members?.some(({ image }) => image?.includes(`:${tag}`)) === true) return undefined;
  if ((await readEtcdctl(workplace, cluster, ['quota', 'list'])).trim() === '[]') return undefined;
  const remedy = `kubectl etcd-ts run ${metadata.name} -- quota remove --all`;
  return `${tag} has no quotas; remove them from the EtcdUsers, and then run: ${remedy}`;
}
