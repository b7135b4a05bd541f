// The error for a peer's protocol violation, which ends the stream or request.

export class ProtocolError extends Error {
  override readonly name: string = 'ProtocolError';
}
