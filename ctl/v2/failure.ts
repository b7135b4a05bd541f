// Exit codes and errors of the v2 commands, worded as in etcd's v2 client. etcd:
// client/v2/cluster_error.go, etcdctl/ctlv2/command/error.go.

import { messageOf } from '../../lib/base/message-of.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { printErrorLine } from '../../lib/process/output.ts';

/** Exit codes specific to v2. etcd: pkg/cobrautl/error.go. */
export const V2Exit = {
  badConnection: 2,
  unknownCommand: 3,
  server: 4,
  notHealthy: 5,
} as const;

/** A request to one member failed. */
export class EndpointError extends Error {
  override readonly name: string = 'EndpointError';
  /** True when it was not reached at all. */
  readonly isConnection: boolean;

  constructor(
    message: string,
    options: { readonly isConnection: boolean; readonly cause?: unknown },
  ) {
    super(message, options);
    this.isConnection = options.isConnection;
  }
}

/** The request failed on all members. */
export class ClusterError extends Error {
  override readonly name: string = 'ClusterError';
  readonly errors: readonly EndpointError[];

  constructor(errors: readonly EndpointError[]) {
    const unavailable = 'client: etcd cluster is unavailable or misconfigured';
    super(`${unavailable}${errors.map((error, i) => `; ${lineOf(error, i)}`).join('')}`);
    this.errors = errors;
  }

  /** A line for each member. */
  get detail(): string {
    return this.errors.map(lineOf).join('');
  }
}

/** An error response to a key request. */
export class KeyError extends Error {
  override readonly name: string = 'KeyError';
}

/** The command's total timeout expired. */
export class DeadlineError extends Error {
  override readonly name: string = 'DeadlineError';

  constructor() {
    super('context deadline exceeded');
  }
}

/** Whether the cluster was unreachable, as opposed to returning an unexpected response. */
export function isConnectionError(error: unknown): boolean {
  if (error instanceof ClusterError) return error.errors.every(isConnectionError);
  if (error instanceof EndpointError) return error.isConnection;
  return error instanceof DeadlineError;
}

/** Prints "Error: <why>" and returns the error that exits the program. */
export function failure(exitCode: number, error: unknown): SilentExit {
  printErrorLine(`Error:  ${messageOf(error)}`);
  if (error instanceof ClusterError) printErrorLine(error.detail);
  return new SilentExit(exitCode);
}

/** Like `failure`, but without the prefix and with exit code 1. */
export function plainFailure(error: unknown): SilentExit {
  printErrorLine(messageOf(error));
  return new SilentExit(Exit.error);
}

/** Runs a call and reports any failure. */
export async function serverCall<Result>(call: () => Promise<Result>): Promise<Result> {
  try {
    return await call();
  } catch (error) {
    throw error instanceof SilentExit ? error : failure(V2Exit.server, error);
  }
}

function lineOf(error: EndpointError, index: number): string {
  return `error #${index}: ${error.message}\n`;
}
