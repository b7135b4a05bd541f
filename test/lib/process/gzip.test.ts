// Goal: compressed files are recognised and checked, and others pass unchanged. Method: streams in
// odd pieces, against zlib. A failure means a backup that cannot be restored, or a damaged one
// that is.

import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { gunzipped, gzipped } from '../../../lib/process/gzip.ts';

const TEXT = Buffer.from(Array.from({ length: 3000 }, (_, i) => `line ${i}\n`).join(''));

async function* pieces(bytes, error) {
  for (let at = 0; at < bytes.length; at += 1 + at) yield bytes.subarray(at, 2 * at + 1);
  if (error) throw error;
}

it('writes what zlib reads', async () => {
  expect(gunzipSync(await buffer(gzipped(pieces(TEXT))))).toEqual(TEXT);
});

it.each([
  ['gzip', gzipSync(TEXT), TEXT],
  ['two members, as pigz and cat make', Buffer.concat([gzipSync('a'), gzipSync('b')]), 'ab'],
  ['plain bytes', TEXT, TEXT],
  ['half of the magic number', Buffer.of(0x1f, 0x8b), Buffer.of(0x1f, 0x8b)],
  ['nothing', Buffer.alloc(0), ''],
])('reads %s', async (_, stored, plain) => {
  expect(await buffer(gunzipped('file', pieces(stored)))).toEqual(Buffer.from(plain));
});

it.each([
  ['cut', gzipSync(TEXT).subarray(0, -1)],
  ['altered', gzipSync(TEXT).fill(7, 900, 901)],
])('names a file that is %s', async (_, stored) => {
  await expect(buffer(gunzipped('file', pieces(stored)))).rejects.toThrow('file is damaged');
});

it('does not take an error of the source for damage or for the end', async () => {
  const error = new Error('connection reset');
  await expect(buffer(gunzipped('file', pieces(gzipSync(TEXT), error)))).rejects.toBe(error);
  await expect(buffer(gzipped(pieces(TEXT, error)))).rejects.toBe(error);
});
