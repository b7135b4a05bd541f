// Finds a proxy's endpoints with --discovery-srv. Unless --insecure-discovery is set, each endpoint
// must have a valid certificate for the domain. etcd: server/etcdmain/util.go and
// client/pkg/transport/tls.go.

import { once } from 'node:events';
import { connect } from 'node:tls';
import { readTlsFiles } from '../../client/tls.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { dialOptions } from '../../lib/process/tls-options.ts';
import type { FlagValues } from '../config/flag-values.ts';
import { type ClientEndpoint, findClientEndpoints } from '../discovery/client-endpoints.ts';
import { CommandFailure } from './command.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

/**
 * Returns no endpoints without a domain. Throws CommandFailure if it has no records. `caFile` has
 * the CA that verifies the endpoints (empty: the system CAs).
 */
export async function discoverEndpoints(
  values: FlagValues,
  caFile: string,
  logger: Logger,
): Promise<readonly ClientEndpoint[]> {
  const domain = values.text('discovery-srv');
  if (domain === '') return [];
  let found: readonly ClientEndpoint[];
  try {
    found = await findClientEndpoints({ domain, serviceName: values.text('discovery-srv-name') });
  } catch (cause) {
    throw new CommandFailure(messageOf(cause), 'stderr', { cause });
  }
  const endpoints = found.map(({ url }) => url);
  logger.info('discovered cluster from SRV', { 'srv-server': domain, endpoints });
  if (values.isOn('insecure-discovery')) return found;
  logger.info('validating discovered SRV endpoints', { 'srv-server': domain, endpoints });
  const ca = caFile === '' ? undefined : readTlsFiles({ ca: caFile }).ca;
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

/** Returns the reason to exclude an endpoint, or undefined if it is trusted. */
async function problemOf(
  { url, record }: ClientEndpoint,
  domain: string,
  ca: string | Uint8Array | undefined,
): Promise<string | undefined> {
  if (!url.startsWith('https://')) return `"${url}" is insecure`;
  const { host, port } = record;
  const options = dialOptions({ ca, serverName: domain });
  const socket = connect({
    ...options,
    host,
    port,
    timeout: DIAL_TIMEOUT_MS,
    ALPNProtocols: ['h2'],
  });
  socket.once('timeout', () => socket.destroy(new Error('i/o timeout')));
  try {
    await once(socket, 'secureConnect');
    return undefined;
  } catch (cause) {
    return `"${url}" failed to dial (${messageOf(cause)})`;
  } finally {
    // A failed connection may emit more errors, which would otherwise be unhandled.
    socket.on('error', () => undefined);
    socket.destroy();
  }
}
