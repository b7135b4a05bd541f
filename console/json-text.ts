// Recognizes and indents JSON as text. Parsing and printing it would round 64-bit numbers, drop
// repeated names and reorder numeric ones.
import { MESSAGE_DEPTH_MAX } from './limits.ts';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[ \t\r\n]+/g;

/** An object or an array. */
export function isJson(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    JSON.parse(text.replace(/^\ufeff/, ''));
    return true;
  } catch {
    return false;
  }
}

/** Changes only the white space between the tokens of valid JSON. */
export function indentJson(text: string): string {
  let depth = 0;
  const newLine = (step: number): string => {
    depth += step;
    return `\n${'  '.repeat(Math.min(depth, MESSAGE_DEPTH_MAX))}`;
  };
  return text.replace(TOKEN, (token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    if (token === ':') return ': ';
    return token.startsWith('"') ? token : token.replace(/\s/g, '');
  });
}
