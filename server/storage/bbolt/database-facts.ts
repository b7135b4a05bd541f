// Reads an etcd database's consistent index, members and cluster version.

import { equalBytes, utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { CONSISTENT_INDEX } from '../../../lib/base/revision-key.ts';
import { NODE_FILE_SYSTEM } from '../node-file-system.ts';
import { BboltReader } from './bbolt-reader.ts';
import { BboltError } from './page.ts';

export interface DatabaseFacts {
  /** The last entry of the log that it has applied. */
  readonly index: number;
  /** Hexadecimal, as etcd writes them. */
  readonly memberIds: readonly string[];
  /** major.minor.0; undefined before the members have agreed on one. */
  readonly clusterVersion: string | undefined;
  readonly sizeBytes: number;
  /** It has neither keys nor users. */
  readonly isUnused: boolean;
}

/** Returns undefined if the file is not a database. Propagates I/O errors. */
export function readDatabaseFacts(path: string): DatabaseFacts | undefined {
  using file = NODE_FILE_SYSTEM.open(path, 'read');
  try {
    const reader = new BboltReader(file);
    const get = (bucket: string, key: string): Uint8Array | undefined =>
      [...reader.pairs(utf8Bytes(bucket))].find(([name]) => equalBytes(name, utf8Bytes(key)))?.[1];
    const isEmpty = (bucket: string): boolean =>
      reader.pairs(utf8Bytes(bucket)).next().done === true;
    const version = get('cluster', 'clusterVersion');
    return {
      index: indexOf(get('meta', CONSISTENT_INDEX)),
      memberIds: [...reader.pairs(utf8Bytes('members'))].map(([id]) => utf8Text(id)),
      clusterVersion: version === undefined ? undefined : utf8Text(version),
      sizeBytes: file.sizeBytes(),
      isUnused: ['key', 'authUsers'].every(isEmpty),
    };
  } catch (error) {
    if (error instanceof BboltError) return undefined;
    throw error;
  }
}

/** The value of meta/consistent_index; 0 without one. */
export function indexOf(bytes: Uint8Array | undefined): number {
  return bytes?.reduce((value, byte) => value * 256 + byte, 0) ?? 0;
}
