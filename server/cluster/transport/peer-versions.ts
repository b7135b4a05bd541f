// What the version of a peer means for the transport. etcd: rafthttp/util.go.

import { compareMinor, type Version } from '../../../lib/base/version.ts';

/** The version assumed when none is sent, as by etcd 2.0. */
export const VERSION_UNSAID: Version = { major: 2, minor: 0, patch: 0 };

/** The first version with both kinds of streams. */
const FIRST_WITH_STREAMS: Version = { major: 2, minor: 1, patch: 0 };

/** Whether this version supports both streams, as all after 2.0 do. */
export function hasStreams(version: Version): boolean {
  return compareMinor(version, FIRST_WITH_STREAMS) >= 0;
}
