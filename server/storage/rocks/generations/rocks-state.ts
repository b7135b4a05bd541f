// What RocksDB is doing and holding, from its properties. The binding reads them only for the
// default column, which has the revisions, or for the whole database.

import { FLUSH_BYTES_MAX } from '../../../../lib/base/memory-budget.ts';
import { COMPACTION_JOBS, MEMTABLES_PER_FLUSH } from '../limits.ts';

export class RocksState {
  readonly #property: (name: string) => string;
  /** The database was opened with the preset for small memtables; see tuning.ts. */
  readonly #hasPreset: boolean;

  /** `property` returns an empty text once the database is being closed. */
  constructor(property: (name: string) => string, hasPreset: boolean) {
    this.#property = property;
    this.#hasPreset = hasPreset;
  }

  isFlushing(): boolean {
    return this.#waitingMemtables() >= (this.#hasPreset ? MEMTABLES_PER_FLUSH : 1);
  }

  isCompacting(): boolean {
    return this.#number('num-running-compactions') > 0;
  }

  /** Tables of the meta column would pile up now. */
  hasNoFreeThread(): boolean {
    return this.#number('num-running-compactions') >= COMPACTION_JOBS;
  }

  /** A flush that has failed never ends, and the next write reports why. */
  hasFailed(): boolean {
    return this.#number('background-errors') > 0;
  }

  /**
   * True when more bulk writes now would soon block the thread: RocksDB stops writers when a
   * memtable is full before the one before it is on disk, and delays them when its compactions
   * fall behind. Served writes rarely come near that rate; copying and importing do.
   */
  isBehind(): boolean {
    if (this.#number('actual-delayed-write-rate') > 0) return !this.hasFailed();
    if (!this.isFlushing() || this.hasFailed()) return false;
    // The preset for small memtables flushes two at once and lets up to six wait.
    if (this.#hasPreset) return this.#waitingMemtables() > MEMTABLES_PER_FLUSH;
    return this.#number('cur-size-active-mem-table') > FLUSH_BYTES_MAX / 2;
  }

  /** Uncompressed bytes of the revisions in tables and memtables, deleted ones included. */
  storedBytes(): number {
    const tables = /raw value size=(\d+)/.exec(
      this.#property('rocksdb.aggregated-table-properties'),
    );
    return Number(tables?.[1] ?? 0) + this.memtableBytes();
  }

  memtableBytes(): number {
    return this.#number('cur-size-all-mem-tables');
  }

  /** The indexes and dictionaries of the tables, which stay in memory. */
  indexBytes(): number {
    return this.#number('estimate-table-readers-mem');
  }

  /** Bytes of tables that RocksDB has replaced, and keeps for views. */
  pinnedBytes(): number {
    return this.#number('total-sst-files-size') - this.tableBytes();
  }

  /** Bytes that the tables of revisions take on the disk. */
  tableBytes(): number {
    return this.#number('live-sst-files-size');
  }

  hasTable(name: string): boolean {
    return this.#property('rocksdb.sstables').includes(` ${Number.parseInt(name, 10)}:`);
  }

  #waitingMemtables(): number {
    return this.#number('num-immutable-mem-table');
  }

  #number(name: string): number {
    return Number(this.#property(`rocksdb.${name}`));
  }
}
