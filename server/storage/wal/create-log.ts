// Creates a log, whose first segment appears atomically. The directory may already exist and hold
// other entries, such as a mount point's `lost+found`.

import { dirname } from 'node:path';
import { encodeSnapshot } from '../../../lib/proto/gen/wal.ts';
import { type FileSystem, syncDirectory } from '../file-system.ts';
import { RecordEncoder, RecordType } from './record-encoder.ts';
import { freeReserveNames } from './reserve-names.ts';
import { parseSegmentName, type SegmentName, segmentName } from './segment-name.ts';
import { WalError } from './wal-error.ts';

export interface NewLog {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly metadataBytes: Uint8Array;
  /** The preallocated size of the first segment. */
  readonly sizeBytes: number;
}

/** Makes the log; returns its first segment and where it ends. */
export function createLog(log: NewLog): {
  readonly segment: SegmentName;
  readonly offset: number;
  readonly crc: number;
} {
  const { fileSystem, directory } = log;
  const isThere = fileSystem.exists(directory);
  if (isThere && fileSystem.list(directory).some((name) => parseSegmentName(name) !== undefined)) {
    throw new WalError('alreadyExists', directory);
  }
  const segment = segmentName(0, 0);
  const encoder = new RecordEncoder(0);
  encoder.addCrc();
  encoder.addData(RecordType.metadata, log.metadataBytes);
  encoder.addData(RecordType.snapshot, encodeSnapshot({ index: 0, term: 0, confState: undefined }));
  fileSystem.makeDirectory(directory);
  const temporary = `${directory}/${freeReserveNames(fileSystem, directory)[0]}`;
  try {
    const file = fileSystem.open(temporary, 'create');
    try {
      file.write(encoder.bytes, encoder.length, 0);
      file.truncate(log.sizeBytes);
      file.syncNow();
    } finally {
      file.close();
    }
    fileSystem.rename(temporary, `${directory}/${segment.name}`);
  } catch (error) {
    if (isThere) fileSystem.remove(temporary);
    else fileSystem.removeDirectory(directory);
    throw error;
  }
  syncDirectory(fileSystem, directory);
  syncDirectory(fileSystem, dirname(directory));
  return { segment, offset: encoder.length, crc: encoder.crc };
}
