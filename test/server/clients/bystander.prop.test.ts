// Goal: no client holds up another. Method: seeded crowds pause, trickle, flood, vanish or exceed
// their limits, with and without a quorum, and a bystander's requests are timed on a simulated
// clock. Honest readers share a slow link. A failure means a request that waits for somebody else's
// client, a reader that is taken for stalled, or memory that leaks.
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Crowd as SlowClients } from '../../../lib/base/crowd.ts';
import { SendQueue } from '../../../server/http2/send-queue.ts';
import { CROWDS, type Crowd, play } from './scene.ts';
import { SimServer } from './sim-server.ts';

const crowds = fc.record({
  kind: fc.constantFrom(...Object.keys(CROWDS)),
  count: fc.constantFrom(1, 6, 15, 40),
  manner: fc.constantFrom('pause', 'suspend', 'trickle'),
  windowBytes: fc.constantFrom(65_535, 1 << 20),
  vanishes: fc.boolean(),
});

const scenes = fc.record({
  seed: fc.nat(),
  crowds: fc.array(crowds, { minLength: 1, maxLength: 3 }),
  hasUsers: fc.boolean(),
  losesQuorum: fc.constantFrom(false, false, true),
});

it('serves a bystander in time, within its memory', () =>
  fc.assert(
    fc.property(scenes, (scene) => play(new SimServer(), scene)),
    { numRuns: Number(process.env['SCENES'] ?? 6), endOnFailure: true },
  ));

const scenesWithReaders = fc.record({
  seed: fc.nat(),
  readers: fc.record({
    count: fc.constantFrom(40, 80, 150),
    megabitsPerSecond: fc.constantFrom(50, 100),
    windowBytes: fc.constantFrom(65_535, 1 << 20),
  }),
  crowds: fc.array(crowds, { maxLength: 1 }),
  hasUsers: fc.boolean(),
  losesQuorum: fc.constant(false),
});

it('serves every client that keeps reading, over a link that they saturate', () =>
  fc.assert(
    fc.property(scenesWithReaders, (scene) => play(new SimServer(), scene)),
    { numRuns: Number(process.env['SCENES'] ?? 2), endOnFailure: true },
  ));

const USUAL = { manner: 'pause', windowBytes: 65_535, vanishes: false } as const;

function sceneOf(kind: Crowd['kind'], count: number, hasUsers = false) {
  return { seed: 1, crowds: [{ ...USUAL, kind, count }], hasUsers, losesQuorum: false };
}

it('ends waiting writes in time without a quorum, while serializable transactions succeed', () =>
  play(new SimServer(), { ...sceneOf('uploads', 60, true), losesQuorum: true }));

function withoutTicks(pool: 'responses' | 'uploads'): SimServer {
  const server = new SimServer();
  server.grpc.memory[pool].tick = () => undefined;
  return server;
}

/** Writes take their turn before the user's limit is checked, and all wait in one queue. */
function withWritesFirst(): SimServer {
  const server = new SimServer((table) => {
    const { kind, handle } = table['/etcdserverpb.KV/Put'];
    return { ...table, '/etcdserverpb.KV/Put': { kind, handle: (call) => call.write(handle) } };
  });
  const { writes } = server.grpc.memory;
  const [take, client] = [writes.take.bind(writes), { owner: undefined }];
  writes.take = (hold, ...rest) => take(Object.assign(hold, { client }), ...rest);
  return server;
}

it.each([
  ['paused clients keep their memory', sceneOf('lists', 100), () => withoutTicks('responses')],
  ['refusals hold the turn of writes', sceneOf('limited', 15, true), withWritesFirst],
  ['slow uploads keep their claim', sceneOf('uploads', 40), () => withoutTicks('uploads')],
])('notices when %s', async (_, scene, withFault) => {
  await play(new SimServer(), scene);
  await expect(play(withFault(), scene)).rejects.toThrow(/^a .* took over/);
});

function ignoreCrowds() {
  return vi.spyOn(SlowClients.prototype, 'add').mockReturnValue();
}

function ignoreProgress() {
  return vi.spyOn(SendQueue.prototype, 'takeMovedBytes').mockReturnValue(0);
}

function ignoreUsers({ grpc: { memory } }: SimServer) {
  const pool = memory.responses;
  return vi.spyOn(pool, 'hasRoom').mockImplementation((client, limitBytes = pool.limitBytes) => {
    return pool.heldBytes < limitBytes && 2 * pool.bytesOf(client) < limitBytes;
  });
}

const BUSY_LINK = { count: 150, megabitsPerSecond: 50, windowBytes: 1 << 20 };
const FEW_READERS = { count: 3, megabitsPerSecond: 2, windowBytes: 65_535 };

it.each([
  [
    'a busy link is taken for stalled clients',
    sceneOf('lists', 0),
    BUSY_LINK,
    ignoreCrowds,
    /^a reader's list ended/,
  ],
  [
    'progress is ignored',
    sceneOf('lists', 100),
    FEW_READERS,
    ignoreProgress,
    /^a reader's list ended/,
  ],
  [
    'users have no share',
    sceneOf('lists', 0, true),
    BUSY_LINK,
    ignoreUsers,
    /^a long list took over/,
  ],
])('notices when %s', async (_, scene, readers, plant, failure) => {
  await play(new SimServer(), { ...scene, readers });
  const server = new SimServer();
  const fault = plant(server);
  onTestFinished(() => fault.mockRestore());
  await expect(play(server, { ...scene, readers })).rejects.toThrow(failure);
});
