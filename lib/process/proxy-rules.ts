// Chooses the HTTP proxy for an address by the rules of Go's net/http/httpproxy.
import { BlockList, isIP } from 'node:net';
import { unescape as decodePercents } from 'node:querystring';

export interface HttpProxy {
  /** An IPv6 address is in brackets. */
  readonly host: string;
  readonly port: number;
  /** `user:password` */
  readonly credentials: string | undefined;
}

const LOOPBACK = ['127.0.0.0/8', '::1'];

/** Takes the values of HTTPS_PROXY and NO_PROXY. Returns undefined for a direct connection. */
export function chooseProxy(
  place: { readonly host: string; readonly port: number },
  setting: string,
  exempt: string,
): HttpProxy | undefined {
  if (setting === '' || isExempt(place, exempt)) return undefined;
  const text = setting.includes('://') ? setting : `http://${setting}`;
  if (!URL.canParse(text)) return undefined;
  const { protocol, hostname, port, username, password } = new URL(text);
  if (protocol !== 'http:') return undefined;
  const credentials = username === '' ? undefined : decodePercents(`${username}:${password}`);
  return { host: hostname, port: Number(port || 80), credentials };
}

/** Whether the address is reached directly. Takes the value of NO_PROXY. */
export function isExempt(
  place: { readonly host: string; readonly port: number },
  exempt: string,
): boolean {
  const host = place.host.toLowerCase();
  const rules = [...LOOPBACK, ...exempt.toLowerCase().split(',')];
  return host === 'localhost' || rules.some((rule) => matches(rule.trim(), host, place.port));
}

export function proxyHeaders({ credentials }: HttpProxy): Readonly<Record<string, string>> {
  if (credentials === undefined) return {};
  return { 'proxy-authorization': `Basic ${Buffer.from(credentials).toString('base64')}` };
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
