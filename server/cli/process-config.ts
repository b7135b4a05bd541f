// Loads a member's configuration as this process sees it: its environment, files and address.
import { closeSync, fstatSync, openSync } from 'node:fs';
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
    const fd = openSync(path, 'r');
    try {
      const { size } = fstatSync(fd);
      if (size > CONFIG_FILE_BYTES_MAX) {
        throw new ConfigError(`${path} has ${size} bytes, more than ${CONFIG_FILE_BYTES_MAX}`);
      }
      return readTextFile(path, fd);
    } finally {
      closeSync(fd);
    }
  } catch (cause) {
    if (cause instanceof ConfigError) throw cause;
    throw new ConfigError(messageOf(cause), { cause });
  }
}
