// `etcdutl check-config`: prints a member's settings as it would use them, and fails on anything
// that its start would refuse or warn of. It does not look at the data directory.
import { shorten } from '../../lib/base/message-of.ts';
import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { EffectiveSetting } from '../../server/cli/effective-settings.ts';
import { CONFIG_FILE_FLAG, loadMember } from './member-settings.ts';

export const checkConfigCommand: Command = {
  use: 'check-config [--config-file {file}] [-- {flags of the member}]',
  short: "Prints a member's settings with their sources, and fails on any warning",
  flags: [CONFIG_FILE_FLAG],
  run: checkConfig,
};

async function checkConfig(invocation: Invocation): Promise<void> {
  const { loaded, findings } = await loadMember(invocation);
  const problems = [...findings];
  if (loaded !== undefined) {
    const { effectiveSettings } = await import('../../server/cli/effective-settings.ts');
    const { inspectFiles } = await import('./dry-run.ts');
    printSettings(effectiveSettings(loaded.config, loaded.settings));
    problems.push(...(await inspectFiles(loaded.config)));
  }
  for (const { kind, text } of problems) writeOut(`${kind}: ${escapeControls(shorten(text))}\n`);
  if (problems.length > 0) throw new SilentExit(Exit.error);
  writeOut('The configuration is valid.\n');
}

function printSettings(settings: readonly EffectiveSetting[]): void {
  const widthOf = (part: 'name' | 'source'): number =>
    Math.max(...settings.map((setting) => setting[part].length));
  const [nameWidth, sourceWidth] = [widthOf('name'), widthOf('source')];
  for (const { name, source, value } of settings) {
    const line = `${name.padEnd(nameWidth)}  ${source.padEnd(sourceWidth)}  ${shorten(value)}`;
    writeOut(`${escapeControls(line).trimEnd()}\n`);
  }
}
