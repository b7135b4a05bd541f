// Loads a member's settings for a check, from the same file, flags and variables as its start.

import { statSync } from 'node:fs';
import type { Invocation } from '../../lib/command-line/command.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { readNamedFile } from '../../lib/process/files.ts';
import type { LogNote } from '../../server/config/config-error.ts';
import type { LoadOutcome } from '../../server/config/config-load.ts';
import { CONFIG_FILE_BYTES_MAX } from '../../server/config/limits.ts';
import { textFlag } from '../flag-specs.ts';
import type { Finding } from './dry-run.ts';
import { parseEnvironmentFile } from './environment-file.ts';

// Node.js takes --env-file for itself, wherever it stands.
export const SETTINGS_FLAGS: readonly FlagSpec[] = [
  textFlag('config-file', 'configuration file of the member'),
  textFlag(
    'environment-file',
    "the member's variables, as in /etc/default/etcd, in place of this shell's",
  ),
];

export interface LoadedMember {
  /** Undefined if the settings are refused. */
  readonly loaded: Extract<LoadOutcome, { kind: 'run' }> | undefined;
  readonly findings: readonly Finding[];
}

export async function loadMember({ flags, args }: Invocation): Promise<LoadedMember> {
  const file = flags.text('config-file');
  // A whole command line may be pasted, with the program in front.
  const given =
    /(?:^|\/)etcd$/.test(args[0] ?? '') && !args[0]?.startsWith('-') ? args.slice(1) : args;
  const { loadProcessConfig } = await import('../../server/cli/process-config.ts');
  const { variables, findings } = readEnvironment(flags.text('environment-file'));
  const outcome = loadProcessConfig(
    [...(file ? [`--config-file=${file}`] : []), ...given],
    variables,
  );
  findings.push(...outcome.notes.flatMap(findingsOf));
  if (outcome.kind === 'run') return { loaded: outcome, findings };
  const mistaken = [file, ...given].find(hasVariables);
  if (mistaken !== undefined) {
    const text = `${mistaken} is a file of variables: pass it with --environment-file`;
    return { loaded: undefined, findings: [{ kind: 'refused', text }] };
  }
  if (findings.some(({ kind }) => kind === 'refused')) return { loaded: undefined, findings };
  const [line = ''] = outcome.stderr.split('\nUsage:');
  const text = line || 'these flags start no member';
  return { loaded: undefined, findings: [...findings, { kind: 'refused', text }] };
}

function readEnvironment(path: string): { variables: NodeJS.ProcessEnv; findings: Finding[] } {
  if (path === '') return { variables: process.env, findings: [] };
  const { variables, ignoredLines } = parseEnvironmentFile(readSmallFile(path));
  const findings = ignoredLines.map((line): Finding => {
    const text = `systemd ignores line ${line} of ${path}: write NAME=value, without "export"`;
    return { kind: 'warning', text };
  });
  return { variables, findings };
}

function hasVariables(path: string): boolean {
  try {
    return statSync(path).isFile() && /^(?:export )?ETCD_\w+=/m.test(readSmallFile(path));
  } catch {
    return false;
  }
}

/** A byte order mark stays, because systemd does not skip it either. */
function readSmallFile(path: string): string {
  return readNamedFile(path, CONFIG_FILE_BYTES_MAX).toString();
}

function findingsOf({ level, message, fields, isAdvice = false }: LogNote): readonly Finding[] {
  if (level === 'info') return [];
  const { error, 'flag-name': _flag, setting: _setting, ...rest } = fields;
  if (typeof error === 'string') return [{ kind: 'refused', text: error }];
  const details = Object.keys(rest).length === 0 ? '' : ` ${JSON.stringify(rest)}`;
  return [
    { kind: level === 'fatal' ? 'refused' : 'warning', text: `${message}${details}`, isAdvice },
  ];
}
