// Fills a cluster with Pods. Creating them all through the API server would take many minutes, so
// it encodes a few, and the others are copies of those under new names.

import { at } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import {
  createPutRequest,
  createRangeRequest,
  decodeRangeResponse,
  encodePutRequest,
  encodeRangeRequest,
} from '../../lib/proto/gen/rpc.ts';
import { call } from '../load/call.ts';
import type { Connection } from '../load/connection.ts';
import { Path } from '../load/task.ts';
import type { ApiClient } from './api-client.ts';

export const PODS = '/api/v1/namespaces/default/pods';

const TEMPLATES_MAX = 200;
const CONTAINERS = 4;
const VARIABLES = 16;
const WRITERS = 48;
/** An annotation that each copy overwrites, so that copies do not compress better than Pods do. */
const OWN_TEXT = 'X'.repeat(400);

/** All names have the same length, so one can replace another in an encoded Pod. */
export function podName(number: number): string {
  return `pod-${String(number).padStart(8, '0')}`;
}

/** Creates the first of `podCount` Pods, and returns them as the API server stored them. */
export async function createTemplates(
  api: ApiClient,
  store: Connection,
  podCount: number,
): Promise<Uint8Array[]> {
  const random = new Prng(1);
  const word = (): string => hexOf(random, 12);
  const templates: Uint8Array[] = [];
  for (let number = 0; number < Math.min(podCount, TEMPLATES_MAX); number++) {
    const containers = Array.from({ length: CONTAINERS }, () => ({
      name: `c${word()}`,
      image: `example.org/${word()}`,
      env: Array.from({ length: VARIABLES }, () => ({ name: `V${word()}`, value: word() })),
    }));
    const metadata = { name: podName(number), annotations: { own: OWN_TEXT } };
    await api.request('POST', PODS, { metadata, spec: { containers } });
    const request = encodeRangeRequest(createRangeRequest({ key: keyOf(number) }));
    templates.push(at(decodeRangeResponse(await call(store, Path.range, request)).kvs, 0).value);
  }
  return templates;
}

/** Writes the Pods in a random order, as their updates would leave them. */
export async function storePods(
  stores: readonly Connection[],
  templates: readonly Uint8Array[],
  podCount: number,
): Promise<void> {
  const random = new Prng(2);
  const order = Array.from({ length: podCount }, (_, number) => ({ number, rank: random.next() }));
  const left = order.sort((a, b) => a.rank - b.rank).values();
  const writers = Array.from({ length: WRITERS }, async (_, writer) => {
    for (const { number } of left) {
      const template = number % templates.length;
      const value = Buffer.from(at(templates, template));
      value.write(podName(number), value.indexOf(podName(template)));
      value.write(hexOf(random, OWN_TEXT.length), value.indexOf(OWN_TEXT));
      const request = encodePutRequest(createPutRequest({ key: keyOf(number), value }));
      await call(at(stores, writer % stores.length), Path.put, request);
    }
  });
  await Promise.all(writers);
}

function keyOf(number: number): Uint8Array {
  return Buffer.from(`/registry/pods/default/${podName(number)}`);
}

function hexOf(random: Prng, length: number): string {
  return Buffer.from(Array.from({ length: length / 2 }, () => random.below(256))).toString('hex');
}
