// Regroups a stream of bytes into blocks of one size, in constant memory.

export interface Block {
  /** Valid until the next block is requested. */
  readonly bytes: Buffer;
  /** Only the last block may be shorter. It is empty only if the stream is. */
  readonly isLast: boolean;
}

export async function* blocksOf(
  pieces: AsyncIterable<Uint8Array>,
  blockBytes: number,
): AsyncGenerator<Block> {
  const bytes = Buffer.allocUnsafeSlow(blockBytes);
  let filled = 0;
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length;) {
      if (filled === blockBytes) {
        yield { bytes, isLast: false };
        filled = 0;
      }
      const part = piece.subarray(at, at + blockBytes - filled);
      bytes.set(part, filled);
      filled += part.length;
      at += part.length;
    }
  }
  yield { bytes: bytes.subarray(0, filled), isLast: true };
}
