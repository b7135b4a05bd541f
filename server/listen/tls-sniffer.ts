// Distinguishes TLS from plaintext on a port that serves both. A handshake starts with byte 22, and
// no request does. etcd: server/embed/etcd.go configureClientListeners, serve.go.

import type { Socket } from 'node:net';

const HANDSHAKE_RECORD = 22;

/** Peeks at the first byte, then passes the socket on, paused and with nothing consumed. */
export function sniffTls(
  socket: Socket,
  timeoutMs: number,
  handOn: (socket: Socket, isTls: boolean) => void,
): void {
  const giveUp = (): void => {
    socket.destroy();
  };
  socket.setTimeout(timeoutMs, giveUp);
  socket.once('data', (bytes: Buffer) => {
    socket.removeListener('timeout', giveUp);
    socket.setTimeout(0);
    socket.pause();
    socket.unshift(bytes);
    handOn(socket, bytes[0] === HANDSHAKE_RECORD);
  });
}
