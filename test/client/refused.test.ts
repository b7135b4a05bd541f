// Goal: a write that a member refuses to look at is made elsewhere, and never twice. Method: a bare
// HTTP/2 server that ends the second stream and answers the others. A failure means that writes
// fail whenever a member is restarted.
import { once } from 'node:events';
import { constants, createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { EtcdClient } from '../../client/index.ts';

/** Uncompressed and without a byte: a PutResponse whose fields are all unset. */
const EMPTY_MESSAGE = Buffer.alloc(5);

// grpc-js words a failure differently while the request is still being written.
describe.each([
  ['a write', 'value'],
  ['a write larger than the window', 'x'.repeat(1e6)],
])('%s', (_, value) => {
  test.each([
    ['its stream is refused', (stream) => stream.close(constants.NGHTTP2_REFUSED_STREAM)],
    ['a GOAWAY excludes it', (stream) => stream.session.goaway(constants.NGHTTP2_NO_ERROR, 1)],
  ])('is made again when %s', async (_, end) => {
    const { client, streams } = await connect(end);
    await client.kv.put('key', value);
    expect(streams).toHaveLength(3);
  });

  test.each([
    ['its stream is reset', (stream) => stream.close(constants.NGHTTP2_INTERNAL_ERROR)],
    ['its connection is lost', (stream) => stream.session.destroy()],
  ])('is not made again when %s', async (_, end) => {
    const { client, streams } = await connect(end);
    await expect(client.kv.put('key', value)).rejects.toThrow();
    expect(streams).toHaveLength(2);
  });
});

test('a refusal is recognized in the words for a request that is still being written', async () => {
  const status = {
    'grpc-status': '14',
    'grpc-message': 'Write error: Stream closed with error code NGHTTP2_REFUSED_STREAM',
  };
  const { client, streams } = await connect((stream) =>
    stream.respond({ 'content-type': 'application/grpc', ...status }, { endStream: true }),
  );
  await client.kv.put('key', 'value');
  expect(streams).toHaveLength(3);
});

/** Returns a client that has made one call, and whose next stream is passed to `end`. */
async function connect(end: (stream: ServerHttp2Stream) => void) {
  const streams: ServerHttp2Stream[] = [];
  const server = createServer();
  server.on('session', (session) => onTestFinished(() => session.destroy()));
  server.on('stream', (stream) => {
    stream.on('error', () => undefined);
    if (streams.push(stream) === 2) return end(stream);
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.resume().on('end', () => {
      const headers = { ':status': 200, 'content-type': 'application/grpc' };
      stream.respond(headers, { waitForTrailers: true });
      stream.end(EMPTY_MESSAGE);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const client = new EtcdClient({ endpoints: [`http://127.0.0.1:${port}`] });
  onTestFinished(() => void server.close());
  onTestFinished(() => client.close());
  await client.kv.put('first', '');
  return { client, streams };
}
