// Downgrades by one minor version. etcd members refuse to start below the cluster version, so the
// downgrade is enabled first, which lowers the cluster and storage versions. The usual roll then
// starts members with the older version (target-version.ts). If spec.version is raised again
// meanwhile, the downgrade is canceled.

import { compareVersions } from '../../api/versions.ts';
import { normal, warning } from '../../model/action.ts';
import { awaitUpgradeBackup } from '../backups/upgrade-backup.ts';
import type { Step } from '../view/step.ts';
import { isSameMinor, targetVersion } from '../view/target-version.ts';
import { minorOf } from '../view/upgrade-notes.ts';
import type { ClusterView } from '../view/view.ts';
import { whyWindowClosed } from '../view/window.ts';

export function prepareDowngrade(view: ClusterView): Step | undefined {
  const { list, clusterId, counts, members, observed, cluster, spec } = view;
  if (list === undefined || clusterId === undefined) return undefined;
  const reported = members.flatMap(({ answer }) => answer?.downgradeTarget ?? [])[0];
  const { lowerTo } = targetVersion(cluster, observed);
  if (lowerTo === undefined) {
    const isCanceled = reported !== undefined && isOlderMinor(reported, spec.version);
    return isCanceled ? cancel(spec.version) : undefined;
  }
  if (counts.healthy < counts.voters) {
    return step(`a downgrade begins when all voters are healthy`, false);
  }
  if (isSameMinor(reported, lowerTo))
    return step(`waiting for the data to be ready for ${lowerTo}`);
  if (whyWindowClosed(view) !== undefined) return undefined;
  const saving = awaitUpgradeBackup(view);
  if (saving !== undefined) return saving;
  const target = `${minorOf(lowerTo)}.0`;
  const event = normal('DowngradeEnabled', `enabled the downgrade to version ${target}`);
  const refusal = warning('DowngradeRefused', `no downgrade to ${target}`);
  return {
    ...step(`preparing the downgrade to ${lowerTo}`),
    actions: [{ kind: 'maintain', work: { kind: 'downgrade', version: target }, event, refusal }],
  };
}

function cancel(version: string): Step {
  const event = normal('DowngradeCanceled', `the downgrade is canceled: ${version} is wanted`);
  return {
    ...step('canceling the downgrade'),
    actions: [{ kind: 'maintain', work: { kind: 'downgrade' }, event }],
  };
}

function isOlderMinor(a: string, b: string): boolean {
  return !isSameMinor(a, b) && compareVersions(a, b) < 0;
}

function step(message: string, isMoving: boolean = true): Step {
  return { actions: [], reason: 'Downgrading', message, isMoving };
}
