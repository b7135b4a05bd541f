// Serves gofail's protocol on GOFAIL_HTTP: GET / lists failpoints, GET /name reads one, PUT /name
// sets it and DELETE /name clears it. It is for tests, and disabled unless the variable is set.

import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { FAILPOINTS, type Failpoint } from '../../lib/base/failpoint.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { clearTimeout, setTimeout } from '../../lib/process/real-timers.ts';
import { StartError } from '../host/start-error.ts';

/** Terms of a failpoint are a line. */
const FAILPOINT_TERMS_BYTES_MAX = 4096;

/** The failpoint that a single etcd 3.5 member reaches. */
const RAFT_BEFORE_SAVE_35 = 'raftBeforeSaveWaitWalSync';

/** The gofail terms are invalid or unsupported. */
class TermsError extends Error {
  override readonly name: string = 'TermsError';
}

/** Listens on `address` (host:port) and sets the failpoints in `initial` (name=terms;...). */
export function openFailpointServer(
  address: string,
  initial: string,
  logger: Logger,
  isRemoteAllowed: boolean = false,
): Promise<Server> {
  const portAt = address.lastIndexOf(':');
  const host = hostToListenOn(address.slice(0, Math.max(portAt, 0)), isRemoteAllowed);
  logger.warn('GOFAIL_HTTP is set: anyone who reaches this address can crash the member', {
    address,
  });
  for (const part of initial.split(';')) {
    const separator = part.indexOf('=');
    const point = maybeFailpoint(part.slice(0, separator));
    if (separator > 0 && point !== undefined) setTerms(point, part.slice(separator + 1), logger);
  }
  const server = createServer((request, response) => {
    answer(request, response, logger).catch((error: unknown) => {
      response.writeHead(error instanceof TermsError ? 400 : 500);
      response.end(`${messageOf(error)}\n`);
    });
  });
  server.listen(Number(address.slice(portAt + 1)), host);
  return once(server, 'listening').then(() => server);
}

/** The port has no authentication. */
function hostToListenOn(given: string, isRemoteAllowed: boolean): string {
  const host = given.replace(/^\[(.*)\]$/, '$1');
  if (isRemoteAllowed || /^(?:localhost|::1|127(?:\.\d+){3})$/.test(host)) return host;
  if (host === '') return '127.0.0.1';
  throw new StartError(
    `GOFAIL_HTTP names ${host}, which is not a loopback address; set GOFAIL_HTTP_ALLOW_REMOTE=1 to allow it`,
  );
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  logger: Logger,
): Promise<void> {
  const name = (request.url ?? '/').slice(1);
  if (name === '' && request.method === 'GET') {
    const lines = Object.values(FAILPOINTS).map((point) => `${point.name}=${point.terms}\n`);
    response.end(lines.sort().join(''));
    return;
  }
  const point = maybeFailpoint(name);
  if (point === undefined) {
    response.writeHead(404);
    response.end('failpoint: failpoint does not exist\n');
    return;
  }
  switch (request.method) {
    case 'GET':
      response.end(`${point.terms}\n`);
      return;
    case 'PUT':
      setTerms(point, await readTerms(request), logger);
      break;
    case 'DELETE':
      clear(point);
      break;
    default:
      response.writeHead(405);
      response.end();
      return;
  }
  response.writeHead(204);
  response.end();
}

/**
 * Names may have the package in front, as gofail's have:
 * go.etcd.io/etcd/server/v3/etcdserver/raftBeforeSave.
 */
function maybeFailpoint(name: string): Failpoint | undefined {
  const last = name.slice(name.lastIndexOf('/') + 1);
  const wanted = last === RAFT_BEFORE_SAVE_35 ? FAILPOINTS.raftBeforeSave.name : last;
  return Object.values(FAILPOINTS).find((point) => point.name === wanted);
}

async function readTerms(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of request) {
    text += String(chunk);
    if (text.length > FAILPOINT_TERMS_BYTES_MAX) throw new TermsError('terms are too long');
  }
  return text.trim();
}

/** One term: an optional count or percentage, then the action. */
const TERM = /^(?:(\d+(?:\.\d+)?)%|(\d+)\*)?(off|panic|sleep)(?:\((.*)\))?$/;

function setTerms(point: Failpoint, text: string, logger: Logger): void {
  const match = TERM.exec(text);
  if (match === null) throw new TermsError(`failpoint: could not parse terms: ${text}`);
  const [, share, count, act = 'off', argument = ''] = match;
  let left = count === undefined ? Number.POSITIVE_INFINITY : Number(count);
  const probability = share === undefined ? 1 : Number(share) / 100;
  const run = act === 'off' ? undefined : actionOf(act, point, argument, logger);
  clear(point);
  point.terms = text;
  if (run === undefined) return;
  point.action = (resume) => {
    if (left <= 0 || Math.random() >= probability) return false;
    left--;
    return run(resume);
  };
}

/** Throws TermsError. */
function actionOf(
  act: string,
  point: Failpoint,
  argument: string,
  logger: Logger,
): (resume?: () => void) => boolean {
  return act === 'panic' ? () => crash(point, logger) : sleeper(point, argument);
}

/** Also resumes operations sleeping at the failpoint. */
function clear(point: Failpoint): void {
  point.action = undefined;
  point.terms = '';
  const sleepers = SLEEPERS.get(point) ?? [];
  SLEEPERS.delete(point);
  for (const wake of sleepers) wake();
}

/** The wake-up callbacks of each failpoint. */
const SLEEPERS: Map<Failpoint, Set<() => void>> = new Map();

/** etcd's tests expect an immediate exit with the code of a Go panic. */
function crash(point: Failpoint, logger: Logger): never {
  logger.fatal('failpoint panic', { failpoint: point.name });
  process.exit(2);
}

/**
 * Delays only the operation that hits the failpoint. Failpoints inside a synchronous step (a store
 * commit, the end of a compaction batch) block the whole member, including this server. The
 * argument is milliseconds or a quoted Go duration.
 */
function sleeper(point: Failpoint, argument: string): (resume?: () => void) => boolean {
  const match = /^"?(\d+)(ms|s)?"?$/.exec(argument);
  if (match === null) throw new TermsError(`failpoint: bad argument for sleep: ${argument}`);
  const sleepMs = Number(match[1]) * (match[2] === 's' ? 1000 : 1);
  const cell = new Int32Array(new SharedArrayBuffer(4));
  return (resume) => {
    if (resume === undefined) Atomics.wait(cell, 0, 0, sleepMs);
    else sleep(point, sleepMs, resume);
    return resume !== undefined;
  };
}

function sleep(point: Failpoint, sleepMs: number, resume: () => void): void {
  const sleepers = SLEEPERS.getOrInsert(point, new Set());
  const wake = (): void => {
    clearTimeout(timer);
    sleepers.delete(wake);
    resume();
  };
  const timer = setTimeout(wake, sleepMs);
  sleepers.add(wake);
}
