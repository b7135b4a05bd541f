// Connects simple tokens to the data directory and the other members, so that restarts, snapshots
// and replacements log nobody out.

import type { Logger } from '../../../lib/base/logger.ts';
import type { PeerConnector } from '../../cluster/transport/peer-connector.ts';
import { fetchTokens, type TokenAnswer } from '../../cluster/transport/token-route.ts';
import { SimpleTokens } from '../../identity/simple-tokens.ts';
import { TokenJournal } from '../../identity/token-journal.ts';
import { TokenSharing } from '../../identity/token-sharing.ts';
import { TokenFile } from '../../storage/token-file.ts';
import type { Parts } from '../parts/member-parts.ts';

export interface KeptTokens {
  readonly answer: TokenAnswer;
  /** Before the log is applied. */
  load(): Promise<void>;
  /** Once the member has applied its log. */
  start(): void;
  stop(): Promise<void>;
  halt(): Promise<void>;
}

export interface TokenPeers {
  readonly connector: () => PeerConnector;
  /** False for a member that may have the tokens from before a restore. */
  readonly trusts: (id: bigint) => boolean;
}

/** Undefined unless the tokens are simple ones. */
export function keepTokens(
  member: Parts<'host' | 'config' | 'storage' | 'tokens' | 'auth' | 'membership' | 'node'>,
  { connector, trusts }: TokenPeers,
  logger: Logger,
): KeptTokens | undefined {
  const { host, config, storage, tokens, auth, membership, node } = member;
  if (!(tokens instanceof SimpleTokens)) return undefined;
  const { clusterId, localId } = membership;
  const shared = { tokens, rules: auth, clock: host.expiryClock, scheduler: host.scheduler };
  const sharing = new TokenSharing({
    ...shared,
    appliedIndex: () => node.appliedIndex,
    peerIds: () =>
      membership.members().flatMap(({ id }) => (id === localId || !trusts(id) ? [] : [id])),
    ask: (id, usedWithinMs) =>
      fetchTokens(connector(), membership.member(id)?.peerUrls ?? [], { clusterId, usedWithinMs }),
  });
  const file = storage.files && new TokenFile(storage.files.paths);
  const journal = file && new TokenJournal({ ...shared, clusterId, file, logger });
  return {
    answer: (usedWithinMs) => sharing.answer(usedWithinMs),
    // A database of etcd's may come from a backup, and a forced cluster may have lost revocations.
    load: async () => await journal?.load(!storage.isTakenOver && !config.forceNewCluster),
    start: () => {
      sharing.start();
      journal?.start();
    },
    stop: async () => {
      sharing.stop();
      await journal?.stop();
    },
    halt: async () => {
      sharing.stop();
      await journal?.halt();
    },
  };
}
