// Closes the HTTP/1.1 connections that have waited longest for their next request, when they take
// too much: of memory after HTTP1_IDLE_MS, or of the open files at any time. Otherwise a client
// that leaks connections would lock others out, or end the member. A member's listeners share one.

import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { TLS_WRITE_BYTES_MAX } from './limits.ts';

/** The memory of an idle connection, with that of the kernel and OpenSSL, rounded up. */
const IDLE_CONNECTION_BYTES = 64 * 1024;

/** For the connections that have been idle for HTTP1_IDLE_MS: 256 plain ones, or 85 with TLS. */
const IDLE_CONNECTIONS_BYTES_MAX = 16 * 1024 * 1024;

/** Their share of the open files. Most of the share of a single address stays free. */
const IDLE_FILES_FRACTION = 1 / 8;

/**
 * Beyond this share of the open files, a new connection replaces one that is between requests. It
 * is just below the seven eighths at which a member refuses clients.
 */
const CROWDED_FILES_FRACTION = 27 / 32;

export class IdleConnections {
  readonly #filesMax: number;
  /** The connections between requests, oldest first, with the bytes that they had sent by then. */
  readonly #resting: Map<Socket, number> = new Map();
  /** Those of them that have rested for HTTP1_IDLE_MS, with the memory that they may hold. */
  readonly #idle: Map<Socket, number> = new Map();
  #idleBytes = 0;
  /** All connections, of any protocol. */
  #openCount = 0;

  /** `filesMax`: the process's limit of open files. */
  constructor(filesMax: number = Number.POSITIVE_INFINITY) {
    this.#filesMax = filesMax;
  }

  /** Counts a new connection, and makes room for it if files are short. */
  accepted(socket: Socket): void {
    this.#openCount++;
    socket.once('close', () => this.#openCount--);
    if (this.#openCount <= CROWDED_FILES_FRACTION * this.#filesMax) return;
    for (const oldest of this.#resting.keys()) if (this.#close(oldest)) return;
  }

  /** The connection has no request under way. */
  rested(socket: Socket): void {
    this.forget(socket);
    if (!socket.destroyed) this.#resting.set(socket, socket.bytesRead);
  }

  /** It has had none for HTTP1_IDLE_MS. */
  idled(socket: Socket): void {
    if (!this.#resting.has(socket) || this.#idle.has(socket)) return;
    // node:tls keeps two buffers as large as its largest writes.
    const writtenBytes = socket instanceof TLSSocket ? socket.bytesWritten : 0;
    const sizeBytes = IDLE_CONNECTION_BYTES + Math.min(writtenBytes, 2 * TLS_WRITE_BYTES_MAX);
    this.#idle.set(socket, sizeBytes);
    this.#idleBytes += sizeBytes;
    for (const oldest of this.#idle.keys()) {
      const hasFiles = this.#idle.size <= IDLE_FILES_FRACTION * this.#filesMax;
      if (hasFiles && this.#idleBytes <= IDLE_CONNECTIONS_BYTES_MAX) return;
      this.#close(oldest);
    }
  }

  /** It has closed, or a request has begun that was read earlier. */
  forget(socket: Socket): void {
    if (!this.#resting.delete(socket)) return;
    this.#idleBytes -= this.#idle.get(socket) ?? 0;
    this.#idle.delete(socket);
  }

  /** Spares a connection that is in use again, or whose response is not yet written. */
  #close(socket: Socket): boolean {
    const isQuiet = this.#resting.get(socket) === socket.bytesRead && socket.writableLength === 0;
    this.forget(socket);
    if (!isQuiet || socket.destroyed) return false;
    socket.destroy();
    return true;
  }
}
