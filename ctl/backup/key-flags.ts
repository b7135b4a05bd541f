// The flags that name age keys.
import { isAgeError } from '../../lib/age/age-error.ts';
import { type Keys, mixedKeysWarning, readKeys } from '../../lib/age/keys.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { logLine } from '../../lib/command-line/log-line.ts';

export const RECIPIENT_FLAGS: readonly FlagSpec[] = [
  list('age-recipient', 'encrypt to these age public keys'),
  list('age-recipients-file', 'encrypt to the age public keys in these files'),
];

export const IDENTITY_FLAG: FlagSpec = list(
  'age-identity-file',
  'files or folders with age private keys, for encrypted data',
);

/** Throws ExitError. */
export async function encryptionKeys(flags: FlagSet): Promise<Keys> {
  const [recipients = [], recipientFiles = []] = RECIPIENT_FLAGS.map(({ name }) => {
    // An unset variable in a script must not turn encryption off.
    if (flags.changed(name) && flags.list(name).length === 0) throw badArgs(`--${name} is empty`);
    return flags.list(name);
  });
  const keys = await readKeys({ recipients, recipientFiles }).catch((error: unknown) => {
    throw isAgeError(error, 'key') ? badArgs(error.message) : error;
  });
  const warning = mixedKeysWarning(keys);
  if (warning !== undefined) logLine('warn', warning);
  return keys;
}

export function decryptionKeys(flags: FlagSet): Promise<Keys> {
  return readKeys({ identityFiles: flags.list(IDENTITY_FLAG.name) });
}

function list(name: string, usage: string): FlagSpec {
  return { name, kind: 'list', initial: '', usage };
}
