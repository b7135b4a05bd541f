// What a member warns of at its start, about the keys of its archive.

import { type Keys, mixedKeysWarning } from '../../lib/age/keys.ts';

interface KeySettings {
  readonly isVerified: boolean;
  readonly keys: { readonly identityFiles: readonly string[] };
}

export function canVerify(settings: KeySettings, { recipients }: Keys): boolean {
  return recipients.length === 0 || settings.keys.identityFiles.length > 0;
}

export function archiveKeyWarnings(settings: KeySettings, keys: Keys): readonly string[] {
  const warnings = [mixedKeysWarning(keys) ?? []].flat();
  if (settings.isVerified && !canVerify(settings, keys)) {
    warnings.push('cannot verify the encrypted archive without --archive-age-identity-file');
  }
  return warnings;
}
