// Reads recipients (public keys) and identities (private keys). An error names the place of a bad
// key, never its text.
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Identity, Recipient } from 'age-encryption';
import { recipientProblem } from '../base/age-recipient.ts';
import { AGE_RECIPIENTS_MAX } from '../base/limits.ts';
import { messageOf } from '../base/message-of.ts';
import { decodeText } from '../process/text-file.ts';
import { AgeError } from './age-error.ts';

/** Hundreds of keys. A larger file is something else, such as the snapshot. */
const KEY_FILE_BYTES_MAX = 1024 * 1024;

export interface KeySources {
  readonly recipients?: readonly string[];
  readonly recipientFiles?: readonly string[];
  /** Files, or folders of them. */
  readonly identityFiles?: readonly string[];
}

interface Named<Key> {
  /** The public key, as statuses and errors show it. */
  readonly name: string;
  readonly key: string | Key;
}

export interface Keys {
  /** Sorted by name. Empty: nothing is encrypted. */
  readonly recipients: readonly Named<Recipient>[];
  /** Called only when a file has to be decrypted. */
  identities(): Promise<readonly Named<Identity>[]>;
}

type Line = readonly [place: string, text: string];

/** All of an X25519 key. A post-quantum key has two thousand characters. */
const NAME_LENGTH = 62;

let library: Promise<typeof import('./age-library.ts')> | undefined;

export function loadLibrary(): NonNullable<typeof library> {
  library ??= import('./age-library.ts');
  return library;
}

/** Throws AgeError. */
export async function readKeys(sources: KeySources): Promise<Keys> {
  const { recipients = [], recipientFiles = [], identityFiles = [] } = sources;
  const lines = recipients.map((text, i): Line => [`age recipient ${i + 1}`, text.trim()]);
  for (const path of recipientFiles) {
    const own = await linesOf(path);
    if (own.length === 0) throw new AgeError('key', `${path} has no age recipient`);
    for (const line of own) lines.push(line);
  }
  for (const [place, text] of lines) {
    const problem = recipientProblem(text);
    if (problem !== undefined) throw new AgeError('key', `${place} ${problem}`);
  }
  const keys = [...new Set(lines.map(([, text]) => text))].sort();
  if (keys.length > AGE_RECIPIENTS_MAX) {
    throw new AgeError('key', `there are more than ${AGE_RECIPIENTS_MAX} age recipients`);
  }
  let identities: ReturnType<Keys['identities']> | undefined;
  return {
    recipients: keys.map((key) => ({ name: key.slice(0, NAME_LENGTH), key })),
    // Once, because a file may be a pipe.
    identities: () => (identities ??= readIdentities(identityFiles)),
  };
}

/** The private key of any recipient opens a file, so the weakest one decides. */
export function mixedKeysWarning({ recipients }: Keys): string | undefined {
  const classic = recipients.filter(({ name }) => !name.startsWith('age1pq1'));
  if (classic.length === 0 || classic.length === recipients.length) return undefined;
  const names = classic.map(({ name }) => name).join(', ');
  return `the encryption is not post-quantum, because these recipients are classic keys: ${names}`;
}

async function readIdentities(paths: readonly string[]): Promise<readonly Named<Identity>[]> {
  const { publicKeyOf } = await loadLibrary();
  const identities: Named<Identity>[] = [];
  for (const path of (await Promise.all(paths.map(filesAt))).flat()) {
    for (const [place, key] of await linesOf(path)) {
      // People keep both halves together, and may have saved all that age-keygen printed.
      if (/^(?:Public key: )?age1/.test(key)) continue;
      const name = key.startsWith('AGE-SECRET-KEY-') ? await publicKeyOf(key) : undefined;
      if (name === undefined) {
        throw new AgeError(
          'key',
          `${place} is not a private key from age-keygen; SSH keys, plugins and passphrases are not supported`,
        );
      }
      identities.push({ name: name.slice(0, NAME_LENGTH), key });
    }
  }
  return identities;
}

/** A mounted Secret has hidden entries of the kubelet's. */
async function filesAt(path: string): Promise<readonly string[]> {
  if ((await stat(path).catch(() => undefined))?.isDirectory() !== true) return [path];
  const names = await readdir(path).catch(unreadable(path));
  return names.filter((name) => !name.startsWith('.')).map((name) => join(path, name));
}

async function linesOf(path: string): Promise<readonly Line[]> {
  if (path.includes('AGE-SECRET-KEY-')) {
    throw new AgeError('key', 'a private key was given in place of the name of its file');
  }
  const bytes = await buffer(createReadStream(path, { end: KEY_FILE_BYTES_MAX })).catch(
    unreadable(path),
  );
  if (bytes.length > KEY_FILE_BYTES_MAX)
    throw new AgeError('key', `${path} is too large for a key file`);
  return decodeText(bytes)
    .split('\n')
    .map((text, i): Line => [`line ${i + 1} of ${path}`, text.replace(/#.*/, '').trim()])
    .filter(([, text]) => text !== '');
}

function unreadable(path: string): (error: unknown) => never {
  return (error) => {
    throw new AgeError('key', `cannot read the key file ${path}: ${messageOf(error)}`);
  };
}
