// Formats any thrown value. System errors name the operation and its target, as etcd and other Go
// programs do: "open /x: permission denied", "dial tcp 127.0.0.1:2379: connect: connection
// refused".

/** About a dozen lines. Only error messages that quote their input are longer. */
const MESSAGE_LENGTH_MAX = 1_200;

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'cannot assign requested address',
  EAI_AGAIN: 'server misbehaving',
  EBUSY: 'device or resource busy',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset by peer',
  EDQUOT: 'disk quota exceeded',
  EEXIST: 'file exists',
  EFBIG: 'file too large',
  EHOSTUNREACH: 'no route to host',
  EIO: 'input/output error',
  EISDIR: 'is a directory',
  ELOOP: 'too many levels of symbolic links',
  EMFILE: 'too many open files',
  ENAMETOOLONG: 'file name too long',
  ENETUNREACH: 'network is unreachable',
  ENFILE: 'too many open files in system',
  ENOENT: 'no such file or directory',
  ENOSPC: 'no space left on device',
  ENOTDIR: 'not a directory',
  ENOTEMPTY: 'directory not empty',
  ENOTFOUND: 'no such host',
  EPERM: 'operation not permitted',
  EPIPE: 'broken pipe',
  EROFS: 'read-only file system',
  ETIMEDOUT: 'connection timed out',
  EXDEV: 'invalid cross-device link',
};

/** Maps Node's system call names to Go's, where they differ. */
const CALLS: Readonly<Record<string, string>> = {
  getaddrinfo: 'lookup',
  scandir: 'open',
  opendir: 'open',
};

/** OpenSSL's errors about certificates and keys, in the words of Go's crypto/tls. */
const TLS_REASONS: ReadonlyMap<unknown, string> = new Map([
  ['ERR_OSSL_X509_KEY_VALUES_MISMATCH', 'tls: private key does not match public key'],
  ['ERR_OSSL_PEM_NO_START_LINE', 'tls: failed to find any PEM data in certificate input'],
  ['ERR_OSSL_UNSUPPORTED', 'tls: failed to parse private key'],
]);

/** The description of a system error code; undefined for other codes. */
export function systemReason(code: unknown): string | undefined {
  return typeof code === 'string' && Object.hasOwn(REASONS, code) ? REASONS[code] : undefined;
}

/** Linux' and macOS' number for EDQUOT, as Node reports it. It has no name for that error. */
const QUOTA_ERRNOS: readonly unknown[] = [-122, -69];

export function systemCodeOf(error: unknown): unknown {
  if (!(error instanceof Error)) return undefined;
  if ('errno' in error && QUOTA_ERRNOS.includes(error.errno)) return 'EDQUOT';
  return 'code' in error ? error.code : undefined;
}

/**
 * Whether the error or one of its causes is a full volume. ZFS and CephFS report that as EDQUOT.
 * RocksDB and other threads give only the text, which macOS spells with "disc".
 */
export function isFullDisk(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const code = systemCodeOf(error);
  if (code === 'ENOSPC' || code === 'EDQUOT') return true;
  return (
    /no space left on device|dis[kc] quota exceeded/i.test(error.message) || isFullDisk(error.cause)
  );
}

/** The message of any thrown value. System errors take one line. */
export function messageOf(error: unknown): string {
  // When all addresses of a host fail, the AggregateError has no message of its own.
  if (error instanceof AggregateError && error.message === '') {
    return error.errors.map(messageOf).join('; ');
  }
  if (!(error instanceof Error)) return String(error);
  const code = systemCodeOf(error);
  const reason = systemReason(code);
  if (reason === undefined || !('syscall' in error)) return TLS_REASONS.get(code) ?? error.message;
  const call = String(error.syscall);
  const thing = thingOf(error);
  if (call === 'connect') return `dial ${thing}: connect: ${reason}`;
  if (call === 'listen') return `listen ${thing}: bind: ${reason}`;
  const act = CALLS[call] ?? call;
  return thing === '' ? `${act}: ${reason}` : `${act} ${thing}: ${reason}`;
}

/** Returns any thrown value as an Error. */
export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** A message that repeats a huge input keeps its beginning and its end, which has the reason. */
export function shorten(message: string): string {
  if (message.length <= MESSAGE_LENGTH_MAX) return message;
  const kept = Math.floor(MESSAGE_LENGTH_MAX / 3);
  const gap = `[${message.length - 2 * kept} characters left out]`;
  return `${message.slice(0, kept)}${gap}${message.slice(-kept)}`;
}

/** The target of the call: paths, a host, or an address with its port. */
function thingOf(error: Error): string {
  if ('path' in error) {
    return 'dest' in error ? `${String(error.path)} ${String(error.dest)}` : String(error.path);
  }
  if ('hostname' in error) return String(error.hostname);
  if (!('address' in error)) return '';
  const address = String(error.address);
  if (!('port' in error) || error.port === -1) return `unix ${address}`;
  return `tcp ${address.includes(':') ? `[${address}]` : address}:${String(error.port)}`;
}
