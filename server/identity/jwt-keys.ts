// Loads JWT keys and reloads changed files, so that keys rotate without a restart. If a reload
// fails, the previous keys stay in use.

import { createPrivateKey, createPublicKey, createSecretKey, type KeyObject } from 'node:crypto';
import { statSync } from 'node:fs';
import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { stampOf } from '../../lib/process/file-stamp.ts';
import { readNamedFile } from '../../lib/process/files.ts';
import { checkOnePrivateKey, pemBlocks } from '../../lib/process/pem-blocks.ts';
import { decodeText } from '../../lib/process/text-file.ts';
import type { JwtKey } from './jwt.ts';
import { fitsAlgorithm, type JwtAlgorithm } from './jwt-algorithm.ts';
import { readKeySet } from './jwt-key-set.ts';
import { invalidOptions, type JwtOptions } from './jwt-options.ts';
import { JWT_KEYS_MAX, KEY_FILE_BYTES_MAX, KEY_FILES_CHECK_MS } from './limits.ts';
import { TokenOptionsError } from './token-options-error.ts';

interface KeysInUse {
  readonly verifying: readonly JwtKey[];
  /** Undefined when this member only checks tokens that others sign. */
  readonly signing: JwtKey | undefined;
}

export class JwtKeys {
  readonly #options: JwtOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #stamp: string;
  #checkedMs: number;
  #keys: KeysInUse;

  /** Throws TokenOptionsError when the files do not give usable keys. */
  constructor(options: JwtOptions, clock: Clock, logger: Logger) {
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.#checkedMs = clock.monotonicMs();
    try {
      this.#stamp = stampOf(...filesOf(this.#options));
      this.#keys = readKeys(options);
    } catch (error) {
      if (error instanceof TokenOptionsError) throw error;
      throw invalidOptions(logger, messageOf(error));
    }
  }

  get verifying(): readonly JwtKey[] {
    return this.#keys.verifying;
  }

  get signing(): JwtKey | undefined {
    return this.#keys.signing;
  }

  /** Call before each use. Returns true if the keys were reloaded. */
  refresh(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#checkedMs < KEY_FILES_CHECK_MS) return false;
    this.#checkedMs = nowMs;
    try {
      const stamp = stampOf(...filesOf(this.#options));
      if (stamp === this.#stamp) return false;
      this.#keys = readKeys(this.#options);
      this.#stamp = stamp;
    } catch (error) {
      const reason = messageOf(error);
      this.#logger.warn('failed to reload JWT keys, keeping those in use', { error: reason });
      return false;
    }
    this.#logger.info('reloaded JWT keys', { keys: this.#keys.verifying.length });
    return true;
  }
}

function filesOf({ publicKeyFile, privateKeyFile, keySetFile }: JwtOptions): readonly string[] {
  return [publicKeyFile, privateKeyFile, keySetFile].filter((path) => path !== '');
}

function readKeys(options: JwtOptions): KeysInUse {
  const { algorithm, publicKeyFile, privateKeyFile, keySetFile } = options;
  const set = keySetFile === '' ? [] : readKeySet(readText(keySetFile), algorithm);
  if (algorithm.family === 'hmac') return secretKeys(privateKeyFile, set);
  const privateKey =
    privateKeyFile === '' ? undefined : privateKeyOf(readText(privateKeyFile), algorithm);
  const publicKeys = publicKeyFile === '' ? [] : publicKeysOf(readText(publicKeyFile), algorithm);
  if (privateKey === undefined) return bounded([...publicKeys, ...set], undefined);
  const own = createPublicKey(privateKey);
  // etcd has one public key, which must be the private one's.
  if (publicKeys.length > 0 && !publicKeys.some(({ key }) => key.equals(own))) {
    throw new TokenOptionsError("auth: public and private keys don't match");
  }
  const others = publicKeys.filter(({ key }) => !key.equals(own));
  const { keyId } = set.find(({ key }) => key.equals(own)) ?? {};
  const verifying = [{ key: own, keyId: undefined }, ...others, ...set];
  return bounded(verifying, { key: privateKey, keyId });
}

/** etcd: the key is the whole file, including a trailing newline. */
function secretKeys(file: string, set: readonly JwtKey[]): KeysInUse {
  const bytes = file === '' ? new Uint8Array(0) : readBytes(file);
  if (bytes.length === 0) return bounded(set, undefined);
  const own = { key: createSecretKey(bytes), keyId: undefined };
  return bounded([own, ...set], own);
}

function bounded(verifying: readonly JwtKey[], signing: JwtKey | undefined): KeysInUse {
  if (verifying.length === 0) throw new TokenOptionsError('auth: missing key data');
  if (verifying.length > JWT_KEYS_MAX) {
    throw new TokenOptionsError(`auth: more than ${JWT_KEYS_MAX} keys`);
  }
  return { verifying, signing };
}

const NOT_PEM = 'invalid key: Key must be a PEM encoded PKCS1 or PKCS8 key';

function privateKeyOf(text: string, algorithm: JwtAlgorithm): KeyObject {
  explained(() => checkOnePrivateKey(pemBlocks(text)));
  return keyOf(text, algorithm, 'private', createPrivateKey);
}

function publicKeysOf(text: string, algorithm: JwtAlgorithm): readonly JwtKey[] {
  const blocks = explained(() => pemBlocks(text));
  return (blocks.length === 0 ? [{ text }] : blocks).map((block) => ({
    key: keyOf(block.text, algorithm, 'public', createPublicKey),
    keyId: undefined,
  }));
}

/** Keeps the reason, which other errors lose to etcd's "invalid auth options". */
function explained<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new TokenOptionsError(`auth: ${messageOf(cause)}`, { cause });
  }
}

/** etcd: golang-jwt's texts, rsa_utils.go, ecdsa_utils.go and ed25519_utils.go. */
function keyOf(
  text: string,
  algorithm: JwtAlgorithm,
  kind: 'private' | 'public',
  create: (pem: string) => KeyObject,
): KeyObject {
  if (!text.includes('-----BEGIN ')) throw new TokenOptionsError(NOT_PEM);
  const wrong = `key is not a valid ${FAMILY_NAMES[algorithm.family]} ${kind} key`;
  let key: KeyObject;
  try {
    key = create(text);
  } catch (cause) {
    throw new TokenOptionsError(wrong, { cause });
  }
  if (!fitsAlgorithm(key, algorithm)) throw new TokenOptionsError(wrong);
  return key;
}

const FAMILY_NAMES = { hmac: 'HMAC', rsa: 'RSA', ec: 'ECDSA', ed25519: 'Ed25519' } as const;

function readText(path: string): string {
  return decodeText(readBytes(path));
}

function readBytes(path: string): Buffer {
  const { size } = statSync(path);
  if (size > KEY_FILE_BYTES_MAX) throw new TokenOptionsError(`auth: ${path} is too large`);
  return readNamedFile(path);
}
