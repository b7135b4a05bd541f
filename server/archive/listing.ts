// Lists an archive without keeping its names, of which a month has half a million. In their order,
// each unbroken run of segments is folded into a span, which plans treat as one long segment.
//
// No other segment begins inside a span and no base lies in one, and its files have the same keys.
// A plan therefore chooses the files that it would choose if it saw them one by one.

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { must } from '../../lib/base/assert.ts';
import { concatBytes } from '../../lib/base/bytes.ts';
import type { Lister, StoredFile } from '../../lib/bucket/bucket.ts';
import { detached, packNames, unpackNames } from '../../lib/bucket/packed-names.ts';
import { sortedByName } from '../../lib/bucket/sorted-names.ts';
import {
  type ChainListing,
  ChainSorter,
  isChainFile,
  keySetOf,
  type SegmentName,
  type SegmentSpan,
  segmentOf,
} from './names.ts';

/** Segments that are folded together. Packing or unpacking them takes about a millisecond. */
const SPAN_FILES_MAX = 512;

/** Names are packed this many at a time. More would live long enough to reach the old heap. */
const SPAN_PIECE_FILES = 64;

/**
 * The chains among the files below `prefix`. `onName` sees the name of every file as it arrives, in
 * any order, and can end the listing by throwing.
 */
export async function readChains(
  bucket: Lister,
  prefix: string,
  onName?: (name: string) => void,
): Promise<ChainListing[]> {
  const folder = new SpanFolder();
  async function* observed(): AsyncGenerator<StoredFile> {
    for await (const file of unsortedFiles(bucket, prefix)) {
      onName?.(file.name);
      if (isChainFile(file.name)) yield file;
    }
  }
  for await (const { name } of bucket.scan ? sortedByName(observed()) : observed())
    folder.add(name);
  return folder.finish();
}

/** For a reader that needs no order: it may stop early, and no names are held for it. */
export function unsortedFiles(bucket: Lister, prefix: string): AsyncIterable<StoredFile> {
  return bucket.scan?.(prefix) ?? bucket.list(prefix);
}

/** The files of the spans, in their order. */
export function* filesOf(spans: readonly SegmentSpan[]): Generator<SegmentName> {
  for (const span of spans) {
    if (span.packed === undefined) {
      yield span;
      continue;
    }
    for (const name of unpackNames(inflateRawSync(span.packed))) {
      yield must(segmentOf(name), 'a span holds segments');
    }
  }
}

/** The files of a run after entry `index`. An overlapping segment may end inside the next span. */
export function* filesOfRun(spans: readonly SegmentSpan[], index: number): Generator<SegmentName> {
  let reached = index;
  for (const file of filesOf(spans)) {
    if (file.last.index <= reached) continue;
    reached = file.last.index;
    yield file;
  }
}

/** The chain as if these segments were missing. */
export function withoutSegments(chain: ChainListing, names: ReadonlySet<string>): ChainListing {
  const indexes = [...names].flatMap((name) => segmentOf(name)?.firstIndex ?? []);
  const segments = chain.segments.flatMap((span) =>
    indexes.some((index) => holds(span, index))
      ? [...filesOf([span])].filter(({ name }) => !names.has(name))
      : span,
  );
  return { ...chain, segments };
}

export function holds({ firstIndex, last }: SegmentSpan, index: number): boolean {
  return firstIndex <= index && index <= last.index;
}

function packFiles(files: readonly SegmentName[]): Uint8Array {
  return packNames(files.map(({ name }) => name));
}

class SpanFolder {
  readonly #sorter = new ChainSorter();
  /** Neighbours in the listing, each continuing the one before, without the packed ones. */
  #run: SegmentName[] = [];
  /** The names that come after the first two of `#run`. */
  #pieces: Uint8Array[] = [];
  #folder = '';
  #keySet: string | undefined;

  add(name: string): void {
    const segment = segmentOf(name);
    if (segment === undefined) {
      this.#endRun();
      this.#sorter.add(detached(name));
      return;
    }
    const keySet = name.endsWith('.age') ? keySetOf(name) : undefined;
    const folder = name.slice(0, name.lastIndexOf('/'));
    const isAlike = keySet === this.#keySet && folder === this.#folder;
    const isNext = segment.firstIndex - 1 === this.#run.at(-1)?.last.index;
    const count = this.#run.length + SPAN_PIECE_FILES * this.#pieces.length;
    if (!isAlike || !isNext || count === SPAN_FILES_MAX) this.#endRun();
    // The first and the last two files describe the run.
    if (this.#run.push(segment) === SPAN_PIECE_FILES + 4) {
      this.#pieces.push(packFiles(this.#run.splice(2, SPAN_PIECE_FILES)));
    }
    this.#keySet = keySet;
    this.#folder = folder;
  }

  finish(): ChainListing[] {
    this.#endRun();
    return this.#sorter.finish();
  }

  /** The two ends stay single, because the files next to them may overlap them. */
  #endRun(): void {
    const [run, pieces] = [this.#run, this.#pieces];
    this.#run = [];
    this.#pieces = [];
    const ends = [run.shift(), run.pop()];
    for (const end of ends) if (end !== undefined) this.#sorter.add(detached(end.name));
    const [first, final] = [run[0], run.at(-1)];
    if (first === undefined || final === undefined) return;
    const names = concatBytes([packFiles([first]), ...pieces, packFiles(run.slice(1))]);
    // The copy frees the rest of zlib's buffer.
    const packed = new Uint8Array(deflateRawSync(names));
    this.#sorter.add(detached(first.name), { last: final.last, packed });
  }
}
