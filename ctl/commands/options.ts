// Implements `etcdctl options`.

import type { Command } from '../../lib/command-line/command.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { flagLines } from '../../lib/command-line/usage.ts';
import { writeOut } from '../../lib/process/output.ts';
import { GLOBAL_FLAGS } from '../global-flags.ts';

export const optionsCommand: Command = {
  use: 'options',
  short: 'Lists the global flags',
  group: Group.utility,
  run: () => {
    writeOut(`The following options can be passed to any command:\n\n${flagLines(GLOBAL_FLAGS)}`);
    return Promise.resolve();
  },
};
