// Allocates sequential page ids and buffers the pages until they are written to the file. Excludes
// the meta pages 0 and 1.
import { assert } from '../../../lib/base/assert.ts';
import type { Block } from '../blocks/block.ts';
import {
  ELEMENT_BYTES,
  PAGE_HEADER_BYTES,
  PageFlag,
  viewOf,
  writePageHeader,
  writeU64,
} from './page.ts';

/** Elements of a leaf, as parallel lists. */
export interface LeafElements {
  readonly keys: readonly Uint8Array[];
  readonly values: readonly Uint8Array[];
  /** Shared by all elements of a leaf, which are either pairs or buckets. */
  readonly flags: number;
}

/** Elements of a branch, as parallel lists. */
export interface BranchElements {
  /** The smallest key below each child. */
  readonly keys: readonly Uint8Array[];
  readonly children: readonly number[];
}

export class PageBuffer {
  readonly pageSize: number;
  /** Pages handed out so far, metas included. */
  pageCount = 2;
  /** `bytes[0, length)` are the pages not yet taken, the first of them at `offset` in the file. */
  bytes: Uint8Array;
  length = 0;
  offset: number;
  #view: DataView;

  constructor(pageSize: number, capacityBytes: number) {
    this.pageSize = pageSize;
    this.offset = 2 * pageSize;
    this.bytes = new Uint8Array(capacityBytes);
    this.#view = viewOf(this.bytes);
  }

  /** Called after the buffer has been written out. */
  clear(): void {
    this.offset += this.length;
    this.length = 0;
  }

  /** Appends a leaf page; returns its id. */
  writeLeaf(elements: LeafElements, sizeBytes: number): number {
    const id = this.pageCount;
    const start = this.#beginPage(PageFlag.leaf, elements.keys.length, sizeBytes);
    fillLeaf(this.bytes, this.#view, start, elements);
    return id;
  }

  /** Like `clear`, when the caller keeps the old buffer. */
  continueIn(bytes: Uint8Array): void {
    this.clear();
    this.bytes = bytes;
    this.#view = viewOf(bytes);
  }

  /** Appends free pages up to a page id. */
  skipTo(page: number): void {
    assert(page >= this.pageCount, 'pages ascend');
    const start = this.#reserve((page - this.pageCount) * this.pageSize);
    this.bytes.fill(0, start, this.length);
    this.pageCount = page;
  }

  /** Appends a leaf page with the records of some blocks; returns its id. */
  writeBlocks(blocks: readonly Block[]): number {
    const count = blocks.reduce((sum, block) => sum + block.count, 0);
    const headBytes = PAGE_HEADER_BYTES + count * ELEMENT_BYTES;
    const id = this.pageCount;
    const sizeBytes = blocks.reduce((sum, block) => sum + block.payloadBytes, headBytes);
    const start = this.#beginPage(PageFlag.leaf, count, sizeBytes);
    let at = start + PAGE_HEADER_BYTES;
    let data = start + headBytes;
    for (const block of blocks) {
      for (let i = 0; i < block.count; i++, at += ELEMENT_BYTES) {
        const keyBytes = block.keyBytes(i);
        this.#view.setUint32(at, 0, true);
        this.#view.setUint32(at + 4, data + block.start(i) - at, true);
        this.#view.setUint32(at + 8, keyBytes, true);
        this.#view.setUint32(at + 12, block.start(i + 1) - block.start(i) - keyBytes, true);
      }
      this.bytes.set(block.payload(), data);
      data += block.payloadBytes;
    }
    return id;
  }

  /** Appends a branch page; returns its id. */
  writeBranch(elements: BranchElements, sizeBytes: number): number {
    const id = this.pageCount;
    const { keys, children } = elements;
    const count = keys.length;
    const start = this.#beginPage(PageFlag.branch, count, sizeBytes);
    let at = start + PAGE_HEADER_BYTES;
    let data = at + count * ELEMENT_BYTES;
    for (let i = 0; i < count; i++) {
      const key = keys[i] as Uint8Array;
      this.#view.setUint32(at, data - at, true);
      this.#view.setUint32(at + 4, key.length, true);
      writeU64(this.#view, at + 8, children[i] as number);
      this.bytes.set(key, data);
      at += ELEMENT_BYTES;
      data += key.length;
    }
    return id;
  }

  /** Returns where the page begins in the buffer. The caller writes the rest of its `sizeBytes`. */
  #beginPage(flags: number, count: number, sizeBytes: number): number {
    const start = this.#reserve(sizeBytes);
    const overflow = (this.length - start) / this.pageSize - 1;
    writePageHeader(this.#view, start, { id: this.pageCount, flags, count, overflow });
    this.bytes.fill(0, start + sizeBytes, this.length);
    this.pageCount += 1 + overflow;
    return start;
  }

  /** Makes room for whole pages; returns where they begin in the buffer. */
  #reserve(sizeBytes: number): number {
    const start = this.length;
    const end = start + Math.ceil(sizeBytes / this.pageSize) * this.pageSize;
    if (end > this.bytes.length) {
      const grown = new Uint8Array(Math.max(end, this.bytes.length * 2));
      grown.set(this.bytes.subarray(0, start));
      this.bytes = grown;
      this.#view = viewOf(grown);
    }
    this.length = end;
    return start;
  }
}

/** An unpadded leaf page, which a small bucket stores inline in its value. */
export function inlineLeaf(elements: LeafElements, sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes);
  const view = viewOf(bytes);
  const count = elements.keys.length;
  writePageHeader(view, 0, { id: 0, flags: PageFlag.leaf, count, overflow: 0 });
  fillLeaf(bytes, view, 0, elements);
  return bytes;
}

function fillLeaf(bytes: Uint8Array, view: DataView, start: number, elements: LeafElements): void {
  const { keys, values, flags } = elements;
  let at = start + PAGE_HEADER_BYTES;
  let data = at + keys.length * ELEMENT_BYTES;
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] as Uint8Array;
    const value = values[i] as Uint8Array;
    view.setUint32(at, flags, true);
    view.setUint32(at + 4, data - at, true);
    view.setUint32(at + 8, key.length, true);
    view.setUint32(at + 12, value.length, true);
    bytes.set(key, data);
    bytes.set(value, data + key.length);
    at += ELEMENT_BYTES;
    data += key.length + value.length;
  }
}
