// The client's TLS options, and reading them from files.
import { readPemFile } from '../lib/process/text-file.ts';
import { checkCallerBlocks } from '../lib/process/tls-problems.ts';
import { checkOptions, kind } from './arguments.ts';

/**
 * Certificates and key in PEM. All are optional: an empty object enables TLS with the default CAs.
 */
export interface TlsOptions {
  readonly ca?: string | Uint8Array;
  readonly cert?: string | Uint8Array;
  readonly key?: string | Uint8Array;
  /** The name the server's certificate must carry, instead of the endpoint's host. */
  readonly serverName?: string;
  /** Accepts any server certificate. Only for tests. */
  readonly skipVerify?: boolean;
}

/**
 * TLS options, or a function that is asked for them before each new connection, so that renewed
 * certificates need no restart. If it throws, or certificate and key do not match, the previous
 * ones are used; the first time, the client's constructor throws. `serverName` is read once.
 * @example
 * ```ts
 * const tls = () => readTlsFiles({ ca: 'ca.crt', cert: 'tls.crt', key: 'tls.key' });
 * ```
 */
export type TlsSource = TlsOptions | (() => TlsOptions);

const PATH = kind('a path', (value) => typeof value === 'string' || value instanceof URL);

/** Paths of PEM files. */
export interface TlsFiles {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/**
 * Reads PEM files. Errors of the file system pass through.
 * Throws for a block that would be ignored.
 * @example
 * ```ts
 * new EtcdClient({ endpoints, tls: readTlsFiles({ ca: 'ca.crt' }) });
 * ```
 */
export function readTlsFiles(files: TlsFiles): TlsOptions {
  checkOptions(files, { ca: PATH, cert: PATH, key: PATH }, 'files');
  const read = {
    ...(files.ca === undefined ? {} : { ca: readPemFile(files.ca) }),
    ...(files.cert === undefined ? {} : { cert: readPemFile(files.cert) }),
    ...(files.key === undefined ? {} : { key: readPemFile(files.key) }),
  };
  checkCallerBlocks(read, (part) => String(files[part]));
  return read;
}
