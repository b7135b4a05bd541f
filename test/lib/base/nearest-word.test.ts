// Goal: a slip of the fingers is answered with the name that was meant, and another word with
// nothing. Method: typing errors of each kind against names of etcd. A failure means that users are
// sent to the wrong flag, or to none.
import { describe, expect, it } from 'vitest';
import { nearestWords } from '../../../lib/base/nearest-word.ts';

const FLAGS = ['prefix', 'prev-kv', 'rev', 'limit', 'from-key', 'keys-only', 'sort-by'];
const COMMANDS = ['role', 'get', 'put', 'del', 'txn', 'compaction', 'watch', 'user'];

describe('nearestWords', () => {
  it.each([
    ['a letter too few', 'prefx', FLAGS, ['prefix']],
    ['a letter too many', 'limmit', FLAGS, ['limit']],
    ['another letter', 'sort-ny', FLAGS, ['sort-by']],
    ['two swapped letters', 'gte', COMMANDS, ['get']],
    ['another case', 'Listen-Client-URLs', ['listen-client-urls', 'name'], ['listen-client-urls']],
    ['a beginning', 'compact', COMMANDS, ['compaction']],
    ['several as near', 'pre', FLAGS, ['prefix', 'prev-kv']],
    ['the nearest alone', 'puts', COMMANDS, ['put']],
    ['another word', 'nope', [...COMMANDS, ...FLAGS], []],
    ['no word', '', COMMANDS, []],
  ])('finds the name behind %s', (_, word, names, expected) => {
    expect(nearestWords(word, names)).toEqual(expected);
  });

  it('does not compare what is too long for a name', () => {
    expect(nearestWords('x'.repeat(1e6), ['x'.repeat(1e6)])).toEqual([]);
  });
});
