// Turns the command line, environment and optional file into a configuration or a decision to exit,
// with etcd's precedence, exit codes and output. It does no I/O: files and the machine's address
// come from LoadSources.

import { environmentName } from '../../lib/base/flag-variable.ts';
import { shorten } from '../../lib/base/message-of.ts';
import { commandHint } from '../../lib/base/nearest-word.ts';
import { pastedValueProblem } from '../../lib/base/pasted.ts';
import { shownArguments } from '../../lib/base/safe-text.ts';
import type { BitnamiSettings, ServerConfig } from './config.ts';
import { buildConfig } from './config-build.ts';
import { ConfigError, infoNote, type LogNote } from './config-error.ts';
import { parseConfigFile } from './config-file.ts';
import { checkSlips, noteArchiveSlips } from './config-warnings.ts';
import { type Environment, readBitnamiSettings, readEnvironment, variablesOf } from './env.ts';
import { FlagValues } from './flag-values.ts';
import { type CommandLine, parseCommandLine } from './flags.ts';
import type { GivenSettings, IgnoredSetting } from './given-settings.ts';
import { refuseLostProtections } from './lost-protections.ts';
import { oldNameOf, translateOldFlags } from './old-flags.ts';
import { flagsUsage, SHORT_USAGE } from './usage.ts';

/** Subcommands that do not start a member. */
export const PROXY_COMMANDS: readonly string[] = ['gateway', 'grpc-proxy'];

export interface LoadSources {
  /** The command line as typed, starting with the program name. */
  readonly args: readonly string[];
  readonly environment: Environment;
  /** What --version prints. */
  readonly versionText: string;
  /** The text of a file. Throws ConfigError. */
  readFile(path: string): string;
  /** This machine's external address, or undefined if unknown. */
  defaultHost(): string | undefined;
}

export interface LoadedSettings {
  readonly values: FlagValues;
  /** `flag`, `variable`, `file` or `default`. */
  readonly sourceOf: (name: string) => string;
}

export type LoadOutcome =
  | {
      readonly kind: 'run';
      readonly config: ServerConfig;
      readonly settings: LoadedSettings;
      readonly notes: readonly LogNote[];
    }
  | {
      readonly kind: 'exit';
      readonly exitCode: number;
      readonly stdout: string;
      readonly stderr: string;
      readonly notes: readonly LogNote[];
    };

/** Decides what the process does. */
export function loadConfig(sources: LoadSources): LoadOutcome {
  const line = parseCommandLine(sources.args.slice(1));
  switch (line.kind) {
    case 'help':
      return exit(0, flagsUsage(), `${SHORT_USAGE}\n`);
    case 'error':
      return exit(2, '', `${shorten(line.message)}\n${SHORT_USAGE}\n`);
    case 'flags':
      return loadFlags(sources, line);
  }
}

type Flags = Extract<CommandLine, { kind: 'flags' }>;

function loadFlags(sources: LoadSources, line: Flags): LoadOutcome {
  if (line.values.get('version') === true && line.rest.length === 0) {
    return exit(0, sources.versionText, '');
  }
  const notes: LogNote[] = [];
  try {
    return { kind: 'run', ...readConfig(sources, line, notes), notes };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    if (notes.at(-1)?.level !== 'fatal') {
      notes.push({
        level: 'warn',
        message: 'failed to verify flags',
        fields: { error: shorten(error.message) },
      });
    }
    return { kind: 'exit', exitCode: 1, stdout: '', stderr: '', notes };
  }
}

function readConfig(sources: LoadSources, line: Flags, notes: LogNote[]): Built {
  const running = infoNote('Running: ', { args: shownArguments(sources.args).map(shorten) });
  const extra = line.rest[0];
  if (extra !== undefined) {
    notes.push(running);
    const hint = commandHint(extra, PROXY_COMMANDS);
    throw new ConfigError(`${JSON.stringify(extra)} is not a valid flag${hint}`);
  }
  const onLine = line.values.get('config-file');
  const path = typeof onLine === 'string' && onLine !== '' ? onLine : configFileOf(sources);
  // Read beside a configuration file too: ignoring it would leave the cluster open.
  const bitnami = readBitnamiSettings(sources.environment);
  const variables = variablesOf(sources.environment);
  const context = { fromFile: path !== '', defaultHost: sources.defaultHost(), bitnami };
  if (path !== '') {
    notes.push(running);
    const file = parseConfigFile(sources.readFile(path));
    const message =
      'loaded server configuration, other configuration command line flags and environment variables will be ignored if provided';
    notes.push(infoNote(message, { path }), ...file.notes);
    const flags = [...line.values].map(
      ([name, value]): IgnoredSetting => ({
        written: `--${name}`,
        text: String(value),
        reason: 'replaced',
      }),
    );
    return buildGiven(
      { ...file, ignored: [...file.ignored, ...flags, ...variables] },
      context,
      notes,
    );
  }
  const environment = readEnvironment(sources.environment, line.values);
  notes.push(...environment.notes);
  if (environment.error !== undefined) throw environment.error;
  notes.push(running);
  const given: GivenSettings = {
    values: new Map([...environment.values, ...line.values]),
    empty: new Set([...environment.empty, ...line.empty]),
    unitless: new Set(),
    ignored: variables.filter(({ reason }) => reason === 'unknown'),
    show: (name) => (line.values.has(name) ? `--${name}` : environmentName(name)),
  };
  return buildGiven(given, context, notes);
}

interface Built {
  readonly config: ServerConfig;
  readonly settings: LoadedSettings;
}

interface BuildContext {
  readonly fromFile: boolean;
  readonly defaultHost: string | undefined;
  readonly bitnami?: BitnamiSettings;
}

/** Throws ConfigError. */
export function buildGiven(given: GivenSettings, context: BuildContext, notes: LogNote[]): Built {
  const { fromFile, defaultHost, bitnami } = context;
  const translated = translateOldFlags(given.values, given.show, notes);
  checkSlips(given, notes);
  const values = new FlagValues(translated);
  const config = buildConfig({ values, fromFile, defaultHost, notes }, bitnami);
  refuseLostProtections(config, values, given);
  noteArchiveSlips(config, given, notes);
  const sourceOf = (name: string): string => {
    if (!values.isGiven(name)) return 'default';
    if (fromFile) return 'file';
    const written = given.values.has(name) ? name : oldNameOf(name, given.values);
    return given.show(written).startsWith('--') ? 'flag' : 'variable';
  };
  return { config, settings: { values, sourceOf } };
}

function configFileOf(sources: LoadSources): string {
  const path = sources.environment['ETCD_CONFIG_FILE'] ?? '';
  const problem = pastedValueProblem(path, true);
  if (problem !== undefined) throw new ConfigError(`ETCD_CONFIG_FILE ${problem}`);
  return path;
}

function exit(exitCode: number, stdout: string, stderr: string): LoadOutcome {
  return { kind: 'exit', exitCode, stdout, stderr, notes: [] };
}
