// Deletes all client data by proposing as root. This needs no password, reaches every member, and
// leaves connections and watches open.

import { isEtcdError } from '../../lib/base/errors.ts';
import {
  AlarmAction,
  encodeAlarmRequest,
  encodeAuthDisableRequest,
  encodeAuthRoleDeleteRequest,
  encodeAuthUserDeleteRequest,
  encodeDeleteRangeRequest,
  encodeLeaseRevokeRequest,
} from '../../lib/proto/gen/rpc.ts';
import { encodeTenantChange } from '../../lib/proto/gen/tenants.ts';
import { PayloadField, type PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import type { MemberParts } from '../member/parts/member-parts.ts';

type Request = readonly [field: PayloadFieldNumber, raw: Uint8Array];

/**
 * Run on the leader. Returns false if a retry is needed, because leadership moved or a lease just
 * expired.
 */
export async function erase(parts: MemberParts): Promise<boolean> {
  const { node, auth } = parts;
  if (await new Promise((onReadable) => node.readIndex({ onReadable }))) return false;
  for (const [field, raw] of requestsOf(parts)) {
    const root = auth.isEnabled ? { name: 'root', revision: auth.revision } : undefined;
    const proposal = node.prepare(field, raw, root);
    if (isEtcdError(await new Promise((onOutcome) => node.submit(proposal, { onOutcome }))))
      return false;
  }
  return true;
}

function* requestsOf({ auth, alarms, lessor, node }: MemberParts): Generator<Request> {
  // Clear alarms first, because they block writes.
  for (const alarm of alarms.list()) {
    yield [PayloadField.alarm, encodeAlarmRequest({ ...alarm, action: AlarmAction.deactivate })];
  }
  if (auth.isEnabled) yield [PayloadField.authDisable, encodeAuthDisableRequest({})];
  for (const { prefix } of [...node.applier.tenants.quotas.all]) {
    const quota = { prefix, maxBytes: 0, maxKeys: 0 };
    yield [PayloadField.tenantChange, encodeTenantChange({ limits: undefined, quota })];
  }
  for (const name of auth.userNames()) {
    yield [PayloadField.authUserDelete, encodeAuthUserDeleteRequest({ name })];
  }
  for (const role of auth.roleNames()) {
    yield [PayloadField.authRoleDelete, encodeAuthRoleDeleteRequest({ role })];
  }
  for (const id of lessor.ids()) {
    yield [PayloadField.leaseRevoke, encodeLeaseRevokeRequest({ id })];
  }
  const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), prevKv: false };
  yield [PayloadField.deleteRange, encodeDeleteRangeRequest(all)];
}
