// Small JSON files that carry work across restarts: the progress of the scrubber, known damage with
// its repairs, the replacement of a member, and a restore. Earlier releases ignore them, and an
// unreadable one counts as absent.

import { readFileSync } from 'node:fs';
import { removeSync, replaceFile, replaceFileSync } from '../../lib/process/durable-files.ts';
import { NO_RECORD, type RepairRecord } from '../repair/repair-record.ts';
import type { DataPaths } from './data-dir.ts';

export interface ScrubRecord {
  readonly completedMs: number;
  /** The part that an unfinished pass has reached; empty between passes. */
  readonly part: string;
  /** Where it continues in that part: a key in hexadecimal, or a path. */
  readonly position: string;
}

/** Written by `etcdctl member replace`. IDs are hexadecimal. */
export interface ReplacementRecord {
  readonly name: string;
  readonly clusterId: string;
  readonly oldId: string;
  readonly peerUrls: readonly string[];
  readonly wasVoter: boolean;
  /** Empty until the learner is added. */
  readonly newId: string;
  readonly otherPeerUrls: readonly string[];
}

/** Written at the first start after a restore. */
export interface RestoreRecord {
  /** These two are the Lineage of cluster/restored-founders.ts. */
  readonly source: string;
  readonly marks: readonly string[];
  /** The IDs of the restored members, in hexadecimal. */
  readonly founders: readonly string[];
}

export function readScrubRecord({ rocks }: DataPaths): ScrubRecord {
  return read(`${rocks}/SCRUB`, { completedMs: 0, part: '', position: '' });
}

export function writeScrubRecord({ rocks }: DataPaths, record: ScrubRecord): Promise<void> {
  return replaceFile(`${rocks}/SCRUB`, JSON.stringify(record));
}

export function readRepairRecord({ rocks }: DataPaths): RepairRecord {
  // Release 0.3.0 writes none of these.
  const { isRecurring, failures, failedMs } = NO_RECORD;
  return read(`${rocks}/REPAIR`, NO_RECORD, { isRecurring, failures, failedMs });
}

export function writeRepairRecord({ rocks }: DataPaths, record: RepairRecord): void {
  write(`${rocks}/REPAIR`, record);
}

export function readReplacement(dataDir: string): ReplacementRecord | undefined {
  const none = {
    name: '',
    clusterId: '',
    oldId: '',
    peerUrls: [],
    wasVoter: false,
    newId: '',
    otherPeerUrls: [],
  };
  const record = read(`${dataDir}/REPLACEMENT`, none);
  return record === none ? undefined : record;
}

export function writeReplacement(dataDir: string, record: ReplacementRecord | undefined): void {
  if (record === undefined) removeSync(`${dataDir}/REPLACEMENT`);
  else write(`${dataDir}/REPLACEMENT`, record);
}

export function readRestoreRecord({ member }: DataPaths): RestoreRecord | undefined {
  const none = { source: '', marks: [], founders: [] };
  const record = read(`${member}/RESTORE`, none);
  return record === none ? undefined : record;
}

export function writeRestoreRecord({ member }: DataPaths, record: RestoreRecord): void {
  write(`${member}/RESTORE`, record);
}

function read<T extends object>(file: string, absent: T, defaults: Partial<T> = {}): T {
  try {
    const found = { ...defaults, ...JSON.parse(readFileSync(file, 'utf8')) };
    const fits = Object.entries(absent).every(
      ([key, value]) => found[key].constructor === value.constructor,
    );
    return fits ? found : absent;
  } catch {
    return absent;
  }
}

/** Blocks: the process may be about to end. */
function write(file: string, record: object): void {
  // Root may write this file, and the member's user must be able to read it.
  replaceFileSync(file, JSON.stringify(record), 0o644);
}
