// Shows a value, with syntax highlighting for JSON and YAML.
import type { JSX } from 'preact';
import type { Binary } from '../../server/console/api.ts';
import { HIGHLIGHT_CHARS_MAX } from '../limits.ts';
import { useQuery } from '../use-query.ts';
import type { ShownValue } from '../value.ts';
import { guessSyntax } from './syntax.ts';

export function ValueView({ name, format, text }: ShownValue & { name: Binary }): JSX.Element {
  const isJson = format === 'json' || format === 'kubernetes';
  const guessed = format === 'text' ? guessSyntax(name, text) : undefined;
  const syntax = isJson ? 'json' : (guessed ?? 'text');
  const { data, isLoading } = useQuery([syntax, text], async () => {
    if (syntax === 'text' || text.length > HIGHLIGHT_CHARS_MAX) return undefined;
    const { colorize } = await import('./editor.ts');
    return colorize(text, syntax).map(([piece, color], i) =>
      color === '' ? (
        piece
      ) : (
        <span key={i} style={{ color }}>
          {piece}
        </span>
      ),
    );
  });
  return <pre>{isLoading ? text : (data ?? text)}</pre>;
}
