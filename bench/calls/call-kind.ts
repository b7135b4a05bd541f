// What a kind of call is, and the store that all kinds start from.

import { makeValue } from '../load/keys.ts';
import type { MemberClient } from './member-client.ts';

export interface Prepared {
  /** Calls are numbered from 0, through all runs. */
  readonly call: (number: number) => Promise<unknown>;
  readonly finish?: () => unknown;
}

export interface CallKind {
  readonly name: string;
  /** Calls in a run. */
  readonly count: number;
  /** Calls in flight. */
  readonly workers: number;
  /** Is not measured, and needs no other kind to have run. */
  readonly prepare: (client: MemberClient) => Prepared | Promise<Prepared>;
}

export const KEY_COUNT = 20_000;
export const HOT_KEY: Buffer = Buffer.from('k');
export const LARGE_KEY: Buffer = Buffer.from('large');
export const SMALL_VALUE: Uint8Array = makeValue(256, 1);
export const LARGE_BYTES = 1_000_000;
const VALUE_BYTES = 2000;
const FILL_WORKERS = 64;
/** A prime, so that consecutive numbers reach all keys in a scattered order. */
const KEY_STEP = 7919;

export function keyOf(number: number): Buffer {
  return Buffer.from(`/a/${String((number * KEY_STEP) % KEY_COUNT).padStart(5, '0')}`);
}

export function prefixed(prefix: string): { key: Buffer; rangeEnd: Buffer } {
  const next = String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { key: Buffer.from(prefix), rangeEnd: Buffer.from(prefix.slice(0, -1) + next) };
}

/** The keys get the revisions from 2 to `KEY_COUNT` + 1. */
export async function fillStore(clients: readonly MemberClient[]): Promise<void> {
  const put = (key: Uint8Array, value: Uint8Array): Promise<unknown> =>
    Promise.all(clients.map((client) => client.put(key, value)));
  await inParallel(KEY_COUNT, FILL_WORKERS, (i) => put(keyOf(i), makeValue(VALUE_BYTES, i)));
  await put(LARGE_KEY, makeValue(LARGE_BYTES, 1));
  await put(HOT_KEY, SMALL_VALUE);
}

export async function inParallel(
  count: number,
  workers: number,
  task: (number: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await task(next++);
  };
  await Promise.all(Array.from({ length: workers }, work));
}
