// Decides the cluster version on the leader. It rises to the lowest member version, or drops to the
// target of a requested downgrade. The downgrade ends once all members run that version. etcd:
// server/etcdserver/version/monitor.go.

import type { Logger } from '../../../lib/base/logger.ts';
import { compareMinorVersions, minorBelow } from '../../../lib/base/version.ts';
import {
  encodeClusterVersionSetRequest,
  encodeDowngradeInfoSetRequest,
} from '../../../lib/proto/gen/membership.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { DutyNode } from '../api.ts';

/** etcd: the cluster uses the oldest version until all member versions are known. */
const FIRST_CLUSTER_VERSION = '3.0.0';

export interface VersionMonitorDeps {
  readonly node: DutyNode;
  /** major.minor.0: the highest cluster version this server supports. */
  readonly serverMinorVersion: string;
  readonly clusterVersion: () => string | undefined;
  /** major.minor.0 of the downgrade under way. */
  readonly downgradeTarget: () => string | undefined;
  /** major.minor.0 of every other member; undefined when one did not answer. */
  readonly othersVersions: (done: (versions: readonly string[] | undefined) => void) => void;
  readonly logger: Logger;
}

export class VersionMonitor {
  readonly #deps: VersionMonitorDeps;
  #isAsking = false;
  #isStopped = false;

  constructor(deps: VersionMonitorDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Runs only on the leader; also called on becoming leader. */
  decideVersion(): void {
    const { clusterVersion, serverMinorVersion, downgradeTarget } = this.#deps;
    // No answer could change the version, and the connections would delay a new leader's writes.
    if (clusterVersion() === serverMinorVersion && downgradeTarget() === undefined) return;
    this.#askOthers((others) => {
      const next = this.#nextVersion(others);
      if (next === undefined) return;
      const raw = encodeClusterVersionSetRequest({ ver: next });
      this.#deps.node.proposeOwn(PayloadField.clusterVersionSet, raw);
    });
  }

  /** Ends the downgrade once every member runs the target version. */
  endDowngrade(): void {
    const target = this.#deps.downgradeTarget();
    if (target === undefined) return;
    this.#askOthers((others) => {
      const { serverMinorVersion, downgradeTarget, logger, node } = this.#deps;
      if (others === undefined || downgradeTarget() !== target) return;
      const isDone = [serverMinorVersion, ...others].every(
        (version) => compareMinorVersions(version, target) === 0,
      );
      if (!isDone) return;
      logger.info('the cluster has been downgraded', { 'cluster-version': target });
      const raw = encodeDowngradeInfoSetRequest({ enabled: false, ver: '' });
      node.proposeOwn(PayloadField.downgradeInfoSet, raw);
    });
  }

  #askOthers(decide: (others: readonly string[] | undefined) => void): void {
    const { node, othersVersions } = this.#deps;
    if (this.#isStopped || this.#isAsking || !node.isLeader) return;
    this.#isAsking = true;
    othersVersions((others) => {
      this.#isAsking = false;
      if (!this.#isStopped && node.isLeader) decide(others);
    });
  }

  /** Returns undefined for no change. */
  #nextVersion(others: readonly string[] | undefined): string | undefined {
    const { clusterVersion, serverMinorVersion, downgradeTarget } = this.#deps;
    const current = clusterVersion();
    const lowest = others?.reduce(lowerOf, serverMinorVersion);
    if (current === undefined) return lowest ?? FIRST_CLUSTER_VERSION;
    if (lowest === undefined) return undefined;
    const target = downgradeTarget();
    if (target !== undefined) return this.#lowered(current, lowest, target);
    return compareMinorVersions(lowest, current) > 0 ? lowest : undefined;
  }

  /** The target must be one minor version below both the cluster and its lowest member. */
  #lowered(current: string, lowest: string, target: string): string | undefined {
    if (compareMinorVersions(target, current) === 0) return undefined;
    const wrong = [current, lowest].find((from) => minorBelow(from) !== target);
    if (wrong === undefined) return target;
    this.#deps.logger.error('cannot downgrade the cluster', {
      'downgrade-target': target,
      'cluster-version': current,
      'minimal-server-version': lowest,
    });
    return undefined;
  }
}

function lowerOf(a: string, b: string): string {
  return compareMinorVersions(b, a) < 0 ? b : a;
}
