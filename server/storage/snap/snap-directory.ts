// Manages the Raft snapshot directory: saves snapshots, finds the newest usable one, sets
// unreadable ones aside and purges old ones. A snapshot is valid only once the WAL records it,
// because the member may stop right after saving the file.
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { Snapshot } from '../../raft/types.ts';
import { type DiskDone, type DiskFile, type FileSystem, syncDirectory } from '../file-system.ts';
import { NODE_FILE_SYSTEM } from '../node-file-system.ts';
import {
  decodeSnapFile,
  encodeSnapFile,
  parseSnapDatabaseName,
  parseSnapName,
  SnapError,
  type SnapName,
  snapDatabaseName,
  snapName,
} from './snap-file.ts';

/** `.snap` files kept; etcd: --max-snapshots, DefaultMaxSnapshots. */
const SNAP_FILE_COUNT_MAX = 5;

/** A `.snap` file larger than this is refused: it holds membership and voters, not data. */
const SNAP_FILE_BYTES_MAX = 512 << 20;

/** A snapshot as recorded in the WAL. */
export interface KnownSnapshot {
  readonly index: number;
  readonly term: number;
}

/** Durations reported after each saved snapshot, in seconds. */
export interface SnapMetrics {
  encodeSeconds(seconds: number): void;
  fsyncSeconds(seconds: number): void;
  /** The total of encoding, writing and syncing. */
  saveSeconds(seconds: number): void;
}

export interface SnapDirectoryOptions {
  readonly fileSystem?: FileSystem;
  readonly logger?: Logger;
  readonly metrics?: SnapMetrics;
}

export class SnapDirectory {
  readonly path: string;
  readonly fileSystem: FileSystem;
  readonly #logger: Logger;
  readonly #metrics: SnapMetrics | undefined;
  readonly #unreadable: Set<string>;

  /** The directory may be missing; saving makes it. */
  constructor(path: string, options: SnapDirectoryOptions = {}) {
    this.path = path;
    this.fileSystem = options.fileSystem ?? NODE_FILE_SYSTEM;
    this.#logger = options.logger ?? SILENT_LOGGER;
    this.#metrics = options.metrics;
    this.#unreadable = new Set();
  }

  /**
   * Writes a snapshot's file; `done` once it is durable. Save the WAL's record of it after that.
   */
  save(snapshot: Snapshot, done: DiskDone): void {
    const { term, index } = snapshot.metadata;
    const startMs = performance.now();
    const bytes = encodeSnapFile(snapshot);
    this.#metrics?.encodeSeconds((performance.now() - startMs) / 1000);
    const file = this.#create(term, index);
    try {
      file.write(bytes, bytes.length, 0);
    } catch (error) {
      file.close();
      // A half-written file would only be set aside as broken at the next start.
      this.fileSystem.remove(file.path);
      throw error;
    }
    const syncMs = performance.now();
    file.sync((error) => {
      const endMs = performance.now();
      this.#metrics?.fsyncSeconds((endMs - syncMs) / 1000);
      this.#metrics?.saveSeconds((endMs - startMs) / 1000);
      file.close();
      if (error === undefined) this.#syncNames(done);
      else done(error);
    });
  }

  /** The same, blocking: for tools and start-up. */
  saveNow(snapshot: Snapshot): void {
    const { term, index } = snapshot.metadata;
    const bytes = encodeSnapFile(snapshot);
    const file = this.#create(term, index);
    try {
      file.write(bytes, bytes.length, 0);
      file.syncNow();
    } finally {
      file.close();
    }
    syncDirectory(this.fileSystem, this.path);
  }

  /**
   * The newest readable snapshot among `known`, the ones the WAL has records of; without `known`
   * the newest readable one. Changes nothing: files that cannot be read stay until
   * `removeLeftovers`.
   */
  loadNewest(known?: readonly KnownSnapshot[]): Snapshot | undefined {
    for (const name of this.names()) {
      const snapshot = this.#maybeLoad(name);
      if (snapshot === undefined) continue;
      if (known === undefined || isKnown(snapshot, known)) return snapshot;
    }
    return undefined;
  }

  /** The `.snap` files, newest first. */
  names(): SnapName[] {
    const names: SnapName[] = [];
    for (const name of this.#list().toReversed()) {
      const parsed = parseSnapName(name);
      if (parsed !== undefined) names.push(parsed);
      else if (name.endsWith('.snap')) {
        this.#logger.warn('found unexpected non-snapshot file; skipping', { path: name });
      }
    }
    return names;
  }

  /** Deletes the oldest files beyond `countMax`. */
  purge(countMax: number = SNAP_FILE_COUNT_MAX): void {
    for (const { name } of this.names().slice(countMax)) this.#removeLater(name);
  }

  /** Where a database received with the snapshot at `index` is kept until it is installed. */
  databasePath(index: number): string {
    return `${this.path}/${snapDatabaseName(index)}`;
  }

  /** Deletes received databases older than the snapshot at `index`. */
  releaseDatabases(index: number): void {
    for (const name of this.#list()) {
      const databaseIndex = parseSnapDatabaseName(name);
      if (databaseIndex !== undefined && databaseIndex < index) this.#removeLater(name);
    }
  }

  /**
   * Deletes temporary files of an interrupted receive or defragmentation, and renames unreadable
   * files to `.broken`. Call only at startup, before receiving anything.
   */
  removeLeftovers(): void {
    for (const path of this.#unreadable) this.fileSystem.rename(path, `${path}.broken`);
    this.#unreadable.clear();
    for (const name of this.#list()) {
      if (!name.startsWith('tmp') && !name.startsWith('db.tmp')) continue;
      this.#logger.info('found orphaned temporary file; deleting', { path: name });
      this.fileSystem.remove(`${this.path}/${name}`);
    }
  }

  #list(): string[] {
    return this.fileSystem.exists(this.path) ? this.fileSystem.list(this.path) : [];
  }

  #create(term: number, index: number): DiskFile {
    if (!this.fileSystem.exists(this.path)) this.fileSystem.makeDirectory(this.path);
    return this.fileSystem.open(`${this.path}/${snapName(term, index).name}`, 'create');
  }

  #syncNames(done: DiskDone): void {
    const directory = this.fileSystem.open(this.path, 'directory');
    directory.sync((error) => {
      directory.close();
      done(error);
    });
  }

  #maybeLoad(name: SnapName): Snapshot | undefined {
    const path = `${this.path}/${name.name}`;
    if (this.#unreadable.has(path)) return undefined;
    try {
      return decodeSnapFile(this.#read(path));
    } catch (error) {
      if (!(error instanceof SnapError)) throw error;
      this.#logger.warn('failed to read a snap file', { path, error });
      this.#unreadable.add(path);
      return undefined;
    }
  }

  #read(path: string): Uint8Array {
    using file = this.fileSystem.open(path, 'read');
    const sizeBytes = file.sizeBytes();
    if (sizeBytes > SNAP_FILE_BYTES_MAX) throw new SnapError(`snap: ${sizeBytes} bytes`);
    const bytes = new Uint8Array(sizeBytes);
    file.read(bytes, 0);
    return bytes;
  }

  #removeLater(name: string): void {
    const path = `${this.path}/${name}`;
    this.fileSystem.removeLater(path, (error) => {
      if (error === undefined) this.#logger.info('purged', { path });
      else this.#logger.warn('failed to purge', { path, error });
    });
  }
}

function isKnown(snapshot: Snapshot, known: readonly KnownSnapshot[]): boolean {
  const { index, term } = snapshot.metadata;
  return known.some((one) => one.index === index && one.term === term);
}
