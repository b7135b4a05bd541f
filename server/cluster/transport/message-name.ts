// raftpb's names of message types, for logging. etcd-io/raft: raftpb/raft.proto.

import { MessageType } from '../../../lib/proto/gen/raft.ts';

export function messageName(type: number): string {
  const name = Object.entries(MessageType).find(([, number]) => number === type)?.[0];
  return name === undefined ? String(type) : `Msg${name.charAt(0).toUpperCase()}${name.slice(1)}`;
}
