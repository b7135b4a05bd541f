// Loads, snapshots and expires the data of the v2 API. It lives in memory and is persisted as in
// etcd 3.5, in the last raft snapshot and the following log, so that data directories and snapshots
// are compatible with 3.5. If the API is unused, there is no data to store.

import { concatBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { type Cancel, wait } from '../../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { createRequest, encodeRequest } from '../../../lib/proto/gen/etcdserver.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { changesOnlyKeys } from '../../apply/command.ts';
import { type MembershipBackend, MembershipStore } from '../../cluster/membership-store.ts';
import { membershipNodeJson, type V2View } from '../../cluster/v2-store.ts';
import { parseV2Store } from '../../cluster/v2-store-reader.ts';
import type { ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import { BACKGROUND_SLICE_MS } from '../../node/limits.ts';
import { type Message, MessageType } from '../../raft/types.ts';
import { parseImage } from '../../v2/image-reader.ts';
import { imageText } from '../../v2/image-text.ts';
import { V2Store } from '../../v2/store.ts';
import type { V2Traffic } from '../../v2/traffic.ts';
import { createRaftMembership } from '../components/raft-membership.ts';
import type { MemberHost } from '../parts/member-host.ts';
import type { Parts } from '../parts/member-parts.ts';
import type { MemberStorage } from '../parts/member-storage.ts';
import { replay } from './adopt-membership.ts';

/** Keys that one SYNC may expire, at about 5 us each. The leader proposes the next immediately. */
const EXPIRED_KEYS_MAX = 2000;

/** How often the leader checks for expired v2 keys, as in etcd. */
const V2_EXPIRY_INTERVAL_MS = 500;

type AppliedLog = Pick<MemberStorage, 'snapshotData' | 'snapshotIndex' | 'metadata' | 'log'> & {
  readonly position: { readonly index: number };
};

const NS_PER_MS = 1_000_000n;

/** The wall clock in nanoseconds, the unit of the v2 API. */
export function wallNs(): bigint {
  return BigInt(Math.round(SYSTEM_CLOCK.wallMs())) * NS_PER_MS;
}

/** Wraps `send` to count traffic for /v2/stats, if that is enabled. */
export function countSent(
  send: (messages: readonly Message[]) => void,
  traffic: V2Traffic | undefined,
): (messages: readonly Message[]) => void {
  if (traffic === undefined) return send;
  return (messages) => {
    const startMs = performance.now();
    send(messages);
    const tookMs = performance.now() - startMs;
    for (const { type, to } of messages) if (type === MessageType.app) traffic.onSent(to, tookMs);
  };
}

/**
 * Rebuilds the store at the applied index. Throws StartError if it has keys but the v2 API is
 * disabled.
 */
export function openV2Store(storage: AppliedLog, config: ServerConfig): V2Store {
  const { snapshotData, snapshotIndex, position, metadata } = storage;
  const store = new V2Store(wallNs);
  store.restore(parseImage(snapshotData));
  const hadKeys = store.hasKeys;
  // Only accepted membership changes advance the v2 store, so they are validated again.
  const membership = new MembershipStore(NOTHING_STORED, {
    clusterId: metadata.clusterId,
    localId: metadata.nodeId,
    logger: SILENT_LOGGER,
    maxLearners: config.maxLearners,
  });
  const view = parseV2Store(snapshotData);
  if (view !== undefined) membership.adopt(view);
  const port = createRaftMembership(membership, store, SILENT_LOGGER, {
    onChanged: nothing,
    onLowered: nothing,
  });
  for (const entry of storage.log.slice(snapshotIndex + 1, position.index + 1)) {
    if (!changesOnlyKeys(entry.data)) replay(entry, port);
  }
  // etcd: only keys in the snapshot count. Keys deleted since then do not prevent a start.
  if (hadKeys && store.hasKeys && !config.enableV2) {
    const stage = '--v2-deprecation=write-only';
    throw new StartError(
      `detected disallowed custom content in v2store for stage ${stage}; ` +
        'start with --enable-v2 to keep serving it',
    );
  }
  return store;
}

const nothing = (): void => undefined;

const NOTHING_STORED: MembershipBackend = {
  put: nothing,
  delete: nothing,
  get: () => undefined,
  entries: () => [],
};

/** Serializes the current v2 store and membership for a raft snapshot, in slices. */
export async function v2SnapshotData(
  store: V2Store,
  view: V2View,
  { clock, scheduler }: Pick<MemberHost, 'clock' | 'scheduler'>,
): Promise<Uint8Array> {
  const pieces = imageText(store.image(), membershipNodeJson(view));
  const parts: Uint8Array[] = [];
  let endMs = clock.monotonicMs() + BACKGROUND_SLICE_MS;
  for (const piece of pieces) {
    parts.push(utf8Bytes(piece));
    if (clock.monotonicMs() < endMs) continue;
    await wait(scheduler, 0);
    endMs = clock.monotonicMs() + BACKGROUND_SLICE_MS;
  }
  return concatBytes(parts);
}

/**
 * Expires keys by the leader's clock. The leader proposes the time, and every member deletes the
 * keys when it applies that entry. etcd: server/etcdserver/server.go sync.
 */
export function startV2Expiry({ node, v2, host }: Parts<'host' | 'v2' | 'node'>): Cancel {
  let isPending = false;
  return host.scheduler.every(V2_EXPIRY_INTERVAL_MS, () => {
    if (isPending || !v2.hasExpiringKeys || !node.isLeader) return;
    const time = v2.expiryCutoff(wallNs(), EXPIRED_KEYS_MAX);
    if (time === undefined) return;
    isPending = true;
    const request = encodeRequest(createRequest({ method: 'SYNC', time }));
    node.proposeOwn(PayloadField.v2, request, () => {
      isPending = false;
    });
  });
}
