// Finds client endpoints in a domain's SRV records, for etcdctl, the gateway and the gRPC proxy.
// etcd: client/pkg/srv GetClient.

import { messageOf } from '../../lib/base/message-of.ts';
import { type Dns, type SrvRecord, type SrvService, SYSTEM_DNS, srvName } from './srv-records.ts';

export interface ClientEndpoint {
  /** https://host:port or http://host:port */
  readonly url: string;
  readonly record: SrvRecord;
}

/** Endpoints with TLS before those without. Throws when the domain has neither. */
export async function findClientEndpoints(
  { domain, serviceName }: SrvService,
  dns: Dns = SYSTEM_DNS,
): Promise<readonly ClientEndpoint[]> {
  const find = async (isSecure: boolean): Promise<readonly ClientEndpoint[]> => {
    const records = await dns.srv(srvName('etcd-client', isSecure, serviceName, domain));
    const scheme = isSecure ? 'https' : 'http';
    return records.map((record) => ({ url: `${scheme}://${record.host}:${record.port}`, record }));
  };
  const [secure, plain] = await Promise.allSettled([find(true), find(false)]);
  if (secure.status === 'rejected' && plain.status === 'rejected') {
    const reasons = `${messageOf(secure.reason)} and ${messageOf(plain.reason)}`;
    throw new Error(`dns lookup errors: ${reasons}`);
  }
  return [secure, plain].flatMap((found) => (found.status === 'fulfilled' ? found.value : []));
}
