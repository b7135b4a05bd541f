// Publishes calls and connection events on Node's diagnostics channels, for tracing and metrics.
// Messages contain no keys, values, passwords or tokens.
import {
  type Channel,
  channel,
  type TracingChannel,
  tracingChannel,
} from 'node:diagnostics_channel';
import type { CallFailure } from './client-error.ts';

/**
 * One unary call with all its attempts: the same object in each event of `callChannel`.
 */
export interface CallTrace {
  /** The gRPC path, such as `/etcdserverpb.KV/Put`. */
  readonly method: string;
  /** The endpoint of the last attempt; undefined before the first. */
  endpoint: string | undefined;
  /** How often the request was sent. */
  attempts: number;
  /** Set when the call has failed. */
  error?: CallFailure;
}

/** A message of the channel `etcd-ts:connection`. */
export interface ConnectionEvent {
  readonly endpoint: string;
  /** After `tlsReloadFailed` the previous certificates stay in use. */
  readonly kind: 'connected' | 'disconnected' | 'streamEnded' | 'tlsReloadFailed';
  /** Why the stream ended or the reload failed. */
  readonly error?: unknown;
}

/**
 * The tracing channel `etcd-ts:call`. `start` runs in the caller's asynchronous context, and
 * `asyncEnd` when the call has ended.
 * @example
 * ```ts
 * callChannel.error.subscribe(() => failedCalls.inc());
 * ```
 */
export const callChannel: TracingChannel<CallTrace, CallTrace> = tracingChannel('etcd-ts:call');

const connectionChannel: Channel = channel('etcd-ts:connection');

export function publishConnection(event: ConnectionEvent): void {
  connectionChannel.publish(event);
}

/** Runs `call`, with a trace to fill in if the channel has subscribers. */
export function traced<Response>(
  method: string,
  call: (trace?: CallTrace) => Promise<Response>,
): Promise<Response> {
  if (!callChannel.hasSubscribers) return call();
  const trace: CallTrace = { method, endpoint: undefined, attempts: 0 };
  // The response must not be the traced result, because the channel would publish it.
  let response: Response;
  const run = async (): Promise<void> => {
    response = await call(trace);
  };
  return Promise.resolve(callChannel.tracePromise(run, trace)).then(() => response);
}

export function countAttempt(trace: CallTrace | undefined, endpoint: string): void {
  if (trace === undefined) return;
  trace.endpoint = endpoint;
  trace.attempts++;
}
