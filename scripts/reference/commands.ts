// The reference pages of flags and commands.

import { type Command, nameOf } from '../../lib/command-line/command.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { USAGE } from '../../operator/cli/flags.ts';
import { featureGateUsage } from '../../server/config/feature-gates.ts';
import { FLAG_GROUPS, type FlagRow } from '../../server/config/flag-table.ts';
import { defaultOf, entry, page, plain } from './markdown.ts';

export function serverFlagsPage(): string {
  const introduction = [
    'Each flag has a variable: `--data-dir` is `ETCD_DATA_DIR`. Set one or the other. `--config-file` replaces both, and has the',
    "flags' names as keys unless another key is given below. The `--experimental-*` names of etcd 3.5 and 3.6 are [accepted too](../migrate.md#what-carries-over).",
  ];
  const groups = FLAG_GROUPS.flatMap(({ title, rows }) => {
    const shown = rows.filter(([, , , , options]) => options?.hidden !== true);
    return shown.length === 0 ? [] : ['', `## ${title}`, '', ...shown.map(serverFlag)];
  });
  const gates = ['', '## Values of --feature-gates', '', '```text', ...featureGateUsage(), '```'];
  return page('Flags of a member', introduction.join('\n'), [...groups, ...gates]);
}

function serverFlag([name, kind, initial, usage, options = {}]: FlagRow): string {
  const { fileKey, choices, ignored } = options;
  const facts = [
    choices === undefined
      ? kind
      : choices
          .filter((choice) => choice !== '')
          .map((choice) => `\`${choice}\``)
          .join(' or '),
    defaultOf(initial),
    fileKey === undefined ? '' : fileKey === '' ? 'not in a file' : `key \`${fileKey}\``,
    ignored === undefined ? '' : 'has no effect',
  ];
  return entry(`--${name}`, facts, usage);
}

export function operatorFlagsPage(): string {
  const introduction = 'Variables are named in parentheses.';
  return page('Flags of the operator', introduction, ['', '```text', USAGE.trimEnd(), '```']);
}

export function programPage(program: Command): string {
  const name = nameOf(program);
  const commands = (program.commands ?? []).flatMap((command) => commandLines(command, name));
  const shared = ['', '## Flags of all commands', '', ...(program.sharedFlags ?? []).map(flagLine)];
  return page(name, plain(program.short), [...shared, ...commands]);
}

function commandLines(command: Command, parent: string): string[] {
  const name = `${parent} ${nameOf(command)}`;
  const flags = [...(command.flags ?? []), ...(command.sharedFlags ?? [])].map(flagLine);
  const usage = command.run === undefined ? '' : `\`${parent} ${command.use}\`: `;
  return [
    ...['', `${parent.includes(' ') ? '###' : '##'} ${name}`, '', usage + plain(command.short)],
    ...(command.long === undefined ? [] : ['', '```text', command.long.trimEnd(), '```']),
    ...(flags.length === 0 ? [] : ['', ...flags]),
    ...(command.commands ?? []).flatMap((inner) => commandLines(inner, name)),
  ];
}

function flagLine({ name, short, kind, initial, usage }: FlagSpec): string {
  const facts = [short === undefined ? '' : `\`-${short}\``, kind, defaultOf(initial)];
  return entry(`--${name}`, facts, usage);
}
