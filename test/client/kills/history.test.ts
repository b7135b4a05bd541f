// Goal: the checker finds each fault that it is there for. Method: small histories with one fault
// each. A failure means that `npm run test:slow -- client` proves nothing.
import { expect, it } from 'vitest';
import { type Change, type History, violations } from './history.ts';

const a = { revision: 2, key: 'k', value: 'a' };
const b = { revision: 3, key: 'k', value: 'b' };
const enter = (token: number) => ({ step: 'enter', token }) as const;

it.each<[string, Partial<History>, Change[]]>([
  ['a watcher got', { watched: [[a]] }, [a, b]],
  ['a watcher got', { watched: [[a, b, b]] }, [a, b]],
  ['a watcher got', { watched: [[b, a]] }, [a, b]],
  ['is missing', {}, [b]],
  ['applied twice', {}, [a, { ...a, revision: 3 }]],
  ['was lost', { acknowledged: [b] }, [a]],
  ['held twice', { lock: [enter(1), enter(2)] }, []],
  ['came after', { lock: [enter(2), { step: 'leave', token: 2 }, enter(1)] }, []],
  ['without knowing', { lock: [{ step: 'fenced', token: 1 }] }, []],
])('finds "%s" (%#)', (text, part, stored) => {
  const history = { acknowledged: [], watched: [], lock: [], ...part };
  expect(violations(history, stored)).toEqual([expect.stringContaining(text)]);
});
