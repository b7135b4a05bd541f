// Reads the security settings and runs the checks that etcd runs before opening a port. etcd:
// client/pkg/transport/listener.go, server/embed/etcd.go.

import { wantsClientCertificate } from '../../lib/base/client-certificates.ts';
import type {
  AuthTokenConfig,
  ConfigSecurity,
  ConfigUrls,
  EndpointUrl,
  TlsConfig,
} from './config.ts';
import { checkConsoleUrl } from './config-console.ts';
import { ConfigError, type LogNote, warnNote } from './config-error.ts';
import { isLocal, isSecure } from './endpoint-url.ts';
import type { FlagValues } from './flag-values.ts';
import { BCRYPT_COST_DEFAULT, BCRYPT_COST_MAX, BCRYPT_COST_MIN } from './limits.ts';
import { parseTlsRange } from './tls-options.ts';

/** Reads the settings and checks them against the addresses. Throws ConfigError. */
export function buildSecurity(
  values: FlagValues,
  urls: ConfigUrls,
  notes: LogNote[],
): ConfigSecurity {
  const versions = [values.text('tls-min-version'), values.text('tls-max-version')] as const;
  const tls = parseTlsRange(...versions, values.list('cipher-suites'));
  const clientTls = readClientTls(values);
  const peerTls = readPeerTls(values);
  const selfSignedCertValidityYears = values.count('self-signed-cert-validity');
  if (selfSignedCertValidityYears === 0 && (clientTls.auto || peerTls.auto)) {
    throw new ConfigError('selfSignedCertValidity is invalid,it should be greater than 0');
  }
  checkTls(clientTls, usesClientTls(urls), notes);
  checkTls(peerTls, peerTls.auto || peerTls.certFile + peerTls.keyFile !== '', notes);
  checkClientUrls(urls, clientTls, notes);
  checkPeerUrls(urls.listenPeerUrls, peerTls, notes);
  const clientUrls = [...urls.listenClientUrls, ...urls.listenClientHttpUrls];
  // The certificates may be meant for the metrics or the console of a member with local clients.
  const isForOthers = usesClientTls(urls) && clientUrls.every(isLocal);
  checkCertificateRules('client', clientTls, isForOthers || clientUrls.some(isSecure));
  if (!usesClientTls(urls)) refuseUnusedCa('client', clientTls, clientUrls);
  checkPeerRules(urls, peerTls);
  refusePlainBypass('--client-cert-auth', clientTls, clientUrls);
  refusePlainBypass('--peer-client-cert-auth', peerTls, urls.listenPeerUrls);
  return {
    clientTls,
    peerTls,
    selfSignedCertValidityYears,
    cipherSuites: tls.cipherSuites,
    tlsMinVersion: tls.minVersion,
    tlsMaxVersion: tls.maxVersion,
    cors: values.list('cors'),
    hostWhitelist: values.list('host-whitelist'),
    authToken: parseAuthToken(values.text('auth-token')),
    bcryptCost: readBcryptCost(values.count('bcrypt-cost'), notes),
    authTokenTtlSeconds: values.count('auth-token-ttl'),
  };
}

/** Whether any listener needs the certificates of the client side. */
export function usesClientTls(
  urls: Pick<ConfigUrls, `listen${'Client' | 'ClientHttp' | 'Metrics' | 'Console'}Urls`>,
): boolean {
  const { listenClientUrls, listenClientHttpUrls, listenMetricsUrls, listenConsoleUrls } = urls;
  return [listenClientUrls, listenClientHttpUrls, listenMetricsUrls, listenConsoleUrls]
    .flat()
    .some(isSecure);
}

function readClientTls(values: FlagValues): TlsConfig {
  return {
    certFile: values.text('cert-file'),
    keyFile: values.text('key-file'),
    clientCertFile: values.text('client-cert-file'),
    clientKeyFile: values.text('client-key-file'),
    trustedCaFile: values.text('trusted-ca-file'),
    crlFile: values.text('client-crl-file'),
    clientCertAuth: values.isOn('client-cert-auth'),
    auto: values.isOn('auto-tls'),
    allowedCommonNames: values.list('client-transport-security.allowed-cn'),
    allowedHostnames: values.list('client-cert-allowed-hostname'),
    skipClientSanVerification: values.isOn(
      'client-transport-security.skip-client-san-verification',
    ),
  };
}

function readPeerTls(values: FlagValues): TlsConfig {
  return {
    certFile: values.text('peer-cert-file'),
    keyFile: values.text('peer-key-file'),
    clientCertFile: values.text('peer-client-cert-file'),
    clientKeyFile: values.text('peer-client-key-file'),
    trustedCaFile: values.text('peer-trusted-ca-file'),
    crlFile: values.text('peer-crl-file'),
    clientCertAuth: values.isOn('peer-client-cert-auth'),
    auto: values.isOn('peer-auto-tls'),
    allowedCommonNames: values.list('peer-cert-allowed-cn'),
    allowedHostnames: values.list('peer-cert-allowed-hostname'),
    skipClientSanVerification: values.isOn('peer-skip-client-san-verification'),
  };
}

/** True when a certificate and its key are given. */
function hasCertificate(tls: TlsConfig): boolean {
  return tls.certFile !== '' && tls.keyFile !== '';
}

/** etcd: settings that contradict each other are refused only if they are used. */
function checkTls(tls: TlsConfig, isUsed: boolean, notes: LogNote[]): void {
  const problem = tlsProblem(tls);
  if (problem === undefined) return;
  if (isUsed) throw new ConfigError(problem);
  notes.push(warnNote(`TLS is not in use, and its settings are invalid: ${problem}`));
}

function tlsProblem(tls: TlsConfig): string | undefined {
  const { certFile, keyFile, clientCertFile, clientKeyFile } = tls;
  if ((certFile === '') !== (keyFile === '')) {
    return `KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]`;
  }
  if ((clientCertFile === '') !== (clientKeyFile === '')) {
    return `ClientKeyFile and ClientCertFile must both be present or both absent: key: ${clientKeyFile}, cert: ${clientCertFile}]`;
  }
  if (tls.allowedCommonNames.length > 0 && tls.allowedHostnames.length > 0) {
    const names = quoted(tls.allowedCommonNames);
    const hosts = quoted(tls.allowedHostnames);
    return `AllowedCNs and AllowedHostnames are mutually exclusive (cns=${names}, hostnames=${hosts})`;
  }
  return undefined;
}

/** A list as Go's %q prints it. */
function quoted(texts: readonly string[]): string {
  return `[${texts.map((text) => JSON.stringify(text)).join(' ')}]`;
}

function checkClientUrls(urls: ConfigUrls, tls: TlsConfig, notes: LogNote[]): void {
  for (const url of [...urls.listenClientUrls, ...urls.listenClientHttpUrls]) {
    if (isSecure(url)) {
      if (hasCertificate(tls) || tls.auto) continue;
      throw new ConfigError(
        `TLS key/cert (--cert-file, --key-file) must be provided for client url ${url.text} with HTTPS scheme`,
      );
    }
    const fields = { 'client-url': url.text };
    if (hasCertificate(tls)) {
      const message =
        'scheme is http or unix while key and cert files are present; ignoring key and cert files';
      notes.push(warnNote(message, fields));
    }
    if (tls.clientCertAuth) {
      const message =
        'scheme is http or unix while --client-cert-auth is enabled; ignoring client cert auth for this URL';
      notes.push(warnNote(message, fields));
    }
  }
  for (const url of urls.listenConsoleUrls) checkConsoleUrl(url, tls);
  for (const url of urls.listenMetricsUrls) {
    if (!isSecure(url) || hasCertificate(tls) || tls.auto) continue;
    throw new ConfigError(
      `client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url ${url.text}`,
    );
  }
}

function checkPeerUrls(urls: readonly EndpointUrl[], tls: TlsConfig, notes: LogNote[]): void {
  for (const url of urls) {
    if (isSecure(url)) {
      if (hasCertificate(tls) || tls.auto) continue;
      const address = url.text.slice(url.text.indexOf('//') + 2);
      throw new ConfigError(
        `cannot listen on TLS for ${address}: KeyFile and CertFile are not presented`,
      );
    }
    const fields = { 'peer-url': url.text };
    if (hasCertificate(tls)) {
      const message =
        'scheme is HTTP while key and cert files are present; ignoring key and cert files';
      notes.push(warnNote(message, fields));
    }
    if (tls.clientCertAuth) {
      const message =
        'scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for this URL';
      notes.push(warnNote(message, fields));
    }
  }
}

function checkPeerRules(urls: ConfigUrls, tls: TlsConfig): void {
  const { listenPeerUrls, initialCluster, initialClusterText } = urls;
  const hasHttps = listenPeerUrls.some(isSecure);
  // No other machine reaches such a port. A lone member has one by default.
  if (!hasHttps && listenPeerUrls.every(isLocal)) return;
  checkCertificateRules('peer', tls, hasHttps);
  // The CA also verifies the members that this one calls.
  const callsHttps = /(?:https|unixs):/.test(initialClusterText) || initialCluster.length === 0;
  if (!hasHttps && !callsHttps) refuseUnusedCa('peer', tls, listenPeerUrls);
  if (initialCluster.length !== 1 && listenPeerUrls.every(isSecure)) refuseLockout(tls);
}

/** A CA file asks for certificates, even without --client-cert-auth. For URLs without TLS. */
function refuseUnusedCa(
  side: 'client' | 'peer',
  tls: TlsConfig,
  urls: readonly EndpointUrl[],
): void {
  const open = urls.find((url) => !isLocal(url));
  if (tls.trustedCaFile === '' || open === undefined) return;
  throw new ConfigError(
    `--${side === 'peer' ? 'peer-' : ''}trusted-ca-file does not protect ${open.text}: add an https URL to --listen-${side}-urls, or remove the flag`,
  );
}

/**
 * Refuses settings with which members would refuse each other. etcd: beside --peer-auto-tls it
 * drops them, and admits anyone.
 */
function refuseLockout(tls: TlsConfig): void {
  if (!wantsClientCertificate(tls)) return;
  if (tls.auto && tls.certFile + tls.clientCertFile === '') {
    const flags = [
      tls.clientCertAuth && '--peer-client-cert-auth',
      tls.trustedCaFile !== '' && '--peer-trusted-ca-file',
    ].filter((flag) => flag !== false);
    throw new ConfigError(
      `no member would accept the self-signed certificates of --peer-auto-tls: remove ${flags.join(' and ')}, or set --peer-cert-file and --peer-key-file to a certificate of your CA`,
    );
  }
  if (tls.trustedCaFile !== '') return;
  throw new ConfigError(
    '--peer-client-cert-auth without a CA file refuses every peer: name their CA in --peer-trusted-ca-file, or remove the flag',
  );
}

/** Refuses rules about certificates that no caller is asked for. etcd starts without them. */
function checkCertificateRules(side: 'client' | 'peer', tls: TlsConfig, hasHttps: boolean): void {
  const prefix = side === 'peer' ? '--peer-' : '--';
  const rules = [
    tls.clientCertAuth && `${prefix}client-cert-auth`,
    tls.crlFile !== '' && `--${side}-crl-file`,
    tls.allowedCommonNames.length > 0 &&
      (side === 'peer' ? '--peer-cert-allowed-cn' : 'allowed-cn'),
    tls.allowedHostnames.length > 0 && `--${side}-cert-allowed-hostname`,
  ];
  const rule = rules.find((name) => name !== false);
  if (rule === undefined || (hasHttps && wantsClientCertificate(tls))) return;
  const need = hasHttps
    ? `${prefix}client-cert-auth and ${prefix}trusted-ca-file`
    : `an https URL in --listen-${side}-urls`;
  throw new ConfigError(`${rule} protects nothing without ${need}: add that, or remove it`);
}

/** A port with both schemes is accepted, since that is how a running cluster moves to TLS. */
function refusePlainBypass(flag: string, tls: TlsConfig, urls: readonly EndpointUrl[]): void {
  const hasTwin = ({ host, port }: EndpointUrl): boolean =>
    urls.some((url) => isSecure(url) && url.host === host && url.port === port);
  const open = urls.find((url) => !isLocal(url) && !hasTwin(url));
  if (!tls.clientCertAuth || open === undefined) return;
  throw new ConfigError(
    `${flag} does not protect ${open.text}: use https or a loopback address there, or remove the flag until that URL is gone`,
  );
}

/** etcd: server/auth/store.go decomposeOpts. */
function parseAuthToken(text: string): AuthTokenConfig {
  const [kind = '', ...pairs] = text.split(',');
  const options: Record<string, string> = {};
  for (const pair of pairs) {
    const [key = '', value, ...more] = pair.split('=');
    if (value === undefined || more.length > 0 || Object.hasOwn(options, key)) {
      throw new ConfigError('auth: invalid auth options');
    }
    options[key] = value;
  }
  return { kind, options };
}

function readBcryptCost(cost: number, notes: LogNote[]): number {
  if (cost >= BCRYPT_COST_MIN && cost <= BCRYPT_COST_MAX) return cost;
  const fields = {
    'min-cost': BCRYPT_COST_MIN,
    'max-cost': BCRYPT_COST_MAX,
    'default-cost': BCRYPT_COST_DEFAULT,
    'given-cost': cost,
  };
  notes.push(warnNote('use default bcrypt cost instead of the invalid given cost', fields));
  return BCRYPT_COST_DEFAULT;
}
