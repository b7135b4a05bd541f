// Implements `etcd gateway start`: flags, validation and startup. etcd: server/etcdmain/gateway.go.
import dns from 'node:dns';
import { messageOf } from '../../lib/base/message-of.ts';
import { splitHostPort } from '../config/endpoint-url.ts';
import type { FlagRow } from '../config/flag-table.ts';
import type { FlagValues } from '../config/flag-values.ts';
import { CommandFailure, type ProxyCommand, type ProxyContext } from './command.ts';
import { discoverEndpoints } from './discovered-endpoints.ts';
import type { GatewayEndpoint } from './endpoint-choice.ts';
import { addressOf, TcpGateway } from './tcp-gateway.ts';

const FLAGS: readonly FlagRow[] = [
  ['listen-addr', 'string', '127.0.0.1:23790', 'Address to listen on.'],
  [
    'endpoints',
    'list',
    '127.0.0.1:2379',
    'Endpoints of the etcd cluster, separated by commas.',
    { appends: true },
  ],
  ['discovery-srv', 'string', '', 'DNS domain whose SRV records list the endpoints.'],
  ['discovery-srv-name', 'string', '', 'Suffix of the service name in the queried SRV records.'],
  ['insecure-discovery', 'bool', 'false', 'Accept SRV records of endpoints without TLS.'],
  ['trusted-ca-file', 'path', '', 'CA that verifies the endpoints found by --discovery-srv.'],
  ['retry-delay', 'duration', '1m0s', 'Interval of attempts to reach failed endpoints.'],
];

export const GATEWAY: ProxyCommand = {
  name: 'gateway',
  about: 'Forwards TCP connections to the members of a cluster.',
  flags: FLAGS,
  isDebug: () => false,
  start: startGateway,
};

async function startGateway({ values, logging }: ProxyContext): Promise<void> {
  const logger = logging.logger('proxy/gateway-command.ts');
  const discovered = await discoverEndpoints(values, values.text('trusted-ca-file'), logger);
  const endpoints =
    discovered.length > 0
      ? discovered.map(({ record }) => record)
      : values.list('endpoints').map(parseGatewayEndpoint);
  const { host, port } = await checkedListenAddress(values, endpoints);
  if (endpoints.length === 0) throw new CommandFailure('no endpoints found', 'stdout');
  const retryDelayMs = values.durationMs('retry-delay') || RETRY_DELAY_MS_DEFAULT;
  const gateway = new TcpGateway({ endpoints, retryDelayMs, logger });
  try {
    await gateway.listen(host, port);
  } catch (cause) {
    throw new CommandFailure(messageOf(cause), 'stderr', { cause });
  }
  logger.info('ready to proxy client requests', { endpoints: endpoints.map(addressOf) });
}

/** etcd: tcpproxy uses this when the delay is 0. */
const RETRY_DELAY_MS_DEFAULT = 300_000;

/** The scheme is ignored, because bytes are forwarded unchanged. */
function parseGatewayEndpoint(text: string): GatewayEndpoint {
  const address = /^[a-z]+:\/\/([^/?#]+)/i.exec(text)?.[1] ?? text;
  const parsed = splitHostPort(address);
  if (parsed === undefined)
    throw new CommandFailure(`error parsing endpoint "${address}"`, 'stdout');
  return { ...parsed, priority: 0, weight: 0 };
}

/** Throws when an endpoint is the gateway itself. */
async function checkedListenAddress(
  values: FlagValues,
  endpoints: readonly GatewayEndpoint[],
): Promise<{ readonly host: string; readonly port: number }> {
  const text = values.text('listen-addr');
  const own = splitHostPort(text);
  if (own === undefined) {
    throw new CommandFailure(`failed to validate listen address: ${text}`, 'stdout');
  }
  const ownAddresses = await resolveHost(own.host, 'listen');
  for (const endpoint of endpoints) {
    const addresses = await resolveHost(endpoint.host, 'endpoint');
    const same = addresses.find((address) => ownAddresses.includes(address));
    if (same === undefined || endpoint.port !== own.port) continue;
    const { host, port } = endpoint;
    throw new CommandFailure(
      `SRV or endpoint (${host}:${port}->${same}:${port}) should not resolve to the gateway listen addr (${text})`,
      'stdout',
    );
  }
  return own;
}

async function resolveHost(host: string, whose: 'listen' | 'endpoint'): Promise<readonly string[]> {
  try {
    if (host === '') throw new Error('no host');
    return (await dns.promises.lookup(host, { all: true })).map(({ address }) => address);
  } catch (cause) {
    throw new CommandFailure(`failed to resolve ${whose} host: ${host}`, 'stdout', { cause });
  }
}
