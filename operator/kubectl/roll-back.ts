// `roll-back`: moves the members of a cluster to an earlier release. This file checks that they can
// run it and changes the spec; the operator restarts them and has their volumes converted.

import { RELEASE } from '../../lib/base/release.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import { defaultQuota } from '../api/default-quota.ts';
import { DEFAULTS } from '../api/defaults.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_QUOTA_MODE, ANNOTATION_SWAP_BACK } from '../api/labels.ts';
import { compareVersions, isOurRepository } from '../api/versions.ts';
import { recordAt } from '../kube/decode.ts';
import { type LostField, lostFields } from './added-fields.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { readEtcdctl } from './etcdctl.ts';
import { failure } from './follow.ts';
import { tryImage } from './image-trial.ts';
import { ROLL_FLAGS, roll } from './restart.ts';

/**
 * The release that added store format 3, quotas, the audit log, and a working archive in the image.
 */
const FORMAT_3_SINCE = '0.2.0';
/** The release that added encryption. */
const AGE_SINCE = '0.3.0';
const QUOTA_MODE_SINCE = '0.4.0';

export const rollBackCommand: Command = command(
  {
    use: 'roll-back [cluster] --to=RELEASE',
    short: 'Moves the members to an earlier release of etcd-ts, one at a time',
    long: 'Runs swap-back on each volume where that release needs it. Roll the operator back afterwards.',
    flags: [
      { name: 'to', kind: 'text', initial: '', usage: 'release of etcd-ts, like 0.3.0 (required)' },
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
      throw badArgs(`--to needs a release of etcd-ts before ${RELEASE}, like 0.3.0`);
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
    const lost = await findLostFields(workplace, cluster, release);
    const refusal =
      whyNotManaged(cluster) ??
      whyFieldsTooNew(cluster, lost, release) ??
      (isConverted ? await whyTooNew(workplace, cluster, tag) : undefined) ??
      (flags.bool('try-image')
        ? await tryImage(workplace, cluster, image, flags.durationMs('timeout'))
        : undefined);
    if (refusal !== undefined) throw failure(`${name} is not rolled back: ${refusal}`);
    for (const { place } of lost) writeOut(`the operator of ${tag} will drop ${place}\n`);
    if (compareVersions(release, QUOTA_MODE_SINCE) < 0) await keepQuota(workplace, cluster);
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

async function findLostFields(
  workplace: Workplace,
  cluster: EtcdCluster,
  release: string,
): Promise<readonly LostField[]> {
  const lostOf = async (kind: string, ...path: readonly string[]) => {
    // The user may lack permission to list these kinds.
    const all = await workplace.list(workplace.own(`${kind.toLowerCase()}s`)).catch(() => []);
    return all
      .filter((each) => recordAt(each, ...path)['clusterName'] === cluster.metadata.name)
      .flatMap((each) => lostFields(kind, each, release));
  };
  return [
    ...lostFields('EtcdCluster', { ...cluster }, release),
    ...(await lostOf('EtcdBackupSchedule', 'spec', 'backup')),
    ...(await lostOf('EtcdUser', 'spec')),
  ];
}

function whyFieldsTooNew(
  { status }: EtcdCluster,
  lost: readonly LostField[],
  release: string,
): string | undefined {
  const reasons = lost
    .filter(({ isHarmless }) => !isHarmless)
    .map(({ place, consequence }) => `remove ${place}: v${release} ${consequence}`);
  if (status?.archive?.keys !== undefined && compareVersions(release, AGE_SINCE) < 0)
    reasons.push(`remove spec.archive: v${release} cannot read its encrypted files`);
  return reasons.length === 0 ? undefined : reasons.join('; ');
}

/** An earlier operator drops both defaults from the status, and then from the Pods. */
async function keepQuota(workplace: Workplace, cluster: EtcdCluster): Promise<void> {
  const { metadata, spec, status } = cluster;
  const mode = spec.options?.quotaMode ?? status?.defaultQuotaMode;
  const quotaBackendBytes = defaultQuota(cluster);
  await workplace.patch(workplace.own(`etcdclusters/${metadata.name}`), {
    metadata: { annotations: { [ANNOTATION_QUOTA_MODE]: mode === 'in-use' ? mode : null } },
    ...(status?.defaultQuota && quotaBackendBytes && { spec: { options: { quotaBackendBytes } } }),
  });
  if (mode === 'in-use')
    writeOut(`${metadata.name} needs defragmentation again, until the next upgrade\n`);
}

async function whyTooNew(
  workplace: Workplace,
  cluster: EtcdCluster,
  tag: string,
): Promise<string | undefined> {
  const { metadata, spec, status } = cluster;
  if (spec.archive !== undefined) return `remove spec.archive, which ${tag} cannot continue`;
  // An old member cannot list quotas, and none can be set while it is in the cluster.
  if (status?.members?.some(({ image }) => image?.includes(`:${tag}`)) === true) return undefined;
  if ((await readEtcdctl(workplace, cluster, ['quota', 'list'])).trim() === '[]') return undefined;
  const remedy = `kubectl etcd-ts run ${metadata.name} -- quota remove --all`;
  return `${tag} has no quotas; remove them from the EtcdUsers, and then run: ${remedy}`;
}
