// Goal: taking plain entries out of a page changes nothing. Method: the same pages from a server on
// loopback, with and without that step. A failure means that a listing misses or misnames files.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { expect, it, onTestFinished } from 'vitest';
import { fetchPage, splitPage } from '../../../lib/bucket/s3-page.ts';

const entry = (key: string) =>
  `<Contents><Key>${key}</Key><ETag>&quot;1&quot;</ETag><Size>12</Size></Contents>`;

it.each([
  ['plain keys', true, entry('a/b') + entry('größe 1')],
  ['no entries', true, ''],
  ['indentation', true, '\n <Contents>\n  <Key>a</Key>\n  <Size>0</Size>\n </Contents>\n'],
  ['an entity', false, entry('a') + entry('b&amp;c')],
  ['CDATA', false, entry('<![CDATA[a]]>')],
  ['a comment', false, `<!-- ${entry('a')} -->${entry('b')}`],
  ['the size first', false, '<Contents><Size>1</Size><Key>a</Key></Contents>'],
  ['no size', false, `<Contents><Key>a</Key></Contents>${entry('b')}`],
  ['an attribute', false, `${entry('a')}<Contents id="1"><Key>b</Key><Size>1</Size></Contents>`],
])('a page with %s reads as the SDK reads it, after a broken answer', async (_, isPlain, rows) => {
  const token = '<NextContinuationToken>n&amp;1</NextContinuationToken>';
  const xml = `<ListBucketResult>${rows}${token}</ListBucketResult>`;
  let requests = 0;
  const server = createServer((_request, response) => {
    if (requests++ > 0) response.end(xml);
    else response.write(`<ListBucketResult>${entry('lost')}`, () => response.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = new S3Client({
    endpoint: `http://127.0.0.1:${server.address().port}`,
    region: 'us-east-1',
    credentials: { accessKeyId: 'id', secretAccessKey: 'secret' },
  });
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  const filesOf = ({ Contents = [] }) => [...Contents].map(({ Key, Size }) => [Key, Size]);
  const ours = await fetchPage(client, { Bucket: 'bucket' });
  const theirs = await client.send(new ListObjectsV2Command({ Bucket: 'bucket' }));
  expect([filesOf(ours), ours.NextContinuationToken]).toEqual([filesOf(theirs), 'n&1']);
  expect(splitPage(Buffer.from(xml)) !== undefined).toBe(isPlain);
});
