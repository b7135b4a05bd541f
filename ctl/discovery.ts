// Resolves the endpoints for --discovery-srv. etcd: etcdctl/ctlv3/command/global.go
// endpointsFromFlagValue.

import { writeError } from '../lib/process/output.ts';
import { findClientEndpoints } from '../server/discovery/client-endpoints.ts';
import type { SrvService } from '../server/discovery/srv-records.ts';

export interface Discovery extends SrvService {
  /** Also accepts endpoints without TLS. */
  readonly insecure: boolean;
}

export async function discoverEndpoints(discovery: Discovery): Promise<readonly string[]> {
  const endpoints = (await findClientEndpoints(discovery)).map(({ url }) => url);
  if (discovery.insecure) return endpoints;
  for (const endpoint of endpoints.filter(isInsecure)) {
    writeError(`ignoring discovered insecure endpoint "${endpoint}"\n`);
  }
  return endpoints.filter((endpoint) => !isInsecure(endpoint));
}

function isInsecure(endpoint: string): boolean {
  return endpoint.startsWith('http://');
}
