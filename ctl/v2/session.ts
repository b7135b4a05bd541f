// Creates the v2 client from the global flags and the environment. etcd:
// etcdctl/ctlv2/command/util.go.

import { readTlsFiles, type TlsOptions } from '../../client/tls.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { rawVariable, requireUtf8 } from '../../lib/command-line/raw-text.ts';
import { askSecret } from '../../lib/command-line/terminal.ts';
import { printErrorLine } from '../../lib/process/output.ts';
import { switchFlag } from './command.ts';
import { failure, isConnectionError, plainFailure, V2Exit } from './failure.ts';
import { V2Client } from './http-client.ts';
import { MembersApi, type V2Member } from './members.ts';

const DEFAULT_ENDPOINTS = 'http://127.0.0.1:2379,http://127.0.0.1:4001';

export const GLOBAL_FLAGS: readonly FlagSpec[] = [
  switchFlag('debug', 'print each request as a curl command'),
  switchFlag('no-sync', 'use the given endpoints without asking them for all members'),
  text('output', 'output format: simple, extended or json', { short: 'o', initial: 'simple' }),
  text('discovery-srv', 'domain with the SRV records of the endpoints', { short: 'D' }),
  text('discovery-srv-name', 'service name suffix in the SRV records'),
  switchFlag('insecure-discovery', 'accept SRV records of endpoints without TLS'),
  text('peers', 'deprecated: use --endpoints', { short: 'C' }),
  text('endpoint', 'deprecated: use --endpoints'),
  text('endpoints', `client URLs, separated by commas (default: ${DEFAULT_ENDPOINTS})`),
  text('cert-file', 'file with the client certificate'),
  text('key-file', 'file with the private key of the client certificate'),
  text('ca-file', 'file with the CA certificates that verify servers'),
  text('username', 'user: name[:password] (prompts for a missing password)', { short: 'u' }),
  text('timeout', 'timeout for each request', { kind: 'duration', initial: '2s' }),
  text('total-timeout', 'timeout for the command, except watches', {
    kind: 'duration',
    initial: '5s',
  }),
];

function text(name: string, usage: string, rest: Partial<FlagSpec> = {}): FlagSpec {
  return { name, kind: 'text', initial: '', usage, ...rest };
}

/** A client that knows the published URLs of all members, unless --no-sync is given. */
export async function openClient(globals: FlagSet): Promise<V2Client> {
  const client = await openClientAsGiven(globals);
  const say = globals.bool('debug') ? printErrorLine : silent;
  if (!globals.bool('no-sync')) {
    say(`start to sync cluster using endpoints(${client.endpoints.join()})`);
    await learnMembers(client);
    say(`got endpoints(${client.endpoints.join()}) after sync`);
  }
  say(`Cluster-Endpoints: ${client.endpoints.join(', ')}`);
  return client;
}

const silent = (): void => undefined;

async function learnMembers(client: V2Client): Promise<void> {
  let members: readonly V2Member[];
  try {
    members = await new MembersApi(client).list();
  } catch (error) {
    if (isConnectionError(error)) throw failure(V2Exit.badConnection, error);
    // etcd: after an unexpected response, the given endpoints are still used.
    return;
  }
  const urls = members.flatMap(({ clientUrls }) => clientUrls);
  if (urls.length === 0) {
    const given = client.endpoints.join();
    printErrorLine('etcd cluster has no published client endpoints.');
    printErrorLine(
      `Try '--no-sync' if you want to access non-published client endpoints(${given}).`,
    );
    throw failure(V2Exit.server, 'client: no endpoints available');
  }
  client.useEndpoints(urls);
}

/** A client that asks the given endpoints and no others. */
export async function openClientAsGiven(globals: FlagSet): Promise<V2Client> {
  try {
    return new V2Client(await endpointsOf(globals), {
      tls: tlsOf(globals),
      credentials: await credentialsOf(globals),
      timeoutMs: globals.durationMs('timeout') || Number.POSITIVE_INFINITY,
      totalTimeoutMs: globals.durationMs('total-timeout'),
      ...(globals.bool('debug')
        ? { onRequest: (command: string) => printErrorLine(`cURL Command: ${command}`) }
        : {}),
    });
  } catch (error) {
    throw plainFailure(error);
  }
}

async function endpointsOf(globals: FlagSet): Promise<readonly string[]> {
  const domain = discoveryDomain(globals);
  const discovered =
    domain === ''
      ? []
      : await (await import('../discovery.ts')).discoverEndpoints({
          domain,
          serviceName: given(globals, 'discovery-srv-name', 'ETCDCTL_DISCOVERY_SRV_NAME'),
          insecure: isDiscoveryInsecure(globals),
        });
  if (discovered.length > 0) return discovered;
  const list =
    given(globals, 'endpoints', 'ETCDCTL_ENDPOINTS') ||
    given(globals, 'endpoint', 'ETCDCTL_ENDPOINT') ||
    given(globals, 'peers', 'ETCDCTL_PEERS') ||
    DEFAULT_ENDPOINTS;
  return list.split(',').map(checkEndpoint);
}

/** Adds the scheme if it is missing. */
function checkEndpoint(text: string): string {
  const endpoint = /^[a-z]+:\/\//i.test(text) ? text : `http://${text.replace(/^\/\//, '')}`;
  if (!URL.canParse(endpoint)) throw new Error(`parse ${JSON.stringify(text)}: invalid URL`);
  return endpoint;
}

function tlsOf(globals: FlagSet): TlsOptions {
  const cert = given(globals, 'cert-file', 'ETCDCTL_CERT_FILE');
  const key = given(globals, 'key-file', 'ETCDCTL_KEY_FILE');
  const ca = given(globals, 'ca-file', 'ETCDCTL_CA_FILE');
  if ((cert === '') !== (key === '')) {
    throw new Error(`KeyFile and CertFile must both be present[key: ${key}, cert: ${cert}]`);
  }
  const serverName = isDiscoveryInsecure(globals) ? '' : discoveryDomain(globals);
  const files = { ...(cert === '' ? {} : { cert, key }), ...(ca === '' ? {} : { ca }) };
  return { ...readTlsFiles(files), ...(serverName === '' ? {} : { serverName }) };
}

/** As name:password. */
async function credentialsOf(globals: FlagSet): Promise<string | undefined> {
  const user = given(globals, 'username', 'ETCDCTL_USERNAME');
  if (user === '' || user.includes(':')) return user === '' ? undefined : user;
  return `${user}:${await askSecret('Password: ')}`;
}

function discoveryDomain(globals: FlagSet): string {
  return given(globals, 'discovery-srv', 'ETCDCTL_DISCOVERY_SRV');
}

function isDiscoveryInsecure(globals: FlagSet): boolean {
  return (
    globals.bool('insecure-discovery') || (process.env['ETCDCTL_INSECURE_DISCOVERY'] ?? '') !== ''
  );
}

/** The flag's value, falling back to the environment variable. */
function given(globals: FlagSet, flag: string, variable: string): string {
  return globals.text(flag) || requireUtf8(variable, rawVariable(variable));
}
