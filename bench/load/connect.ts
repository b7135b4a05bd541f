// Owns opening the socket of a load's connection, with TLS where the endpoint says so.

import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';

const TLS_SCHEME = 'https://';
/** All plain connections read into it. */
const buffer = new Uint8Array(512 * 1024);

/** `host:port` of an endpoint, whatever its scheme. */
export function addressOf(endpoint: string): string {
  return endpoint.replace(/^https?:\/\//, '');
}

/**
 * Connects to `host:port`, or to `https://host:port`; small writes leave at once. What `onData` is
 * given is valid only during the call.
 */
export async function connectTo(
  endpoint: string,
  onData: (chunk: Uint8Array) => void,
): Promise<Socket> {
  const address = addressOf(endpoint);
  const colon = address.lastIndexOf(':');
  const target = { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
  const callback = (sizeBytes: number): boolean => {
    onData(buffer.subarray(0, sizeBytes));
    return true;
  };
  const isTls = endpoint.startsWith(TLS_SCHEME);
  // The servers make their own certificates (--auto-tls), which nobody has signed.
  const socket = isTls
    ? connectTls({ ...target, ALPNProtocols: ['h2'], rejectUnauthorized: false }).on('data', onData)
    : connect({ ...target, onread: { buffer, callback } });
  await new Promise<void>((resolve, reject) => {
    socket.once(isTls ? 'secureConnect' : 'connect', resolve);
    socket.once('error', reject);
  });
  socket.setNoDelay(true);
  return socket;
}
