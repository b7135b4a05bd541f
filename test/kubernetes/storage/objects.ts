// The load of an API server: many small objects, written side by side. What fails because a
// server is away is asked again, so that in the end every object is as the round wants it.

import { createHash } from 'node:crypto';
import { type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { until } from '../../support/until.ts';
import type { Kube } from '../kube.ts';

export const PATH = '/api/v1/namespaces/default/configmaps';
const WRITERS = 16;
const VALUE = 'x'.repeat(400);

/** An object, as far as clients compare it: "object-00017 created". */
export type Seen = string;

type Write = (kube: Kube, name: string) => Promise<unknown>;

/** Brings the first `count` objects to where `write` wants them. */
export async function writeAll(kube: Kube, count: number, write: Write): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) {
      const name = `object-${String(next++).padStart(5, '0')}`;
      await until(name, async () => {
        await write(kube, name);
        return true;
      });
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, work));
}

/** Changes objects for as long as `work` takes, and leaves them as every run does. */
export async function changeDuring(
  kube: Kube,
  { count, round }: { readonly count: number; readonly round: string },
  work: () => Promise<void>,
): Promise<void> {
  let isOver = false;
  const load = async (): Promise<void> => {
    for (let i = 0; !isOver; i++) await writeAll(kube, count, change(`${round} ${i}`));
  };
  const working = work().finally(() => {
    isOver = true;
  });
  await Promise.all([working, load()]);
  await writeAll(kube, count, change(round));
}

export function create(kube: Kube, name: string): Promise<unknown> {
  return kube.createOnce(PATH, { metadata: { name }, data: { round: 'created', value: VALUE } });
}

export async function remove(kube: Kube, name: string): Promise<void> {
  await kube.delete(`${PATH}/${name}`).catch((error: unknown) => {
    if (!(error instanceof KubeError && error.isNotFound)) throw error;
  });
}

function change(round: string): Write {
  return (kube, name) => kube.patch(`${PATH}/${name}`, { data: { round } });
}

/** All objects as the storage has them now, page by page. */
export async function listPages(kube: Kube, limit: number): Promise<readonly Seen[]> {
  const seen: Seen[] = [];
  let next = '';
  do {
    const rest = next === '' ? '' : `&continue=${encodeURIComponent(next)}`;
    const page = await kube.get(`${PATH}?limit=${limit}${rest}`);
    const items = listAt(page, 'items');
    if (items.length > limit) throw new Error(`${items.length} objects on a page of ${limit}`);
    seen.push(...items.map(seenOf));
    next = textAt(recordAt(page, 'metadata'), 'continue') ?? '';
  } while (next !== '');
  return seen;
}

export function seenOf(object: Json): Seen {
  return `${nameOf(object)} ${textAt(recordAt(object, 'data'), 'round')}`;
}

export function nameOf(object: Json): string {
  return textAt(recordAt(object, 'metadata'), 'name') ?? '';
}

export function digest(seen: readonly Seen[]): string {
  const hash = createHash('sha256').update(seen.join('\n')).digest('hex').slice(0, 16);
  return `${seen.length} objects ${hash}`;
}
