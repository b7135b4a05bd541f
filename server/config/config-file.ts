// Parses a YAML or JSON configuration file into flag values. Unknown keys cause a warning, because
// users keep their files across releases; lost-protections.ts refuses those that matter. etcd:
// server/embed/config.go. Keys are flag names, except in the TLS, discovery and socket sections,
// and are case-insensitive as in Go's decoder.
import { messageOf } from '../../lib/base/message-of.ts';
import { nearestWords } from '../../lib/base/nearest-word.ts';
import { maybeYamlBoolean } from '../../lib/base/yaml-boolean.ts';
import { findLosses, type Loss } from '../../lib/yaml/losses.ts';
import { parseYaml } from '../../lib/yaml/yaml.ts';
import { ConfigError, type LogNote, warnNote } from './config-error.ts';
import { type Flag, type FlagValue, FlagValueError, parseGivenValue } from './flag-values.ts';
import type { GivenSettings, IgnoredSetting } from './given-settings.ts';
import { ACCEPTED_FLAGS } from './old-flags.ts';

export interface FileFlags extends GivenSettings {
  readonly notes: readonly LogNote[];
}

interface Found {
  readonly values: Map<string, FlagValue>;
  readonly empty: Set<string>;
  readonly unitless: Set<string>;
  readonly ignored: IgnoredSetting[];
}

const SECTIONS: ReadonlySet<string> = new Set([
  'client-transport-security',
  'peer-transport-security',
  'discovery-config',
  'socket-options',
]);

const PROTECTING_SECTION = /secur|tls|ssl|^(?:client|peer|auth|audit|archive)/;

const FLAG_OF_KEY: ReadonlyMap<string, Flag> = flagsByKey();

/** The flags that the text of a file sets. Throws ConfigError. */
export function parseConfigFile(text: string): FileFlags {
  const found: Found = { values: new Map(), empty: new Set(), unitless: new Set(), ignored: [] };
  for (const [key, value] of topLevel(text)) {
    const section = key.toLowerCase();
    const isMisspelt = isRecord(value) && !FLAG_OF_KEY.has(section) && looksLikeSection(section);
    if (!SECTIONS.has(section) && !isMisspelt) {
      readKey(key, value, found);
      continue;
    }
    if (value === null) continue;
    if (!isRecord(value)) throw new ConfigError(`invalid ${key}`);
    readSection(section, value, found);
  }
  const unknown = found.ignored.map(({ written }) => written);
  const notes = unknown.length === 0 ? [] : [unknownNote(unknown)];
  for (const loss of findLosses(text)) {
    notes.push(lossNote(loss));
    found.ignored.push(...discardedKeys(loss));
  }
  return { ...found, show: keyOf, notes };
}

/** Unlike the mapping of another tool, its keys were probably meant for the member. */
function looksLikeSection(name: string): boolean {
  return PROTECTING_SECTION.test(name) || nearestWords(name, SECTIONS).length > 0;
}

/** The keys inside a repeated section or a later document. Repeating a single key overrides it. */
function discardedKeys({ lost, problem }: Loss): readonly IgnoredSetting[] {
  const pairs = [...lost.matchAll(/([\w-]+)["']?:(?=\s*["']?([^\s"',}]*))/g)];
  let section = '';
  const keys = pairs.map(([, key = '', text = '']): IgnoredSetting => {
    if (SECTIONS.has(key)) section = `${key}.`;
    const written = FLAG_OF_KEY.has(section + key) ? section + key : key;
    return { written, text: text.endsWith(':') ? '' : text, reason: 'discarded' };
  });
  return problem.includes('repeats the key') ? keys.slice(1) : keys;
}

function keyOf(name: string): string {
  return ACCEPTED_FLAGS.get(name)?.options.fileKey || name;
}

function unknownNote(keys: readonly string[]): LogNote {
  const meant = keys.flatMap((key) => nearestWords(key, FLAG_OF_KEY.keys()));
  const suggestion = meant.length === 0 ? {} : { 'did-you-mean': meant };
  return warnNote('ignoring unknown keys of the configuration file', { keys, ...suggestion });
}

/** Only advice, because scripts append keys to override them. The lost text may be a password. */
function lossNote({ problem }: Loss): LogNote {
  return { ...warnNote('ignoring a part of the configuration file', { problem }), isAdvice: true };
}

/** If keys differ only in case, Go uses the last one in byte order. */
function entriesOf(record: Record<string, unknown>): [string, unknown][] {
  const last = new Map<string, string>();
  for (const key of Object.keys(record)) {
    const folded = key.toLowerCase();
    if (key > (last.get(folded) ?? '')) last.set(folded, key);
  }
  return Object.entries(record).filter(([key]) => last.get(key.toLowerCase()) === key);
}

function topLevel(text: string): [string, unknown][] {
  let content: unknown;
  try {
    content = parseYaml(text);
  } catch (cause) {
    // The other lines quote the file, which may have a password.
    const [reason] = messageOf(cause).split('\n');
    throw new ConfigError(`error converting YAML to JSON: ${reason}`, { cause });
  }
  if (content === null || content === undefined) return [];
  if (!isRecord(content)) throw new ConfigError('a configuration file must be a mapping of keys');
  return entriesOf(content);
}

/** Sections can be nested, as in the discovery section. */
function readSection(section: string, content: Record<string, unknown>, found: Found): void {
  for (const [name, value] of entriesOf(content)) {
    const key = `${section}.${name}`;
    if (isRecord(value)) readSection(key, value, found);
    else readKey(key, value, found);
  }
}

/** A key without a value sets nothing. */
function readKey(key: string, value: unknown, found: Found): void {
  const flag = FLAG_OF_KEY.get(key.toLowerCase());
  if (value === null || value === undefined) {
    if (flag !== undefined) found.empty.add(flag.name);
    else if (nearestWords(key, FLAG_OF_KEY.keys()).length > 0) {
      found.ignored.push({ written: key, text: '', reason: 'unknown' });
    }
    return;
  }
  if (flag === undefined) {
    const text = listText(value) ?? JSON.stringify(value);
    found.ignored.push({ written: key, text, reason: 'unknown' });
    return;
  }
  const text = flagText(flag, value);
  if (text === undefined) {
    const kind = flag.kind === 'path' ? 'string' : flag.kind;
    throw new ConfigError(`cannot read ${JSON.stringify(value)} as the ${kind} ${key}`);
  }
  if (text === '') found.empty.add(flag.name);
  if (text === '' && flag.options.choices?.includes('') === false) return;
  if (flag.kind === 'duration' && typeof value === 'number') found.unitless.add(flag.name);
  try {
    found.values.set(flag.name, parseGivenValue(flag, text));
  } catch (cause) {
    if (!(cause instanceof FlagValueError)) throw cause;
    if (flag.kind === 'urls') {
      throw new ConfigError(`unexpected error setting up ${key}: ${cause.message}`, { cause });
    }
    if (flag.name === 'initial-cluster-state') {
      throw new ConfigError(`unexpected clusterState "${text}"`, { cause });
    }
    throw new ConfigError(`invalid value "${text}" for ${key}: ${cause.message}`, { cause });
  }
}

/** The value in command-line notation, or undefined if it has the wrong type. */
function flagText(flag: Flag, value: unknown): string | undefined {
  switch (flag.kind) {
    case 'bool':
      return maybeYamlBoolean(value)?.toString();
    case 'int':
    case 'uint':
    case 'uint32':
      return typeof value === 'number' && Number.isInteger(value) ? integerText(value) : undefined;
    case 'duration':
      if (typeof value === 'string') return value;
      return typeof value === 'number' && Number.isInteger(value)
        ? `${integerText(value)}ns`
        : undefined;
    case 'urls':
    case 'origins':
    case 'list':
    case 'set':
      return listText(value);
    case 'string':
    case 'path':
    case 'features':
    case 'void':
      return scalarText(value);
  }
}

/** Avoids exponent notation for large values. */
function integerText(value: number): string {
  return BigInt(value).toString();
}

/** Accepts a list or a comma-separated string. etcd accepts only one form for each key. */
function listText(value: unknown): string | undefined {
  if (!Array.isArray(value)) return scalarText(value);
  const items = value.map(scalarText);
  return items.includes(undefined) ? undefined : items.join(',');
}

/** Accepts a string or a number. Lists are rejected, as in Go's decoder. */
function scalarText(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? String(value) : undefined;
}

function flagsByKey(): ReadonlyMap<string, Flag> {
  const flags = new Map<string, Flag>();
  for (const flag of ACCEPTED_FLAGS.values()) {
    const key = flag.options.fileKey ?? flag.name;
    if (key !== '') flags.set(key.toLowerCase(), flag);
  }
  return flags;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
