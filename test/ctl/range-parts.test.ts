// Goal: `get` prints a long response, which it handles in parts, exactly as the whole. Method: the
// program's output is compared with the printers' forms of the client's response. A failure means
// that scripts get other bytes once a result is long.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { decodeParts } from '../../ctl/commands/get-parts.ts';
import { PRINTED_PART_BYTES } from '../../ctl/limits.ts';
import { jsonText } from '../../ctl/print/go-json.ts';
import { getPrinter, valuesPrinter } from '../../ctl/print/keys.ts';
import { encodeRangeResponse, type RangeResponse } from '../../lib/proto/gen/rpc.ts';
import { PATIENT } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';
import { EtcdctlRig } from './etcdctl-rig.ts';

const LIMIT = 11;
let rig: EtcdctlRig;
let whole: RangeResponse;

beforeAll(async () => {
  rig = await EtcdctlRig.start();
  const client = new EtcdClient({ endpoints: [rig.server.endpoint], ...PATIENT });
  const { id } = await client.leases.grant(3600);
  for (let i = 0; i <= LIMIT; i++) {
    const value = '[{}]'.repeat((i % 4) * (PRINTED_PART_BYTES / 16));
    await client.kv.put(`key${i}`, value, { lease: i % 2 === 0 ? id : 0n });
  }
  whole = await client.kv.get('key', { prefix: true, limit: LIMIT });
  client.close();
});

afterAll(() => rig.remove());

function text(pieces: readonly (string | Uint8Array)[]): string {
  return Buffer.concat(pieces.map((piece) => Buffer.from(piece))).toString();
}

it('decodes a response in several parts', () => {
  const { summary, parts } = decodeParts(encodeRangeResponse(whole));
  expect(parts.length).toBeGreaterThan(2);
  expect({ ...summary, kvs: parts.flatMap((part) => part()) }).toEqual(whole);
});

it.each<[string, () => readonly (string | Uint8Array)[]]>([
  ['-w simple', () => getPrinter.simple(whole, false)],
  ['--print-value-only --hex', () => valuesPrinter.simple(whole, true)],
  ['-w fields --hex', () => getPrinter.fields(whole, true)],
  ['-w json', () => [jsonText(getPrinter.json(whole, false)), '\n']],
  ['-w json --stream', () => [jsonText(getPrinter.json(whole, false)), '\n']],
  ['-w protobuf', () => [getPrinter.protobuf(whole)]],
])('prints with %s', async (flags, due) => {
  const out = await rig.out(['get', 'key', '--prefix', `--limit=${LIMIT}`, ...flags.split(' ')]);
  expect(out === text(due())).toBe(true);
});

it('holds no connection while it waits for its reader', async () => {
  const open = new Set<Socket>();
  const { port } = new URL(`http://${rig.server.endpoint.replace('http://', '')}`);
  const relay = createServer((socket) => {
    open.add(socket.once('close', () => open.delete(socket)));
    pipeline(socket, connect(Number(port), '127.0.0.1'), socket, () => undefined);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void relay.close());
  const ctl = await Tool.make('etcdctl', ['--endpoints', `127.0.0.1:${relay.address().port}`]);
  onTestFinished(() => ctl.remove());
  const running = ctl.start(['get', 'key', '--prefix', '--hex', '--command-timeout=2m']);
  const { stdout } = running.process;
  try {
    await new Promise((resolve) => stdout.once('data', () => resolve(stdout.pause())));
    await expect.poll(() => open.size, { timeout: 5000 }).toBe(0);
  } finally {
    stdout.resume();
    await running.stop('SIGKILL');
  }
});
