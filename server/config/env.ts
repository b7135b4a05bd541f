// Reads flags from environment variables: ETCD_ followed by the flag name in upper case. Setting
// both a flag and its variable is an error. etcd: pkg/flags/flag.go. Gets the variables as an
// object; only main.ts touches process.env.

import { environmentName } from '../../lib/base/flag-variable.ts';
import { editsBetween, variableFields } from '../../lib/base/nearest-word.ts';
import { markedVariable } from '../../lib/base/pasted.ts';
import { shownValue } from '../../lib/base/safe-text.ts';
import type { BitnamiSettings } from './config.ts';
import { ConfigError, infoNote, type LogNote, warnNote } from './config-error.ts';
import { FLAGS, type FlagValue, FlagValueError, parseGivenValue } from './flag-values.ts';
import type { IgnoredSetting } from './given-settings.ts';
import { ACCEPTED_FLAGS } from './old-flags.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface EnvironmentFlags {
  readonly values: ReadonlyMap<string, FlagValue>;
  /** Flags whose variable is set, but empty. */
  readonly empty: readonly string[];
  readonly notes: readonly LogNote[];
  /** Set when the configuration is refused. */
  readonly error: ConfigError | undefined;
}

/** etcd: the double parenthesis is part of the text that people search for. */
const CONFLICT =
  'conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))';

const ROOT_PASSWORD_VARIABLES = ['ETCD_ROOT_PASSWORD', 'ETCD_ROOT_PASSWORD_FILE'];
const BITNAMI_VARIABLES = [...ROOT_PASSWORD_VARIABLES, 'ETCD_START_FROM_SNAPSHOT'];
/** Scripts that enable authentication themselves use these names too. */
const LIKE_ROOT_PASSWORD = /^ETCD_(?:AUTH_|INITIAL_)?ROOT_?(?:PASS|PW|SECRET)/;

/** Throws ConfigError. */
export function readBitnamiSettings(environment: Environment): BitnamiSettings {
  const isYes = (name: string): boolean => /^(?:1|yes|true)$/i.test(environment[name] ?? '');
  const expectsSnapshot = isYes('ETCD_START_FROM_SNAPSHOT');
  const [text = '', file = ''] = ROOT_PASSWORD_VARIABLES.map((name) => environment[name]);
  if (text !== '' || file !== '') return { rootPassword: { text, file }, expectsSnapshot };
  // As in that image, a missing password is accepted from those who say that they want none.
  if (isYes('ALLOW_NONE_AUTHENTICATION')) return { expectsSnapshot };
  const empty = ROOT_PASSWORD_VARIABLES.find((name) => environment[name] === '');
  if (empty === undefined) {
    const isLike = (name: string): boolean => isLikeRootPassword(name) && !!environment[name];
    const misnamedPassword = Object.keys(environment).find(isLike);
    return { expectsSnapshot, ...(misnamedPassword && { misnamedPassword }) };
  }
  throw new ConfigError(`${empty} is empty; leave it out for a cluster without authentication`);
}

function isLikeRootPassword(name: string): boolean {
  // More edits would take in names such as ETCD_RO_PASSWORD.
  const isMistyped = ROOT_PASSWORD_VARIABLES.some((known) => editsBetween(name, known) === 1);
  return isMistyped || LIKE_ROOT_PASSWORD.test(name);
}

/** The flags that `environment` sets beyond those `given` on the command line. */
export function readEnvironment(
  environment: Environment,
  given: ReadonlyMap<string, FlagValue>,
): EnvironmentFlags {
  const values = new Map<string, FlagValue>();
  const notes: LogNote[] = [];
  const used = new Set<string>(BITNAMI_VARIABLES);
  const marked = markedVariable(Object.keys(environment), 'ETCD_');
  let error = marked === undefined ? undefined : new ConfigError(marked);
  if (environment['ETCD_VERSION']) {
    const fields = { key: 'ETCD_VERSION', value: environment['ETCD_VERSION'] };
    notes.push(warnNote('cannot set special environment variable', fields));
    used.add('ETCD_VERSION');
  }
  for (const flag of ACCEPTED_FLAGS.values()) {
    const key = environmentName(flag.name);
    const text = environment[key] ?? '';
    if (text === '' || flag.options.fileOnly || given.has(flag.name) || used.has(key)) continue;
    used.add(key);
    try {
      values.set(flag.name, parseGivenValue(flag, text));
      const fields = { 'variable-name': key, 'variable-value': shownValue(flag.name, text) };
      notes.push(infoNote('recognized and used environment variable', fields));
    } catch (cause) {
      if (!(cause instanceof FlagValueError)) throw cause;
      error = new ConfigError(
        `invalid value ${shownValue(flag.name, JSON.stringify(text))} for ${key}: ${cause.message}`,
        { cause },
      );
    }
  }
  const conflict = noteOthers(environment, given, used, notes);
  const empty = [...FLAGS.values()]
    .filter(({ name, options }) => !options.fileOnly && environment[environmentName(name)] === '')
    .map(({ name }) => name);
  return { values, empty, notes, error: conflict ?? error };
}

/** The variables that begin with ETCD_, as they are ignored beside a configuration file. */
export function variablesOf(environment: Environment): readonly IgnoredSetting[] {
  const known = new Set([...ACCEPTED_FLAGS.keys()].map(environmentName));
  return Object.entries(environment)
    .filter(([name]) => isSetting(name) && !BITNAMI_VARIABLES.includes(name))
    .map(([written, text = '']) => ({
      written,
      text,
      reason: known.has(written) ? 'replaced' : 'unknown',
    }));
}

/** Variables that begin with ETCD_TS_ are for our launchers and tools. */
function isSetting(name: string): boolean {
  return name.startsWith('ETCD_') && !name.startsWith('ETCD_TS_');
}

/** Warns about unknown variables. Returns an error if a command-line flag shadows a variable. */
function noteOthers(
  environment: Environment,
  given: ReadonlyMap<string, FlagValue>,
  used: ReadonlySet<string>,
  notes: LogNote[],
): ConfigError | undefined {
  const shadowed = new Set([...given.keys()].map(environmentName));
  for (const [key, value] of Object.entries(environment)) {
    if (!isSetting(key) || used.has(key)) continue;
    if (shadowed.has(key)) {
      notes.push({ level: 'fatal', message: CONFLICT, fields: { 'environment-variable': key } });
      return new ConfigError(CONFLICT);
    }
    if (value === undefined || value === '') continue;
    const fields = variableFields(key, [...FLAGS.keys()].map(environmentName));
    notes.push(warnNote('unrecognized environment variable', fields));
  }
  return undefined;
}
