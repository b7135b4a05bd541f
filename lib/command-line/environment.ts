// Flags from the environment: --dial-timeout is ETCDCTL_DIAL_TIMEOUT. A flag that is also on the
// command line is a conflict, and other variables with the prefix are logged. etcd:
// pkg/flags/flag.go; the lines are its logger's.

import { variableOf } from '../base/flag-variable.ts';
import { variableFields } from '../base/nearest-word.ts';
import { markedVariable } from '../base/pasted.ts';
import { Exit, SilentExit } from './exit-error.ts';
import { FlagError, type FlagSet, PastedError } from './flag-set.ts';
import { logLine } from './log-line.ts';

/** Throws SilentExit for a conflict. Invalid values are ignored, as in etcdctl. */
export function setFromEnvironment(
  flags: FlagSet,
  options: {
    readonly prefix: string;
    readonly names: readonly string[];
    readonly environment: Readonly<Record<string, string | undefined>>;
    /** Variables that belong to the command itself. */
    readonly known: readonly string[];
  },
): void {
  const { prefix, names, environment, known } = options;
  const marked = markedVariable(Object.keys(environment), `${prefix}_`);
  if (marked !== undefined) throw new PastedError(marked);
  const byVariable = new Map(names.map((name) => [variableOf(prefix, name), name]));
  for (const [variable, value] of Object.entries(environment)) {
    if (value === undefined || value === '' || !variable.startsWith(`${prefix}_`)) continue;
    const name = byVariable.get(variable);
    if (name === undefined) {
      if (known.includes(variable)) continue;
      const fields = variableFields(variable, byVariable.keys());
      logLine('warn', 'unrecognized environment variable', fields);
    } else if (flags.changed(name)) {
      logLine(
        'fatal',
        'conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))',
        { 'environment-variable': variable },
      );
      throw new SilentExit(Exit.error);
    }
  }
  // Check all conflicts before setting any flag, since setting one marks it as changed.
  for (const [variable, name] of byVariable) setQuietly(flags, name, environment[variable]);
}

function setQuietly(flags: FlagSet, name: string, value: string | undefined): void {
  if (value === undefined || value === '') return;
  try {
    flags.set(name, value);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
  }
}
