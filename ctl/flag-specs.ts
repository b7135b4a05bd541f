// Declares the flags of the tools, and those that several commands share.

import type { FlagSpec } from '../lib/command-line/flag-set.ts';

export function textFlag(name: string, usage: string, initial: string = ''): FlagSpec {
  return { name, kind: 'text', initial, usage };
}

export function boolFlag(name: string, usage: string, initial: boolean = false): FlagSpec {
  return { name, kind: 'bool', initial: String(initial), usage };
}

export function intFlag(name: string, usage: string, initial: number = 0): FlagSpec {
  return { name, kind: 'int', initial: String(initial), usage };
}

export function uintFlag(name: string, usage: string, initial: number = 0): FlagSpec {
  return { name, kind: 'uint', initial: String(initial), usage };
}

export function durationFlag(name: string, usage: string, initial: string): FlagSpec {
  return { name, kind: 'duration', initial, usage };
}

export const RANGE_FLAGS: readonly FlagSpec[] = [
  boolFlag('prefix', 'match all keys with this prefix'),
  boolFlag('from-key', 'match all keys greater than or equal to the key'),
];

export const CONSISTENCY_FLAG: FlagSpec = textFlag(
  'consistency',
  'l = linearizable, s = serializable',
  'l',
);
