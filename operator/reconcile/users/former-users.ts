// Removes the users of deleted EtcdUsers that restored or adopted data has brought back, before the
// cluster gets its ID and with it clients. An empty role marks each user that the operator manages,
// so the mark is in every backup, and users that others have created stay.

import { hasAuth, userMarkOf, usesCommonName } from '../../api/auth.ts';
import { LABEL_ROLE } from '../../api/labels.ts';
import { changeUsernames, entryOf, lookUp, usernamesSecretOf } from '../../api/usernames.ts';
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
  const { markedUsers = { kind: 'unknown', message: 'not asked yet' }, users = [] } = observed;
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
  const suffixed = markedUsers.names.filter((each) => each.includes('~')).map((each) => `${each}*`);
  const known = changeUsernames(suffixed, { entries: before });
  // An EtcdUser that was applied with its cluster keeps its name, whatever its permissions are now.
  const returned = users.flatMap((user) => {
    const { username, isUsed } = lookUp(known, user);
    return isUsed && user.status?.username === undefined ? entryOf(user, username) : [];
  });
  const record = changeUsernames(known, { entries: returned });
  const entries = record.filter((entry) => !before.includes(entry));
  if (seen?.kind === 'present' && seen.isOwn && entries.length > 0) {
    const event = normal('SecretUpdated', `${name}: recorded which EtcdUsers have returned`);
    const actions = [{ kind: 'recordUsernames', name, entries, event } as const];
    return { actions, reason: 'Creating', message: 'recording the names of users' };
  }
  const kept = users.map((user) => user.status?.username ?? lookUp(record, user).username);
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
