// Validates, enables and cancels a downgrade of the cluster. The leader does the rest, see
// version-monitor.ts. etcd: server/etcdserver/version/version.go and v3_server.go
// Downgrade.

import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { minorBelow } from '../../../lib/base/version.ts';
import { encodeDowngradeInfoSetRequest } from '../../../lib/proto/gen/membership.ts';
import { DowngradeAction, type DowngradeRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { MembershipStore } from '../../cluster/membership-store.ts';
import type { DutyNode } from '../api.ts';

/** The cluster's version as major.minor, or why the request is refused. */
export type DowngradeDone = (result: string | EtcdError) => void;

interface Parts {
  readonly node: DutyNode;
  readonly membership: MembershipStore;
}

export function requestDowngrade(
  member: Parts,
  logger: Logger,
  { action, version }: DowngradeRequest,
  done: DowngradeDone,
): void {
  const answer = (error: EtcdError | undefined): void => {
    if (error !== undefined) done(error);
    else done((member.membership.clusterVersion ?? '').split('.', 2).join('.'));
  };
  switch (action) {
    case DowngradeAction.validate:
      validate(member, version, (result) => answer(isEtcdError(result) ? result : undefined));
      return;
    case DowngradeAction.enable:
      enable(member, logger, version, answer);
      return;
    case DowngradeAction.cancel:
      // etcd: a cancel that fails, or that finds nothing to cancel, is only logged.
      cancel(member, (error) => {
        if (error !== undefined) logger.warn('failed to cancel downgrade', { error });
        answer(undefined);
      });
      return;
    default:
      done(new EtcdError('unknownMethod'));
  }
}

/** Passes the target to `done` as major.minor.0. */
function validate({ node, membership }: Parts, version: string, done: DowngradeDone): void {
  const target = parseTarget(version);
  if (target === undefined) {
    done(new EtcdError('wrongDowngradeVersionFormat'));
    return;
  }
  if (membership.clusterVersion === undefined) {
    done(new EtcdError('clusterVersionUnavailable'));
    return;
  }
  node.readIndex({
    onReadable: (error) => {
      if (error !== undefined) done(error);
      else if (target !== minorBelow(membership.clusterVersion ?? ''))
        done(new EtcdError('invalidDowngradeTargetVersion'));
      else if (membership.downgrade.enabled) done(new EtcdError('downgradeInProcess'));
      else done(target);
    },
  });
}

function enable(
  member: Parts,
  logger: Logger,
  version: string,
  done: (error: EtcdError | undefined) => void,
): void {
  validate(member, version, (target) => {
    if (isEtcdError(target)) {
      logger.warn('reject downgrade request', { error: target });
      done(target);
    } else propose(member, { enabled: true, ver: target }, done);
  });
}

function cancel(member: Parts, done: (error: EtcdError | undefined) => void): void {
  member.node.readIndex({
    onReadable: (error) => {
      if (error !== undefined) done(error);
      else if (!member.membership.downgrade.enabled) done(new EtcdError('noInflightDowngrade'));
      else propose(member, { enabled: false, ver: '' }, done);
    },
  });
}

function propose(
  { node }: Parts,
  info: { readonly enabled: boolean; readonly ver: string },
  done: (error: EtcdError | undefined) => void,
): void {
  const raw = encodeDowngradeInfoSetRequest(info);
  node.proposeOwn(PayloadField.downgradeInfoSet, raw, (outcome) =>
    done(isEtcdError(outcome) ? outcome : undefined),
  );
}

/**
 * "3.6", "v3.6.4" and "3.6.0-rc.1" all mean 3.6. etcd: convertToClusterVersion, which reads as
 * leniently.
 */
function parseTarget(text: string): string | undefined {
  const match = /^v?(\d{1,9})(?:\.(\d{1,9}))?(?:\.\d{1,9})?(?:[-+][\w.+-]+)?$/.exec(text);
  return match === null ? undefined : `${Number(match[1])}.${Number(match[2] ?? 0)}.0`;
}
