// `etcdutl check`: reports what a start with a member's present settings would change or refuse.
import { shorten } from '../../lib/base/message-of.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { LogNote } from '../../server/config/config-error.ts';
import type { Finding } from '../../server/member/boot/dry-run.ts';

/** The flags of the command itself, which are a member's too. */
const OWN = ['config-file', 'data-dir'] as const;

export const checkCommand: Command = {
  use: 'check [--config-file {file}] [--data-dir {data dir}] [-- {flags of the member}]',
  short: "Reports what starting on an etcd member's settings and data would change or refuse",
  flags: [
    { name: 'config-file', kind: 'text', initial: '', usage: 'configuration file of the member' },
    {
      name: 'data-dir',
      kind: 'text',
      initial: '',
      usage: 'data directory of the member (default: as its settings say)',
    },
  ],
  run: check,
};

async function check({ flags, args }: Invocation): Promise<void> {
  const [file, dataDir] = OWN.map((name) => flags.text(name));
  // A whole command line may be pasted, with the program in front.
  const given =
    /(?:^|\/)etcd$/.test(args[0] ?? '') && !args[0]?.startsWith('-') ? args.slice(1) : args;
  const findings = await findAll(
    [...(file ? [`--config-file=${file}`] : []), ...given],
    dataDir ?? '',
  );
  for (const { kind, text } of findings) writeOut(`${kind}: ${shorten(text)}\n`);
  const isRefused = findings.some(({ kind }) => kind === 'refused');
  writeOut(`The member would ${isRefused ? 'not ' : ''}start. Nothing was changed.\n`);
  if (isRefused) throw new SilentExit(Exit.error);
}

async function findAll(args: readonly string[], dataDir: string): Promise<readonly Finding[]> {
  const { loadProcessConfig } = await import('../../server/cli/process-config.ts');
  const outcome = loadProcessConfig(args);
  const settings = outcome.notes
    // With --data-dir the default is not used.
    .filter(({ message }) => dataDir === '' || !message.startsWith("'data-dir' was empty"))
    .flatMap(findingsOf);
  if (outcome.kind === 'exit') {
    const [line = ''] = outcome.stderr.split('\nUsage:');
    if (settings.some(({ kind }) => kind === 'refused')) return settings;
    return [...settings, { kind: 'refused', text: line || 'these flags start no member' }];
  }
  const { dryRun } = await import('../../server/member/boot/dry-run.ts');
  const config = dataDir === '' ? outcome.config : { ...outcome.config, dataDir };
  return [...settings, ...(await dryRun(config))];
}

function findingsOf({ level, message, fields }: LogNote): readonly Finding[] {
  if (level === 'info') return [];
  const { error, 'flag-name': _, ...rest } = fields;
  if (typeof error === 'string') return [{ kind: 'refused', text: error }];
  const details = Object.keys(rest).length === 0 ? '' : ` ${JSON.stringify(rest)}`;
  return [{ kind: level === 'fatal' ? 'refused' : 'warning', text: `${message}${details}` }];
}
