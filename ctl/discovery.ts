// Resolves the endpoints for --discovery-srv. etcd: etcdctl/ctlv3/command/global.go
// endpointsFromFlagValue.

import { messageOf } from '../lib/base/message-of.ts';
import { Exit, ExitError } from '../lib/command-line/exit-error.ts';
import { writeError } from '../lib/process/output.ts';
import { findClientEndpoints } from '../server/discovery/client-endpoints.ts';
import type { SrvService } from '../server/discovery/srv-records.ts';

export interface Discovery extends SrvService {
  /** Also accepts endpoints without TLS. */
  readonly insecure: boolean;
}

export async function discoverEndpoints(discovery: Discovery): Promise<readonly string[]> {
  let endpoints: readonly string[];
  try {
    endpoints = (await findClientEndpoints(discovery)).map(({ url }) => url);
  } catch (cause) {
    throw new ExitError(Exit.error, messageOf(cause), { cause });
  }
  if (discovery.insecure) return endpoints;
  for (const endpoint of endpoints.filter(isInsecure)) {
    writeError(`ignoring discovered insecure endpoint "${endpoint}"\n`);
  }
  return endpoints.filter((endpoint) => !isInsecure(endpoint));
}

function isInsecure(endpoint: string): boolean {
  return endpoint.startsWith('http://');
}
