// Translates etcd's TLS settings to node:tls: versions and cipher suites.

import { DEFAULT_CIPHERS, type SecureContextOptions, type SecureVersion } from 'node:tls';
import { maybeCipher } from '../../lib/base/cipher-suites.ts';
import { ListenError } from './listen-error.ts';
import type { TlsOptions } from './types.ts';

/** Always on: Go does not let anyone choose them. */
const TLS13_SUITES: readonly string[] = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
];

const VERSIONS: Readonly<Record<string, SecureVersion>> = {
  'TLS1.2': 'TLSv1.2',
  'TLS1.3': 'TLSv1.3',
};

/**
 * The part of the secure context that does not come from files. Throws ListenError for unknown
 * names.
 */
export function contextRules(options: TlsOptions): Omit<SecureContextOptions, 'ca'> {
  const rules: SecureContextOptions = { minVersion: versionOf(options.minVersion) ?? 'TLSv1.2' };
  const maxVersion = versionOf(options.maxVersion);
  if (maxVersion !== undefined) rules.maxVersion = maxVersion;
  const suites = options.cipherSuites ?? [];
  if (suites.length > 0) {
    rules.ciphers = [...TLS13_SUITES, ...suites.map(mustCipher)].join(':');
    rules.honorCipherOrder = true;
  } else {
    // Go prefers AES-128 in TLS 1.3. Node prefers AES-256, which has 14 rounds instead of 10.
    const isFirst = (name: string): number => Number(name === TLS13_SUITES[0]);
    rules.ciphers = DEFAULT_CIPHERS.split(':')
      .sort((a, b) => isFirst(b) - isFirst(a))
      .join(':');
  }
  return rules;
}

function versionOf(name: string | undefined): SecureVersion | undefined {
  if (name === undefined || name === '') return undefined;
  const version = Object.hasOwn(VERSIONS, name) ? VERSIONS[name] : undefined;
  if (version === undefined)
    throw new ListenError(`unexpected TLS version ${JSON.stringify(name)}`);
  return version;
}

function mustCipher(goName: string): string {
  const cipher = maybeCipher(goName);
  if (cipher === undefined) {
    throw new ListenError(`unexpected TLS cipher suite ${JSON.stringify(goName)}`);
  }
  return cipher;
}
