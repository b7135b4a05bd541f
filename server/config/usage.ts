// The output of --help and --version. As in etcd, a bad flag prints the short usage to stderr, and
// only --help prints the flag list to stdout.
import { RELEASE } from '../../lib/base/release.ts';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { featureGateUsage } from './feature-gates.ts';
import { FLAG_GROUPS, type FlagRow } from './flag-table.ts';

/** What the command does, printed to stderr with --help and after a bad flag. */
export const SHORT_USAGE = `Usage:

  etcd [flags]
    Start a member.

  etcd --version
    Print the version.

  etcd -h | --help
    Print all flags.

  etcd gateway --help
    Print the usage of the TCP gateway.

  etcd grpc-proxy --help
    Print the usage of the gRPC proxy.

  etcd --config-file <file>
    Start a member from a YAML or JSON configuration file. Other flags and variables are ignored. Durations
    in the file need a unit, as in "10m"; a number counts nanoseconds.
`;

/** All flags with their defaults, by group. */
export function flagsUsage(): string {
  let text = '';
  for (const group of FLAG_GROUPS) {
    text += `\n${group.title}:\n`;
    for (const row of group.rows) text += rowUsage(row);
  }
  return `${text}\nUnsafe flags can break the guarantees of the consensus protocol. Use with caution.\n`;
}

/** The lines of one flag. */
export function rowUsage([name, kind, defaultText, usage, options = {}]: FlagRow): string {
  if (options.hidden === true) return '';
  let text = `  --${name} '${defaultText}'\n    ${usage}\n`;
  if (kind === 'features') {
    for (const line of featureGateUsage()) text += `    ${line}\n`;
  }
  return text;
}

/**
 * The four lines of etcd --version, plus our own version. Tools parse the first and expect the
 * others to exist. "Go Version" shows the Node version.
 */
export function versionText(platform: string, architecture: string, nodeVersion: string): string {
  const goArchitecture = architecture === 'x64' ? 'amd64' : architecture;
  return [
    `etcd Version: ${SERVER_VERSION}`,
    'Git SHA: etcd-ts',
    `Go Version: node${nodeVersion}`,
    `Go OS/Arch: ${platform}/${goArchitecture}`,
    `etcd-ts Version: ${RELEASE}`,
    '',
  ].join('\n');
}
