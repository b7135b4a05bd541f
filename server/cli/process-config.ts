// Loads a member's configuration as this process sees it: its environment, files and address.
import { messageOf } from '../../lib/base/message-of.ts';
import { readTextFile } from '../../lib/process/text-file.ts';
import { ConfigError } from '../config/config-error.ts';
import { type LoadOutcome, loadConfig } from '../config/config-load.ts';
import { CONFIG_FILE_BYTES_MAX } from '../config/limits.ts';
import { versionText } from '../config/usage.ts';
import { findDefaultHost } from './default-host.ts';

/** `args`: the flags, without the name of the program. */
export function loadProcessConfig(
  args: readonly string[],
  environment: NodeJS.ProcessEnv = process.env,
): LoadOutcome {
  return loadConfig({
    args: ['etcd', ...args],
    environment,
    versionText: versionText(process.platform, process.arch, process.versions.node),
    readFile: readConfigFile,
    defaultHost: findDefaultHost,
  });
}

/** Throws ConfigError. */
function readConfigFile(path: string): string {
  try {
    return readTextFile(path, CONFIG_FILE_BYTES_MAX);
  } catch (cause) {
    throw new ConfigError(messageOf(cause), { cause });
  }
}
