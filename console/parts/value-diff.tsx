// Owns the difference of two values, line by line, as they are shown.
import { diffLines } from 'diff';
import { useMemo } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { DIFF_TIMEOUT_MS } from '../limits.ts';
import { showValue } from '../value.ts';

type Side = Binary | undefined;

/** A side is undefined where the key does not exist. */
export function ValueDiff({ before, after }: { before: Side; after: Side }) {
  return useMemo(() => {
    const [from, to] = [linesOf(before), linesOf(after)];
    const parts = diffLines(from, to, { timeout: DIFF_TIMEOUT_MS }) ?? [
      { value: from, added: false, removed: true },
      { value: to, added: true, removed: false },
    ];
    return <pre>{parts.map(drawPart)}</pre>;
  }, [before, after]);
}

function linesOf(value: Side): string {
  return value === undefined ? '' : `${showValue(value).text}\n`;
}

function drawPart({ value, added, removed }: { value: string; added: boolean; removed: boolean }) {
  const marked = (sign: string): string => value.replace(/[^\n]*\n/g, `${sign} $&`);
  if (added) return <ins class="good">{marked('+')}</ins>;
  return removed ? <del class="bad">{marked('-')}</del> : marked(' ');
}
