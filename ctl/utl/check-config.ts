// `etcdutl check-config`: prints a member's settings as it would use them, and fails on anything
// that its start would refuse or warn of. It reads the data directory only for settings that
// depend on it, and never the archive.
import { shorten } from '../../lib/base/message-of.ts';
import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { EffectiveSetting } from '../../server/cli/effective-settings.ts';
import { boolFlag } from '../flag-specs.ts';
import { loadMember, SETTINGS_FLAGS } from './member-settings.ts';

export const checkConfigCommand: Command = {
  use: 'check-config [--config-file {file}] [--environment-file {file}] [--all] [-- {flags of the member}]',
  short: "Prints a member's settings with their sources, and fails on mistakes",
  flags: [...SETTINGS_FLAGS, boolFlag('all', 'also print the settings that are not set')],
  run: checkConfig,
};

async function checkConfig(invocation: Invocation): Promise<void> {
  const { loaded, findings } = await loadMember(invocation);
  const problems = [...findings];
  if (loaded !== undefined) {
    const { effectiveSettings } = await import('../../server/cli/effective-settings.ts');
    const { inspectSettings } = await import('./dry-run.ts');
    const { inspectBitnamiSettings } = await import('./check-stored.ts');
    const settings = effectiveSettings(loaded.config, loaded.settings);
    const isSet = ({ name }: EffectiveSetting): boolean => loaded.settings.values.isGiven(name);
    printSettings(invocation.flags.bool('all') ? settings : settings.filter(isSet));
    problems.push(...(await inspectSettings(loaded.config)));
    problems.push(...(await inspectBitnamiSettings(loaded.config, problems)));
  }
  // The files of all members are often checked on one machine.
  const foreign = problems.find(({ text }) => text.endsWith('cannot assign requested address'));
  for (const problem of problems) {
    const kind = problem === foreign ? 'refused on this machine' : problem.kind;
    writeOut(`${kind}: ${escapeControls(shorten(problem.text))}\n`);
  }
  if (problems.some((problem) => problem !== foreign && !problem.isAdvice))
    throw new SilentExit(Exit.error);
  writeOut(`The configuration is valid${foreign ? ' only on a machine with that address' : ''}.\n`);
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
