// Connects the node's membership port to the membership store and to the v2 store, which counts
// every change, and notifies the transport.

import { assert } from '../../../lib/base/assert.ts';
import type { EtcdError } from '../../../lib/base/errors.ts';
import { JsonFormatError } from '../../../lib/base/json.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { compareMinorVersions } from '../../../lib/base/version.ts';
import type { Command } from '../../apply/command.ts';
import type { MemberAttributes } from '../../cluster/member.ts';
import { problemError, problemText } from '../../cluster/membership-problem.ts';
import {
  type ConfChangeOutcome,
  confChangeProblem,
  isClusterVersion,
  type MembershipStore,
} from '../../cluster/membership-store.ts';
import { parseV2Put } from '../../cluster/v2-store.ts';
import type { Membership } from '../../node/ports.ts';
import { applyV2Request } from '../../v2/commands.ts';
import type { V2Store } from '../../v2/store.ts';

/** Called for every applied change, after the membership is updated. */
export type MembershipListener = (outcome: ConfChangeOutcome) => void;

export interface MembershipHooks {
  readonly onChanged: MembershipListener;
  /** Called when the cluster version is lowered. */
  readonly onLowered: () => void;
}

export function createRaftMembership(
  membership: MembershipStore,
  v2: V2Store,
  logger: Logger,
  { onChanged, onLowered }: MembershipHooks,
): Membership {
  const setAttributes = (id: bigint, attributes: MemberAttributes): void => {
    if (membership.setAttributes(id, attributes)) v2.passMembership(1);
  };
  const setClusterVersion = (version: string): void => {
    const before = membership.clusterVersion;
    membership.setClusterVersion(version);
    v2.passMembership(1);
    if (before !== undefined && compareMinorVersions(version, before) < 0) onLowered();
  };
  const noteOrigin = (requestId: bigint | undefined): void => {
    if (v2.origin === '') v2.origin = requestId?.toString(16);
  };
  return {
    applyConfChange: (change): EtcdError | undefined => {
      // The first entry of a cluster that began empty. A restored one begins with a snapshot.
      if (v2.index === 0 && membership.members().length === 0) v2.origin = '';
      const outcome = membership.applyConfChange(change);
      if (outcome.kind !== 'refused') {
        // etcd: a removal also records the ID as removed, which is a second change.
        v2.passMembership(outcome.kind === 'removed' ? 2 : 1);
        onChanged(outcome);
        return undefined;
      }
      logger.warn('refused a configuration change', {
        'node-id': change.nodeId.toString(16),
        error: problemText(outcome.problem),
      });
      return problemError(outcome.problem);
    },
    confChangeProblem,
    commandProblem,
    recordConfState: (confState) => membership.saveConfState(confState),
    setClusterVersion: ({ ver }) => setClusterVersion(ver),
    setMemberAttributes: ({ id, memberId, memberAttributes, claimsArchive }) => {
      // A cluster that was founded without claims could not tell its own files from others.
      noteOrigin(claimsArchive ? id : undefined);
      assert(memberAttributes !== undefined, 'attributes of a member are missing');
      setAttributes(memberId, {
        name: memberAttributes.name,
        clientUrls: [...memberAttributes.clientUrls],
      });
    },
    applyV2: (request) => {
      noteOrigin(undefined);
      const put = request.method === 'PUT' ? parseV2Put(request.path, request.val) : undefined;
      if (put === undefined) return applyV2Request(v2, request);
      if (put.kind === 'attributes') setAttributes(put.id, put.attributes);
      else setClusterVersion(put.version);
      return undefined;
    },
    setDowngradeInfo: ({ enabled, ver }) =>
      membership.setDowngrade({ enabled, targetVersion: enabled ? ver : '' }),
  };
}

/** Returns why a membership command is malformed, or undefined for any other command. */
function commandProblem(command: Command): string | undefined {
  switch (command.kind) {
    case 'clusterVersionSet':
      return versionProblem(command.request.ver);
    case 'downgradeInfoSet':
      return command.request.enabled ? versionProblem(command.request.ver) : undefined;
    case 'clusterMemberAttrSet':
      return command.request.memberAttributes === undefined ? 'no attributes' : undefined;
    case 'v2':
      return command.request.method === 'PUT'
        ? putProblem(command.request.path, command.request.val)
        : undefined;
    default:
      return undefined;
  }
}

function putProblem(path: string, value: string): string | undefined {
  try {
    const put = parseV2Put(path, value);
    return put?.kind === 'clusterVersion' ? versionProblem(put.version) : undefined;
  } catch (error) {
    if (!(error instanceof JsonFormatError)) throw error;
    return error.message;
  }
}

function versionProblem(text: string): string | undefined {
  return isClusterVersion(text) ? undefined : `not a cluster version: ${JSON.stringify(text)}`;
}
