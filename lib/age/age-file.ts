// Encrypts and decrypts streams in the age format. Our headers have one more stanza, which age
// ignores: it names the recipients, so that a wrong key can be told from damage.
//
//    age-encryption.org/v1
//    -> X25519 ...                     the file key, wrapped for one recipient
//    -> etcd-ts-recipients age1...
//    --- MAC
//    nonce, payload
import { randomBytes } from 'node:crypto';
import { assert } from '../base/assert.ts';
import { blocksOf } from '../process/blocks.ts';
import { AgeError, damaged } from './age-error.ts';
import { type Keys, loadLibrary } from './keys.ts';
import { CHUNK_BYTES } from './limits.ts';
import {
  type Batch,
  payloadKey,
  plainSize,
  SEALED_CHUNK_BYTES,
  seal,
  sealedSize,
  TAG_BYTES,
  unseal,
} from './payload.ts';

/** Room for a hundred post-quantum recipients. A file without the end of a header is damaged. */
const HEADER_BYTES_MAX = 256 * 1024;

/** Chunks handled at once. Each batch waits for a turn of a busy member's event loop. */
const BATCH_CHUNKS = 16;

const LABEL = 'etcd-ts-recipients';
const NONCE_BYTES = 16;

type Pieces = AsyncIterable<Uint8Array>;
export type Seal = (batch: Batch) => Uint8Array | Promise<Uint8Array>;

export interface Encryption {
  sizeOf(plainBytes: number): number;
  /** Each call takes a new nonce, so an upload can be repeated even if its source has changed. */
  encrypt(plain: Pieces): Pieces;
}

/** For one file. */
export async function beginEncryption(
  { recipients }: Keys,
  sealBatch: Seal = seal,
): Promise<Encryption> {
  assert(recipients.length > 0, 'a file is encrypted for nobody');
  const { wrapKey } = await loadLibrary();
  const label = [LABEL, ...recipients.map(({ name }) => name)];
  const { emptyFile, fileKey } = await wrapKey(
    recipients.map(({ key }) => key),
    label,
  );
  const header = emptyFile.subarray(0, -NONCE_BYTES - TAG_BYTES);
  return {
    sizeOf: (plainBytes) => header.length + NONCE_BYTES + sealedSize(plainBytes),
    encrypt: async function* (plain) {
      const nonce = randomBytes(NONCE_BYTES);
      const key = payloadKey(fileKey, nonce);
      let firstChunk = 0;
      for await (const block of blocksOf(plain, BATCH_CHUNKS * CHUNK_BYTES)) {
        // Inside the loop, which closes the source if the consumer stops here.
        if (firstChunk === 0) yield Buffer.concat([header, nonce]);
        yield await sealBatch({ ...block, key, firstChunk });
        firstChunk += BATCH_CHUNKS;
      }
    },
  };
}

/**
 * Throws AgeError; errors of the source pass through. Truncation shows only at the end, so the
 * caller must publish nothing before then.
 */
export async function* decrypt(
  name: string,
  sealed: Pieces,
  keys: Keys,
): AsyncGenerator<Uint8Array> {
  const source = sealed[Symbol.asyncIterator]();
  try {
    const { bytes, headerBytes, recipients } = await readStart(source);
    if (headerBytes === 0) throw damaged(name, 'its age header is truncated or altered');
    const fileKey = await findFileKey(name, bytes.subarray(0, headerBytes), recipients, keys);
    const key = payloadKey(fileKey, bytes.subarray(headerBytes, headerBytes + NONCE_BYTES));
    const payload = async function* (): Pieces {
      yield bytes.subarray(headerBytes + NONCE_BYTES);
      yield* { [Symbol.asyncIterator]: () => source };
    };
    let firstChunk = 0;
    for await (const block of blocksOf(payload(), SEALED_CHUNK_BYTES)) {
      const plain = unseal({ ...block, key, firstChunk: firstChunk++ });
      if (plain === undefined) throw damaged(name, 'its encrypted content is truncated or altered');
      yield plain;
    }
  } finally {
    await source.return?.();
  }
}

export interface Envelope {
  /** Empty for a file that another program encrypted. */
  readonly recipients: readonly string[];
  plainSizeOf(fileBytes: number): number;
}

/** Reads the start of a file, without a key. Undefined if it is not encrypted. */
export async function readEnvelope(name: string, file: Pieces): Promise<Envelope | undefined> {
  const source = file[Symbol.asyncIterator]();
  const { bytes, headerBytes, recipients } = await readStart(source).finally(() =>
    source.return?.(),
  );
  const begins = (text: string): boolean => bytes.toString('latin1', 0, text.length) === text;
  if (begins('-----BEGIN AGE')) {
    throw new AgeError(
      'key',
      `${name} was encrypted with age --armor: decrypt it with age -d first`,
    );
  }
  if (!begins('age-encryption.org/')) return undefined;
  return {
    recipients,
    plainSizeOf: (fileBytes) => plainSize(fileBytes - headerBytes - NONCE_BYTES),
  };
}

interface Start {
  readonly bytes: Buffer;
  /** 0 unless `bytes` has a whole header and the nonce. */
  readonly headerBytes: number;
  readonly recipients: readonly string[];
}

async function readStart(source: AsyncIterator<Uint8Array>): Promise<Start> {
  let bytes = Buffer.alloc(0);
  while (bytes.length < HEADER_BYTES_MAX) {
    const next = await source.next();
    if (next.done === true) break;
    bytes = Buffer.concat([bytes, next.value]);
    const macAt = bytes.indexOf('\n--- ');
    const headerBytes = macAt < 0 ? 0 : bytes.indexOf('\n', macAt + 1) + 1;
    if (headerBytes === 0 || bytes.length < headerBytes + NONCE_BYTES) continue;
    const label = new RegExp(`^-> ${LABEL} ([a-z0-9 ]+)$`, 'm').exec(
      bytes.toString('latin1', 0, macAt),
    );
    return { bytes, headerBytes, recipients: label?.[1]?.split(' ') ?? [] };
  }
  return { bytes, headerBytes: 0, recipients: [] };
}

async function findFileKey(
  name: string,
  header: Uint8Array,
  recipients: readonly string[],
  keys: Keys,
): Promise<Uint8Array> {
  const identities = await keys.identities();
  const { unwrapKey } = await loadLibrary();
  const found = await unwrapKey(
    identities.map(({ key }) => key),
    new Uint8Array(header),
  );
  if (typeof found !== 'string') return found;
  const given = identities.map((identity) => identity.name);
  if (found === 'invalid' || given.some((each) => recipients.includes(each))) {
    throw damaged(name, 'its age header is altered');
  }
  const needed = `${name} is encrypted${recipients.length === 0 ? '' : ` to ${recipients.join(', ')}`}`;
  throw new AgeError(
    'key',
    given.length === 0
      ? `missing key: ${needed}, and no age identity (private key) was given`
      : `wrong key: ${needed}, and the given identities are those of ${given.join(', ')}`,
  );
}
