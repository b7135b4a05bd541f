// Goal: an open JSON stream holds no memory between its requests. A failure means that a quiet
// watch counts as an unfinished upload, and is the first to be evicted.
import { expect, it } from 'vitest';
import { OpenBody } from '../../../server/listen/open-body.ts';

/** The first part that a body hands on after these frames, and the bytes that it still holds. */
async function taken(frames: string[]) {
  const body = new OpenBody(() => undefined);
  for (const frame of frames) body.push(Buffer.from(frame));
  const part = await new Promise<Uint8Array>((onPart) => body.next({ onPart, onEnd: expect.fail }));
  return [Buffer.from(part).toString(), body.sizeBytes];
}

it.each([['{}\n'], ['{}', '\r\n'], ['{} \t', '{}\n'], ['\n']])(
  'an open body holds no blank after its requests: %j',
  async (...frames) => {
    expect(await taken(frames)).toEqual([frames.join(''), 0]);
  },
);

it.each(['{ "a": ', '{"a":"b ', '{"a":{} ', '"a '])(
  'an open body keeps the blanks of the unfinished request %j',
  async (rest) => {
    expect(await taken(['{}\n', rest])).toEqual(['{}\n', rest.length]);
  },
);
