// Validates TLS settings. They keep Go's names, which the listeners translate.

import { maybeCipher } from '../../lib/base/cipher-suites.ts';
import type { TlsVersion } from './config.ts';
import { ConfigError } from './config-error.ts';

/** Returns `fallback` for an empty string. Throws ConfigError. */
function parseTlsVersion(text: string, fallback: TlsVersion): TlsVersion {
  if (text === '') return fallback;
  if (text === 'TLS1.2' || text === 'TLS1.3') return text;
  throw new ConfigError(`unexpected TLS version "${text}" (must be one of: TLS1.2, TLS1.3)`);
}

/** Returns the names unchanged. Throws ConfigError for an unknown name. */
function parseCipherSuites(names: readonly string[]): readonly string[] {
  for (const name of names) {
    if (maybeCipher(name) === undefined) {
      throw new ConfigError(`unexpected TLS cipher suite "${name}"`);
    }
  }
  return names;
}

export interface TlsRange {
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  readonly cipherSuites: readonly string[];
}

/** Throws ConfigError if the versions and cipher suites are incompatible. */
export function parseTlsRange(
  minText: string,
  maxText: string,
  suites: readonly string[],
): TlsRange {
  const minVersion = parseTlsVersion(minText, 'TLS1.2');
  const maxVersion = parseTlsVersion(maxText, 'TLS1.3');
  if (minVersion > maxVersion) {
    throw new ConfigError(`min version (${minText}) is greater than max version (${maxText})`);
  }
  if (minVersion === 'TLS1.3' && suites.length > 0) {
    throw new ConfigError('cipher suites cannot be configured when only TLS1.3 is enabled');
  }
  return { minVersion, maxVersion, cipherSuites: parseCipherSuites(suites) };
}
