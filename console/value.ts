// Formats a value for display: as a Kubernetes object, JSON, text or a hex dump.
import type { Binary } from '../server/console/api.ts';
import { hexOf, maybeText } from './binary.ts';
import { indentJson, isJson } from './json-text.ts';
import { maybeObject } from './kubernetes/decode.ts';

export interface ShownValue {
  readonly format: 'kubernetes' | 'encrypted' | 'json' | 'text' | 'binary';
  readonly text: string;
}

export function showValue(value: Binary): ShownValue {
  if (value.startsWith('k8s:enc:')) return { format: 'encrypted', text: hexDump(value) };
  const object = maybeObject(value);
  if (object !== undefined) return { format: 'kubernetes', text: JSON.stringify(object, null, 2) };
  const text = maybeText(value);
  if (text === undefined) return { format: 'binary', text: hexDump(value) };
  return isJson(text) ? { format: 'json', text: indentJson(text) } : { format: 'text', text };
}

function hexDump(value: Binary): string {
  return value.replace(/.{1,16}/gs, (line) => {
    const hex = Array.from(line, hexOf).join(' ');
    return `${hex.padEnd(16 * 3)} ${line.replace(/[^ -~]/g, '.')}\n`;
  });
}
