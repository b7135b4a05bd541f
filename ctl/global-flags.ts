// The global flags of etcdctl, and the client that they configure. etcd:
// etcdctl/ctlv3/command/global.go.

import type { EtcdClient } from '../client/client.ts';
import type { DialFailure } from '../client/dial-failure.ts';
import { SEND_BYTES_MAX } from '../client/limits.ts';
import { readTlsFiles, type TlsOptions } from '../client/tls.ts';
import type { Credentials } from '../client/token.ts';
import { variableOf } from '../lib/base/flag-variable.ts';
import { messageOf } from '../lib/base/message-of.ts';
import { shownValue } from '../lib/base/safe-text.ts';
import type { Invocation } from '../lib/command-line/command.ts';
import { setFromEnvironment } from '../lib/command-line/environment.ts';
import { badArgs, Exit, ExitError } from '../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../lib/command-line/flag-set.ts';
import { logLine } from '../lib/command-line/log-line.ts';
import { rawVariable } from '../lib/command-line/raw-text.ts';
import { askSecret } from '../lib/command-line/terminal.ts';
import { writeError } from '../lib/process/output.ts';
import { checkAuthorities, checkKeyPair } from '../lib/process/tls-problems.ts';
import { clientCall, errorText } from './failure.ts';
import { boolFlag, durationFlag, intFlag, textFlag } from './flag-specs.ts';
import { KEEP_ALIVE_TIME_MIN_MS } from './limits.ts';
import { Display } from './print/display.ts';

export const GLOBAL_FLAGS: readonly FlagSpec[] = [
  {
    name: 'endpoints',
    kind: 'list',
    initial: '127.0.0.1:2379',
    usage: 'client URLs of the members, separated by commas',
  },
  boolFlag('debug', 'print all flags to standard error'),
  {
    name: 'write-out',
    short: 'w',
    kind: 'text',
    initial: 'simple',
    usage: 'output format: simple, fields, json, protobuf or table',
  },
  boolFlag('hex', 'print byte strings and IDs in hexadecimal'),
  durationFlag('dial-timeout', 'timeout for client connections', '2s'),
  durationFlag('command-timeout', 'timeout for short commands', '5s'),
  durationFlag('keepalive-time', 'interval between keepalive pings', '2s'),
  durationFlag('keepalive-timeout', 'timeout for the answer to a keepalive ping', '6s'),
  intFlag('max-request-bytes', 'maximum request size (0: 2 MiB)'),
  intFlag('max-recv-bytes', 'maximum response size (0: 2 GiB)'),
  boolFlag('insecure-transport', 'disable TLS unless certificates are given', true),
  boolFlag('insecure-discovery', 'accept SRV records of endpoints without TLS', true),
  boolFlag(
    'insecure-skip-tls-verify',
    'skip verification of the server certificate (for tests only)',
  ),
  textFlag('cert', 'file with the client certificate'),
  textFlag('key', 'file with the private key of the client certificate'),
  textFlag('cacert', 'file with the CA certificates that verify servers'),
  textFlag('auth-jwt-token', 'JWT for authentication, instead of --user and --password'),
  textFlag('user', 'user for authentication: name[:password] (prompts for a missing password)'),
  textFlag('password', 'password for authentication; --user must not contain one then'),
  {
    name: 'discovery-srv',
    short: 'd',
    kind: 'text',
    initial: '',
    usage: 'domain with the SRV records of the endpoints',
  },
  textFlag('discovery-srv-name', 'service name suffix in the SRV records'),
];

/** A client with its output and timeout settings. The caller closes it. */
export interface Session {
  readonly client: EtcdClient;
  readonly display: Display;
  /** --command-timeout, for streams and for the last calls of a patient session. */
  readonly timeout: { readonly timeoutMs: number };
}

/** The client's settings without endpoints. */
export interface ClientSettings {
  readonly tls: TlsOptions | undefined;
  readonly credentials: Credentials | undefined;
  /** The deadline of every call that is no stream, and has none of its own. */
  readonly requestTimeoutMs: number;
  /** After this long, a command logs that it is waiting for a connection. */
  readonly silentMs: number;
  readonly keepAliveTimeMs: number;
  readonly keepAliveTimeoutMs: number;
  readonly sendBytesMax: number;
  readonly receiveBytesMax: number | undefined;
}

/** For commands that are meant to outlast an outage, such as `lock` and `watch`. */
export const PATIENT: Partial<ClientSettings> = { requestTimeoutMs: Number.POSITIVE_INFINITY };

/** Variables that are read elsewhere: by `watch`, and by the program at its start. */
const OWN_VARIABLES = ['ETCDCTL_API', 'ETCDCTL_WATCH_KEY', 'ETCDCTL_WATCH_RANGE_END'];

const withEnvironment = new WeakSet<FlagSet>();

/** Sets flags from the environment, once. Throws SilentExit on a conflict with the command line. */
export function applyEnvironment({ flags, inherited }: Invocation): void {
  if (withEnvironment.has(flags)) return;
  withEnvironment.add(flags);
  setFromEnvironment(flags, {
    prefix: 'ETCDCTL',
    names: inherited,
    environment: Object.fromEntries(
      Object.keys(process.env)
        .filter((name) => name.includes('ETCDCTL_'))
        .map((name) => [name, rawVariable(name)]),
    ),
    known: OWN_VARIABLES,
  });
  if (!flags.bool('debug')) return;
  for (const name of inherited) {
    const variable = variableOf('ETCDCTL', name);
    const value = flags.shown(name);
    writeError(`${variable}=${value && shownValue(name, value)}\n`);
  }
}

/** Creates a client from the flags and environment. */
export async function openSession(
  invocation: Invocation,
  overrides: Partial<ClientSettings> = {},
): Promise<Session> {
  applyEnvironment(invocation);
  const endpoints = await endpointsOf(invocation);
  const settings = await clientSettings(invocation);
  const display = new Display(invocation.flags);
  const client = await openClient({ ...settings, ...overrides }, endpoints);
  // etcd: the client asks for its token before anything else, and a failure of that has its own
  // exit code.
  const timeoutMs = invocation.flags.durationMs('dial-timeout');
  await clientCall(Exit.badConnection, () => client.authenticate({ timeoutMs }));
  return { client, display, timeout: timeoutOf(invocation) };
}

/**
 * Runs `use` with a session and closes it. Failures of calls become "Error: ..." with exit code 1.
 */
export async function withSession(
  invocation: Invocation,
  use: (session: Session) => Promise<void>,
  overrides: Partial<ClientSettings> = {},
): Promise<void> {
  const session = await openSession(invocation, overrides);
  await clientCall(Exit.error, () => use(session)).finally(() => session.client.close());
}

export function withPatientSession(
  invocation: Invocation,
  use: (session: Session) => Promise<void>,
): Promise<void> {
  return withSession(invocation, use, PATIENT);
}

export function timeoutOf({ flags }: Invocation): { readonly timeoutMs: number } {
  return { timeoutMs: flags.durationMs('command-timeout') };
}

/** For work that takes longer than the default of --command-timeout allows. */
export function givenTimeout(invocation: Invocation): { readonly timeoutMs?: number } {
  return invocation.flags.changed('command-timeout') ? timeoutOf(invocation) : {};
}

export function requestBytesMax(invocation: Invocation): number {
  applyEnvironment(invocation);
  const given = invocation.flags.int('max-request-bytes');
  return given > 0 ? given : SEND_BYTES_MAX;
}

/** The entries of --endpoints. Empty ones are dropped: trailing commas, or unset variables. */
function givenEndpoints(flags: FlagSet): readonly string[] {
  const entries = flags.list('endpoints').map((entry) => entry.trim());
  const endpoints = entries.filter((entry) => !/^(?:https?:\/\/)?$/.test(entry));
  return endpoints.length > 0 ? endpoints : entries;
}

/** The endpoints of the flags, or those that the domain names. */
export async function endpointsOf({ flags }: Invocation): Promise<readonly string[]> {
  const given = givenEndpoints(flags);
  const domain = flags.text('discovery-srv');
  if (domain === '') return given;
  const { discoverEndpoints } = await import('./discovery.ts');
  const discovered = await discoverEndpoints({
    domain,
    serviceName: flags.text('discovery-srv-name'),
    insecure: flags.bool('insecure-discovery'),
  });
  return discovered.length > 0 ? discovered : given;
}

export async function clientSettings(invocation: Invocation): Promise<ClientSettings> {
  applyEnvironment(invocation);
  const { flags } = invocation;
  const receiveBytesMax = flags.int('max-recv-bytes');
  return {
    tls: tlsOf(invocation),
    credentials: await credentialsOf(invocation),
    requestTimeoutMs: flags.durationMs('command-timeout'),
    silentMs: flags.durationMs('command-timeout') + 1_000,
    keepAliveTimeMs: Math.max(flags.durationMs('keepalive-time'), KEEP_ALIVE_TIME_MIN_MS),
    keepAliveTimeoutMs: flags.durationMs('keepalive-timeout'),
    sendBytesMax: requestBytesMax(invocation),
    receiveBytesMax: receiveBytesMax > 0 ? receiveBytesMax : undefined,
  };
}

/** The client has no dial timeout: each call's own timeout also covers connecting. */
export async function openClient(
  settings: ClientSettings,
  endpoints: readonly string[],
): Promise<EtcdClient> {
  // Loaded only now: the transport takes half of a command's time, and help needs none.
  const client = await import('../client/client.ts');
  const { tls, credentials, sendBytesMax, receiveBytesMax } = settings;
  try {
    return new client.EtcdClient({
      endpoints,
      dialTimeoutMs: Number.POSITIVE_INFINITY,
      requestTimeoutMs: settings.requestTimeoutMs,
      keepAliveTimeMs: settings.keepAliveTimeMs,
      keepAliveTimeoutMs: settings.keepAliveTimeoutMs,
      onDialFailure: tellOfWaiting(settings.silentMs),
      ...(tls === undefined ? {} : { tls }),
      ...(credentials === undefined ? {} : { credentials }),
      sendBytesMax,
      ...(receiveBytesMax === undefined ? {} : { receiveBytesMax }),
    });
  } catch (error) {
    const reason = messageOf(error);
    throw new ExitError(Exit.badConnection, reason, { cause: error });
  }
}

/**
 * Long-running commands such as watch log once per endpoint that they are waiting. Short commands
 * report the reason in their error instead.
 */
function tellOfWaiting(silentMs: number): (failure: DialFailure) => void {
  const fromMs = performance.now() + silentMs;
  const reported = new Set<string>();
  return ({ endpoint, message }) => {
    if (performance.now() < fromMs || reported.has(endpoint)) return;
    reported.add(endpoint);
    logLine('warn', 'waiting for a connection', { endpoint, error: message });
  };
}

/** The names of the TLS flags. Those for make-mirror's destination start with "dest-". */
export interface TlsFlagNames {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  readonly insecure: string;
}

const TLS_FLAGS: TlsFlagNames = {
  cert: 'cert',
  key: 'key',
  ca: 'cacert',
  insecure: 'insecure-transport',
};

export function tlsOf(
  { flags }: Invocation,
  names: TlsFlagNames = TLS_FLAGS,
): TlsOptions | undefined {
  for (const name of [names.cert, names.key, names.ca]) {
    if (flags.text(name) === '' && flags.changed(name)) {
      throw badArgs(`empty string is passed to --${name} option`);
    }
  }
  const cert = flags.text(names.cert);
  const key = flags.text(names.key);
  const ca = flags.text(names.ca);
  if ((cert === '') !== (key === '')) {
    throw badArgs(`KeyFile and CertFile must both be present[key: ${key}, cert: ${cert}]`);
  }
  const skipVerify = flags.bool('insecure-skip-tls-verify');
  const files = { ...(cert === '' ? {} : { cert, key }), ...(ca === '' ? {} : { ca }) };
  const serverName = flags.bool('insecure-discovery') ? '' : flags.text('discovery-srv');
  const given = cert !== '' || ca !== '' || serverName !== '' || skipVerify;
  // In a member's Pod, the operator names the folder with that member's own files.
  const own = names === TLS_FLAGS ? process.env['ETCD_TS_MEMBER_TLS'] : undefined;
  const isTls = !flags.changed('endpoints') || flags.list('endpoints')[0]?.startsWith('https:');
  if (!given && own && isTls && flags.text('discovery-srv') === '')
    return readFiles({ ca: `${own}/ca.crt`, cert: `${own}/tls.crt`, key: `${own}/tls.key` });
  if (!given && flags.bool(names.insecure)) return undefined;
  return {
    ...readFiles(files),
    ...(skipVerify ? { skipVerify } : {}),
    ...(serverName === '' ? {} : { serverName }),
  };
}

function readFiles(files: Parameters<typeof readTlsFiles>[0]): TlsOptions {
  try {
    const read = readTlsFiles(files);
    const [ca, cert, key] = (['ca', 'cert', 'key'] as const).map((name) => {
      const path = files[name];
      return path === undefined ? undefined : { path, bytes: Buffer.from(read[name] ?? '') };
    });
    if (ca !== undefined) checkAuthorities(ca);
    if (cert !== undefined && key !== undefined) checkKeyPair(cert, key);
    return read;
  } catch (error) {
    throw new ExitError(Exit.badArgs, errorText(error), { cause: error });
  }
}

async function credentialsOf({ flags }: Invocation): Promise<Credentials | undefined> {
  const token = flags.text('auth-jwt-token');
  if (token !== '') return { token };
  return await userCredentials(flags.text('user'), flags.text('password'), 'Password: ');
}

/** `user` may include the password. Prompts if there is none. */
export async function userCredentials(
  user: string,
  password: string,
  question: string,
): Promise<Credentials | undefined> {
  if (user === '') return undefined;
  if (password !== '') return { user, password };
  const colon = user.indexOf(':');
  if (colon >= 0) return { user: user.slice(0, colon), password: user.slice(colon + 1) };
  return { user, password: await askSecret(question) };
}
