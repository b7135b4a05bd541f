// The order of the operator's work: the first concern that has something to do is the only one that
// acts in a round. `npm run gen:docs` writes this table into docs/operator/decisions.md.

import { bootstrapCluster } from './lifecycle/bootstrap.ts';
import { reportEarlier } from './lifecycle/earlier-cluster.ts';
import { hibernate } from './lifecycle/hibernation.ts';
import { recoverQuorum } from './lifecycle/recovery.ts';
import { advanceRestore, awaitRestore } from './lifecycle/restore-in-place.ts';
import { replaceCorrupt } from './members/corrupt.ts';
import { placeLeader } from './members/leadership.ts';
import { addLearner } from './members/learner.ts';
import { continueRemoval } from './members/removal.ts';
import { recreateBrokenPod, replaceUnhealthy } from './members/replacement.ts';
import { scale, scaleBesideRefusal } from './members/scale.ts';
import { reportAliases } from './objects/aliases.ts';
import { prepareDowngrade } from './rollout/downgrade.ts';
import { completeResize, resizeFullVolume } from './rollout/resize.ts';
import { rollConfiguration, upgrade } from './rollout/roll.ts';
import { awaitRollSlot } from './rollout/roll-queue.ts';
import { awaitWindow } from './rollout/window-wait.ts';
import { growStorage } from './storage/auto-grow.ts';
import { defragment } from './storage/defragment.ts';
import { remedyNoSpace } from './storage/no-space.ts';
import { takeOver } from './takeover/takeover.ts';
import { awaitCertificates } from './tls/certificates.ts';
import { changeEncryption, reportEncryption } from './tls/encryption.ts';
import { awaitAuth } from './users/auth.ts';
import type { Concern } from './view/step.ts';

export interface ConcernEntry {
  readonly run: Concern;
  /** For the manual, in Markdown. */
  readonly does: string;
}

export const CONCERNS: readonly ConcernEntry[] = [
  {
    run: takeOver,
    does: 'a [takeover](migration.md): holds back all that follows, except the repair of members',
  },
  { run: recoverQuorum, does: 'on request: [recovers](recovery.md) a lost quorum from one member' },
  {
    run: advanceRestore,
    does: 'a [restore in place](restore.md) that is stopping or replacing the members',
  },
  { run: recreateBrokenPod, does: 'recreates a Pod that does not run, when spec has changed' },
  { run: bootstrapCluster, does: 'the first member and the cluster ID, empty or from a backup' },
  { run: hibernate, does: '`replicas: 0` and back, without a change of membership' },
  { run: continueRemoval, does: 'completes the removal of members' },
  { run: replaceCorrupt, does: 'replaces the member of a CORRUPT alarm' },
  { run: growStorage, does: 'raises quota and volumes before the database is full' },
  { run: remedyNoSpace, does: 'compacts, defragments and disarms a NOSPACE alarm' },
  {
    run: awaitCertificates,
    does: 'holds back what follows while members lack a valid certificate',
  },
  {
    run: resizeFullVolume,
    does: 'recreates the Pod of a full volume that does not grow while it is mounted',
  },
  { run: replaceUnhealthy, does: 'replaces a member after `replacement.unhealthyAfter`' },
  { run: prepareDowngrade, does: 'prepares the cluster for a downgrade' },
  { run: addLearner, does: 'adds and promotes a learner, or removes it after its deadline' },
  { run: awaitRestore, does: 'holds back what follows while a restore fetches its backup' },
  { run: scaleBesideRefusal, does: 'scales while the API server refuses the Pod of a new spec' },
  { run: changeEncryption, does: 'turns TLS on or off' },
  { run: awaitWindow, does: 'holds back rolls until the maintenance window' },
  { run: awaitRollSlot, does: 'holds back rolls after an operator upgrade, one cluster at a time' },
  { run: rollConfiguration, does: 'restarts Pods one at a time, the leader last' },
  { run: scale, does: 'one member more, or one fewer' },
  { run: upgrade, does: 'the same as a roll, for another image' },
  {
    run: completeResize,
    does: 'recreates Pods whose file system does not grow while it is mounted',
  },
  { run: defragment, does: 'one member at a time, where it frees enough' },
  { run: reportEncryption, does: 'reports what a change of TLS lacks to start' },
  { run: awaitAuth, does: 'reports users or passwords that are not set yet' },
  { run: reportEarlier, does: 'reports what an earlier cluster of this name left' },
  { run: placeLeader, does: 'moves leadership to a [preferred zone](placement.md#the-leader)' },
  { run: reportAliases, does: 'reports a Service of `service.aliases` that leads elsewhere' },
];
