// Buffers output for the socket. Frames are written directly into a slab, and a turn's output is
// returned as one view, which stays unchanged until `reuse`. Large payloads are not copied: the
// pending part of the slab and the payload are appended to a list of pieces. The fast path only
// advances the write offset.
//
//   slab:  [ handed out | pending | free ]      pieces: older pending parts, taken first
//          0            start     at     length

/**
 * Output slabs double from the first to the second size: small for idle connections, a whole turn's
 * output for busy ones.
 */
const SLAB_BYTES_MIN = 2048;
const SLAB_BYTES_MAX = 131_072;

/** Full slabs that are kept for reuse: those of OUTPUT_HIGH_BYTES, and one in the socket. */
const FULL_SLABS_MAX = 4;

export class OutputBuffer {
  /** Where to write after `reserve`; the writer advances `at`. */
  slab: Uint8Array = new Uint8Array(0);
  at = 0;
  #start = 0;
  /**
   * Holds a few dozen. Pieces are removed as they are taken, because under steady load the list
   * never empties.
   */
  readonly #pieces: Uint8Array[] = [];
  #piecesBytes = 0;
  #slabBytes: number = SLAB_BYTES_MIN;
  #takenBytes = 0;
  /** Full slabs, oldest first. Each is free once the output up to its `endBytes` is written. */
  readonly #full: { readonly slab: Uint8Array; readonly endBytes: number }[] = [];
  #writtenBytes = 0;

  /** Bytes written and not taken yet. */
  get pendingBytes(): number {
    return this.#piecesBytes + this.at - this.#start;
  }

  /** Makes room for `sizeBytes` at `at` of `slab`. */
  reserve(sizeBytes: number): void {
    if (this.slab.length - this.at >= sizeBytes) return;
    this.#seal();
    const isFirst = this.slab.length === 0;
    if (!isFirst && this.#slabBytes < SLAB_BYTES_MAX) this.#slabBytes *= 2;
    this.slab = this.#nextSlab(Math.max(sizeBytes, this.#slabBytes));
    this.#start = 0;
    this.at = 0;
  }

  /** Appends bytes as they are; the caller leaves them unchanged. */
  append(bytes: Uint8Array): void {
    this.#seal();
    this.#pushPiece(bytes);
  }

  /** The next pending bytes, in order; undefined when there are none. */
  take(): Uint8Array | undefined {
    const piece = this.#pieces.shift();
    if (piece !== undefined) {
      this.#piecesBytes -= piece.length;
      this.#takenBytes += piece.length;
      return piece;
    }
    if (this.at === this.#start) return undefined;
    const view = this.slab.subarray(this.#start, this.at);
    this.#start = this.at;
    this.#takenBytes += view.length;
    return view;
  }

  /**
   * Reuses the slab once the taken output is written. V8 counts each new slab towards a full
   * collection: without reuse, 100,000 events a second cause four collections a second.
   */
  reuse(): void {
    this.#writtenBytes = this.#takenBytes;
    if (this.pendingBytes > 0) return;
    this.#start = 0;
    this.at = 0;
  }

  /** Frees the slab of an idle connection. */
  trim(): void {
    this.#full.length = 0;
    if (this.pendingBytes > 0) return;
    this.slab = new Uint8Array(0);
    this.#start = 0;
    this.at = 0;
    this.#slabBytes = SLAB_BYTES_MIN;
  }

  /** A long response never leaves the buffer empty, so it rotates through a few slabs. */
  #nextSlab(sizeBytes: number): Uint8Array {
    const full = this.#full;
    const oldest = full[0];
    const isFree =
      sizeBytes === SLAB_BYTES_MAX && oldest !== undefined && oldest.endBytes <= this.#writtenBytes;
    if (isFree) full.shift();
    if (this.slab.length === SLAB_BYTES_MAX && full.length < FULL_SLABS_MAX) {
      full.push({ slab: this.slab, endBytes: this.#takenBytes + this.pendingBytes });
    }
    return isFree ? oldest.slab : new Uint8Array(sizeBytes);
  }

  #seal(): void {
    if (this.at === this.#start) return;
    this.#pushPiece(this.slab.subarray(this.#start, this.at));
    this.#start = this.at;
  }

  #pushPiece(bytes: Uint8Array): void {
    this.#pieces.push(bytes);
    this.#piecesBytes += bytes.length;
  }
}
