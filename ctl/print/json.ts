// Shared helpers for --write-out=json, which matches the JSON encoding of the structs in etcd's Go
// client. etcd: printer_json.go.
import type { ResponseHeader } from '../../lib/proto/gen/rpc.ts';
import { type JsonObject, withoutEmpty } from './go-json.ts';

export function headerJson(header: ResponseHeader | undefined): JsonObject | undefined {
  if (header === undefined) return undefined;
  return withoutEmpty({
    cluster_id: header.clusterId,
    member_id: header.memberId,
    revision: header.revision,
    raft_term: header.raftTerm,
  });
}

/** A message: its header first, and no empty members. */
export function messageJson(
  { header }: { readonly header: ResponseHeader | undefined },
  members: JsonObject = {},
): JsonObject {
  return withoutEmpty({ header: headerJson(header), ...members });
}
