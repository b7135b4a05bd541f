// Awaits a callback that gets either a result or an error, as the ports of a member do.

/** Also rejects if `start` throws. */
export function resultOf<Result = undefined>(
  start: (done: (result: Result | Error) => void) => void,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    // Under Jest, the errors of Node's own modules are no instances of this realm's Error.
    start((result) => (Error.isError(result) ? reject(result) : resolve(result)));
  });
}
