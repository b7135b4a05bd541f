// Wraps a plugin command with a connection to the API server, which is closed at the end.
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { Workplace } from './command-context.ts';

type Work = (workplace: Workplace, invocation: Invocation) => Promise<void>;

interface About extends Omit<Command, 'run'> {
  readonly argsMax: number;
  /** Other commands begin by naming their context and namespace. */
  readonly isReading?: boolean;
}

export function command(about: About, work: Work): Command {
  const { argsMax, isReading = false, ...rest } = about;
  return {
    ...rest,
    run: async (invocation) => {
      if (invocation.args.length > argsMax) throw badArgs(`usage: kubectl etcd-ts ${about.use}`);
      using workplace = new Workplace(invocation.flags);
      if (!isReading) workplace.announce();
      await work(workplace, invocation);
    },
  };
}
