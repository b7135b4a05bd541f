// Goal: the bucket in S3 copes with servers as they are, and sends what its options say. Method: a
// mock on loopback that refuses, pages and loses answers on demand. A failure means backups that
// cannot be stored, listings that never end or end early, or an error that sends users astray.

import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { BucketOptions } from '../../../lib/base/bucket-options.ts';
import type { Bucket, NewFile } from '../../../lib/bucket/bucket.ts';
import { openBucket } from '../../../lib/bucket/open-bucket.ts';
import { S3Mock } from '../../support/s3-mock.ts';

const TLS = resolve(import.meta.dirname, '../../fixtures/tls');
const MULTIPART_BYTES = 9_000_000;

let s3: S3Mock;

beforeEach(async () => {
  s3 = await S3Mock.start();
  for (const [name, value] of Object.entries(s3.credentials)) vi.stubEnv(name, value);
  for (const name of ['AWS_REGION', 'AWS_DEFAULT_REGION']) vi.stubEnv(name, undefined);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await s3.stop();
});

async function open(options: BucketOptions = {}, name: string = s3.bucket): Promise<Bucket> {
  const bucket = await openBucket(`s3://${name}/p`, { endpoint: s3.url, ...options });
  onTestFinished(() => bucket.close());
  return bucket;
}

function fileOf(sizeBytes: number): NewFile {
  const bytes = randomBytes(sizeBytes);
  const sha256 = createHash('sha256').update(bytes).digest('hex');
  return { sizeBytes, sha256, read: () => Readable.from([bytes]) };
}

async function namesOf(bucket: Bucket): Promise<string> {
  const names: string[] = [];
  for await (const { name } of bucket.list('')) names.push(name);
  return names.join('');
}

it.each([1, 3_000_000, MULTIPART_BYTES])(
  'stores %i bytes behind a private CA, with a checksum on every write',
  async (sizeBytes) => {
    const [key, cert] = ['server.key', 'server.crt'].map((name) => readFileSync(join(TLS, name)));
    await s3.stop();
    s3 = await S3Mock.start({ key: key as Buffer, cert: cert as Buffer });
    await (await open({ caFile: join(TLS, 'ca.crt') })).put('x', fileOf(sizeBytes));
    expect(s3.objects.get('p/x')?.bytes.length).toBe(sizeBytes);
    await expect((await open()).find('x')).rejects.toThrow(/certificate/);
  },
);

it('takes a write for stored whose first answer was lost', async () => {
  let count = 0;
  s3.losesAnswer = ({ operation }) => operation === 'PutObject' && count++ === 0;
  await (await open()).put('x', fileOf(10));
  expect(count).toBe(2);
});

it.each([
  [true, ['*', '*']],
  [false, ['*', undefined, undefined]],
])('sends a condition only until the server refuses one (%s)', async (hasConditions, sent) => {
  s3.hasConditions = hasConditions;
  const bucket = await open();
  for (const name of 'ab') await bucket.put(name, fileOf(10));
  await expect(bucket.put('a', fileOf(10))).rejects.toMatchObject({ failure: 'taken' });
  const puts = s3.requests.filter(({ operation }) => operation === 'PutObject');
  expect(puts.map(({ headers }) => headers['if-none-match'])).toEqual(sent);
});

describe('a request whose connections break', () => {
  it('outlasts an outage of three seconds', async () => {
    const bucket = await open();
    let endMs: number | undefined;
    s3.losesAnswer = () => {
      endMs ??= performance.now() + 3000;
      return performance.now() < endMs;
    };
    expect(await bucket.find('x')).toBeUndefined();
  });

  it('is repeated however many others have failed', async () => {
    const bucket = await open();
    s3.losesAnswer = ({ key }) => s3.requests.filter((each) => each.key === key).length <= 3;
    const found = await Promise.all(Array.from({ length: 30 }, (_, i) => bucket.find(`x${i}`)));
    expect([new Set(found), s3.requests.length]).toEqual([new Set([undefined]), 120]);
  });

  it('fails with the cause after six attempts, and retries no more once closed', async () => {
    const [patient, closed] = [await open(), await open()];
    const countOf = (key: string): number => s3.requests.filter((each) => each.key === key).length;
    s3.losesAnswer = ({ key }) => {
      if (key === 'p/closed') closed.close();
      return true;
    };
    await Promise.all([
      expect(patient.find('x')).rejects.toThrow(/^S3 HeadObject of .* failed: socket hang up$/),
      expect(closed.find('closed')).rejects.toThrow('S3 HeadObject'),
    ]);
    expect([countOf('p/x'), countOf('p/closed')]).toEqual([6, 1]);
  });
});

describe('a download whose connection breaks', () => {
  const bytes = randomBytes(1_000_000);
  const download = async (): Promise<Buffer> => await buffer(await (await open()).read('x'));

  beforeEach(() => {
    s3.objects.set('p/x', { bytes, sha256: 'first' });
    s3.cutsAnswerAt = () => (s3.requests.length <= 2 ? 300_000 : undefined);
  });

  it('does not take an empty file for a break', async () => {
    s3.objects.set('p/x', { bytes: Buffer.alloc(0), sha256: 'empty' });
    s3.cutsAnswerAt = () => undefined;
    expect([(await download()).length, s3.requests.length]).toEqual([0, 1]);
  });

  it('continues where it stopped', async () => {
    expect((await download()).equals(bytes)).toBe(true);
    expect(s3.requests).toHaveLength(3);
  });

  it('continues for as long as it makes progress', async () => {
    s3.cutsAnswerAt = () => (s3.requests.length <= 8 ? 120_000 : undefined);
    expect((await download()).equals(bytes)).toBe(true);
    expect(s3.requests).toHaveLength(9);
  });

  it('fails after six attempts', async () => {
    s3.cutsAnswerAt = () => 10;
    await expect(download()).rejects.toThrow('S3 GetObject of s3://backups/p/x failed: aborted');
    expect(s3.requests).toHaveLength(6);
  });

  it.each([
    [true, 'PreconditionFailed'],
    [false, 'aborted'],
  ])('does not continue with another file, with If-Match %s', async (hasIfMatch, message) => {
    s3.hasIfMatch = hasIfMatch;
    s3.cutsAnswerAt = () => {
      s3.objects.set('p/x', { bytes, sha256: 'second' });
      return s3.requests.length === 1 ? 10 : undefined;
    };
    await expect(download()).rejects.toThrow(message);
  });

  it('fails if the server ignores the range', async () => {
    s3.hasRanges = false;
    await expect(download()).rejects.toThrow('aborted');
    expect(s3.requests).toHaveLength(2);
  });

  it('continues if the server answers only a part of the range', async () => {
    s3.rangeBytesMax = 100_000;
    expect((await download()).equals(bytes)).toBe(true);
  });

  it.each([
    ['last chunk', undefined, [undefined]],
    ['last chunk', 600_000, [undefined, 'bytes=600000-']],
    ['close', undefined, [undefined, 'bytes=0-0']],
    ['close', 400_000, [undefined, 'bytes=0-0', 'bytes=400000-', 'bytes=800000-']],
  ] as const)('is whole if bodies end with a %s, cut at %s', async (bodyEnd, cutAt, ranges) => {
    s3.bodyEnd = bodyEnd;
    s3.cutsAnswerAt = () => (s3.requests.length < ranges.length ? cutAt : undefined);
    expect((await download()).equals(bytes)).toBe(true);
    expect(s3.requests.map(({ headers }) => headers.range)).toEqual(ranges);
  });

  it('is whole if chunked answers have only a part of the range', async () => {
    [s3.bodyEnd, s3.rangeBytesMax] = ['last chunk', 100_000];
    expect((await download()).equals(bytes)).toBe(true);
  });

  it.each([0, 1000])('reads %i bytes without a length, with or without ranges', async (size) => {
    s3.objects.set('p/x', { bytes: bytes.subarray(0, size), sha256: 'small' });
    [s3.bodyEnd, s3.cutsAnswerAt] = ['close', () => undefined];
    expect(await download()).toEqual(bytes.subarray(0, size));
    s3.hasRanges = false;
    expect(await download()).toEqual(bytes.subarray(0, size));
  });

  it.each([403, 416, 501])('reads a body without a length if ranges get %i', async (status) => {
    [s3.bodyEnd, s3.rangeRefusal, s3.cutsAnswerAt] = ['close', status, () => undefined];
    expect((await download()).equals(bytes)).toBe(true);
  });

  it('does not take the length of a range for the size', async () => {
    [s3.bodyEnd, s3.hasContentRange] = ['close', false];
    s3.cutsAnswerAt = () => {
      if (s3.requests.length === 2) s3.bodyEnd = 'length';
      return undefined;
    };
    expect((await download()).equals(bytes)).toBe(true);
  });

  it('fails if access ends after a body without a length was cut', async () => {
    s3.bodyEnd = 'close';
    s3.cutsAnswerAt = () => {
      s3.denied.add('GetObject');
      return s3.requests.length === 1 ? 10 : undefined;
    };
    await expect(download()).rejects.toThrow('was denied with AccessDenied (HTTP 403)');
  });

  it('fails if an ignored range shows that a body without a length was cut', async () => {
    [s3.bodyEnd, s3.hasRanges] = ['close', false];
    s3.cutsAnswerAt = () => {
      if (s3.requests.length === 1) return 10;
      s3.bodyEnd = 'length';
    };
    await expect(download()).rejects.toThrow('the download ended after 10 of 1000000 bytes');
  });

  it('does not take the size of another file for a body without a length', async () => {
    s3.bodyEnd = 'close';
    s3.cutsAnswerAt = () => {
      s3.objects.set('p/x', { bytes: bytes.subarray(0, 10), sha256: 'second' });
      return 10;
    };
    await expect(download()).rejects.toThrow('p/x failed: the file changed during the download');
  });

  it('ends when the bucket is closed', async () => {
    const bucket = await open();
    s3.cutsAnswerAt = () => undefined;
    s3.objects.set('p/x', { bytes: Buffer.alloc(MULTIPART_BYTES), sha256: '' });
    const content = await bucket.read('x');
    bucket.close();
    await expect(buffer(content)).rejects.toThrow('aborted');
    expect(s3.requests).toHaveLength(1);
  });
});

describe('a listing', () => {
  const truncated = (is: boolean): string => `<IsTruncated>${is}</IsTruncated>`;
  const next = (token: string): string => `<NextContinuationToken>${token}</NextContinuationToken>`;

  beforeEach(() => {
    s3.pageSize = 2;
    for (const name of 'abcde') s3.objects.set(`p/${name}`, { bytes: Buffer.of(1), sha256: '' });
  });

  it.each<[string, S3Mock['pageEnd']]>([
    ['an empty token on the last page', (is, token) => truncated(is) + next(is ? token : '')],
    ['a token on the last page', (is, token) => truncated(is) + next(token)],
    ['no tokens', (is) => truncated(is)],
    ['empty tokens', (is) => truncated(is) + next('')],
    ['tokens alone', (is, token) => (is ? next(token) : '')],
  ])('is whole with %s', async (_, pageEnd) => {
    s3.pageEnd = pageEnd;
    expect(await namesOf(await open())).toBe('abcde');
    expect(s3.requests).toHaveLength(3);
  });

  it.each<[string, S3Mock['pageEnd']]>([
    ['the same token again', () => truncated(true) + next('p/b')],
    ['a truncated page with nothing to go on from', () => truncated(true)],
  ])('fails with %s', async (_, pageEnd) => {
    s3.pageEnd = pageEnd;
    await expect(namesOf(await open())).rejects.toThrow(/ListObjectsV2 .* does not advance/);
  });
});

describe('an error', () => {
  it.each<[string, string, (bucket: Bucket) => Promise<unknown>]>([
    ['DeleteObject', 's3:DeleteObject', (bucket) => bucket.remove('x')],
    ['PutObject', 's3:PutObject', (bucket) => bucket.put('x', fileOf(1))],
    ['UploadPart', 's3:PutObject', (bucket) => bucket.put('x', fileOf(MULTIPART_BYTES))],
    ['GetObject', 's3:GetObject and s3:ListBucket', (bucket) => bucket.read('x')],
    ['ListObjectsV2', 's3:ListBucket', namesOf],
  ])('names %s, the code and the permission', async (operation, permission, act) => {
    s3.denied.add(operation).add('AbortMultipartUpload');
    const pattern = `^S3 ${operation} of s3://backups/p/x? .*AccessDenied \\(HTTP 403\\).* need ${permission} there$`;
    await expect(act(await open())).rejects.toMatchObject({
      failure: 'denied',
      message: expect.stringMatching(new RegExp(pattern)),
    });
  });

  it('leaves no parts behind', async () => {
    s3.denied.add('CompleteMultipartUpload');
    await expect((await open()).put('x', fileOf(MULTIPART_BYTES))).rejects.toThrow('Complete');
    expect(s3.uploads.size).toBe(0);
  });

  it('blames no permission for a wrong key, although HEAD has no code', async () => {
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'other');
    await expect((await open()).find('x')).rejects.toThrow(/InvalidAccessKeyId .* says no$/);
  });

  it('tells a missing bucket from a missing file', async () => {
    const bucket = await open({}, 'other');
    await expect(bucket.read('x')).rejects.toThrow('NoSuchBucket (HTTP 404)');
    await expect(bucket.put('x', fileOf(1))).rejects.toThrow('NoSuchBucket (HTTP 404)');
  });

  it.each<[BucketOptions, string]>([
    [{ endpoint: '127.0.0.1:9000' }, 'is not an http:// or https:// URL'],
    [{ encryption: 'AES256', kmsKeyId: 'k' }, 'needs the encryption aws:kms'],
  ])('comes before any request for %o', async (options, words) => {
    await expect((await open(options)).put('x', fileOf(1))).rejects.toThrow(words);
    expect(s3.requests).toEqual([]);
  });
});

describe('what is sent', () => {
  it.each<[BucketOptions, Record<string, string>, string]>([
    [{}, {}, 'us-east-1'],
    [{}, { AWS_DEFAULT_REGION: 'south' }, 'south'],
    [{}, { AWS_REGION: 'north', AWS_DEFAULT_REGION: 'south' }, 'north'],
    [{ region: 'west' }, { AWS_REGION: 'north' }, 'west'],
  ])('has the region of %o and %o', async (options, env, region) => {
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    await (await open(options)).find('x');
    expect(s3.requests[0]?.headers.authorization).toContain(`/${region}/s3/`);
  });

  it.each<[BucketOptions, number, string, readonly (string | undefined)[]]>([
    [{}, 1, 'PutObject', [undefined, undefined]],
    [{ encryption: 'AES256' }, 1, 'PutObject', ['AES256', undefined]],
    [{ kmsKeyId: 'k' }, 1, 'PutObject', ['aws:kms', 'k']],
    [{ kmsKeyId: 'k' }, MULTIPART_BYTES, 'CreateMultipartUpload', ['aws:kms', 'k']],
  ])('has the encryption of %o for %i bytes', async (options, sizeBytes, operation, expected) => {
    await (await open(options)).put('x', fileOf(sizeBytes));
    const headers = s3.requests.find((request) => request.operation === operation)?.headers;
    const name = 'x-amz-server-side-encryption';
    expect([headers?.[name], headers?.[`${name}-aws-kms-key-id`]]).toEqual(expected);
  });

  it('has changed keys within seconds, although the old ones still work', async () => {
    const keysDirectory = mkdtempSync(join(tmpdir(), 'etcd-ts-keys-'));
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => {
      vi.useRealTimers();
      rmSync(keysDirectory, { recursive: true });
    });
    for (const [name, key] of Object.entries(s3.credentials)) {
      writeFileSync(join(keysDirectory, name), key);
    }
    const bucket = await open({ keysDirectory });
    await namesOf(bucket);
    writeFileSync(join(keysDirectory, 'AWS_ACCESS_KEY_ID'), 'mistyped');
    vi.setSystemTime(Date.now() + 6_000);
    await expect(namesOf(bucket)).rejects.toThrow('InvalidAccessKeyId');
  });

  it('has new keys and their session token right after the old ones were refused', async () => {
    const keysDirectory = mkdtempSync(join(tmpdir(), 'etcd-ts-keys-'));
    onTestFinished(() => rmSync(keysDirectory, { recursive: true }));
    const write = (name: string, key: string): void =>
      writeFileSync(join(keysDirectory, name), key);
    write('AWS_ACCESS_KEY_ID', 'revoked');
    write('AWS_SECRET_ACCESS_KEY', 'secret');
    const bucket = await open({ keysDirectory });
    await expect(namesOf(bucket)).rejects.toThrow('InvalidAccessKeyId');
    write('AWS_ACCESS_KEY_ID', s3.credentials['AWS_ACCESS_KEY_ID'] ?? '');
    write('AWS_SESSION_TOKEN', 'session');
    expect(await namesOf(bucket)).toBe('');
    expect(s3.requests.at(-1)?.headers['x-amz-security-token']).toBe('session');
  });
});
