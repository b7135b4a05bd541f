// Chooses the HTTP proxy of an endpoint by the rules of Go's net/http/httpproxy. gRPC for Go treats
// every endpoint as an https URL, so HTTP_PROXY never applies.
import { request } from 'node:http';
import { BlockList, isIP } from 'node:net';
import { unescape as decodePercents } from 'node:querystring';
import { type DialFailure, dialErrorText } from './dial-failure.ts';
import type { Endpoint } from './endpoint.ts';
import { PROBE_TIMEOUT_MS } from './limits.ts';

export interface HttpProxy {
  /** An IPv6 address is in brackets. */
  readonly host: string;
  readonly port: number;
  /** `user:password` */
  readonly credentials: string | undefined;
}

const LOOPBACK = ['127.0.0.0/8', '::1'];

/** Undefined for a direct connection. The variables of @grpc/grpc-js come before Go's. */
export function proxyFor({ place }: Endpoint, env: NodeJS.ProcessEnv): HttpProxy | undefined {
  const setting = env['grpc_proxy'] || env['HTTPS_PROXY'] || env['https_proxy'];
  if (!setting || typeof place === 'string' || 'path' in place) return undefined;
  const host = place.host.toLowerCase();
  const exempt = env['no_grpc_proxy'] || env['NO_PROXY'] || env['no_proxy'] || '';
  const rules = [...LOOPBACK, ...exempt.toLowerCase().split(',')];
  if (host === 'localhost' || rules.some((rule) => matches(rule.trim(), host, place.port))) {
    return undefined;
  }
  const text = setting.includes('://') ? setting : `http://${setting}`;
  if (!URL.canParse(text)) return undefined;
  const { protocol, hostname, port, username, password } = new URL(text);
  if (protocol !== 'http:') return undefined;
  const credentials = username === '' ? undefined : decodePercents(`${username}:${password}`);
  return { host: hostname, port: Number(port || 80), credentials };
}

/** Channel options that replace the transport's own choice of a proxy. */
export function proxyOptions(endpoint: Endpoint, proxy: HttpProxy | undefined): object {
  return {
    'grpc.enable_http_proxy': 0,
    ...(proxy && { 'grpc.http_connect_target': `dns:${endpoint.authority}` }),
    ...(proxy?.credentials && { 'grpc.http_connect_creds': proxy.credentials }),
  };
}

/** Why the proxy opens no tunnel to the endpoint; undefined if it does. Never rejects. */
export function findProxyFailure(
  endpoint: Endpoint,
  proxy: HttpProxy,
  signal: AbortSignal,
): Promise<DialFailure | undefined> {
  const place = { host: proxy.host.replace(/[[\]]/g, ''), port: proxy.port };
  const basic = proxy.credentials && `Basic ${Buffer.from(proxy.credentials).toString('base64')}`;
  const path = encodeURI(endpoint.authority).replace('%5B', '[').replace('%5D', ']');
  const headers = { host: path, ...(basic && { 'proxy-authorization': basic }) };
  return new Promise((resolve) => {
    const fail = (reason: string): void => {
      const message = `proxy ${proxy.host}:${proxy.port} (see HTTPS_PROXY and NO_PROXY): ${reason}`;
      resolve({ endpoint: endpoint.text, kind: 'unreachable', message });
    };
    const call = request({
      ...place,
      method: 'CONNECT',
      path,
      headers,
      signal,
      timeout: PROBE_TIMEOUT_MS,
    });
    call.on('connect', ({ statusCode, statusMessage }, socket) => {
      socket.destroy();
      if (statusCode === 200) resolve(undefined);
      else fail(`${statusCode} ${statusMessage}`);
    });
    call.on('timeout', () => {
      fail('i/o timeout');
      call.destroy();
    });
    call.on('error', (error) =>
      fail('syscall' in error ? dialErrorText(error, place) : error.message),
    );
    call.end();
  });
}

/** Whether one entry of NO_PROXY covers the address. Malformed entries cover nothing. */
function matches(rule: string, host: string, port: number): boolean {
  if (rule === '*') return true;
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(rule) ?? [];
  if (network !== undefined) return isInSubnet(host, network, Number(bits));
  const [, bracketed, plain, rulePort] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(rule) ?? [];
  if (rulePort !== undefined && Number(rulePort) !== port) return false;
  const name = bracketed ?? plain ?? rule;
  if (isIP(host) !== 0) return isInSubnet(host, name);
  const domain = name.replace(/^\*\./, '.');
  if (domain.startsWith('.')) return host.endsWith(domain);
  return domain !== '' && (host === domain || host.endsWith(`.${domain}`));
}

function isInSubnet(host: string, network: string, bits?: number): boolean {
  const width = isIP(network) === 4 ? 32 : 128;
  if (isIP(host) === 0 || isIP(network) === 0 || (bits ?? 0) > width) return false;
  const subnet = new BlockList();
  subnet.addSubnet(network, bits ?? width, width === 32 ? 'ipv4' : 'ipv6');
  return subnet.check(host, isIP(host) === 4 ? 'ipv4' : 'ipv6');
}
