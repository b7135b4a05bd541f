// The etcd release whose behaviour this server matches, as opposed to the package's own version.

/** The etcd release reported to clients, peers and tools. */
export const SERVER_VERSION = '3.7.1';

/** The oldest cluster version this server can be part of. etcd: api/version/version.go. */
export const MIN_CLUSTER_VERSION = '3.0.0';

/** Compares major.minor.patch versions by major and minor. Use semver.ts for input from peers. */
export function compareMinorVersions(a: string, b: string): number {
  const [aMajor = 0, aMinor = 0] = a.split('.').map(Number);
  const [bMajor = 0, bMinor = 0] = b.split('.').map(Number);
  return aMajor - bMajor || aMinor - bMinor;
}

/** Converts "3.7.1" to "3.7.0", the form of a cluster version. */
export function minorVersion(version: string): string {
  const [major = '0', minor = '0'] = version.split('.');
  return `${major}.${minor}.0`;
}

/** The only version that a cluster can be downgraded to, as major.minor.0. */
export function minorBelow(version: string): string {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return `${major}.${minor - 1}.0`;
}
