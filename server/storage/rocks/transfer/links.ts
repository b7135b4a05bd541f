// Captures the live generation as hard links, which take no room and outlive RocksDB's deletions.
// The result is what kill -9 would leave at that moment: tables never change, and the logs and the
// manifest only grow, so their sizes fix them.

import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { assert } from '../../../../lib/base/assert.ts';
import { ignoreMissing } from '../../../../lib/process/durable-files.ts';
import { nextTurn } from '../../../../lib/process/real-timers.ts';
import { linkFile, linkFileSync } from '../made-links.ts';
import { isSentName, type SentFile } from './file-stream.ts';

/** Turns in which the files of a store are captured, unless a flush or a compaction ends in it. */
const LINK_TRIES = 20;

export interface Capture {
  /** Resolves when no writes are staged. Rejects if the capture must stop. */
  whenCommitted(): Promise<void>;
  /** Called in the turn that fixes the content. */
  onView(): void;
}

/** Throws on a file system without hard links, and if RocksDB's files do not hold still. */
export async function linkFiles(from: string, to: string, capture: Capture): Promise<SentFile[]> {
  const links = new Links(from, to);
  await links.addTables();
  for (let tries = 0; tries < LINK_TRIES; tries++) {
    await nextTurn();
    await capture.whenCommitted();
    const files = links.capture();
    if (files === undefined) continue;
    const has = (start: string): boolean => files.some(({ name }) => name.startsWith(start));
    assert(has('CURRENT') && has('MANIFEST'), 'the captured files are a database');
    capture.onView();
    return files;
  }
  throw new Error(`the files in ${from} keep changing`);
}

class Links {
  readonly #from: string;
  readonly #to: string;
  readonly #linked: Set<string> = new Set();

  constructor(from: string, to: string) {
    this.#from = from;
    this.#to = to;
  }

  /** There may be thousands, so most are linked ahead of the turn that captures the store. */
  async addTables(): Promise<void> {
    for (const name of await readdir(this.#from)) {
      if (!name.endsWith('.sst')) continue;
      await linkFile(path.join(this.#from, name), path.join(this.#to, name)).then(
        () => this.#linked.add(name),
        ignoreMissing,
      );
    }
  }

  /**
   * No writes may be staged. Returns undefined if a flush or a compaction has ended meanwhile.
   * RocksDB records that in the manifest before it deletes a file.
   */
  capture(): SentFile[] | undefined {
    const before = this.#manifest();
    const files: SentFile[] = [];
    for (const name of readdirSync(this.#from).filter(isSentName)) {
      try {
        files.push({ name, sizeBytes: this.#link(name) });
      } catch (error) {
        // RocksDB may have deleted the file since it was listed.
        ignoreMissing(error);
      }
    }
    return before !== undefined && before === this.#manifest() ? files : undefined;
  }

  /** Returns the size of the file. */
  #link(name: string): number {
    const [source, target] = [path.join(this.#from, name), path.join(this.#to, name)];
    // sshfs caches the size of each name, so only the name that RocksDB writes to is up to date.
    const { size } = statSync(source);
    // CURRENT is replaced, not appended to.
    if (this.#linked.has(name) && (name === 'CURRENT' || statSync(target).size !== size)) {
      this.#linked.delete(name);
      rmSync(target);
    }
    if (!this.#linked.has(name)) linkFileSync(source, target);
    this.#linked.add(name);
    return size;
  }

  /** Its name and size. */
  #manifest(): string | undefined {
    const name = readFileSync(path.join(this.#from, 'CURRENT'), 'latin1').trimEnd();
    const found = statSync(path.join(this.#from, name), { throwIfNoEntry: false });
    return found && `${name} ${found.size}`;
  }
}
