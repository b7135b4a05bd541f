// Encodes and decodes the archive's two JSON records: a base's metadata, and the head, which marks
// the archive's end. Both are untrusted input when read.
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { JsonFormatError, parseJson, readObject, readString } from '../../lib/base/json.ts';
import { ArchiveError, ArchiveFormatError } from './archive-error.ts';
import type { LogPosition } from './names.ts';

/** The format that this build writes. Heads, bases and segments all record it. */
export const ARCHIVE_FORMAT = 3;
/** The format of the heads of an archive that has had encrypted files. */
export const ENCRYPTED_FORMAT = 4;
/** The same for compressed files, encrypted or not. It is the newest format known. */
export const COMPRESSED_FORMAT = 5;
/** The format of records without a format number. Format 1 had no archive. */
const UNNUMBERED_FORMAT = 2;

/** A HashKV result. */
export interface Digest {
  readonly revision: number;
  /** -1 when nothing was compacted. */
  readonly compactRevision: number;
  readonly hash: number;
}

/** A snapshot from which a replay may begin. */
export interface Base {
  readonly at: LogPosition;
  /** When the snapshot was taken: everything committed before is in it. */
  readonly timeMs: number;
  /** The store's digest at that time. */
  readonly digest: Digest;
}

/** Identifies an entry, even across different clusters with the same ID. */
export interface EntryMark extends LogPosition {
  /** CRC-32C of its data or, with encryption, of its request ID (entry-mark.ts). */
  readonly crc: number;
  /** CRC-32C of the newest command up to this entry; 0 if unknown. Not in format 2. */
  readonly commandCrc?: number;
}

/** A time range that includes both ends. */
export interface TimeRange {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The end of a chain, as its last head recorded it. */
export interface ChainEnd {
  readonly chain: string;
  readonly index: number;
  readonly completeMs: number;
}

/** Written anew after every round of the leader. */
export interface Head {
  readonly format?: number;
  /** The recipients of its writer, as in the names of files. */
  readonly keySet?: string | undefined;
  /** Name of the chain that is being written. */
  readonly chain: string;
  /** Last entry that is in the archive. */
  readonly last: EntryMark;
  /** Everything committed before this time is in the archive. */
  readonly completeMs: number;
  /** Time of the chain's newest base, or 0 if there is none. */
  readonly baseMs: number;
  /** Bytes of log since then. */
  readonly logBytes: number;
  /** Name of the newest base's record until that base is verified; empty otherwise. */
  readonly unverified: string;
  /** Time of the newest verified base, or 0 if there is none. */
  readonly verifiedMs: number;
  /** When the newest base and the log after it were last verified. */
  readonly checkedMs?: number;
  /** The next base does not wait for the log to grow. */
  readonly isBaseDue?: boolean;
  /** Files that a verification found damaged. */
  readonly damaged?: readonly string[];
  /** Periods with writes whose commit times were lost in a restart. */
  readonly undated?: readonly TimeRange[];
  /** The ends of earlier chains. Releases before 0.4.0 ignore this. */
  readonly ends?: readonly ChainEnd[];
}

/** Heads of format 2 are not ordered by epoch, and may precede the first base. */
export function hasEpoch({ format = UNNUMBERED_FORMAT }: Head): boolean {
  return format > UNNUMBERED_FORMAT;
}

export function encodeBase({ at, timeMs, digest }: Base): Uint8Array {
  return encode({ format: ARCHIVE_FORMAT, ...at, time: new Date(timeMs).toISOString(), ...digest });
}

/** Throws ArchiveError. */
export function decodeBase(bytes: Uint8Array, name: string): Base {
  return decode(bytes, name, (fields) => ({
    at: positionOf(fields),
    timeMs: timeOf(fields, 'time'),
    digest: digestOf(fields),
  }));
}

export function encodeHead(head: Head): Uint8Array {
  const { chain, last, completeMs, baseMs, logBytes, unverified, verifiedMs } = head;
  return encode({
    format: Math.max(head.format ?? 0, ARCHIVE_FORMAT),
    keySet: head.keySet,
    chain,
    ...last,
    complete: new Date(completeMs).toISOString(),
    base: new Date(baseMs).toISOString(),
    logBytes,
    unverified,
    verified: new Date(verifiedMs).toISOString(),
    checked: new Date(head.checkedMs ?? 0).toISOString(),
    baseDue: head.isBaseDue ?? false,
    damaged: head.damaged ?? [],
    undated: head.undated ?? [],
    ends: head.ends ?? [],
  });
}

/** Throws ArchiveError. */
export function decodeHead(bytes: Uint8Array, name: string): Head {
  return decode(bytes, name, (fields) => ({
    format: formatOf(fields),
    ...('keySet' in fields ? { keySet: readString(fields['keySet'], 'keySet') } : {}),
    chain: readString(fields['chain'], 'chain'),
    last: {
      ...positionOf(fields),
      crc: integerOf(fields, 'crc'),
      ...('commandCrc' in fields ? { commandCrc: integerOf(fields, 'commandCrc') } : {}),
    },
    completeMs: timeOf(fields, 'complete'),
    baseMs: timeOf(fields, 'base'),
    logBytes: integerOf(fields, 'logBytes'),
    unverified: readString(fields['unverified'], 'unverified'),
    verifiedMs: timeOf(fields, 'verified'),
    checkedMs: 'checked' in fields ? timeOf(fields, 'checked') : 0,
    isBaseDue: fields['baseDue'] === true,
    damaged: listOf(fields, 'damaged').map((each) => readString(each, 'damaged')),
    undated: listOf(fields, 'undated').map((each) => rangeOf(readObject(each))),
    ends: listOf(fields, 'ends').map((each) => endOf(readObject(each))),
  }));
}

export type Fields = Readonly<Record<string, unknown>>;

/**
 * Reads a record with `read`, whose JsonFormatErrors name the record. Throws ArchiveError and
 * ArchiveFormatError.
 */
export function decode<Result>(
  bytes: Uint8Array,
  name: string,
  read: (fields: Fields) => Result,
): Result {
  try {
    const fields = readObject(parseJson(utf8Text(bytes)));
    const format = formatOf(fields);
    if (format <= COMPRESSED_FORMAT) return read(fields);
    throw new ArchiveFormatError(
      `${name} has archive format ${format}, and this build supports formats up to ${COMPRESSED_FORMAT}: use a newer release of etcd-ts`,
    );
  } catch (cause) {
    if (!(cause instanceof JsonFormatError)) throw cause;
    throw new ArchiveError(`${name} is damaged: ${cause.message}`, { cause });
  }
}

export function encode(fields: Fields): Uint8Array {
  return utf8Bytes(`${JSON.stringify(fields)}\n`);
}

export function positionOf(fields: Fields): LogPosition {
  return { index: integerOf(fields, 'index'), term: integerOf(fields, 'term') };
}

export function digestOf(fields: Fields): Digest {
  return {
    revision: integerOf(fields, 'revision'),
    compactRevision: integerOf(fields, 'compactRevision'),
    hash: integerOf(fields, 'hash'),
  };
}

export function integerOf(fields: Fields, name: string): number {
  const value = fields[name];
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value;
  throw new JsonFormatError(`${name} is not an integer`);
}

function timeOf(fields: Fields, name: string): number {
  const timeMs = Date.parse(readString(fields[name], name));
  if (Number.isFinite(timeMs)) return timeMs;
  throw new JsonFormatError(`${name} is not a time`);
}

function formatOf(fields: Fields): number {
  return 'format' in fields ? integerOf(fields, 'format') : UNNUMBERED_FORMAT;
}

function listOf(fields: Fields, name: string): readonly unknown[] {
  const list = fields[name] ?? [];
  if (Array.isArray(list)) return list;
  throw new JsonFormatError(`${name} is not a list`);
}

function endOf(fields: Fields): ChainEnd {
  const chain = readString(fields['chain'], 'chain');
  return { chain, index: integerOf(fields, 'index'), completeMs: integerOf(fields, 'completeMs') };
}

function rangeOf(fields: Fields): TimeRange {
  return { fromMs: integerOf(fields, 'fromMs'), untilMs: integerOf(fields, 'untilMs') };
}
