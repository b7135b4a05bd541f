// The versions this server speaks for: etcd's release whose behaviour it matches, not the package's
// own.

/** The etcd release that clients, peers and tools are told. */
export const SERVER_VERSION = '3.7.1';

/** The oldest cluster version this server can be part of. etcd: api/version/version.go. */
export const MIN_CLUSTER_VERSION = '3.0.0';

/**
 * Orders agreed versions of the form major.minor.patch by major and minor; what peers say goes
 * through semver.ts.
 */
export function compareMinorVersions(a: string, b: string): number {
  const [aMajor = 0, aMinor = 0] = a.split('.').map(Number);
  const [bMajor = 0, bMinor = 0] = b.split('.').map(Number);
  return aMajor - bMajor || aMinor - bMinor;
}

/** "3.7.1" to "3.7.0": what clusters agree on. */
export function minorVersion(version: string): string {
  const [major = '0', minor = '0'] = version.split('.');
  return `${major}.${minor}.0`;
}

/** The only version that a cluster can be downgraded to, as major.minor.0. */
export function minorBelow(version: string): string {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return `${major}.${minor - 1}.0`;
}
