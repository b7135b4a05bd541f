// Reads RocksDB's manifest to find its tables and the first log with unflushed writes. A manifest
// is a sequence of edits, each a list of tagged fields. Unrelated fields are skipped.
//
// RocksDB: db/version_edit.h and version_edit.cc.

import { utf8Text } from '../../../../lib/base/bytes.ts';
import { mainOf } from '../../../../lib/base/revision-key.ts';
import { Fields, FormatError } from './field-reader.ts';
import { RecordLog } from './record-log.ts';

/**
 * Longest edit of a manifest that is read. The largest names every table of a column once, in some
 * 150 bytes each.
 */
const MANIFEST_EDIT_BYTES_MAX = 64 * 1024 * 1024;

export interface ManifestColumn {
  readonly name: string;
  /** The column's writes in earlier logs have been flushed to tables. */
  logNumber: number;
  hasTables: boolean;
}

export interface ManifestTable {
  readonly name: string;
  readonly number: number;
  readonly level: number;
  readonly columnId: number;
  readonly sizeBytes: number;
  /** The sequence number of its newest write. */
  readonly lastSequence: number;
  /** The revision of its largest key, if it is a table of revisions. */
  readonly lastMain: number;
}

const Tag = {
  comparator: 1,
  logNumber: 2,
  nextFileNumber: 3,
  lastSequence: 4,
  compactCursor: 5,
  deletedFile: 6,
  prevLogNumber: 9,
  minLogNumberToKeep: 10,
  newFile4: 103,
  columnFamily: 200,
  columnFamilyAdd: 201,
  columnFamilyDrop: 202,
  maxColumnFamily: 203,
  inAtomicGroup: 300,
  /** A tag with this bit is followed by a length, for readers that do not know it. */
  skippable: 1 << 13,
} as const;

/** The last custom field of a table. */
const CUSTOM_END = 1;

/** The relevant fields of one edit. */
interface Edit {
  columnId: number;
  addedName: string | undefined;
  isDropped: boolean;
  logNumber: number | undefined;
  minLogNumber: number | undefined;
  lastSequence: number | undefined;
  readonly added: Omit<ManifestTable, 'columnId'>[];
  readonly deleted: number[];
}

export class Manifest {
  /** The manifest's file number, which increases like those of logs and tables. */
  readonly number: number;
  readonly columns: Map<number, ManifestColumn>;
  /** The live tables by their numbers. */
  readonly tables: Map<number, ManifestTable> = new Map();
  /** Where the last valid edit ends. */
  goodBytes = 0;
  /** True if a torn append follows `goodBytes`: only some of its sectors have reached the disk. */
  hasHole = false;
  /** Sequence number of the newest write that is in a table. */
  tablesSequence: number;
  #minLogNumber: number;
  /** Maps each log number assigned to a column to the `tablesSequence` at that point. */
  readonly #sequences: Map<number, number>;

  private constructor(number: number) {
    this.number = number;
    this.columns = new Map([[0, { name: 'default', logNumber: 0, hasTables: false }]]);
    this.tablesSequence = 0;
    this.#minLogNumber = 0;
    this.#sequences = new Map();
  }

  /** Reads a manifest up to a torn edit, as RocksDB does. Throws FormatError and I/O errors. */
  static read(file: string, number: number): Manifest {
    const manifest = new Manifest(number);
    using log = new RecordLog(file, MANIFEST_EDIT_BYTES_MAX);
    for (let edit = log.next(); edit !== undefined; edit = log.next()) {
      manifest.#apply(decodeEdit(edit));
    }
    manifest.goodBytes = log.goodBytes;
    manifest.hasHole = log.end === 'damaged' && log.hasEmptySector();
    if (log.end === 'damaged' && !(manifest.hasHole && log.goodBytes > 0)) {
      throw new FormatError(`damaged at byte ${log.goodBytes}`);
    }
    if (log.goodBytes === 0) throw new FormatError('empty');
    return manifest;
  }

  /** The first log that may hold writes which are in no table. */
  get firstLogNumber(): number {
    const numbers = [...this.columns.values()].map(({ logNumber }) => logNumber);
    // An opening records its bound before the last column's table, which a cut may have removed.
    const bound = this.#minLogNumber > this.number ? this.#minLogNumber : 0;
    return Math.max(bound, Math.min(...numbers));
  }

  /**
   * Whether `firstLogNumber` refers to an actual log. Opening a database creates a manifest that
   * records only a lower bound; later edits name actual logs.
   */
  get isFirstLogNamed(): boolean {
    return this.firstLogNumber > this.number;
  }

  /**
   * If the first log is not named: the sequence number that it follows. All writes up to it are in
   * tables.
   */
  get firstLogAfter(): number {
    return this.#sequences.get(this.firstLogNumber) ?? 0;
  }

  #apply(edit: Edit): void {
    const sequence = edit.lastSequence ?? this.tablesSequence;
    // RocksDB asserts this, and would abort the process on a repeated or misplaced piece.
    if (sequence < this.tablesSequence) throw new FormatError('its edits are out of order');
    this.tablesSequence = sequence;
    if (edit.isDropped) this.columns.delete(edit.columnId);
    if (edit.addedName !== undefined) {
      this.columns.set(edit.columnId, { name: edit.addedName, logNumber: 0, hasTables: false });
    }
    const column = this.columns.get(edit.columnId);
    if (column !== undefined) {
      column.hasTables ||= edit.added.length > 0;
      column.logNumber = Math.max(column.logNumber, edit.logNumber ?? 0);
    }
    for (const number of edit.deleted) this.tables.delete(number);
    for (const table of edit.added)
      this.tables.set(table.number, { ...table, columnId: edit.columnId });
    this.#minLogNumber = Math.max(this.#minLogNumber, edit.minLogNumber ?? 0);
    if (edit.logNumber !== undefined) this.#sequences.set(edit.logNumber, this.tablesSequence);
  }
}

function decodeEdit(bytes: Uint8Array): Edit {
  const fields = new Fields(bytes);
  const edit: Edit = {
    columnId: 0,
    addedName: undefined,
    isDropped: false,
    logNumber: undefined,
    minLogNumber: undefined,
    lastSequence: undefined,
    added: [],
    deleted: [],
  };
  while (!fields.isAtEnd) decodeField(fields.varint(), fields, edit);
  return edit;
}

function decodeField(tag: number, fields: Fields, edit: Edit): void {
  switch (tag) {
    case Tag.logNumber:
      edit.logNumber = fields.varint();
      return;
    case Tag.minLogNumberToKeep:
      edit.minLogNumber = fields.varint();
      return;
    case Tag.lastSequence:
      edit.lastSequence = fields.varint();
      return;
    case Tag.columnFamily:
      edit.columnId = fields.varint();
      return;
    case Tag.columnFamilyAdd:
      edit.addedName = utf8Text(fields.bytes());
      return;
    case Tag.columnFamilyDrop:
      edit.isDropped = true;
      return;
    case Tag.newFile4:
      edit.added.push(decodeTable(fields));
      return;
    case Tag.comparator:
      fields.bytes();
      return;
    case Tag.nextFileNumber:
    case Tag.prevLogNumber:
    case Tag.maxColumnFamily:
    case Tag.inAtomicGroup:
      fields.varint();
      return;
    case Tag.deletedFile:
      fields.varint();
      edit.deleted.push(fields.varint());
      return;
    case Tag.compactCursor:
      fields.varint();
      fields.bytes();
      return;
    default:
      if ((tag & Tag.skippable) === 0) throw new FormatError(`a field of unknown kind ${tag}`);
      fields.bytes();
  }
}

/**
 * Level, number, size, smallest and largest key, smallest and largest sequence number, then custom
 * fields.
 */
function decodeTable(fields: Fields): Omit<ManifestTable, 'columnId'> {
  const [level, number, sizeBytes] = [fields.varint(), fields.varint(), fields.varint()];
  fields.bytes();
  const lastMain = mainOf(fields.bytes());
  fields.varint();
  const lastSequence = fields.varint();
  while (fields.varint() !== CUSTOM_END) fields.bytes();
  const name = `${String(number).padStart(6, '0')}.sst`;
  return { name, number, level, sizeBytes, lastSequence, lastMain };
}

/** An edit that removes a table from the database. */
export function deletionOf({ columnId, level, number }: ManifestTable): Uint8Array {
  const bytes: number[] = [];
  for (let value of [Tag.columnFamily, columnId, Tag.deletedFile, level, number]) {
    for (; value >= 0x80; value = Math.floor(value / 0x80)) bytes.push(0x80 + (value % 0x80));
    bytes.push(value);
  }
  return Uint8Array.from(bytes);
}
