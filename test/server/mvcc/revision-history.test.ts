// Goal: a lookup finds the right version however far back it goes, while chains grow, are truncated
// and reuse each other's blocks. Method: random operations beside plain arrays. A failure means
// wrong values in old reads and in `prev_kv`.
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { RevisionHistory } from '../../../server/mvcc/revision-history.ts';

it('finds the versions of long chains that change', () => {
  const random = new Prng(1);
  const history = new RevisionHistory();
  const chains = Array.from({ length: 3 }, () => ({ head: 0, mains: [] as number[] }));
  let revision = 1;
  for (let round = 0; round < 1500; round++) {
    const chain = chains[random.below(chains.length)];
    const choice = random.below(40);
    if (choice === 0) {
      history.free(chain.head);
      Object.assign(chain, { head: 0, mains: [] });
    } else if (choice < 4 && chain.mains.length > 0) {
      const at = random.below(chain.mains.length);
      chain.head = history.truncate(chain.head, chain.mains[at], choice === 1);
      chain.mains.splice(0, choice === 1 ? at + 1 : at);
    } else {
      for (let i = random.below(600); i > 0; i--) {
        revision += 1 + random.below(2);
        chain.head = history.push(chain.head, revision, 0, 1, 1);
        chain.mains.push(revision);
      }
    }
    for (const { head, mains } of chains) {
      for (const asked of [mains[0] ?? 0, (mains[random.below(mains.length || 1)] ?? 1) - 1]) {
        const found = history.find(head, asked) ? history.foundMain : undefined;
        expect(found).toBe(mains.findLast((main) => main <= asked));
      }
    }
  }
});
