// Checks a running cluster from the position of a member that is about to join it: the peer ports,
// trust in both directions, the keys of tokens, and the quota. It changes nothing.

import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { EtcdClient } from '../../client/client.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { SourceObstacle, SourceReport } from '../../lib/base/source-report.ts';
import { getPage } from '../../lib/process/get-page.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { readJwt } from '../../server/identity/jwt.ts';
import { JwtKeys } from '../../server/identity/jwt-keys.ts';
import { readJwtOptions } from '../../server/identity/jwt-options.ts';
import { SOURCE_QUESTION_MS, SOURCE_REPORT_LENGTH_MAX, SOURCE_RETRY_MS } from './limits.ts';

export interface CertificateFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface SourceOrder {
  readonly endpoints: readonly string[];
  readonly peerUrls: readonly string[];
  readonly clientFiles: CertificateFiles | undefined;
  readonly peerFiles: CertificateFiles | undefined;
  readonly rootPassword: string | undefined;
  /** The new members' --auth-token. */
  readonly authToken: string;
  readonly patienceMs: number;
}

export async function checkSource(order: SourceOrder): Promise<SourceReport> {
  const [client, peer] = await Promise.all([order.clientFiles, order.peerFiles].map(readPem));
  const peers = await Promise.all(
    order.peerUrls.map((url) => checkPeer(url, peer, order.patienceMs)),
  );
  const quotas = await Promise.all(order.endpoints.map((url) => readQuota(url, client)));
  const obstacles = [...(await checkTokens(order, client)), ...peers.flat()];
  while (obstacles.length > 1 && JSON.stringify(obstacles).length > SOURCE_REPORT_LENGTH_MAX)
    obstacles.pop();
  return { obstacles, quotaBytes: Math.max(0, ...quotas) };
}

async function readPem(files: CertificateFiles | undefined): Promise<CertificateFiles | undefined> {
  const read = (path: string): Promise<string> => readFile(path, 'utf8');
  return (
    files && { ca: await read(files.ca), cert: await read(files.cert), key: await read(files.key) }
  );
}

async function getText(url: URL, tls: CertificateFiles | undefined): Promise<string> {
  const options = { agent: false, signal: AbortSignal.timeout(SOURCE_QUESTION_MS) };
  return (await getPage(url, options, tls)).body.toString();
}

/**
 * Retries, because the source looks up this Pod's address, which takes a moment to appear in DNS.
 */
async function checkPeer(
  url: string,
  tls: CertificateFiles | undefined,
  patienceMs: number,
): Promise<readonly SourceObstacle[]> {
  const endMs = performance.now() + patienceMs;
  for (;;) {
    try {
      if ((await getText(new URL('/version', url), tls)).includes('etcdserver')) return [];
      throw new Error('it does not answer as etcd');
    } catch (error) {
      if (performance.now() >= endMs) return [peerObstacle(url, error)];
    }
    await pause(SOURCE_RETRY_MS);
  }
}

function peerObstacle(url: string, error: unknown): SourceObstacle {
  const code = error instanceof Error && 'code' in error ? String(error.code) : messageOf(error);
  if (url.startsWith('https:') && /ALERT|ECONNRESET|EPIPE|EPROTO/.test(code)) {
    const message = `${url} refuses the certificate of spec.tls.peer (${code}): it needs a CA that the source trusts, client usage, and the members' wildcard with the cluster's domain; the source's log has the reason`;
    return { check: 'Trust', message };
  }
  if (/CERT|SIGNATURE/.test(code)) {
    const message = `the certificate of ${url} is not accepted (${code}): it has to be valid for that name, and its CA has to be in ca.crt of spec.tls.peer; --peer-auto-tls cannot be joined`;
    return { check: 'Trust', message };
  }
  const message = `a Pod cannot reach ${url} (${code === 'ABORT_ERR' ? 'timed out' : code}): check DNS, network policies and the source's --listen-peer-urls`;
  return { check: 'Reachability', message };
}

async function readQuota(url: string, tls: CertificateFiles | undefined): Promise<number> {
  // With --listen-client-http-urls, the client port serves no metrics.
  const metrics = await getText(new URL('/metrics', url), tls).catch(() => '');
  return Number(/^etcd_server_quota_backend_bytes (\S+)$/m.exec(metrics)?.[1]) || 0;
}

/** Clients take their tokens from member to member, so ours have to accept those of the source. */
async function checkTokens(
  { endpoints, rootPassword: password, authToken }: SourceOrder,
  tls: CertificateFiles | undefined,
): Promise<readonly SourceObstacle[]> {
  if (password === undefined) return [];
  const credentials = { user: 'root', password };
  await using client = new EtcdClient({
    endpoints,
    credentials,
    requestTimeoutMs: SOURCE_QUESTION_MS,
    ...(tls && { tls }),
  });
  try {
    const token = await client.caller.tokens?.token();
    const problem = token === undefined ? undefined : tokenProblem(token, authToken);
    if (problem === undefined) return [];
    const message = `${problem}: give spec.options.extraArgs the source's --auth-token, and mount its keys with spec.pod.volumes and volumeMounts`;
    return [{ check: 'Tokens', message }];
  } catch (error) {
    const message = `a Pod cannot log in to the source (${messageOf(error)}): check the network policies of its client port`;
    return [{ check: 'Reachability', message }];
  }
}

function tokenProblem(token: string, authToken: string): string | undefined {
  const [kind, ...pairs] = authToken.split(',');
  const theirs = token.split('.').length === 3 ? 'jwt' : 'simple';
  if (kind !== theirs) return `the source issues ${theirs} tokens, and the new members would not`;
  if (kind === 'simple') return undefined;
  try {
    const options = readJwtOptions(
      Object.fromEntries(pairs.map((pair) => pair.split('='))),
      SILENT_LOGGER,
    );
    const { verifying } = new JwtKeys(options, SYSTEM_CLOCK, SILENT_LOGGER);
    const claims = readJwt(token, options.algorithm, verifying, Date.now());
    return typeof claims === 'string'
      ? `the new members' JWT key refuses the source's tokens (${claims})`
      : undefined;
  } catch (error) {
    return `the new members' JWT key cannot be read (${messageOf(error)})`;
  }
}
