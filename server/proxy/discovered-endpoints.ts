// Owns the endpoints that --discovery-srv gives a proxy: those of the domain, and unless
// --insecure-discovery is set, only those that prove to be of that domain. etcd:
// server/etcdmain/util.go and client/pkg/transport/tls.go.
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { readPemFile } from '../../lib/process/text-file.ts';
import { type ClientEndpoint, findClientEndpoints } from '../discovery/client-endpoints.ts';
import { CommandFailure } from './command.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

export interface EndpointDiscovery {
  /** Empty: no discovery. */
  readonly domain: string;
  readonly serviceName: string;
  readonly insecure: boolean;
  /** Who signs the certificates of the endpoints; empty: the system's authorities. */
  readonly caFile: string;
}

/** None without a domain. Throws CommandFailure when the domain has no records. */
export async function discoverEndpoints(
  discovery: EndpointDiscovery,
  logger: Logger,
): Promise<readonly ClientEndpoint[]> {
  const { domain, insecure, caFile } = discovery;
  if (domain === '') return [];
  let found: readonly ClientEndpoint[];
  try {
    found = await findClientEndpoints(discovery);
  } catch (cause) {
    throw new CommandFailure(messageOf(cause), 'stderr', { cause });
  }
  const endpoints = found.map(({ url }) => url);
  logger.info('discovered cluster from SRV', { 'srv-server': domain, endpoints });
  if (insecure) return found;
  logger.info('validating discovered SRV endpoints', { 'srv-server': domain, endpoints });
  const ca = caFile === '' ? undefined : readPemFile(caFile);
  const problems = await Promise.all(found.map((endpoint) => problemOf(endpoint, domain, ca)));
  const valid = found.filter((_, index) => problems[index] === undefined);
  const fields = { 'srv-server': domain, endpoints: valid.map(({ url }) => url) };
  if (valid.length === found.length) {
    logger.info('using validated discovered SRV endpoints', fields);
  } else {
    const error = problems.filter((problem) => problem !== undefined).join(',');
    logger.warn('failed to validate discovered endpoints', { ...fields, error });
  }
  return valid;
}

/** Why an endpoint is left out; undefined when it is to be trusted. */
async function problemOf(
  { url, record }: ClientEndpoint,
  domain: string,
  ca: Uint8Array | undefined,
): Promise<string | undefined> {
  if (!url.startsWith('https://')) return `"${url}" is insecure`;
  const { host, port } = record;
  const socket = connect({
    host,
    port,
    timeout: DIAL_TIMEOUT_MS,
    ...(isIP(domain) === 0 ? { servername: domain } : {}),
    ALPNProtocols: ['h2'],
    ...(ca === undefined ? {} : { ca: Buffer.from(ca) }),
  });
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('secureConnect', resolve);
      socket.once('error', reject);
      socket.once('timeout', () => reject(new Error('i/o timeout')));
    });
    return undefined;
  } catch (cause) {
    return `"${url}" failed to dial (${messageOf(cause)})`;
  } finally {
    // What a refused connection says afterwards has no listener any more.
    socket.on('error', () => undefined);
    socket.destroy();
  }
}
