// Parses etcd versions and decides which changes are allowed: any within a minor version, up by one
// minor, and down by one after a downgrade is enabled. etcd members refuse a data directory of a
// newer minor, and interoperate only with adjacent minors.

import { RELEASE } from '../../lib/base/release.ts';
import {
  compareVersions as compareParsed,
  maybeParseVersion,
  type Version,
} from '../../lib/base/version.ts';

export const VERSION_PATTERN = '^[0-9]+\\.[0-9]+\\.[0-9]+(-[0-9A-Za-z.-]+)?$';

/** "3.7.2", "v3.7.2" or "3.7.2-alpha.0" (what follows the patch is ignored). */
export function parseVersion(text: string): Version | undefined {
  return maybeParseVersion(text.replace(/^v|[-+].*$/g, ''));
}

/** Negative when `a` is older. An unparsable version counts as the oldest. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [parseVersion(a), parseVersion(b)];
  if (left === undefined || right === undefined) {
    return (left === undefined ? 0 : 1) - (right === undefined ? 0 : 1);
  }
  return compareParsed(left, right);
}

/** The first minor version that supports downgrades. */
const DOWNGRADES_SINCE = 6;

/** oneDown is allowed once the cluster has been prepared for the downgrade. */
export type VersionStep = 'same' | 'allowed' | 'oneDown' | 'downgrade' | 'tooFar';

/** Whether members running `from` may be replaced by members running `to`. */
export function versionStep(from: string, to: string): VersionStep {
  const [left, right] = [parseVersion(from), parseVersion(to)];
  // A custom build with its own version format cannot be checked.
  if (left === undefined || right === undefined) return 'allowed';
  if (right.major < left.major) return 'downgrade';
  if (right.major > left.major) return 'tooFar';
  if (right.minor < left.minor) {
    const isOne = right.minor === left.minor - 1 && left.minor >= DOWNGRADES_SINCE;
    return isOne ? 'oneDown' : 'downgrade';
  }
  if (right.minor > left.minor + 1) return 'tooFar';
  return right.minor === left.minor && right.patch === left.patch ? 'same' : 'allowed';
}

/** Matches the last path component, so that mirrors count. */
export function isOurRepository(repository: string): boolean {
  return /(?:^|\/)etcd-ts$/.test(repository);
}

export function isOurImage(image: string): boolean {
  return isOurRepository(image.replace(/[:@][^/]*$/, ''));
}

/** True for the image of the operator's own release. */
export function isCurrentImage(image: string): boolean {
  return isOurImage(image) && image.split('@')[0]?.endsWith(`:v${RELEASE}`) === true;
}
