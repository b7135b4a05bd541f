// `etcdutl check`: reports what a start with a member's present settings would change or refuse.
import { shorten } from '../../lib/base/message-of.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import { textFlag } from '../flag-specs.ts';
import { loadMember, SETTINGS_FLAGS } from './member-settings.ts';

export const checkCommand: Command = {
  use: 'check [--config-file {file}] [--environment-file {file}] [--data-dir {data dir}] [-- {flags of the member}]',
  short: "Reports what starting on an etcd member's settings and data would change or refuse",
  flags: [
    ...SETTINGS_FLAGS,
    textFlag('data-dir', 'data directory of the member (default: as its settings say)'),
  ],
  run: check,
};

async function check(invocation: Invocation): Promise<void> {
  const dataDir = invocation.flags.text('data-dir');
  const { loaded, findings: ofSettings } = await loadMember(invocation);
  // With --data-dir the default is not used.
  const findings = ofSettings.filter(({ text }) => !(dataDir && text.startsWith("'data-dir' was")));
  if (loaded !== undefined) {
    const { dryRun } = await import('./dry-run.ts');
    const { inspectArchiveFolder, inspectBitnamiSettings } = await import('./check-stored.ts');
    const config = { ...loaded.config, ...(dataDir && { dataDir }) };
    findings.push(...(await dryRun(config)));
    findings.push(...(await inspectBitnamiSettings(config, findings)));
    findings.push(...(await inspectArchiveFolder(config)));
  }
  for (const { kind, text } of findings) writeOut(`${kind}: ${shorten(text)}\n`);
  const isRefused = findings.some(({ kind }) => kind === 'refused');
  writeOut(`The member would ${isRefused ? 'not ' : ''}start. Nothing was changed.\n`);
  if (isRefused) throw new SilentExit(Exit.error);
}
