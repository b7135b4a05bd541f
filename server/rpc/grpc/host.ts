// The internal interfaces between calls, sessions, the server and connections.

import type { ClientMemory } from '../../../lib/base/client-memory.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Client } from '../../../lib/base/memory-pool.ts';
import type { ServerConnection } from '../../http2/connection.ts';
import type { ServerStream } from '../../http2/types.ts';
import type { Upload } from '../../http2/upload.ts';
import type { DeadlineWheel } from './deadline-wheel.ts';
import type { DecompressQueue } from './decompress-queue.ts';
import type { DelayedCalls } from './delayed-calls.ts';
import type { ByteMetrics } from './grpc-metrics.ts';
import type { KeepaliveOptions } from './keepalive.ts';
import type { MessageFeeds } from './message-feed.ts';
import type { MethodEntry, MethodTables } from './request-head.ts';
import type { ServerCall } from './server-call.ts';
import type { AnyCall, GrpcCall, GrpcPeer, MessageTap } from './types.ts';

/** Charges a call's unfinished request to its caller. */
export type UploadOpener = (call: GrpcCall, refuse: () => void) => Upload;

/** A connection's identity in the memory pools. Its owner is the first user to call on it. */
export interface CallClient extends Client {
  owner: Owner;
  /** Called when the socket has room, but its output must wait for a later turn. */
  onPostponed?: (() => void) | undefined;
}

/** The part of a stream that a call uses. */
export type CallStream = Omit<ServerStream, 'id' | 'sendData' | 'reset'>;

/** A call's interface to its connection. */
export interface CallHost {
  readonly server: SessionServer;
  readonly peer: GrpcPeer;
  readonly client: CallClient;
  /**
   * A separate pool client for requests that fit the first window, so that they do not queue behind
   * large ones.
   */
  readonly smallRequests: CallClient;
  /** Monotonic time of the input being handled; read once per chunk. */
  readonly nowMs: number;
  /** True once the connection is lost, to distinguish that from a cancellation by the client. */
  readonly disconnected: boolean;
  /** True for an in-process call, whose small messages are not counted. */
  readonly isLocal?: boolean;
  onCallFinished(call: ServerCall, entry: MethodEntry, status: GrpcStatusCode): void;
}

/** A session's interface to its server. */
export interface SessionServer {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly wheel: DeadlineWheel;
  readonly compressed: DecompressQueue;
  readonly bytes: ByteMetrics;
  readonly taps: readonly MessageTap[];
  readonly messageBytesMax: number;
  readonly memory: ClientMemory;
  readonly feeds: MessageFeeds;
  readonly delayed: DelayedCalls;
  readonly openUpload: UploadOpener;
  readonly keepalive: KeepaliveOptions;
  readonly tables: MethodTables;
  /** Runs the interceptor; false when it has ended the call. */
  admit(call: AnyCall): boolean;
  onCallFinished(call: AnyCall, entry: MethodEntry, status: GrpcStatusCode): void;
  onSessionClosed(session: object): void;
}

/** A session's interface to its connection, which the socket layer manages. */
export type SessionConnection = Pick<
  ServerConnection,
  'activeStreams' | 'closed' | 'goAwayNow' | 'ping' | 'responseFrameCount'
>;
