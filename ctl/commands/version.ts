// The `version` command, shared by the tools.
import { API_VERSION } from '../../client/api-version.ts';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';

export function versionCommand(program: string): Command {
  return {
    use: 'version',
    short: `Shows the version of ${program}`,
    group: Group.utility,
    run: () => {
      writeOut(`${program} version: ${SERVER_VERSION}\nAPI version: ${API_VERSION}\n`);
      return Promise.resolve();
    },
  };
}
