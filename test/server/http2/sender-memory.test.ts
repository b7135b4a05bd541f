// Goal: what was sent of a long answer does not stay in memory. Method: 50 MiB of an endless
// answer are taken, while the output never runs empty. A failure means: a long stream to a client
// that reads steadily takes memory without bound, and without being counted.

import { expect, it } from 'vitest';
import { ServerConnection } from '../../../server/http2/connection.ts';
import { FrameWriter } from '../../../server/http2/frame-writer.ts';
import { CLIENT_PREFACE } from '../../../server/http2/frames.ts';
import { SettingId } from '../../../server/http2/settings.ts';
import { memoryBytes } from '../../support/memory-bytes.ts';

const MIB = 1 << 20;
/** POST, http and / from the static table. */
const REQUEST = Uint8Array.of(0x83, 0x86, 0x84);
const nothing = (): void => undefined;

it('forgets the pieces that were taken', () => {
  const connection = new ServerConnection({
    onRequest: (stream) => {
      const onDrain = () => void stream.sendParts([new Uint8Array(MIB)]);
      stream.sendHeaders([[':status', '200']], false);
      onDrain();
      return { onData: nothing, onEnd: nothing, onAborted: nothing, onDrain };
    },
    onOutput: nothing,
    onClose: (_code, reason) => expect.unreachable(reason),
  });
  const client = new FrameWriter();
  client.settings([[SettingId.initialWindowSize, 200 * MIB]]);
  client.windowUpdate(0, 200 * MIB);
  client.headers(1, REQUEST, true, REQUEST.length);
  const before = memoryBytes();
  connection.receive(CLIENT_PREFACE);
  connection.receive(client.output.take() ?? expect.unreachable());
  for (let taken = 0; taken < 50 * MIB;) {
    taken += connection.takeOutput()?.length ?? expect.unreachable();
  }
  expect(memoryBytes() - before).toBeLessThan(10 * MIB);
  expect(connection.outputBytes).toBeGreaterThan(0);
});
