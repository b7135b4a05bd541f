// Implements `kubectl etcd-ts completion`. kubectl completes the arguments of a plugin by asking a
// program of a certain name, which npm installs beside the plugin.
import type { Command } from '../../lib/command-line/command.ts';
import { writeOut } from '../../lib/process/output.ts';

const SCRIPT = `#!/bin/sh
# Save it on your PATH as kubectl_complete-etcd_ts, and make it executable.
exec kubectl etcd-ts __complete "$@"
`;

export const completionCommand: Command = {
  use: 'completion',
  short: 'Prints the program that kubectl asks for completions',
  long: 'Only needed where the plugin was not installed by npm: kubectl etcd-ts completion > ~/bin/kubectl_complete-etcd_ts',
  run: () => {
    writeOut(SCRIPT);
    return Promise.resolve();
  },
};
