// Formats call failures as etcd's etcdctl does.
import { type CallFailure, ClientError } from '../client/client-error.ts';
import { type EtcdErrorCode, GrpcStatus, isEtcdError } from '../lib/base/errors.ts';
import { messageOf } from '../lib/base/message-of.ts';
import { ExitError } from '../lib/command-line/exit-error.ts';

/** Go's names of statuses. */
const STATUS_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(GrpcStatus).map(([name, code]) => [
    code,
    code === GrpcStatus.ok ? 'OK' : `${name.charAt(0).toUpperCase()}${name.slice(1)}`,
  ]),
);

/** Errors that Go's client has no name for: it shows their status. */
const UNNAMED: ReadonlySet<EtcdErrorCode> = new Set(['noPasswordUser']);

/** The message that Go's client would print. */
export function failureText(failure: CallFailure): string {
  const isNamed = isEtcdError(failure) ? !UNNAMED.has(failure.code) : failure.origin === 'client';
  if (isNamed) return failure.message;
  const name = STATUS_NAMES.get(failure.status) ?? 'Unknown';
  return `rpc error: code = ${name} desc = ${failure.message}`;
}

export function isCallFailure(error: unknown): error is CallFailure {
  return isEtcdError(error) || error instanceof ClientError;
}

/** The message for any error. */
export function errorText(error: unknown): string {
  if (isCallFailure(error)) return failureText(error);
  return messageOf(error);
}

/**
 * Runs calls of the client; a failure ends the program with `exitCode`, its text wrapped by
 * `words`.
 */
export async function clientCall<Result>(
  exitCode: number,
  run: () => Promise<Result>,
  words: (text: string) => string = (text) => text,
): Promise<Result> {
  try {
    return await run();
  } catch (error) {
    if (!isCallFailure(error)) throw error;
    throw new ExitError(exitCode, words(failureText(error)), { cause: error });
  }
}
