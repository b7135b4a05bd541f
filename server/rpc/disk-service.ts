// The Disk service, which etcd does not have: the health of this member's disk, and a scrub on
// request.

import {
  type DiskStatusResponse,
  decodeDiskStatusRequest,
  decodeScrubRequest,
  encodeDiskStatusResponse,
  encodeScrubResponse,
  type ScrubFinding,
} from '../../lib/proto/gen/disk.ts';
import { type CallAccess, requireAdmin, requireUser } from './access.ts';
import type { ServiceTable } from './grpc/types.ts';
import { failCall, withEmptyRequest } from './status.ts';

export interface DiskPort {
  status(): DiskStatusResponse;
  scrub(): Promise<ScrubFinding[]>;
}

export function createDiskService(access: CallAccess, port: DiskPort): ServiceTable {
  return {
    '/etcdtspb.Disk/Status': withEmptyRequest(decodeDiskStatusRequest, (call) => {
      requireUser(access, call);
      call.respondBytes(encodeDiskStatusResponse(port.status()));
    }),
    '/etcdtspb.Disk/Scrub': withEmptyRequest(decodeScrubRequest, (call) => {
      requireAdmin(access, call);
      port.scrub().then(
        (findings) => call.respondBytes(encodeScrubResponse({ findings })),
        (error: unknown) => failCall(call, error),
      );
    }),
  };
}
