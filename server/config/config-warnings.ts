// Finds settings that are valid but probably not what was meant: an empty value from a template, a
// number without its unit, a misspelt key. A member that started with them must still start, so
// they are reported, and replaced only where they would destroy something.

import { must } from '../../lib/base/assert.ts';
import { formatDurationNs } from '../../lib/base/duration.ts';
import { nearestWords } from '../../lib/base/nearest-word.ts';
import type { ServerConfig } from './config.ts';
import { errorNote, type LogNote, warnNote } from './config-error.ts';
import type { Flag, FlagValue } from './flag-values.ts';
import type { GivenSettings } from './given-settings.ts';
import { ARCHIVE_RETENTION_MS_LOW, SIZE_BYTES_LOW, UNITLESS_NS_LOW } from './limits.ts';
import { ACCEPTED_FLAGS } from './old-flags.ts';

/** Settings without which something is less protected: TLS, access, the audit log, the archive. */
const PROTECTION =
  /cert|key-file|-ca-|crl|allowed|tls|cipher|cors|whitelist|^auth-|^audit-|^archive-(?:url|age|require|retention|s3-enc|s3-kms)/;

/** Durations whose slip would delete data or replace voters, and the least that may be meant. */
const DESTRUCTIVE: ReadonlyMap<string, { readonly lowNs: number; readonly instead: string }> =
  new Map([
    ['archive-retention', { lowNs: 60e9, instead: 'nothing is deleted from the archive' }],
    ['learner-standby-after', { lowNs: 1e9, instead: 'no voter is replaced' }],
  ]);

const ENCRYPTION_FLAGS = [
  'archive-age-recipient',
  'archive-age-recipients-file',
  'archive-require-encryption',
];

const ABOUT_ENCRYPTION = /rec[ei]+p|encrypt|(?:^|[-_.])age(?:[-_.]|$)/i;

/** Syntax that only a shell interprets. systemd, Docker and YAML leave it in the value. */
const SHELL_SYNTAX: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/\s#/, 'includes a comment; put it on a line of its own'],
  [/^~/, 'begins with a ~ that is not expanded; write the full path'],
  [/\$[{(A-Za-z_]/, 'includes a variable that is not expanded; write its value'],
];

/** Returns the values to use in place of the given ones. */
export function correctSlips(given: GivenSettings, notes: LogNote[]): Map<string, FlagValue> {
  const corrected = new Map<string, FlagValue>();
  for (const name of given.empty) noteEmpty(flagOf(name), given, notes);
  for (const [name, value] of given.values) {
    if (typeof value === 'string') noteShellSyntax(flagOf(name), value, given, notes);
    if (typeof value !== 'number' || value <= 0) continue;
    const setting = given.show(name);
    if (name.endsWith('-bytes') && value < SIZE_BYTES_LOW) {
      notes.push(warnNote(`${setting} counts bytes, so it is only ${value} bytes`, { setting }));
    }
    const destructive = DESTRUCTIVE.get(name);
    if (!given.unitless.has(name) || value >= (destructive?.lowNs ?? UNITLESS_NS_LOW)) continue;
    const spelling = `write "${setting}: ${value}${name === 'archive-retention' ? 'h' : 's'}"`;
    const message = `${setting} has no unit, so it means ${formatDurationNs(value)}; ${spelling} or another unit`;
    if (destructive === undefined) notes.push(warnNote(message, { setting }));
    else {
      notes.push(errorNote(`${message}. Until then ${destructive.instead}`, { setting }));
      corrected.set(name, 0);
    }
  }
  const replaced = given.replaced.filter((written) => PROTECTION.test(flagNameOf(written)));
  if (replaced.length > 0) {
    notes.push(warnNote('the configuration file replaces these settings', { ignored: replaced }));
  }
  return corrected;
}

/** The name counts as a path when the data directory is named after it, as it is by default. */
function noteShellSyntax(
  { name, kind }: Flag,
  value: string,
  given: GivenSettings,
  notes: LogNote[],
): void {
  if (kind !== 'path' && (name !== 'name' || given.values.has('data-dir'))) return;
  const advice = SHELL_SYNTAX.find(([pattern]) => pattern.test(value))?.[1];
  if (advice === undefined) return;
  const setting = given.show(name);
  const note = warnNote(`${setting} is ${JSON.stringify(value)}, which ${advice}`, { setting });
  notes.push({ ...note, isAdvice: true });
}

/** An empty value needs no word where it is the default and protects nothing. */
function noteEmpty({ name, defaultText }: Flag, given: GivenSettings, notes: LogNote[]): void {
  if (defaultText === '' && !PROTECTION.test(name)) return;
  const setting = given.show(name);
  const effect =
    defaultText === ''
      ? 'has no effect'
      : given.values.has(name)
        ? `replaces the default, ${defaultText}`
        : `leaves the default, ${defaultText}`;
  notes.push(warnNote(`${setting} is empty, which ${effect}`, { setting }));
}

export function noteArchiveSlips(
  { archive }: ServerConfig,
  given: GivenSettings,
  notes: LogNote[],
): void {
  if (archive === undefined) return;
  const { retentionMs, keys } = archive;
  if (retentionMs > 0 && retentionMs < ARCHIVE_RETENTION_MS_LOW) {
    const setting = given.show('archive-retention');
    const kept = formatDurationNs(retentionMs * 1e6);
    notes.push(warnNote(`the archive keeps only ${kept} of history`, { setting }));
  }
  if (keys.recipients.length + keys.recipientFiles.length > 0) return;
  const causes = [
    ...ENCRYPTION_FLAGS.filter((name) => given.empty.has(name)).map(
      (name) => `${given.show(name)} is empty`,
    ),
    ...given.unknown.filter(isAboutEncryption).map((written) => misspelt(written, given)),
    ...given.replaced.filter(isAboutEncryption).map((written) => `the file replaces ${written}`),
  ];
  if (causes.length === 0 && keys.identityFiles.length > 0) {
    causes.push('it has an identity file, but no recipient');
  }
  if (causes.length > 0)
    notes.push(errorNote(`the archive is not encrypted: ${causes.join('; ')}`));
}

function misspelt(written: string, { show }: GivenSettings): string {
  const [meant = 'archive-age-recipient'] = nearestWords(flagNameOf(written), ENCRYPTION_FLAGS);
  return `${written} is not a setting (did you mean ${show(meant)}?)`;
}

function isAboutEncryption(written: string): boolean {
  return ABOUT_ENCRYPTION.test(written);
}

function flagNameOf(written: string): string {
  return written
    .replace(/^(?:--|ETCD_)/, '')
    .toLowerCase()
    .replaceAll('_', '-');
}

function flagOf(name: string): Flag {
  return must(ACCEPTED_FLAGS.get(name), `flag ${name}`);
}
