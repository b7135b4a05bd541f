// Goal: a slow upload that arrives after all takes no room from other users. Method: claims expire
// in a pool of four requests. A failure means that one user's backlog blocks every large write.
import { expect, it } from 'vitest';
import { ClientMemory } from '../../../lib/base/client-memory.ts';
import { Upload } from '../../../server/http2/upload.ts';

const MB = 1_000_000;
const ignore = () => undefined;

function afterSlowUploads(count: number) {
  const memory = new ClientMemory({ uploads: 4 * MB }, ignore);
  const begin = (owner: string) => {
    const [upload, client] = [new Upload(memory, owner, ignore), { owner }];
    return { upload, client, isAdmitted: upload.claim(client, MB, ignore) };
  };
  const slow = Array.from({ length: count }, () => {
    const begun = begin('slow');
    begun.upload.onEvict();
    return begun;
  });
  for (const { upload, client } of slow) upload.keep(client, MB, true);
  return { memory, begin, slow };
}

it("holds back their own user's next upload, and no other", () => {
  const { begin } = afterSlowUploads(10);
  expect(begin('slow').isAdmitted).toBe(false);
  expect(begin('other').isAdmitted).toBe(true);
});

it('counts all of their memory until they are released', () => {
  const { memory, slow } = afterSlowUploads(10);
  expect([memory.requests.heldBytes, memory.uploads.heldBytes]).toEqual([10 * MB, 2 * MB]);
  for (const { upload } of slow) upload.release();
  expect([memory.requests.heldBytes, memory.uploads.heldBytes]).toEqual([0, 0]);
});
