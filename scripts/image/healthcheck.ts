// The container health check outside Kubernetes. It exits with 0 if the container's member reports
// healthy. It reads that member's flags, variables and configuration file to find its address.
// ETCD_TS_HEALTH_URL names another address.

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import http, { type IncomingMessage } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { wantsClientCertificate } from '../../lib/base/client-certificates.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { hasCode } from '../../lib/process/files.ts';
import { writeOut } from '../../lib/process/output.ts';
import { readPemFile } from '../../lib/process/text-file.ts';
import { loadProcessConfig } from '../../server/cli/process-config.ts';
import type { ServerConfig } from '../../server/config/config.ts';
import { isSecure } from '../../server/config/endpoint-url.ts';

const ANSWER_WITHIN_MS = 4_000;
const DEFAULT_URL = 'http://127.0.0.1:2379/health';
const LOOPBACK_HOSTS = ['', '0.0.0.0', '::', 'localhost'];
/** The extended key usage of a client's certificate. */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

try {
  const given = process.env['ETCD_TS_HEALTH_URL'];
  const config = given ? undefined : memberConfig();
  const isHealthy = config ? await askMember(config) : await askUrl(given || DEFAULT_URL);
  process.exitCode = isHealthy ? 0 : 1;
} catch (error) {
  writeOut(`${messageOf(error)}\n`);
  process.exitCode = 1;
}

/** The settings of the member in this container. Also enters its working directory. */
function memberConfig(): ServerConfig | undefined {
  const pid = readdirSync('/proc').find(isMember);
  if (pid === undefined) return undefined;
  const read = (name: string): string[] => readFileSync(`/proc/${pid}/${name}`, 'utf8').split('\0');
  // server/cli/process-name.ts has joined the arguments with spaces, which values may contain too.
  const [, ...flags] = (read('cmdline')[0] ?? '').split(/ (?=--?[a-z])/);
  const variables = read('environ').map((variable) => variable.split(/=(.*)/s, 2));
  // With --user, the image's working directory is closed to the member too.
  if (readlinkSync(`/proc/${pid}/cwd`) !== process.cwd()) process.chdir(`/proc/${pid}/cwd`);
  const args = flags.map((flag) => flag.replace(/^([^ =]+) /, '$1='));
  const outcome = loadProcessConfig(args, Object.fromEntries(variables));
  return outcome.kind === 'run' ? outcome.config : undefined;
}

/** With --pid=host, the members of other containers are visible too. */
function isMember(pid: string): boolean {
  try {
    return (
      readFileSync(`/proc/${pid}/comm`, 'utf8') === 'etcd\n' &&
      ['mnt', 'net'].every(
        (kind) => readlinkSync(`/proc/${pid}/ns/${kind}`) === readlinkSync(`/proc/self/ns/${kind}`),
      )
    );
  } catch {
    return false;
  }
}

async function askUrl(url: string): Promise<boolean> {
  // This loads Node's HTTP client before the time starts, which is slow under a processor limit.
  const request = new Request(url);
  const response = await fetch(request, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) }).catch(
    (cause: unknown) => Promise.reject(new Error(`${url}: ${messageOf(cause)}`, { cause })),
  );
  writeOut(`${response.status} ${await response.text()}\n`);
  return response.ok;
}

async function askMember(config: ServerConfig): Promise<boolean> {
  const { listenClientHttpUrls: httpUrls, clientTls, hostWhitelist } = config;
  const clientUrls = httpUrls.length > 0 ? httpUrls : config.listenClientUrls;
  const urls = [...clientUrls, ...config.listenMetricsUrls];
  const url = urls.find((each) => !isSecure(each)) ?? urls[0];
  if (url === undefined) return await askUrl(DEFAULT_URL);
  const isMutual = isSecure(url) && wantsClientCertificate(clientTls);
  const request = (isSecure(url) ? https : http).get({
    ...(url.socketPath === ''
      ? { host: LOOPBACK_HOSTS.includes(url.host) ? '127.0.0.1' : url.host, port: url.port }
      : { socketPath: url.socketPath }),
    ...(isMutual && clientCertificate(config)),
    path: '/health',
    headers: { host: hostWhitelist.find((host) => host !== '*') ?? 'localhost' },
    // The member's certificate is for the names that its clients use, and no secret is sent.
    rejectUnauthorized: false,
    agent: false,
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
  });
  try {
    const response: IncomingMessage = (await once(request, 'response'))[0];
    writeOut(`${response.statusCode} ${await text(response)}\n`);
    return response.statusCode === 200;
  } catch (cause) {
    const isRejected = hasCode(cause, 'ECONNRESET', 'EPIPE') || /alert/.test(messageOf(cause));
    if (!isMutual || !isRejected) throw new Error(`${url.text}: ${messageOf(cause)}`, { cause });
    writeOut(
      `${url.text} answers, but accepts no certificate of this container; for a full check, ` +
        'add --listen-metrics-urls=http://127.0.0.1:2381\n',
    );
    return true;
  }
}

/** The first certificate of etcdctl's variables and the member's flags that a client may use. */
function clientCertificate({ clientTls, peerTls }: ServerConfig): RequestOptions {
  const pairs = [
    [process.env['ETCDCTL_CERT'], process.env['ETCDCTL_KEY']],
    ...[clientTls, peerTls].flatMap((tls) => [
      [tls.clientCertFile, tls.clientKeyFile],
      [tls.certFile, tls.keyFile],
    ]),
  ];
  for (const [certFile, keyFile] of pairs) {
    if (!certFile || !keyFile) continue;
    const cert = readPemFile(certFile);
    const usages: readonly string[] | undefined = new X509Certificate(cert).keyUsage;
    if (usages?.includes(CLIENT_AUTH) !== false) return { cert, key: readPemFile(keyFile) };
  }
  return {};
}
