// The etcd release whose behaviour this server matches, as opposed to the package's own version,
// and how versions are parsed and compared.

/** The etcd release reported to clients, peers and tools. */
export const SERVER_VERSION = '3.7.1';

/** The oldest cluster version this server can be part of. etcd: api/version/version.go. */
export const MIN_CLUSTER_VERSION = '3.0.0';

export interface Version {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

const SEMVER =
  /^(\d{1,9})\.(\d{1,9})\.(\d{1,9})(?:-[0-9A-Za-z.-]{1,64})?(?:\+[0-9A-Za-z.-]{1,64})?$/;

/** Undefined for an invalid version. */
export function maybeParseVersion(text: string): Version | undefined {
  const match = SEMVER.exec(text);
  if (match === null) return undefined;
  return { major: Number(match[1]), minor: Number(match[2]), patch: Number(match[3]) };
}

/** Orders by major and minor alone: patches are always compatible. */
export function compareMinor(a: Version, b: Version): number {
  return a.major - b.major || a.minor - b.minor;
}

export function compareVersions(a: Version, b: Version): number {
  return compareMinor(a, b) || a.patch - b.patch;
}

/** For versions that are known to be valid. */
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
