// Goal: our files are age's, and every change to one is refused. Method: both directions against
// the age program and its library, at the edges of chunks and batches. A failure means a backup
// that cannot be read without us, or a damaged one that is accepted.
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { Decrypter, generateHybridIdentity, identityToRecipient } from 'age-encryption';
import { afterAll, expect, it } from 'vitest';
import { beginEncryption, decrypt, readEnvelope } from '../../../lib/age/age-file.ts';
import { mixedKeysWarning, readKeys } from '../../../lib/age/keys.ts';
import { shownArguments } from '../../../lib/base/safe-text.ts';
import { newKeyPair } from '../../support/age-keys.ts';

const SIZES = [0, 1, 65_535, 65_536, 65_537, 2 ** 20, 2 ** 20 + 1, 257 * 65_536];
const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-age-'));
const [own, other] = [await newKeyPair(), await newKeyPair()];
let fileCount = 0;
const ownFile = fileWith(own.identity);

afterAll(() => rmSync(folder, { recursive: true }));

function fileWith(content: string | Uint8Array): string {
  const path = join(folder, `${++fileCount}`);
  writeFileSync(path, content);
  return path;
}

function streamOf(bytes: Uint8Array): Readable {
  return Readable.from([bytes.subarray(0, 7), bytes.subarray(7, 70_001), bytes.subarray(70_001)]);
}

async function sealed(plain: Uint8Array, recipients = [own.recipient]): Promise<Buffer> {
  const { encrypt, sizeOf } = await beginEncryption(await readKeys({ recipients }));
  const bytes = await buffer(encrypt(streamOf(plain)));
  expect(bytes.length).toBe(sizeOf(plain.length));
  expect((await readEnvelope('x', streamOf(bytes)))?.plainSizeOf(bytes.length)).toBe(plain.length);
  return bytes;
}

async function opened(bytes: Uint8Array, identityFiles = [ownFile]): Promise<Buffer> {
  return await buffer(decrypt('x', streamOf(bytes), await readKeys({ identityFiles })));
}

it.skipIf(spawnSync('age', ['--version']).status !== 0).each(SIZES)(
  'exchanges %i bytes with age',
  async (size) => {
    const age = (input: Buffer, ...args: string[]) =>
      execFileSync('age', args, { input, maxBuffer: 2 ** 26 });
    const plain = randomBytes(size);
    expect(
      age(await sealed(plain, [other.recipient, own.recipient]), '-d', '-i', ownFile).equals(plain),
    ).toBe(true);
    expect(
      (await opened(age(plain, '-r', other.recipient, '-r', own.recipient))).equals(plain),
    ).toBe(true);
  },
);

it('encrypts to a post-quantum key, which the library decrypts too', async () => {
  const [identity, plain] = [await generateHybridIdentity(), randomBytes(70_000)];
  const bytes = await sealed(plain, [await identityToRecipient(identity)]);
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  expect(plain.equals(await decrypter.decrypt(new Uint8Array(bytes)))).toBe(true);
  expect(await opened(bytes, [ownFile, fileWith(identity)])).toEqual(plain);
});

it('warns only if classic keys undo a post-quantum one', async () => {
  const hybrid = await identityToRecipient(await generateHybridIdentity());
  const warning = async (...recipients: string[]) =>
    mixedKeysWarning(await readKeys({ recipients }));
  expect(await warning(hybrid, own.recipient)).toMatch(`classic keys: ${own.recipient}`);
  expect(await warning(hybrid)).toBeUndefined();
  expect(await warning(own.recipient, other.recipient)).toBeUndefined();
});

it('uses no nonce twice when an upload is repeated', async () => {
  const { encrypt } = await beginEncryption(await readKeys({ recipients: [own.recipient] }));
  const end = async () => (await buffer(encrypt(streamOf(Buffer.alloc(32))))).subarray(-48);
  expect(await end()).not.toEqual(await end());
});

it('reports every altered byte, cut, appended byte and moved chunk as damage', async () => {
  const small = await sealed(Buffer.from('abc'));
  const large = await sealed(randomBytes(3 * 65_536));
  const [first, second, third] = [-3, -2, -1].map((count) => count * 65_552);
  const changed = [
    ...[...small].flatMap((byte, at) => [small.with(at, byte ^ 1), small.subarray(0, at)]),
    large.subarray(0, third),
    Buffer.concat([large, Buffer.of(0)]),
    Buffer.concat([
      large.subarray(0, first),
      large.subarray(second, third),
      large.subarray(first, second),
      large.subarray(third),
    ]),
  ];
  const keys = await readKeys({ identityFiles: [ownFile] });
  for (const bytes of changed) {
    await expect(buffer(decrypt('x', streamOf(bytes), keys))).rejects.toMatchObject({
      failure: 'damaged',
    });
  }
});

it('passes on a failure of the source, which is no damage', async () => {
  const source = async function* () {
    yield (await sealed(randomBytes(100))).subarray(0, -1);
    throw new Error('connection reset');
  };
  await expect(
    buffer(decrypt('x', source(), await readKeys({ identityFiles: [ownFile] }))),
  ).rejects.toThrow(/^connection reset$/);
});

it('reads key files as editors save them', async () => {
  const text = (key: string) => `\ufeff# created: today\r\n\r\n  ${key} \r\n`;
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const [identity = '', recipient = ''] = [own.identity, own.recipient].map((key) =>
      fileWith(Buffer.from(text(key), encoding)),
    );
    expect(String(await opened(await sealed(Buffer.from('a')), [identity]))).toBe('a');
    expect((await readKeys({ recipientFiles: [recipient] })).recipients).toMatchObject([
      { key: own.recipient },
    ]);
  }
});

it('names each problem with a key, and never prints a private one', async () => {
  const bytes = await sealed(Buffer.from('a'));
  const mistyped = own.recipient.replace(/.$/, (last) => (last === 'q' ? 'p' : 'q'));
  const cases = {
    [`missing key: x is encrypted to ${own.recipient}`]: () => opened(bytes, []),
    'wrong key': () => opened(bytes, [fileWith(other.identity)]),
    'cannot read': () => opened(bytes, [join(folder, 'none')]),
    'line 2 of': () => opened(bytes, [fileWith(`\n${own.identity}Q`)]),
    'in place of the name': () => opened(bytes, [own.identity]),
    'too large': () => opened(bytes, ['/dev/zero']),
    'is a private key': () => readKeys({ recipientFiles: [ownFile] }),
    'wrong checksum': () => readKeys({ recipients: [mistyped] }),
    'has no age recipient': () => readKeys({ recipientFiles: [fileWith('# none\n')] }),
  };
  for (const [words, run] of Object.entries(cases)) {
    const error = await run().catch((thrown) => thrown);
    expect(error).toMatchObject({ failure: 'key', message: expect.stringContaining(words) });
    expect(error.message.toUpperCase()).not.toContain(own.identity.slice(20, 40));
  }
  expect(shownArguments([`--x=${own.identity}`])).toEqual(['--x=AGE-SECRET-KEY-[hidden]']);
});
