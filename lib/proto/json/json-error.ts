// The error for a text that is no message of the API.

/** The text is Go's, because clients of the gateway have it in their logs and their searches. */
export class JsonError extends Error {
  override readonly name: string = 'JsonError';
}
