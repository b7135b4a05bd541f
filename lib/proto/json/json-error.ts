// The error for JSON that is not a valid API message.

/** Messages match Go's, because users of the gateway log them and search for them. */
export class JsonError extends Error {
  override readonly name: string = 'JsonError';
}
