// Refuses a configuration that asks for a protection in a way that has no effect: a misspelt name,
// a key in the wrong section, a variable beside a configuration file, an empty value. It is refused
// only if the protection is then missing, because service files and templates repeat settings and
// carry many that are not ours.

import { wantsClientCertificate } from '../../lib/base/client-certificates.ts';
import { nearestWords } from '../../lib/base/nearest-word.ts';
import type { ServerConfig, TlsConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import { usesClientTls } from './config-security.ts';
import { isSecure } from './endpoint-url.ts';
import { FLAGS, type FlagValues } from './flag-values.ts';
import { flagNameOf, type GivenSettings, type IgnoredSetting } from './given-settings.ts';
import { ACCEPTED_FLAGS } from './old-flags.ts';

interface Protection {
  readonly flag: string;
  /** Its names without the section, where they differ from the flag's. */
  readonly keys?: readonly string[];
  /** Tells a slip from an unrelated name that is as close, such as ETCD_PEER_CA_FILE. */
  readonly name?: RegExp;
  /** The values that ask for it (default: all but those of `OFF`). */
  readonly value?: RegExp;
  readonly isMissing: boolean;
}

const OFF = /^(?:|0|f|false|n|no|off|\*)$/i;
const ON = /^(?:1|t|true|y|yes|on)$/i;
const ROOT_PASSWORD = 'root-password';
const RECIPIENT_FLAGS = ['archive-age-recipient', 'archive-age-recipients-file'];
const ABOUT_ENCRYPTION = /rec[ei]+p|archiv.*(?:crypt|[-.]age(?:[-.]|$))/;

/** Throws ConfigError. */
export function refuseLostProtections(
  config: ServerConfig,
  values: FlagValues,
  given: GivenSettings,
): void {
  const protections = protectionsOf(config, values);
  for (const ignored of given.ignored) {
    const meant = meantBy(ignored, protections);
    if (meant.length === 0 || !meant.every(({ isMissing }) => isMissing)) continue;
    const names = meant.map(({ flag }) =>
      flag === ROOT_PASSWORD ? 'ETCD_ROOT_PASSWORD' : given.show(flag),
    );
    throw new ConfigError(`${problemOf(ignored)}: set ${names.join(' or ')}, or remove it`);
  }
  if (config.audit?.policy === '' && config.audit.policyFile === '') {
    refuseEmpty(['audit-policy', 'audit-policy-file'], given, 'for the default policy');
  }
  if (isPlain(config)) refusePlainArchive(config, given);
}

function protectionsOf(config: ServerConfig, values: FlagValues): readonly Protection[] {
  const { archive, audit, clientTls, peerTls } = config;
  const [hasClientTls, hasPeerTls] = [usesClientTls(config), config.listenPeerUrls.some(isSecure)];
  const lacksPolicy = audit === undefined || audit.policy + audit.policyFile === '';
  const unset = (flag: string, isUsed: boolean): Protection => ({
    flag,
    isMissing: isUsed && !values.isGiven(flag),
  });
  return [
    ...certificateRules('', clientTls, hasClientTls),
    ...certificateRules('peer-', peerTls, hasPeerTls),
    { ...unset('tls-min-version', hasClientTls || hasPeerTls), value: /1\.3/ },
    unset('cipher-suites', hasClientTls || hasPeerTls),
    unset('host-whitelist', true),
    { flag: ROOT_PASSWORD, name: /root/, isMissing: config.rootPassword === undefined },
    { flag: 'audit-log-path', isMissing: audit === undefined },
    { flag: 'audit-policy', isMissing: lacksPolicy },
    { flag: 'audit-policy-file', isMissing: lacksPolicy },
    { flag: 'archive-url', value: /^(?:file|s3|azblob):/, isMissing: archive === undefined },
    unset('archive-retention', archive !== undefined),
    unset('archive-s3-encryption', archive !== undefined),
    unset('archive-s3-kms-key-id', archive !== undefined),
    ...RECIPIENT_FLAGS.map((flag) => ({ flag, isMissing: isPlain(config) })),
  ];
}

function certificateRules(side: '' | 'peer-', tls: TlsConfig, isUsed: boolean): Protection[] {
  const isClient = side === '';
  return [
    { flag: `${side}client-cert-auth`, value: ON, isMissing: !wantsClientCertificate(tls) },
    {
      flag: `${side}trusted-ca-file`,
      name: /(?<!key)$/,
      isMissing: isUsed && tls.trustedCaFile === '',
    },
    {
      flag: isClient ? 'client-crl-file' : 'peer-crl-file',
      keys: [`${side}crl-file`],
      name: /crl/,
      isMissing: tls.crlFile === '',
    },
    {
      flag: isClient ? 'client-transport-security.allowed-cn' : 'peer-cert-allowed-cn',
      keys: [`${side}allowed-cn`, `${side || 'client-'}cert-allowed-cn`],
      isMissing: tls.allowedCommonNames.length === 0,
    },
    {
      flag: `${side || 'client-'}cert-allowed-hostname`,
      keys: [`${side}allowed-hostname`],
      isMissing: tls.allowedHostnames.length === 0,
    },
  ];
}

/** Empty if the setting asks for no protection, or may as well mean another flag. */
function meantBy(
  { written, text }: IgnoredSetting,
  protections: readonly Protection[],
): readonly Protection[] {
  const path = flagNameOf(written).split('.');
  const key = ACCEPTED_FLAGS.has(path.join('-')) ? path.join('-') : (path.at(-1) ?? '');
  if (path.length > 1 && path[0] === 'discovery-config') return [];
  const byName = new Map(
    protections.flatMap((each) => [each.flag, ...(each.keys ?? [])].map((n) => [n, each] as const)),
  );
  const known = new Set([...ACCEPTED_FLAGS.keys(), ...byName.keys()]);
  const isOfPeers = path.length > 1 && path[0]?.startsWith('peer') && !key.startsWith('peer');
  const word = isOfPeers && nearestWords(`peer-${key}`, known).length > 0 ? `peer-${key}` : key;
  // A script's ETCD_CLIENT_CERT or a key such as `host` is the beginning of a flag by chance.
  const mayBeOther = written.startsWith('ETCD_') || !word.includes('-');
  const near = (known.has(word) ? [word] : nearestWords(word, known)).filter(
    (name) => !(mayBeOther && name.startsWith(word) && name.length > word.length + 2),
  );
  const meant = near.flatMap((name) => byName.get(name) ?? []);
  if (meant.length < near.length) return [];
  return [...new Set(meant)].filter(
    ({ name, value }) => name?.test(word) !== false && (value?.test(text) ?? !OFF.test(text)),
  );
}

function problemOf({ written, reason }: IgnoredSetting): string {
  if (reason === 'unknown') return `${written} is not a setting, or is in the wrong place`;
  if (reason === 'replaced') return `${written} has no effect beside a configuration file`;
  return `${written} is in a part of the configuration file that a repeated key or "---" discards`;
}

function isPlain({ archive }: ServerConfig): boolean {
  return archive?.keys.recipients.length === 0 && archive.keys.recipientFiles.length === 0;
}

function refuseEmpty(flags: readonly string[], given: GivenSettings, purpose: string): void {
  const flag = flags.find((name) => given.empty.has(name));
  if (flag === undefined) return;
  throw new ConfigError(`${given.show(flag)} is empty; leave it out ${purpose}`);
}

function refusePlainArchive({ archive }: ServerConfig, given: GivenSettings): void {
  refuseEmpty(RECIPIENT_FLAGS, given, 'for an archive without encryption');
  const stray = given.ignored.find(({ written, text }) => {
    const name = flagNameOf(written);
    if (FLAGS.has(name) && !name.startsWith('archive-age-')) return false;
    return (ABOUT_ENCRYPTION.test(name) && !OFF.test(text)) || /\bage1\w{50}/.test(text);
  });
  if (stray === undefined && archive?.keys.identityFiles.length === 0) return;
  const cause = stray ? problemOf(stray) : `it has only ${given.show('archive-age-identity-file')}`;
  const advice = `set ${given.show('archive-age-recipient')}, or remove it`;
  throw new ConfigError(`the archive would not be encrypted, because ${cause}: ${advice}`);
}
