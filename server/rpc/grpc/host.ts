// The internal interfaces between calls, sessions, the server and connections.

import type { HeldBody } from '../../../lib/base/body-budget.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { ConnectionBudget, ResponseBudget } from '../../../lib/base/response-budget.ts';
import type { ServerConnection } from '../../http2/connection.ts';
import type { UploadGate } from '../../http2/upload-gate.ts';
import type { DeadlineWheel } from './deadline-wheel.ts';
import type { DecompressQueue } from './decompress-queue.ts';
import type { ByteMetrics } from './grpc-metrics.ts';
import type { KeepaliveOptions } from './keepalive.ts';
import type { MessageFeeds } from './message-feed.ts';
import type { MethodEntry, MethodTables } from './request-head.ts';
import type { ServerCall } from './server-call.ts';
import type { AnyCall, GrpcCall, GrpcPeer } from './types.ts';
import type { WriteGate } from './write-gate.ts';

/** Puts a call's unfinished request into the budget of its caller. */
export type BodyOpener = (call: GrpcCall, evict: () => void) => HeldBody;

/** A call's interface to its connection. */
export interface CallHost {
  readonly peer: GrpcPeer;
  readonly logger: Logger;
  readonly wheel: DeadlineWheel;
  readonly compressed: DecompressQueue;
  readonly bytes: ByteMetrics;
  readonly messageBytesMax: number;
  readonly budget: ConnectionBudget;
  readonly feeds: MessageFeeds;
  readonly uploads: UploadGate;
  readonly writes: WriteGate;
  readonly openBody: BodyOpener;
  /** Monotonic time of the input being handled; read once per chunk. */
  readonly nowMs: number;
  /** True once the connection is lost, to distinguish that from a cancellation by the client. */
  readonly disconnected: boolean;
  /** Runs the interceptor; false when it has ended the call. */
  admit(call: AnyCall): boolean;
  onCallFinished(call: ServerCall, entry: MethodEntry, status: GrpcStatusCode): void;
}

/** A session's interface to its server. */
export interface SessionServer {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly wheel: DeadlineWheel;
  readonly compressed: DecompressQueue;
  readonly bytes: ByteMetrics;
  readonly messageBytesMax: number;
  readonly budget: ResponseBudget;
  readonly feeds: MessageFeeds;
  readonly uploads: UploadGate;
  readonly writes: WriteGate;
  readonly openBody: BodyOpener;
  readonly keepalive: KeepaliveOptions;
  readonly tables: MethodTables;
  admit(call: AnyCall): boolean;
  onCallFinished(call: AnyCall, entry: MethodEntry, status: GrpcStatusCode): void;
  onSessionClosed(session: object): void;
}

/** A session's interface to its connection, which the socket layer manages. */
export type SessionConnection = Pick<
  ServerConnection,
  'activeStreams' | 'closed' | 'goAwayNow' | 'ping' | 'responseFrameCount'
>;
