// Shows a line-by-line diff of two values.
import { diffLines } from 'diff';
import { useMemo } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { maybeText } from '../binary.ts';
import { DIFF_CONTEXT_LINES, DIFF_TIMEOUT_MS } from '../limits.ts';
import { showValue } from '../value.ts';

type Side = Binary | undefined;

/** A side is undefined where the key does not exist. */
export function ValueDiff({ before, after }: { before: Side; after: Side }) {
  return useMemo(() => {
    const [from, to] = comparable(before, after);
    const parts = diffLines(from, to, { timeout: DIFF_TIMEOUT_MS }) ?? [
      { value: from, added: false, removed: true },
      { value: to, added: true, removed: false },
    ];
    return <pre>{(parts.length > 1 ? parts.map(shortened) : parts).map(drawPart)}</pre>;
  }, [before, after]);
}

interface Part {
  readonly value: string;
  readonly added: boolean;
  readonly removed: boolean;
}

/** Indented JSON, unless that would hide the change or only one side is JSON. */
function comparable(before: Side, after: Side): [string, string] {
  const [from, to] = [before, after].map((side) => (side === undefined ? side : showValue(side)));
  const isRaw =
    from && to && before !== after && (from.text === to.text || from.format !== to.format);
  const linesOf = (side: Side, shown: string = ''): string =>
    side === undefined ? '' : `${((isRaw && maybeText(side)) || shown).replaceAll('\r', '␍')}\n`;
  return [linesOf(before, from?.text), linesOf(after, to?.text)];
}

/** A change in a long value must not be lost among the lines that stay. */
function shortened(part: Part): Part {
  const lines = part.value.split('\n');
  if (part.added || part.removed || lines.length <= 3 * DIFF_CONTEXT_LINES) return part;
  const kept = [
    ...lines.slice(0, DIFF_CONTEXT_LINES),
    '⋯',
    ...lines.slice(-DIFF_CONTEXT_LINES - 1),
  ];
  return { ...part, value: kept.join('\n') };
}

function drawPart({ value, added, removed }: Part) {
  const marked = (sign: string): string => value.replace(/[^\n]*\n/g, `${sign} $&`);
  if (added) return <ins class="good">{marked('+')}</ins>;
  return removed ? <del class="bad">{marked('-')}</del> : marked(' ');
}
