// Validation rules for options.extraArgs. Flags must exist in the running etcd version, have
// parsable values, and not override settings that the operator relies on. An unknown flag makes a
// member exit at startup.
import { GATE_FLAGS, GRADUATED_FLAGS } from '../../lib/base/experimental-flags.ts';
import type { EtcdClusterSpec } from './etcd-cluster.ts';
import { ETCD_FLAGS } from './gen/etcd-flags.ts';
import { OPTION_FLAGS } from './option-flags.ts';
import type { Rule } from './rule.ts';
import { parseVersion } from './versions.ts';

/** Flags the operator sets itself, and ones that would undo what it guarantees. */
export const DENIED_FLAGS: readonly string[] = [
  'name',
  'data-dir',
  'wal-dir',
  'config-file',
  'force-new-cluster',
  'unsafe-no-fsync',
  'strict-reconfig-check',
  'listen-client-urls',
  'listen-client-http-urls',
  'listen-peer-urls',
  'listen-metrics-urls',
  'advertise-client-urls',
  'initial-advertise-peer-urls',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'version',
];

/** Switches that an earlier release had. Stored clusters may name them; members do not get them. */
export const RETIRED_FLAGS: readonly string[] = [
  'archive-require-encryption',
  'auth-end-revoked-streams',
  'redirect-watches-when-cut-off',
];

/** All certificate flags, and other ways to find a cluster: discovery and the proxy of 3.5. */
const DENIED_PATTERN = '-(file|auto-tls|client-cert-auth|cert-auth)(=|$)|^--(discovery|proxy)';

/** Flags that have a field in options, whose validation an argument would bypass. */
const OPTION_PATTERN = `^--(${OPTION_FLAGS.map(({ flag }) => flag).join('|')})(=|$)`;
const optionText = OPTION_FLAGS.map(({ field, flag }) => `${field} (--${flag})`).join(', ');

/**
 * Flags of 3.5 and 3.6 that 3.7 lacks, excluding denied ones. etcd: server/embed/config.go of each.
 */
const UNTIL_3_6: readonly string[] = [
  ...GRADUATED_FLAGS.map((name) => `experimental-${name}`),
  ...GATE_FLAGS.keys(),
].sort();

/** Flags that came with 3.6. */
const SINCE_3_6: readonly string[] = [
  ...GRADUATED_FLAGS,
  'feature-gates',
  'log-format',
  'max-learners',
].sort();

const FORM_PATTERN = '^--[a-z][a-z0-9-]*(=.*)?$';
const KNOWN_PATTERN = knownPattern();
const SINCE_PATTERN = `^--(${SINCE_3_6.join('|')})(=|$)`;

/** Accepts Go's syntax: numbers in any base, and durations with several units. */
function knownPattern(): string {
  const isJudged = (name: string): boolean =>
    DENIED_FLAGS.includes(name) ||
    isOption(`--${name}`) ||
    new RegExp(DENIED_PATTERN).test(`--${name}`);
  const names = (shape: string): string =>
    ETCD_FLAGS.filter(([name, its]) => its === shape && !isJudged(name))
      .map(([name]) => name)
      .join('|');
  const values = [
    `(${[names('bool'), ...RETIRED_FLAGS].join('|')})(=([01tTfF]|true|false|TRUE|FALSE|True|False))?`,
    `(${names('number')})=[-+]?[0-9][0-9a-zA-Z_]*`,
    `(${names('duration')})=[-+]?(0|([0-9]+([.][0-9]*)?(ns|us|ms|s|m|h))+)`,
    `(${names('text')})=.*`,
    'experimental-.*',
  ];
  return `^--(${values.join('|')})$`;
}

const deniedCel = `[${DENIED_FLAGS.map((flag) => `'--${flag}'`).join(', ')}]`;
const untilCel = `[${UNTIL_3_6.map((flag) => `'--${flag}'`).join(', ')}]`;
const minorCel = "int(self.version.split('.')[1])";
/** With a custom tag or digest, the running version may differ from spec.version. */
const hasOwnImageCel = '(has(self.image) && (has(self.image.tag) || has(self.image.digest)))';
const isBeforeCel = (minor: number): string =>
  `(${hasOwnImageCel} || (self.version.startsWith('3.') && ${minorCel} < ${minor}))`;
const isSinceCel = (minor: number): string =>
  `(${hasOwnImageCel} || !self.version.startsWith('3.') || ${minorCel} >= ${minor})`;

/** A rule that every argument must satisfy. The CEL expression refers to it as `arg`. */
function eachArg(
  cel: string,
  isGood: (arg: string, minor: number | undefined) => boolean,
): Pick<Rule, 'scope' | 'path' | 'cel' | 'holds'> {
  return {
    scope: 'spec',
    path: 'spec.options.extraArgs',
    cel: `!has(self.options) || !has(self.options.extraArgs) || self.options.extraArgs.all(arg, ${cel})`,
    holds: ({ spec }) => (spec.options?.extraArgs ?? []).every((arg) => isGood(arg, minorOf(spec))),
  };
}

/** The minor version of etcd 3; later majors count as newest. Undefined for a custom image. */
function minorOf({ version, image }: EtcdClusterSpec): number | undefined {
  if (image?.tag !== undefined || image?.digest !== undefined) return undefined;
  const { major, minor } = parseVersion(version ?? '') ?? { major: 3, minor: 7 };
  return major > 3 ? Number.MAX_SAFE_INTEGER : minor;
}

export const EXTRA_ARGS_RULES: readonly Rule[] = [
  {
    ...eachArg(
      `arg.matches('${FORM_PATTERN}') && !(arg.split('=')[0] in ${deniedCel}) && !arg.matches('${DENIED_PATTERN}')`,
      (arg) => new RegExp(FORM_PATTERN).test(arg) && !isDenied(arg),
    ),
    message:
      'extraArgs are flags in the form --name=value, and none that the operator sets or whose effect it must be sure of (names, URLs, initial cluster, discovery, proxy, data directory, certificates, force-new-cluster, unsafe-no-fsync, strict-reconfig-check)',
  },
  {
    ...eachArg(`!arg.matches('${OPTION_PATTERN}')`, (arg) => !isOption(arg)),
    message: `extraArgs do not repeat what has a field of its own in options: use ${optionText}`,
  },
  {
    ...eachArg(
      `!arg.matches('${FORM_PATTERN}') || arg.split('=')[0] in ${deniedCel} || arg.matches('${DENIED_PATTERN}') || arg.matches('${OPTION_PATTERN}') || arg.matches('${KNOWN_PATTERN}')`,
      (arg) =>
        !new RegExp(FORM_PATTERN).test(arg) ||
        isDenied(arg) ||
        isOption(arg) ||
        new RegExp(KNOWN_PATTERN).test(arg),
    ),
    message:
      'extraArgs has a flag that etcd does not have, or a value that it cannot read: see etcd --help',
  },
  {
    ...eachArg(
      `!arg.startsWith('--experimental-') || (${isBeforeCel(7)} && arg.split('=')[0] in ${untilCel})`,
      (arg, minor) =>
        !arg.startsWith('--experimental-') || ((minor ?? 0) < 7 && UNTIL_3_6.includes(nameOf(arg))),
    ),
    message:
      'extraArgs has an experimental flag that this version of etcd does not have: 3.6 has most of them without "experimental-", and 3.7 has no other',
  },
  {
    ...eachArg(
      `${isSinceCel(6)} || !arg.matches('${SINCE_PATTERN}')`,
      (arg, minor) => (minor ?? 6) >= 6 || !new RegExp(SINCE_PATTERN).test(arg),
    ),
    message: 'extraArgs has a flag that came with etcd 3.6, and version is older',
  },
];

function nameOf(arg: string): string {
  return arg.slice(2).split('=')[0] ?? '';
}

function isDenied(arg: string): boolean {
  return DENIED_FLAGS.includes(nameOf(arg)) || new RegExp(DENIED_PATTERN).test(arg);
}

function isOption(arg: string): boolean {
  return new RegExp(OPTION_PATTERN).test(arg);
}
