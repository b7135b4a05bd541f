// Goal: watch IDs beyond 32 bits work in a member and in the gRPC proxy. Method: one stream that
// chooses them. A failure means events for the wrong watcher on a stream that has lived long.
import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import {
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeWatchRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { Proxies } from '../../support/grpc-proxy.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const WATCH = {
  path: '/etcdserverpb.Watch/Watch',
  encode: encodeWatchRequest,
  decode: decodeWatchResponse,
  repeatable: true,
};

it('creates, feeds and cancels watches with large IDs', async () => {
  const [server, proxies] = [await ServerProcess.start(), new Proxies()];
  const direct = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  onTestFinished(async () => {
    direct.close();
    await Promise.all([proxies.stop(), server.remove()]);
  });
  for (const client of [direct, (await proxies.start(server.endpoint)).client]) {
    const { call } = await client.caller.bidiStream(WATCH);
    const answers = call.on('error', () => undefined)[Symbol.asyncIterator]();
    for (const watchId of [2n ** 31n, 2n ** 32n + 1n, 2n ** 53n + 1n]) {
      const createRequest = createWatchCreateRequest({ key: Buffer.from('a'), watchId });
      call.write(createWatchRequest({ createRequest }));
      expect((await answers.next()).value).toMatchObject({ watchId, created: true });
      await client.kv.put('a', '');
      expect((await answers.next()).value).toMatchObject({ watchId, events: [{}] });
      call.write(createWatchRequest({ cancelRequest: { watchId } }));
      expect((await answers.next()).value).toMatchObject({ watchId, canceled: true });
    }
  }
});
