// Shared helpers for --write-out=fields. etcd: printer_fields.go.
import type { ResponseHeader } from '../../lib/proto/gen/rpc.ts';
import { hexId, hexLease } from './go-text.ts';

export function field(name: string, value: string | number | bigint | boolean): string {
  return `"${name}" : ${value}\n`;
}

export function idField(name: string, id: bigint, isHex: boolean): string {
  return field(name, isHex ? hexId(id) : id);
}

export function leaseField(name: string, id: bigint, isHex: boolean): string {
  return field(name, isHex ? hexLease(id) : id);
}

export function headerFields(
  header: ResponseHeader | undefined,
  isHex: boolean,
): readonly string[] {
  const revision = header?.revision ?? 0;
  return [
    idField('ClusterID', header?.clusterId ?? 0n, isHex),
    idField('MemberID', header?.memberId ?? 0n, isHex),
    // Answers that are not about keys have no revision.
    ...(revision > 0 ? [field('Revision', revision)] : []),
    field('RaftTerm', header?.raftTerm ?? 0),
  ];
}
