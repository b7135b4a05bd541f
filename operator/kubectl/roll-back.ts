// `roll-back`: moves the members of a cluster to the previous release. This file checks that they
// can run it and changes the spec; the operator restarts them.

import { RELEASE } from '../../lib/base/release.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import { DEFAULTS } from '../api/defaults.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../api/etcd-cluster.ts';
import { type EtcdUser, wantedUsername } from '../api/etcd-user.ts';
import { nextUsername, usernamesSecretOf } from '../api/usernames.ts';
import { lastValidSpec } from '../api/valid-spec.ts';
import { isOurRepository } from '../api/versions.ts';
import { decodeUser, recordAt } from '../kube/decode.ts';
import { usernamesIn } from '../kube/usernames.ts';
import { type LostField, lostFields, PREVIOUS_RELEASE } from './added-fields.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { failure } from './follow.ts';
import { tryImage } from './image-trial.ts';
import { ROLL_FLAGS, roll } from './restart.ts';

export const rollBackCommand: Command = command(
  {
    use: 'roll-back [cluster] --to=RELEASE',
    short: 'Moves the members to the previous release of etcd-ts, one at a time',
    long: 'Roll the operator back afterwards. To go further back, restore a backup.',
    flags: [
      {
        name: 'to',
        kind: 'text',
        initial: '',
        usage: `the previous release, ${PREVIOUS_RELEASE} (required)`,
      },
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
    // Older operators replace members that they cannot start, and delete their volumes.
    if (release !== PREVIOUS_RELEASE) {
      throw badArgs(
        `--to needs ${PREVIOUS_RELEASE}, the previous release of etcd-ts; to go further back, restore a backup`,
      );
    }
    const cluster = await findCluster(workplace, args[0]);
    const { name } = cluster.metadata;
    const { repository = DEFAULTS.repository } = cluster.spec.image ?? {};
    const lost = await findLostFields(workplace, cluster);
    const harm = whyFieldsTooNew(lost);
    // The old operator will manage this cluster, whatever its image.
    if (harm !== undefined) throw failure(`${name} is not rolled back: ${harm}`);
    const options = missingCompaction(cluster);
    if (!isOurRepository(repository)) {
      if (options)
        await workplace.patch(workplace.own(`etcdclusters/${name}`), { spec: { options } });
      return writeOut(`${name} keeps its members: ${repository} is not an image named etcd-ts\n`);
    }
    const [tag, digest] = [`v${release}`, flags.text('digest')];
    const image = `${repository}:${tag}${digest === '' ? '' : `@${digest}`}`;
    const refusal =
      whyNotManaged(cluster) ??
      (flags.bool('try-image')
        ? await tryImage(workplace, cluster, image, flags.durationMs('timeout'))
        : undefined);
    if (refusal !== undefined) throw failure(`${name} is not rolled back: ${refusal}`);
    for (const { place } of lost) writeOut(`the operator of ${tag} will drop ${place}\n`);
    const rolled = await roll(
      workplace,
      cluster,
      { image: { tag, digest: digest || null }, ...(options && { options }) },
      flags,
    );
    if (!flags.bool('wait')) return;
    // The next step of a script is the old operator, which must find no newer member.
    if (rolled?.status?.members?.every((member) => member.image === image) !== true) {
      throw failure(`not all members of ${name} run ${image} yet: keep the operator as it is`);
    }
    writeOut(`all members of ${name} run ${image}\n`);
  },
);

/** The previous release has a default for neither field. */
function missingCompaction(cluster: EtcdCluster): EtcdClusterSpec['options'] {
  const { autoCompactionMode, autoCompactionRetention } = lastValidSpec(cluster)?.options ?? {};
  if (cluster.spec.options?.autoCompactionMode !== undefined) return undefined;
  return autoCompactionMode && autoCompactionRetention
    ? { autoCompactionMode, autoCompactionRetention }
    : undefined;
}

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
): Promise<readonly LostField[]> {
  const secret = `${workplace.core('secrets')}/${usernamesSecretOf(cluster)}`;
  const record = await workplace.get(secret).then(usernamesIn, () => []);
  const lostOf = async (kind: string, ...path: readonly string[]) => {
    // The user may lack permission to list these kinds.
    const all = await workplace.list(workplace.own(`${kind.toLowerCase()}s`)).catch(() => []);
    return all
      .filter((each) => recordAt(each, ...path)['clusterName'] === cluster.metadata.name)
      .flatMap((each) => [
        ...lostFields(kind, each),
        ...(kind === 'EtcdUser' ? lostSuffix(decodeUser(each), record) : []),
      ]);
  };
  return [
    ...lostFields('EtcdCluster', { ...cluster }),
    ...(await lostOf('EtcdBackupSchedule', 'spec', 'backup')),
    ...(await lostOf('EtcdUser', 'spec')),
  ];
}

/** A user that still waits has no name in its status. */
function lostSuffix(user: EtcdUser, record: readonly string[]): readonly LostField[] {
  if ((user.status?.username ?? nextUsername(record, user)) === wantedUsername(user)) return [];
  const harm = 'would admit the certificate of a deleted one of its name. Use another name';
  return [{ place: `the EtcdUser ${user.metadata.name}`, harm }];
}

function whyFieldsTooNew(lost: readonly LostField[]): string | undefined {
  const reasons = lost.flatMap(({ place, harm }) =>
    harm === undefined ? [] : `remove ${place}: v${PREVIOUS_RELEASE} ${harm}`,
  );
  return reasons.length === 0 ? undefined : reasons.join('; ');
}
