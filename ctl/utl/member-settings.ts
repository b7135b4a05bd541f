// Loads a member's settings for a check, from the same file, flags and variables as its start.
import type { Invocation } from '../../lib/command-line/command.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import type { LogNote } from '../../server/config/config-error.ts';
import type { LoadOutcome } from '../../server/config/config-load.ts';
import type { Finding } from './dry-run.ts';

export const CONFIG_FILE_FLAG: FlagSpec = {
  name: 'config-file',
  kind: 'text',
  initial: '',
  usage: 'configuration file of the member',
};

export interface LoadedMember {
  /** Undefined if the settings are refused. */
  readonly loaded: Extract<LoadOutcome, { kind: 'run' }> | undefined;
  readonly findings: readonly Finding[];
}

export async function loadMember({ flags, args }: Invocation): Promise<LoadedMember> {
  const file = flags.text(CONFIG_FILE_FLAG.name);
  // A whole command line may be pasted, with the program in front.
  const given =
    /(?:^|\/)etcd$/.test(args[0] ?? '') && !args[0]?.startsWith('-') ? args.slice(1) : args;
  const { loadProcessConfig } = await import('../../server/cli/process-config.ts');
  const outcome = loadProcessConfig([...(file ? [`--config-file=${file}`] : []), ...given]);
  const findings = outcome.notes.flatMap(findingsOf);
  if (outcome.kind === 'run') return { loaded: outcome, findings };
  if (findings.some(({ kind }) => kind === 'refused')) return { loaded: undefined, findings };
  const [line = ''] = outcome.stderr.split('\nUsage:');
  const text = line || 'these flags start no member';
  return { loaded: undefined, findings: [...findings, { kind: 'refused', text }] };
}

function findingsOf({ level, message, fields }: LogNote): readonly Finding[] {
  if (level === 'info') return [];
  const { error, 'flag-name': _flag, setting: _setting, ...rest } = fields;
  if (typeof error === 'string') return [{ kind: 'refused', text: error }];
  const details = Object.keys(rest).length === 0 ? '' : ` ${JSON.stringify(rest)}`;
  return [{ kind: level === 'fatal' ? 'refused' : 'warning', text: `${message}${details}` }];
}
