// Computes the candidates for shell completion. Uses the protocol of Go's cobra, so that a
// completion script from etcd's etcdctl works with this one.
import { type Command, findCommand, inheritedFlags, nameOf, ownFlags } from './command.ts';

/** The first argument that asks for completions. */
export const COMPLETE = '__complete';

/** Cobra's directives: what else the shell may offer. */
export const FILES_TOO = 0;
const NO_FILES = 4;

/** One line for each completion of the last word, followed by a directive. */
export function completions(program: Command, words: readonly string[]): string {
  const current = words.at(-1) ?? '';
  const { path, command } = findCommand(program, words.slice(0, -1));
  const children = command.commands ?? [];
  const isFlag = current.startsWith('-');
  const known = isFlag
    ? [...ownFlags(path), ...inheritedFlags(path)].map(({ name, usage }) => [`--${name}`, usage])
    : children.map((child) => [nameOf(child), child.short]);
  const fitting = known.filter(([name]) => name?.startsWith(current));
  const lines = fitting.map((pair) => `${pair.join('\t')}\n`);
  return `${lines.join('')}:${isFlag || children.length > 0 ? NO_FILES : FILES_TOO}\n`;
}
