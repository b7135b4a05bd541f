// Connects the v2 API to the member: its store, the log, the membership and the passwords.

import { type EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import { resultOf } from '../../../lib/base/result-of.ts';
import { PROCESS_SCHEDULER } from '../../../lib/process/scheduler.ts';
import type { HttpHandler } from '../../http/types.ts';
import type { V2Cluster, V2Passwords } from '../../http/v2/ports.ts';
import { createV2Handler } from '../../http/v2/routes.ts';
import type { Passwords } from '../../identity/passwords.ts';
import type { Logging } from '../../log/logging.ts';
import { V2Traffic } from '../../v2/traffic.ts';
import { wallNs } from '../boot/v2-content.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<
  'config' | 'storage' | 'auth' | 'v2' | 'v2Traffic' | 'node' | 'access' | 'changes'
>;

export function createV2Api(member: Member, passwords: Passwords, logging: Logging): HttpHandler {
  const { node, storage, v2, config } = member;
  return createV2Handler({
    store: v2,
    proposer: node,
    scheduler: PROCESS_SCHEDULER,
    logger: logging.logger('http/v2/routes.ts'),
    cluster: createCluster(member),
    passwords: createV2Passwords(passwords),
    clientCertAuth: config.clientTls.clientCertAuth,
    traffic: member.v2Traffic ?? new V2Traffic(wallNs()),
    memberId: storage.metadata.nodeId,
    clusterId: storage.metadata.clusterId.toString(16),
    hasV3Users: () => member.auth.isEnabled,
    raftView: () => node.raftView(),
    nowNs: wallNs,
  });
}

/**
 * The v2 API cannot authenticate v3 users, so it refuses membership changes while v3 authentication
 * is enabled.
 */
function createCluster({ changes, access }: Member): V2Cluster {
  const ifAllowed = (done: (error: EtcdError) => void, act: () => void): void => {
    try {
      if (access.rules.isEnabled) access.rules.checkAdmin(undefined);
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      done(error);
      return;
    }
    act();
  };
  return {
    members: () => changes.members(),
    add: (urls, isLearner, done) => ifAllowed(done, () => changes.add(urls, isLearner, done)),
    remove: (id, done) => ifAllowed(done, () => changes.remove(id, done)),
    update: (id, urls, done) => ifAllowed(done, () => changes.update(id, urls, done)),
  };
}

function createV2Passwords(passwords: Passwords): V2Passwords {
  const client = (name: string) => ({ name, finished: false });
  return {
    hash: (password) =>
      resultOf<string>((done) => {
        passwords.checkLength(password);
        passwords.hash(client('v2'), password, done);
      }),
    verify: (password, hash, address) =>
      resultOf<boolean>((done) =>
        passwords.verify(client(`address ${address}`), { password, hash }, done),
      ),
  };
}
