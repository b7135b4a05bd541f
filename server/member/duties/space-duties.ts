// Performs the steps of node/space-keeper.ts, with --quota-mode in-use.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { formatId } from '../../cluster/member.ts';
import { planSpace, type SpaceFacts, type SpaceStep, shortDisk } from '../../node/space-keeper.ts';
import { SPACE_LOOK_MS } from '../parts/limits.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<
  'host' | 'config' | 'storage' | 'alarms' | 'membership' | 'node' | 'disk' | 'store'
>;

export interface SpaceHooks {
  readonly logger: Logger;
  readonly activeSinceMs: (id: bigint) => number | undefined;
  readonly onFatal: (error: unknown) => void;
}

export function startSpaceDuties(member: Member, hooks: SpaceHooks): Cancel {
  const { host, config, storage, alarms, membership, node, disk } = member;
  if (config.quotaMode !== 'in-use') return () => undefined;
  let isLooking = false;
  let isStopped = false;
  let lookedIndex = -1;
  const look = async (): Promise<void> => {
    // A disk that cannot be asked is the stall guard's business.
    const disks = (await storage.diskRooms?.().catch(() => undefined)) ?? [];
    if (isStopped) return;
    const { localId } = membership;
    const alarmedIds = alarms.list(AlarmType.nospace).map(({ memberId }) => memberId);
    const facts: SpaceFacts = {
      ...{ disks, localId, alarmedIds, isLearner: membership.isLocalLearner() },
      ...{ inUseBytes: storage.backend.sizeInUseBytes(), quotaBytes: config.quotaBackendBytes },
      wasShort: disk.isNearlyFull && alarmedIds.includes(localId),
      isAbsent: (id) => node.isLeader && hooks.activeSinceMs(id) === undefined,
    };
    disk.isNearlyFull = shortDisk(facts) !== undefined;
    const step = planSpace(facts);
    if (step !== undefined) await perform(member, step, hooks.logger);
    // Without writers, nothing else makes RocksDB see what a compaction has deleted.
    else if (disk.isNearlyFull && member.store.pendingCompaction === undefined) {
      const { garbage } = storage.backend;
      if (garbage?.sizeBytes) await garbage.remove().catch(() => undefined);
    }
  };
  const cancel = host.scheduler.every(SPACE_LOOK_MS, () => {
    if (isLooking || (node.appliedIndex === lookedIndex && !node.applier.hasNoSpace)) return;
    isLooking = true;
    lookedIndex = node.appliedIndex;
    void look()
      .catch(hooks.onFatal)
      .finally(() => (isLooking = false));
  });
  return () => {
    isStopped = true;
    cancel();
  };
}

function perform({ node, membership }: Member, step: SpaceStep, logger: Logger): Promise<unknown> {
  const isRaised = step.kind === 'raise';
  const memberId = isRaised ? membership.localId : step.memberId;
  if (isRaised) {
    const { freeBytes, reserveBytes } = step.disk;
    const fields = { 'free-bytes': freeBytes, 'reserve-bytes': reserveBytes };
    logger.warn('the disk is nearly full; raising alarm', fields);
  } else logger.info('there is room again; clearing alarm', { 'member-id': formatId(memberId) });
  const action = isRaised ? AlarmAction.activate : AlarmAction.deactivate;
  const request = encodeAlarmRequest({ action, memberId, alarm: AlarmType.nospace });
  return new Promise((resolve) => node.proposeOwn(PayloadField.alarm, request, resolve));
}
