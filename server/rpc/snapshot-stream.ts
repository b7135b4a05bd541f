// Maintenance.Snapshot: sends the database in 32 KiB pieces, followed by its SHA-256. Reads only a
// few pieces ahead, and releases the file when the client disconnects or stalls. etcd:
// server/etcdserver/api/v3rpc/maintenance.go Snapshot.

import { createHash, type Hash } from 'node:crypto';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { Cancel, Scheduler } from '../../lib/process/scheduler.ts';
import {
  type SnapshotResponse,
  sizeSnapshotResponse,
  writeSnapshotResponse,
} from '../../lib/proto/gen/rpc.ts';
import type {
  CancelReason,
  GrpcCall,
  MessageEncoder,
  SendingCall,
  ServerStreamCall,
  ServerStreamListener,
} from './grpc/types.ts';
import { failCall, failWith } from './status.ts';

/**
 * A snapshot download without progress for this long is aborted, because only a few can run and
 * others may be waiting. A slow backup target stalls for seconds; a load balancer's dead connection
 * stalls forever.
 */
export const SNAPSHOT_STALL_MS: number = 3 * 60 * 1000;

/** Bytes of a snapshot in one message. etcd: snapshotSendBufferSize. */
const SNAPSHOT_PIECE_BYTES = 32 * 1024;

/**
 * Bytes of a snapshot that are read at once. A read takes a turn of the event loop, 3 ms on a busy
 * member: read piece by piece, a snapshot left at 12 MB/s.
 */
const SNAPSHOT_READ_BYTES = 8 * SNAPSHOT_PIECE_BYTES;

/** A finished snapshot file. */
export interface SnapshotSource {
  readonly totalBytes: number;
  /** Reads up to `sizeBytes`, or nothing at the end. The bytes are valid until the next read. */
  read(sizeBytes: number, done: (result: Uint8Array | Error) => void): void;
  /** The SHA-256 of all that was read, where the source computes it off the event loop. */
  readonly digest?: (() => Promise<Uint8Array>) | undefined;
  close(): void;
}

/** Calls `done` once, possibly synchronously. Returns a function that cancels the work. */
export type SnapshotOpener = (done: (result: SnapshotSource | Error) => void) => Cancel;

const ENCODER: MessageEncoder<SnapshotResponse> = {
  sizeBytes: sizeSnapshotResponse,
  write: writeSnapshotResponse,
};

export class SnapshotStream implements ServerStreamListener {
  readonly #call: ServerStreamCall;
  readonly #version: string;
  readonly #scheduler: Scheduler;
  readonly #hash: Hash = createHash('sha256');
  #source: SnapshotSource | undefined = undefined;
  #cancelOpening: Cancel = nothing;
  #cancelStall: Cancel = nothing;
  /** Read and not sent yet. */
  #unsent: Uint8Array = EMPTY_BYTES;
  #sentBytes = 0;
  #reading = false;

  constructor(call: ServerStreamCall, version: string, scheduler: Scheduler) {
    this.#call = call;
    this.#version = version;
    this.#scheduler = scheduler;
    call.listener = this;
  }

  start(open: SnapshotOpener): void {
    this.#cancelOpening = open((result) => {
      if (result instanceof Error) {
        failCall(this.#call, result);
      } else if (this.#call.finished) {
        result.close();
      } else {
        this.#source = result;
        this.#next();
      }
    });
  }

  onDrain(_call: SendingCall): void {
    this.#cancelStall();
    this.#next();
  }

  onCancelled(_call: GrpcCall, _reason: CancelReason): void {
    this.#cancelOpening();
    this.#close();
  }

  #onStalled(): void {
    this.#close();
    failWith(this.#call, 'timeout');
  }

  #next(): void {
    const source = this.#source;
    if (source === undefined || this.#reading) return;
    while (this.#unsent.length > 0) {
      if (this.#sendPiece(source)) continue;
      if (!this.#call.finished) this.#awaitDrain();
      return;
    }
    this.#read(source);
  }

  #read(source: SnapshotSource): void {
    this.#reading = true;
    source.read(SNAPSHOT_READ_BYTES, (result) => {
      this.#reading = false;
      if (result instanceof Error) {
        this.#fail(result);
      } else if (!this.#call.finished) {
        this.#take(source, result);
      }
    });
  }

  #take({ digest }: SnapshotSource, bytes: Uint8Array): void {
    if (bytes.length > 0) {
      if (digest === undefined) this.#hash.update(bytes);
      this.#unsent = bytes;
      this.#next();
    } else if (digest === undefined) {
      this.#end(this.#hash.digest());
    } else {
      this.#reading = true;
      digest().then(
        (blob) => this.#end(blob),
        (error: unknown) => this.#fail(error),
      );
    }
  }

  #end(digest: Uint8Array): void {
    if (this.#call.finished) return;
    this.#call.send(ENCODER, this.#response(0, digest));
    this.#call.end();
    this.#close();
  }

  #fail(error: unknown): void {
    this.#close();
    failCall(this.#call, error);
  }

  /** Returns false on backpressure. */
  #sendPiece({ totalBytes }: SnapshotSource): boolean {
    const piece = this.#unsent.subarray(0, SNAPSHOT_PIECE_BYTES);
    this.#unsent = this.#unsent.subarray(piece.length);
    this.#sentBytes += piece.length;
    return this.#call.send(ENCODER, this.#response(totalBytes - this.#sentBytes, piece));
  }

  #response(remainingBytes: number, blob: Uint8Array): SnapshotResponse {
    return { header: undefined, remainingBytes, blob, version: this.#version };
  }

  #awaitDrain(): void {
    this.#cancelStall = this.#scheduler.after(SNAPSHOT_STALL_MS, () => this.#onStalled());
  }

  #close(): void {
    this.#cancelStall();
    this.#source?.close();
    this.#source = undefined;
  }
}

function nothing(): void {
  // There is nothing to cancel yet.
}
