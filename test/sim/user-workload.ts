// An administrator who changes users, roles and permissions, and turns authentication on and off.
// Half of the other clients' writes then come from these users.

import * as rpc from '../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import type { Clients } from './client.ts';
import { keyOf } from './kv-workload.ts';
import { pick } from './scenario.ts';

const USERS = ['ann', 'bob'];
const ROLES = ['red', 'blue'];
/** They touch and overlap. No two begin with the same key, where etcd has a quirk. */
const RANGES = [[0, 2], [1], [2, 10], [5, 40]];

type Change = readonly [PayloadFieldNumber, Uint8Array];

const addUser = (name: string): Change => [
  PayloadField.authUserAdd,
  rpc.encodeAuthUserAddRequest({
    name,
    password: '',
    hashedPassword: '',
    options: { noPassword: true },
  }),
];
const grantRole = (user: string, role: string): Change => [
  PayloadField.authUserGrantRole,
  rpc.encodeAuthUserGrantRoleRequest({ user, role }),
];

export function startUsers(clients: Clients): void {
  clients.users = USERS;
  clients.world.queue.after(clients.prng.below(500_000), () => {
    if (clients.isStopped) return;
    const [field, raw] = nextChange(clients);
    clients.write('account', clients.anyMachine(), field, raw, () => startUsers(clients));
  });
}

function nextChange({ world, prng }: Clients): Change {
  const { users, roles, isEnabled } = world.model.auth;
  const [user, role] = [pick(prng, USERS), pick(prng, ROLES)];
  if (!users.has('root')) return addUser('root');
  if (users.get('root')?.length === 0) return grantRole('root', 'root');
  if (!isEnabled) return [PayloadField.authEnable, new Uint8Array()];
  if (!users.has(user)) return addUser(user);
  if (!roles.has(role))
    return [PayloadField.authRoleAdd, rpc.encodeAuthRoleAddRequest({ name: role })];
  const dice = prng.below(25);
  if (dice === 0) return [PayloadField.authDisable, new Uint8Array()];
  if (dice === 1)
    return [PayloadField.authUserDelete, rpc.encodeAuthUserDeleteRequest({ name: user })];
  if (dice === 2) return [PayloadField.authRoleDelete, rpc.encodeAuthRoleDeleteRequest({ role })];
  if (dice < 6) {
    return [
      PayloadField.authUserRevokeRole,
      rpc.encodeAuthUserRevokeRoleRequest({ name: user, role }),
    ];
  }
  if (dice < 13) return grantRole(user, role);
  const [from, to] = pick(prng, RANGES);
  const rangeEnd = to === undefined ? new Uint8Array() : keyOf(to);
  const perm = { key: keyOf(from), rangeEnd, permType: prng.below(3) };
  return [
    PayloadField.authRoleGrantPermission,
    rpc.encodeAuthRoleGrantPermissionRequest({ name: role, perm }),
  ];
}
