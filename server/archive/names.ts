// Builds and parses the file names of an archive. Names sort by time and log position. Each is
// written only once, because it identifies its writer.
//
//   <cluster id>/head/<epoch>-<round>.json               the archive's end; the newest applies
//   <cluster id>/claims/<origin>.json                    a cluster that began empty may write here
//   <cluster id>/<chain>/<index>-<term>-<member>.db      a base: a snapshot
//   <cluster id>/<chain>/<index>-<term>-<member>.json    its metadata, written after it
//   <cluster id>/<chain>/<first index>-<last index>-<last term>-<member>.log    a segment
//
// Encrypted files also name their set of recipients, and what a leader must know without a key:
//
//   <index>-<term>-<member>-<key set>.db.age, and .json
//   <first index>-<last index>-<last term>-<member>-<last time>-<last mark>-<key set>.log.age
//
// Compressed files end in .db.gz, .gz.json and .log.gz, before any .age.

import { createHash } from 'node:crypto';
import { hex16 } from '../../lib/base/bytes.ts';
import { formatId } from '../cluster/member.ts';

/** A place in the raft log. Entries of equal index and term are equal, and so are all before. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** The member that writes the archive. */
export interface Writer {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** Identifies the recipients that it encrypts to; absent without encryption. */
  readonly keySet?: string | undefined;
  readonly isCompressing?: boolean;
}

/** A parsed segment name. */
export interface SegmentName {
  readonly name: string;
  readonly firstIndex: number;
  readonly last: LogPosition;
}

/** One segment, or consecutive ones under the name of the first. See listing.ts. */
export interface SegmentSpan extends SegmentName {
  /** The names of all, compressed. */
  readonly packed?: Uint8Array;
}

/** A parsed base name. */
export interface BaseName {
  /** The name of the record. The snapshot is next to it. */
  readonly name: string;
  readonly at: LogPosition;
}

/** One unbroken run of the log with its bases, ascending. */
export interface ChainListing {
  /** As in the archive; empty in the folder of one cluster. */
  readonly cluster: string;
  /** When it began. */
  readonly chain: string;
  readonly bases: readonly BaseName[];
  readonly segments: readonly SegmentSpan[];
  /** Snapshots without a record: their writer has not finished, or never will. */
  readonly orphans?: readonly BaseName[];
}

/** Without the cluster's id when the list is of the folder of one cluster. */
const CHAIN = /^(?:([0-9a-f]{1,16})\/)?(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z)\/([^/]+)$/;
const HEAD = /(?:^|\/)([0-9a-f]{16})-[0-9a-f]{1,16}\.json$/;
const HEAD_PATH = /^(?:([0-9a-f]{1,16})\/)?head\/[0-9a-f]{16}-[0-9a-f]{1,16}\.json$/;
const PENDING = /^[0-9a-f]+\/pending\/\d[-\dT.]+Z(?:-[0-9a-f]{16}){2}\.json$/;
const BASE =
  /^([0-9a-f]{16})-([0-9a-f]{16})-[0-9a-f]{1,16}(?:\.(?:(?:gz\.)?json|db(?:\.gz)?)|-k[0-9a-f]{12}\.(?:(?:gz\.)?json|db(?:\.gz)?\.age))$/;
const SEGMENT =
  /^(?:[0-9a-f]{16}-){3}[0-9a-f]{1,16}(?:\.log(?:\.gz)?|-[0-9a-f]+-[0-9a-f]+-k[0-9a-f]{12}\.log(?:\.gz)?\.age)$/;
const KEY_SET = /-(k[0-9a-f]{12})\.[.a-z]+$/;
const SEGMENT_END = /-([0-9a-f]+)-([0-9a-f]+)-k[0-9a-f]{12}\.log(?:\.gz)?\.age$/;

/** Where the heads of a cluster are; `cluster` as in a listing. */
export function headsPath(cluster: string): string {
  return cluster === '' ? 'head/' : `${cluster}/head/`;
}

/** Format 2 had a running number in place of the epoch, and the member in place of the round. */
export function headName({ clusterId }: Writer, epoch: number, round: number = 0): string {
  return `${headsPath(formatId(clusterId))}${hex16(epoch)}-${hex16(round)}.json`;
}

/** Where clusters claim the folder; see folder-claim.ts. */
export function claimsPath({ clusterId }: Pick<Writer, 'clusterId'>): string {
  return `${formatId(clusterId)}/claims/`;
}

export function claimName(cluster: Pick<Writer, 'clusterId'>, origin: string): string {
  return `${claimsPath(cluster)}${origin}.json`;
}

/** Where the records of chains are that have no head yet. Earlier releases do not look there. */
export function pendingPath({ clusterId }: Writer): string {
  return `${formatId(clusterId)}/pending/`;
}

/** The newest chain sorts last, and within it the latest record. */
export function pendingName(writer: Writer, chain: string, epoch: number, round: number): string {
  return `${pendingPath(writer)}${chain}-${hex16(epoch)}-${hex16(round)}.json`;
}

export function isPendingName(name: string): boolean {
  return PENDING.test(name);
}

/** Returns the cluster as in a listing, or undefined if the name is not a head's. */
export function clusterOfHead(name: string): string | undefined {
  const match = HEAD_PATH.exec(name);
  return match === null ? undefined : (match[1] ?? '');
}

/** Returns the epoch, or 0 if the name is not a head's. */
export function headNumber(name: string): number {
  const number = Number.parseInt(HEAD.exec(name)?.[1] ?? '', 16);
  return Number.isSafeInteger(number) ? number : 0;
}

/** The name of a chain that begins at this time. */
export function chainName(beginMs: number): string {
  return new Date(beginMs).toISOString().replaceAll(':', '-');
}

/** The time in the name of a chain; 0 for no such name. */
export function chainTimeMs(chain: string): number {
  return Date.parse(chain.replace(/T(\d\d)-(\d\d)-/, 'T$1:$2:')) || 0;
}

/** The name prefix of a chain's files or, with `index`, of those that start at that entry. */
export function chainPath(cluster: string, chain: string, index?: number): string {
  const path = cluster === '' ? `${chain}/` : `${cluster}/${chain}/`;
  return index === undefined ? path : `${path}${hex16(index)}-`;
}

export function segmentName(
  writer: Writer,
  chain: string,
  firstIndex: number,
  last: LogPosition,
): string {
  const place = `${hex16(firstIndex)}-${hex16(last.index)}-${hex16(last.term)}`;
  const file = `${place}-${formatId(writer.memberId)}.log${gzOf(writer)}`;
  return `${formatId(writer.clusterId)}/${chain}/${file}`;
}

/** The commit time and the public mark of a segment's last entry. */
export interface SegmentEnd {
  readonly timeMs: number;
  readonly crc: number;
}

export function encryptedSegmentName(plainName: string, end: SegmentEnd, keySet: string): string {
  const [time, crc] = [Math.max(0, Math.floor(end.timeMs)), end.crc].map((n) => n.toString(16));
  return plainName.replace(/\.log(?:\.gz)?$/, `-${time}-${crc}-${keySet}$&.age`);
}

/** Undefined for a segment that is not encrypted. */
export function segmentEndOf(name: string): SegmentEnd | undefined {
  const [, timeMs, crc] = (SEGMENT_END.exec(name) ?? []).map((part) => Number.parseInt(part, 16));
  return timeMs === undefined || crc === undefined ? undefined : { timeMs, crc };
}

/** Undefined without recipients. */
export function keySetFor(recipients: readonly string[]): string | undefined {
  if (recipients.length === 0) return undefined;
  return `k${createHash('sha256').update(recipients.join(' ')).digest('hex').slice(0, 12)}`;
}

/** Undefined for a base or segment that is not encrypted. */
export function keySetOf(name: string): string | undefined {
  return KEY_SET.exec(name)?.[1];
}

export function baseName(writer: Writer, chain: string, { index, term }: LogPosition): string {
  const place = `${hex16(index)}-${hex16(term)}`;
  const keys = writer.keySet === undefined ? '' : `-${writer.keySet}`;
  const file = `${place}-${formatId(writer.memberId)}${keys}${gzOf(writer)}.json`;
  return `${formatId(writer.clusterId)}/${chain}/${file}`;
}

function gzOf({ isCompressing }: Writer): string {
  return isCompressing === true ? '.gz' : '';
}

/** The snapshot of a base. */
export function snapshotName(base: string): string {
  return base.replace(/(\.gz)?\.json$/, keySetOf(base) === undefined ? '.db$1' : '.db$1.age');
}

interface GrowingListing extends ChainListing {
  readonly bases: BaseName[];
  readonly segments: SegmentSpan[];
  readonly orphans: BaseName[];
}

/** The chains among all names of an archive, in the order of their names. Others are left out. */
export function listChains(names: readonly string[]): ChainListing[] {
  const sorter = new ChainSorter();
  for (const name of names) sorter.add(name);
  return sorter.finish();
}

/** Assigns names to their chains. They may come in any order. */
export class ChainSorter {
  readonly #chains: Map<string, GrowingListing> = new Map();

  /** With `span`, the name is that of the span's first segment. */
  add(name: string, span?: Pick<SegmentSpan, 'last' | 'packed'>): void {
    const [, cluster = '', chain = '', file = ''] = CHAIN.exec(name) ?? [];
    const base = parseBase(name, file);
    const segment = parseSegment(name, file);
    if (base === undefined && segment === undefined) return;
    const path = `${cluster}/${chain}`;
    const empty = { cluster, chain, bases: [], segments: [], orphans: [] };
    const listing = this.#chains.getOrInsert(path, empty);
    if (base !== undefined) (name.endsWith('.json') ? listing.bases : listing.orphans).push(base);
    if (segment !== undefined) listing.segments.push({ ...segment, ...span });
  }

  finish(): ChainListing[] {
    const chains = [...this.#chains.values()].map((listing) => {
      const { bases, segments, orphans } = listing;
      for (const files of [bases, segments, orphans]) {
        files.sort((a, b) => (a.name < b.name ? -1 : 1));
      }
      const recorded = new Set(bases.map(({ name }) => snapshotName(name)));
      return { ...listing, orphans: orphans.filter(({ name }) => !recorded.has(name)) };
    });
    return chains.sort((a, b) => (a.chain < b.chain ? -1 : 1));
  }
}

/** Whether the name has the form of a base's or a segment's. */
export function isChainFile(name: string): boolean {
  const file = CHAIN.exec(name)?.[3] ?? '';
  return SEGMENT.test(file) || BASE.test(file);
}

/** Undefined if the name is not a segment's. */
export function segmentOf(name: string): SegmentName | undefined {
  return parseSegment(name, CHAIN.exec(name)?.[3] ?? '');
}

/** The next four take the last part of a name, and are quick rather than strict. */
export function isForeign(part: string): boolean {
  return !/^(?:head$|pending$|[0-9a-f]{1,16}(?:-|$))/.test(part);
}

export function isChainFolder(part: string): boolean {
  return part.endsWith('Z');
}

export function isSegmentName(part: string): boolean {
  return part.includes('.log');
}

/** The index of a base, or of a segment's last entry, in 16 hexadecimal digits. */
export function lastIndexText(part: string): string {
  return isSegmentName(part) ? part.slice(17, 33) : part.slice(0, 16);
}

export function isSnapshotName(name: string): boolean {
  return /\.db(?:\.gz)?(?:\.age)?$/.test(name);
}

function parseBase(name: string, file: string): BaseName | undefined {
  const [, index, term] = (BASE.exec(file) ?? []).map((part) => Number.parseInt(part, 16));
  if (index === undefined || term === undefined || !areSafe(index, term)) return undefined;
  return { name, at: { index, term } };
}

function parseSegment(name: string, file: string): SegmentName | undefined {
  if (!SEGMENT.test(file)) return undefined;
  const firstIndex = Number.parseInt(file, 16);
  const index = Number.parseInt(file.slice(17), 16);
  const term = Number.parseInt(file.slice(34), 16);
  if (!areSafe(firstIndex, index, term) || index < firstIndex) return undefined;
  return { name, firstIndex, last: { index, term } };
}

function areSafe(...numbers: readonly number[]): boolean {
  return numbers.every(Number.isSafeInteger);
}
