// Goal: the store in memory reads as the model does, and loses exactly what was not committed.
// Method: random writes, commits and crashes on both. A failure means wrong data after a kill.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Backend } from '../../../../lib/base/backend.ts';
import { MemoryStore } from '../../../../server/storage/memory/memory-store.ts';
import { SimBackend } from '../../../sim/sim-backend.ts';

const KINDS = ['add', 'compact', 'put', 'delete', 'commit', 'crash'] as const;

function contentOf(backend: Backend, main: number): unknown {
  const pairs = backend.entries('lease').map(([key, value]) => [...key, ...value]);
  return [
    backend.scanRevisions(0, 0, 1000, 1000),
    backend.scanRevisions(main, 0, main + 9, 2),
    backend.getRevision(main, 0),
    pairs,
  ];
}

it('follows the model', async () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...KINDS), fc.nat(5)), { minLength: 40 });
  await fc.assert(
    fc.property(steps, async (all) => {
      const store = new MemoryStore();
      const model = new SimBackend();
      for (const [main, [kind, n]] of all.entries()) {
        const old = model.records()[n];
        for (const backend of [store, model]) {
          if (kind === 'add') backend.putRevision(main, 0, n === 0, Uint8Array.of(n));
          if (kind === 'compact' && old) backend.deleteRevision(old.main, 0, old.tombstone);
          if (kind === 'put') backend.put('lease', Uint8Array.of(n), Uint8Array.of(main));
          if (kind === 'delete') backend.delete('lease', Uint8Array.of(n));
          if (kind === 'commit') backend.commit();
        }
        if (kind === 'crash') {
          model.crash();
          await store.close();
        }
        expect(contentOf(store, old?.main ?? 0)).toEqual(contentOf(model, old?.main ?? 0));
      }
    }),
  );
});
