// Chooses the HTTP proxy of an endpoint by the rules of Go's net/http/httpproxy. gRPC for Go treats
// every endpoint as an https URL, so HTTP_PROXY never applies.
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { chooseProxy, type HttpProxy, proxyHeaders } from '../lib/process/proxy-rules.ts';
import { type Cause, dialErrorText } from './dial-failure.ts';
import type { Endpoint } from './endpoint.ts';
import { PROBE_TIMEOUT_MS } from './limits.ts';

/** Undefined for a direct connection. The variables of @grpc/grpc-js come before Go's. */
export function proxyFor({ place }: Endpoint, env: NodeJS.ProcessEnv): HttpProxy | undefined {
  const setting = env['grpc_proxy'] || env['HTTPS_PROXY'] || env['https_proxy'];
  if (!setting || typeof place === 'string' || 'path' in place) return undefined;
  const exempt = env['no_grpc_proxy'] || env['NO_PROXY'] || env['no_proxy'] || '';
  return chooseProxy(place, setting, exempt);
}

/** Channel options that replace the transport's own choice of a proxy. */
export function proxyOptions(endpoint: Endpoint, proxy: HttpProxy | undefined): object {
  return {
    'grpc.enable_http_proxy': 0,
    ...(proxy && { 'grpc.http_connect_target': `dns:${endpoint.authority}` }),
    ...(proxy?.credentials && { 'grpc.http_connect_creds': proxy.credentials }),
  };
}

/** A tunnel to the endpoint, or the cause why the proxy opens none. Never rejects. */
export function openTunnel(
  endpoint: Endpoint,
  proxy: HttpProxy,
  signal: AbortSignal,
): Promise<Socket | Cause> {
  const place = { host: proxy.host.replace(/[[\]]/g, ''), port: proxy.port };
  const path = encodeURI(endpoint.authority).replace('%5B', '[').replace('%5D', ']');
  const headers = { host: path, ...proxyHeaders(proxy) };
  return new Promise((resolve) => {
    const fail = (reason: string): void => {
      const message = `proxy ${proxy.host}:${proxy.port} (see HTTPS_PROXY and NO_PROXY): ${reason}`;
      resolve({ kind: 'unreachable', message });
    };
    const call = request({
      ...place,
      method: 'CONNECT',
      path,
      headers,
      signal,
      timeout: PROBE_TIMEOUT_MS,
    });
    call.on('connect', ({ statusCode, statusMessage }, socket, head) => {
      socket.unshift(head);
      if (statusCode === 200) return resolve(socket);
      socket.destroy();
      fail(`${statusCode} ${statusMessage}`);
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
