// Removes from a log entry the secrets that a replay does not need. Every member does it the same
// way, so the archived entry is still the same on all of them.
//
//   a login                the token and the password; a replay issues no tokens
//   a user or a password   a clear password, which a replay does not store; the bcrypt hash stays
//   a request of the v2 API    its values, among them v2 users; no snapshot has the v2 store

import { encodeRequest, type Request } from '../../lib/proto/gen/etcdserver.ts';
import {
  decodeInternalRaftRequest,
  encodeInternalRaftRequest,
} from '../../lib/proto/gen/raft-internal.ts';
import { DecodeError } from '../../lib/proto/reader.ts';
import { type Command, changesOnlyKeys, decodeCommand } from '../apply/command.ts';
import { type Entry, EntryType } from '../raft/types.ts';

/** Where etcd 3.5 keeps the membership and the cluster version in the v2 store. */
const V2_MEMBERSHIP = '/0/';

/** The entry itself when it is of a kind that has no secrets. */
export function redact(entry: Entry): Entry {
  const { type, data } = entry;
  if (type !== EntryType.normal || data.length === 0 || changesOnlyKeys(data)) return entry;
  const redacted = redactCommand(data);
  return redacted === undefined ? entry : { ...entry, data: redacted };
}

function redactCommand(data: Uint8Array): Uint8Array | undefined {
  const command = maybeCommand(data);
  switch (command?.kind) {
    case 'authenticate': {
      const authenticate = { ...command.request, password: '', simpleToken: '' };
      return encodeInternalRaftRequest({ ...decodeInternalRaftRequest(data), authenticate });
    }
    case 'authUserAdd':
    case 'authUserChangePassword': {
      const request = { [command.kind]: { ...command.request, password: '' } };
      return encodeInternalRaftRequest({ ...decodeInternalRaftRequest(data), ...request });
    }
    case 'v2':
      return redactV2(command.request);
    default:
      return undefined;
  }
}

function redactV2(request: Request): Uint8Array | undefined {
  if (request.path.startsWith(V2_MEMBERSHIP)) return undefined;
  return encodeRequest({ ...request, val: '', prevValue: '' });
}

/** The applier reports an entry that cannot be decoded. */
export function maybeCommand(data: Uint8Array): Command | undefined {
  try {
    return decodeCommand(data);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
