// Describes a range of keys in words.
import type { Interval } from '../../server/console/api.ts';
import { END, prefixEnd } from '../../server/console/intervals.ts';
import { showKey } from '../binary.ts';
import { t } from '../texts/language.ts';

export function describe({ begin, end }: Interval): [scope: string, keys: string] {
  if (begin <= '\0' && end === END) return [t.allKeys, '*'];
  if (end === `${begin}\0`) return [t.key, showKey(begin)];
  if (end === prefixEnd(begin)) return [t.prefix, showKey(begin)];
  return [t.range, `[${showKey(begin)}, ${end === END ? '∞' : showKey(end)})`];
}
