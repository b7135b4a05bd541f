// Removes the users of deleted EtcdUsers that restored or adopted data has brought back, before the
// cluster gets its ID and with it clients. An empty role marks each user that the operator manages,
// so the mark is in every backup, and users that others have created stay. The names of EtcdUsers
// that did not return with the cluster are retired, whether the data has them or not.

import { hasAuth, userMarkOf, usesCommonName } from '../../api/auth.ts';
import { LABEL_ROLE } from '../../api/labels.ts';
import {
  changeUsernames,
  nextUsername,
  usernamesSecretOf,
  withoutSuffix,
} from '../../api/usernames.ts';
import { type Action, normal } from '../../model/action.ts';
import type { AuthCall } from '../../model/auth.ts';
import type { ObservedObjects } from '../../model/observed.ts';
import { originsOf } from '../view/identity.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { textOf } from './accounts.ts';

/** False for a cluster that starts empty, and for one that serves but has lost its status. */
export function startsFromEarlierData(objects: ObservedObjects): boolean {
  const { spec, status } = objects.cluster;
  const isServing = objects.pods.some((pod) => pod.metadata.labels?.[LABEL_ROLE] === 'voter');
  if (status?.clusterID !== undefined || isServing) return false;
  const isRestored = (spec.bootstrap?.restore ?? status?.restoring) !== undefined;
  return isRestored || originsOf(objects).size > 0;
}

export function removeFormerUsers({ observed, cluster }: ClusterView): Step | undefined {
  if (!startsFromEarlierData(observed)) return undefined;
  const { markedUsers = { kind: 'unknown', message: 'not asked yet' }, usernames = [] } = observed;
  // Without spec.auth, the operator has no login for users that somebody else has enabled.
  if (markedUsers.kind === 'refused' && !hasAuth(cluster)) return undefined;
  if (markedUsers.kind !== 'known') {
    const message = `reading the users in the data: ${markedUsers.message}`;
    const isRefused = markedUsers.kind === 'refused';
    return {
      actions: [],
      reason: isRefused ? 'LoginRefused' : 'Creating',
      message,
      isMoving: !isRefused,
    };
  }
  const name = usernamesSecretOf(cluster);
  const seen = observed.secrets.get(name) ?? observed.logins.get(name);
  const isUnsettled = seen?.kind === 'present' ? seen.isOrphan : seen?.kind !== 'missing';
  if (isUnsettled && hasAuth(cluster) && usesCommonName(cluster))
    return { actions: [], reason: 'Creating', message: `reading the Secret ${name}` };
  const before = (seen?.kind === 'present' && seen.usernames) || [];
  // The suffixes in a backup are all that is left of a record that went with its volumes.
  const named = markedUsers.names.filter((each) => each.includes('~'));
  const wanted = usernames.map(withoutSuffix);
  const retired = [...before, ...named].map(withoutSuffix).filter((it) => !wanted.includes(it));
  const record = changeUsernames(before, { named, retired });
  if (seen?.kind === 'present' && seen.isOwn && record.join() !== before.join()) {
    const event = normal('SecretUpdated', `${name}: recorded which EtcdUsers have returned`);
    const actions = [{ kind: 'recordUsernames', name, named, retired, event } as const];
    return { actions, reason: 'Creating', message: 'retiring the names of deleted users' };
  }
  // An EtcdUser that was applied again has no status yet.
  const kept = usernames.map((each) => nextUsername(record, each));
  const former = markedUsers.names.filter((each) => !kept.includes(each));
  if (former.length === 0) return undefined;
  const actions = former.flatMap(callsToRemove).map((change): Action => {
    const event = normal('UserChanged', `${textOf(change)}, since no EtcdUser names it`);
    return { kind: 'changeAuth', change, event };
  });
  return {
    actions,
    reason: 'Creating',
    message: `removing ${former.length} users without an EtcdUser`,
  };
}

/** The mark goes last, so that an interrupted removal is repeated. */
export function callsToRemove(user: string): readonly AuthCall[] {
  return [
    { call: 'userDelete', user },
    { call: 'roleDelete', role: user },
    { call: 'roleDelete', role: userMarkOf(user) },
  ];
}
