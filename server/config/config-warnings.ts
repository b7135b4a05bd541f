// Finds settings that are valid but probably not what was meant: an empty value from a template, or
// a number without its unit. They are reported, and refused where they would destroy something.

import { must } from '../../lib/base/assert.ts';
import { formatDurationNs } from '../../lib/base/duration.ts';
import type { ServerConfig } from './config.ts';
import { ConfigError, type LogNote, warnNote } from './config-error.ts';
import type { Flag } from './flag-values.ts';
import { flagNameOf, type GivenSettings } from './given-settings.ts';
import { ACCEPTED_FLAGS } from './old-flags.ts';

/** A number in a file that gives a duration below 1 ms was probably meant in another unit. */
const UNITLESS_NS_LOW = 1e6;

/** A size below one page was probably meant in megabytes or gigabytes. */
const SIZE_BYTES_LOW = 4096;

/** A shorter retention leaves no time to notice a loss, and may be "m" written for months. */
const ARCHIVE_RETENTION_MS_LOW = 3_600_000;

/** Settings without which something is less protected: TLS, access, the audit log, the archive. */
const PROTECTION =
  /cert|key-file|-ca-|crl|allowed|tls|cipher|cors|whitelist|^auth-|^audit-|^archive-(?:url|age|retention|s3-enc|s3-kms)/;

/** Durations whose slip would delete data or replace voters, and the least that may be meant. */
const DESTRUCTIVE_NS_LOW: ReadonlyMap<string, number> = new Map([
  ['archive-retention', 60e9],
  ['learner-standby-after', 1e9],
]);

/** Syntax that only a shell interprets. systemd, Docker and YAML leave it in the value. */
const SHELL_SYNTAX: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/\s#/, 'includes a comment; put it on a line of its own'],
  [/^~/, 'begins with a ~ that is not expanded; write the full path'],
  [/\$[{(A-Za-z_]/, 'includes a variable that is not expanded; write its value'],
];

/** Throws ConfigError. */
export function checkSlips(given: GivenSettings, notes: LogNote[]): void {
  for (const name of given.empty) noteEmpty(flagOf(name), given, notes);
  for (const [name, value] of given.values) {
    if (typeof value === 'string') noteShellSyntax(flagOf(name), value, given, notes);
    if (typeof value !== 'number' || value <= 0) continue;
    const setting = given.show(name);
    if (name.endsWith('-bytes') && value < SIZE_BYTES_LOW) {
      notes.push(warnNote(`${setting} counts bytes, so it is only ${value} bytes`, { setting }));
    }
    const destructiveNs = DESTRUCTIVE_NS_LOW.get(name);
    if (!given.unitless.has(name) || value >= (destructiveNs ?? UNITLESS_NS_LOW)) continue;
    const spelling = `write "${setting}: ${value}${name === 'archive-retention' ? 'h' : 's'}"`;
    const message = `${setting} has no unit, so it means ${formatDurationNs(value)}; ${spelling} or another unit`;
    if (destructiveNs !== undefined) throw new ConfigError(message);
    notes.push(warnNote(message, { setting }));
  }
  const replaced = given.ignored
    .filter(({ written, reason }) => reason === 'replaced' && PROTECTION.test(flagNameOf(written)))
    .map(({ written }) => written);
  if (replaced.length > 0) {
    notes.push(warnNote('the configuration file replaces these settings', { ignored: replaced }));
  }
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
  const { retentionMs } = archive;
  if (retentionMs > 0 && retentionMs < ARCHIVE_RETENTION_MS_LOW) {
    const setting = given.show('archive-retention');
    const kept = formatDurationNs(retentionMs * 1e6);
    notes.push(warnNote(`the archive keeps only ${kept} of history`, { setting }));
  }
}

function flagOf(name: string): Flag {
  return must(ACCEPTED_FLAGS.get(name), `flag ${name}`);
}
