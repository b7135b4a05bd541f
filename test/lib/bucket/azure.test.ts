// Goal: each kind of Azure credential works, and a refusal is named without quoting it. Method:
// Azurite and a token endpoint on loopback, with TEST_AZURE=azurite. A failure means no backups.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { BucketOptions } from '../../../lib/base/bucket-options.ts';
import { AzureClient } from '../../../lib/bucket/azure-client.ts';
import { ATTEMPTS_MAX, AZURE_PAGE_FILES } from '../../../lib/bucket/limits.ts';
import { openBucket } from '../../../lib/bucket/open-bucket.ts';
import { namesOf, putBytes, readBytes } from '../../../server/archive/bucket-bytes.ts';
import { type Azurite, CONTAINER, startAzurite } from '../../support/azurite.ts';
import { PROXIED_HOST, proxied, startProxy } from '../../support/loopback-proxy.ts';

const BYTES = Buffer.from('x');

it.each([
  ['https://login.microsoftonline.us/', '', 'core.usgovcloudapi.net'],
  ['https://login.chinacloudapi.cn', '', 'core.chinacloudapi.cn'],
  ['https://login.microsoftonline.com/', '', 'core.windows.net'],
  // A key may be for an account in any cloud.
  ['https://login.microsoftonline.us/', btoa('key'), 'core.windows.net'],
])('finds the endpoint for the authority %s and the key "%s"', async (authority, key, domain) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of ['AZURE_TENANT_ID', 'AZURE_CLIENT_ID', 'AZURE_FEDERATED_TOKEN_FILE'])
    vi.stubEnv(name, 'x');
  vi.stubEnv('AZURE_AUTHORITY_HOST', authority);
  vi.stubEnv('AZURE_STORAGE_KEY', key);
  const client = new AzureClient({ account: 'account', bucket: 'etcd', prefix: '' });
  expect((await client.container()).url).toBe(`https://account.blob.${domain}/etcd`);
  client.close();
});

describe.runIf(process.env['TEST_AZURE'] === 'azurite')('Azure', () => {
  let azurite: Azurite;
  beforeAll(async () => {
    azurite = await startAzurite([PROXIED_HOST]);
  });
  afterAll(() => azurite.stop());
  afterEach(() => void vi.unstubAllEnvs());

  async function open(
    env: Record<string, string>,
    options: BucketOptions = {},
    container = CONTAINER,
  ) {
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    const bucket = await openBucket(`azblob://${container}`, { ...azurite.options, ...options });
    onTestFinished(() => bucket.close());
    return bucket;
  }

  it('takes a SAS token in each form, and names a permission that it lacks', async () => {
    const url = new URL(await azurite.sasUrl('rwl'));
    for (const [i, token] of [url.href, url.search, `${url.search.slice(1)}\n`].entries()) {
      const bucket = await open({ AZURE_STORAGE_SAS_TOKEN: token });
      await putBytes(bucket, `sas/${i}`, BYTES);
      expect(await namesOf(bucket, 'sas/')).toHaveLength(i + 1);
      const error = await bucket.remove('sas/0').catch((thrown) => thrown);
      expect(error).toMatchObject({
        failure: 'denied',
        message: expect.stringContaining('to delete'),
      });
      expect(inspect(error, { depth: 9 })).not.toContain('sig=');
    }
  });

  it('uses workload identity, with tokens and blobs through the proxy', async () => {
    const { address, ports } = await startProxy();
    const { workloadIdentity, options } = azurite;
    const AZURE_AUTHORITY_HOST = proxied(workloadIdentity.AZURE_AUTHORITY_HOST);
    const bucket = await open(
      { ...workloadIdentity, AZURE_AUTHORITY_HOST, HTTPS_PROXY: address },
      { endpoint: proxied(options.endpoint) },
    );
    await putBytes(bucket, 'identity', BYTES);
    expect(BYTES.equals(await readBytes(bucket, 'identity'))).toBe(true);
    expect([...ports]).toEqual([new URL(AZURE_AUTHORITY_HOST).port, `${azurite.port}`]);
    const stranger = await open({ AZURE_CLIENT_ID: 'stranger' });
    await expect(stranger.find('identity')).rejects.toMatchObject({
      failure: 'denied',
      message: expect.stringContaining('AADSTS70021'),
    });
  });

  it('follows a key file that is missing, wrong, and then right', async () => {
    const keysDirectory = dirname(azurite.options.caFile);
    const bucket = await open({}, { keysDirectory });
    for (const next of [btoa('wrong'), `\ufeff${azurite.credentials.AZURE_STORAGE_KEY}\r\n`]) {
      await expect(bucket.find('x')).rejects.toMatchObject({ failure: 'denied' });
      writeFileSync(join(keysDirectory, 'AZURE_STORAGE_KEY'), next);
    }
    expect(await bucket.find('x')).toBeUndefined();
  });

  it('takes neither missing credentials nor a missing container for a missing file', async () => {
    await expect((await open({})).find('x')).rejects.toThrow('no credentials for Azure');
    await expect((await open(azurite.credentials, {}, 'absent')).find('x')).rejects.toThrow(
      'ContainerNotFound',
    );
  });

  interface Answer {
    status: number;
    headers: IncomingHttpHeaders;
    body: Buffer;
    /** The connection is reset after so many bytes of a download. */
    limit: number;
  }

  /** A bucket behind a relay that breaks each download off. `alter` changes the answer to a GET. */
  async function openBreaking(
    faults: Set<string>,
    alter: (count: number, answer: Answer) => Partial<Answer> = () => ({}),
  ) {
    let count = 0;
    const relay = createServer((incoming, response) => {
      const { method = '', url: path = '', headers } = incoming;
      const target = { host: '127.0.0.1', port: azurite.port, ca: azurite.ca };
      incoming.pipe(
        request({ ...target, method, path, headers }, async (stored) => {
          const [status, body] = [stored.statusCode ?? 502, await buffer(stored)];
          if (path.includes('blocklist') && faults.delete('commit')) return response.destroy();
          if (method !== 'GET') return response.writeHead(status, stored.headers).end(body);
          const plain = { status, headers: stored.headers, body, limit: 100_000 };
          const answer = { ...plain, ...alter(++count, plain) };
          response.writeHead(answer.status, {
            ...answer.headers,
            'content-length': answer.body.length,
          });
          if (answer.body.length <= answer.limit) return response.end(answer.body);
          faults.delete(method);
          return response.write(answer.body.subarray(0, answer.limit), () => response.destroy());
        }),
      );
    });
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => relay.close().closeAllConnections());
    const endpoint = `http://127.0.0.1:${(relay.address() as AddressInfo).port}/${azurite.options.account}`;
    return await open(azurite.credentials, { endpoint });
  }

  it.each([
    ['another range', 100_000, 'ignores the range', { 'content-range': 'bytes 0-899999/1000000' }],
    ['another file', 100_000, 'another file', { etag: '"other"' }],
    ['a page in place of its first bytes', 0, 'another file', { etag: '"page"' }],
  ])('does not continue a download with %s', async (name, limit, message, headers) => {
    const bucket = await openBreaking(new Set(), (count, answer) =>
      count === 1 ? { limit } : { headers: { ...answer.headers, ...headers } },
    );
    await putBytes(bucket, name.replaceAll(' ', '-'), randomBytes(1_000_000));
    await expect(readBytes(bucket, name.replaceAll(' ', '-'))).rejects.toThrow(message);
  });

  it('takes an answer without a Content-Range only if it is as long as the rest', async () => {
    const bytes = randomBytes(1_000_000);
    const read = async (name, bodyOf) => {
      const bucket = await openBreaking(new Set(), (count, { body, headers }) =>
        count === 1 ? {} : { body: bodyOf(body), headers: { ...headers, 'content-range': '' } },
      );
      await putBytes(bucket, name, bytes);
      return await readBytes(bucket, name);
    };
    expect(bytes.equals(await read('rest', (rest) => rest))).toBe(true);
    await expect(read('whole', () => bytes)).rejects.toThrow('ignores the range');
    await expect(read('start', () => bytes.subarray(0, 1000))).rejects.toThrow('ignores the range');
  });

  it('does not continue a download with more than its rest', async () => {
    const bucket = await openBreaking(new Set(), (count) =>
      count === 1 ? {} : { body: Buffer.alloc(1_000_000), limit: 900_000 },
    );
    await putBytes(bucket, 'long', randomBytes(1_000_000));
    await expect(readBytes(bucket, 'long')).rejects.toThrow('ignores the range');
  });

  it('continues a download whose ranges are answered in part, with a weak ETag', async () => {
    const bucket = await openBreaking(new Set(), (count, { body, headers }) => {
      const weak = { ...headers, etag: `W/${headers.etag}` };
      return count === 1 ? {} : { body: body.subarray(0, 100_000), headers: weak };
    });
    const bytes = randomBytes(1_000_000);
    await putBytes(bucket, 'parts', bytes);
    expect(bytes.equals(await readBytes(bucket, 'parts'))).toBe(true);
  });

  it('gives up a download without progress', async () => {
    const alter = vi.fn(() => ({ limit: 0 }));
    const bucket = await openBreaking(new Set(), alter);
    await putBytes(bucket, 'stuck', randomBytes(1_000_000));
    await expect(readBytes(bucket, 'stuck')).rejects.toThrow('broke off after 0 of 1000000 bytes');
    expect(alter).toHaveBeenCalledTimes(ATTEMPTS_MAX);
  });

  it('ends a download that nobody has read yet when the bucket is closed', async () => {
    const alter = vi.fn(() => ({}));
    const bucket = await openBreaking(new Set(), alter);
    await putBytes(bucket, 'late', randomBytes(1_000_000));
    const body = await bucket.read('late');
    bucket.close();
    await bucket.find('late');
    await expect(buffer(body)).rejects.toThrow('broke off');
    expect(alter).toHaveBeenCalledOnce();
  });

  it('gives a slow reader all of a download that breaks off nine times', async () => {
    const [bucket, bytes] = [await openBreaking(new Set()), randomBytes(1_000_000)];
    await putBytes(bucket, 'slow', bytes);
    const pieces = [];
    for await (const piece of await bucket.read('slow')) pieces.push(await setTimeout(20, piece));
    expect(bytes.equals(Buffer.concat(pieces))).toBe(true);
  });

  it('survives a lost response to a commit, and a download that breaks off nine times', async () => {
    const faults = new Set(['commit', 'GET']);
    const [bucket, bytes] = [await openBreaking(faults), randomBytes(1_000_000)];
    await bucket.put('faults', { sizeBytes: bytes.length, read: () => Readable.from([bytes]) });
    expect([bytes.equals(await readBytes(bucket, 'faults')), faults.size]).toEqual([true, 0]);
  });

  it('lists more than a page', async () => {
    const bucket = await open(azurite.credentials);
    const names = Array.from({ length: AZURE_PAGE_FILES + 1 }, (_, i) => `many/${1000 + i}`);
    for (const name of names) await putBytes(bucket, name, BYTES);
    expect(await namesOf(bucket, 'many/')).toEqual(names);
  });
});
