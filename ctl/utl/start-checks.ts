// The checks of a start that would open something, in a form that opens nothing of a running
// member.

import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { hasCode } from '../../lib/process/files.ts';
import type { EndpointUrl, ServerConfig } from '../../server/config/config.ts';
import { checkListeners } from '../../server/member/sockets/check-listeners.ts';

const WILDCARDS = ['', '0.0.0.0', '::'];
const STREAMS = ['stderr', 'stdout', 'systemd/journal', '-', 'default'];

/** Opens the listeners on ports that the system chooses. Throws if it cannot. */
export function checkAddresses(config: ServerConfig): Promise<void> {
  const onAnyPort = (urls: readonly EndpointUrl[]): EndpointUrl[] =>
    urls
      .filter(isTcp)
      .map((url) => ({ ...url, port: 0, text: `${url.scheme}://${hostOf(url)}:0` }));
  const checking = checkListeners({
    ...config,
    listenPeerUrls: onAnyPort(config.listenPeerUrls),
    listenClientUrls: onAnyPort(clientUrlsOf(config)),
    listenClientHttpUrls: [],
    listenMetricsUrls: [],
    listenConsoleUrls: [],
  });
  return checking.catch((cause: unknown) => {
    throw new Error(messageOf(cause).replace(':0: ', ': '), { cause });
  });
}

/** Throws if two listeners need one port. HTTP and HTTPS of one side may share an address. */
export function checkPorts(config: ServerConfig): void {
  if (config.socketReusePort) return;
  const all = [config.listenPeerUrls, clientUrlsOf(config)].flatMap((urls, side) =>
    urls.filter((url) => isTcp(url) && url.port !== 0).map((url) => ({ ...url, side })),
  );
  for (const [i, one] of all.entries()) {
    for (const other of all.slice(0, i).filter(({ port }) => port === one.port)) {
      const isShared = one.side === other.side && one.scheme !== other.scheme;
      if (hostOf(one) === hostOf(other) ? isShared : !covers(one, other) && !covers(other, one))
        continue;
      throw new Error(`${other.text} and ${one.text} need the same port: address already in use`);
    }
  }
}

/** Throws unless each log could be created or appended to. */
export function checkLogFiles({ log, audit, dataDir }: ServerConfig): void {
  const files = log.outputs.map((path) => ({ path, makesFolders: log.rotation !== undefined }));
  if (audit !== undefined) files.push({ path: audit.path, makesFolders: true });
  for (const { path, makesFolders } of files.filter((file) => !STREAMS.includes(file.path))) {
    const file = resolve(path);
    let place = existsSync(file) ? file : dirname(file);
    while (makesFolders && !existsSync(place)) place = dirname(place);
    try {
      accessSync(place, constants.W_OK);
      if (statSync(place).isDirectory() === (place === file)) {
        throw new Error(`${place} is ${place === file ? 'a' : 'not a'} directory`);
      }
    } catch (cause) {
      if (hasCode(cause, 'EACCES') && !isOwn(dataDir)) continue;
      throw new Error(`cannot open the log "${path}": ${messageOf(cause)}`, { cause });
    }
  }
}

/** Throws if a file stands where the data directory or the WAL directory would be created. */
export function checkDirectories({ dataDir, walDir }: ServerConfig): void {
  for (const path of [dataDir, walDir].filter((each) => each !== '')) {
    let place = resolve(path);
    while (!existsSync(place)) place = dirname(place);
    if (!statSync(place).isDirectory()) {
      throw new Error(`cannot create the directory "${path}": ${place} is not a directory`);
    }
  }
}

/** True if this user owns the directory. If not, the member may run with other permissions. */
function isOwn(dataDir: string): boolean {
  return existsSync(dataDir) && statSync(dataDir).uid === process.getuid?.();
}

function clientUrlsOf(config: ServerConfig): readonly EndpointUrl[] {
  const { listenClientUrls, listenClientHttpUrls, listenMetricsUrls, listenConsoleUrls } = config;
  return [...listenClientUrls, ...listenClientHttpUrls, ...listenMetricsUrls, ...listenConsoleUrls];
}

function isTcp({ scheme }: EndpointUrl): boolean {
  return scheme === 'http' || scheme === 'https';
}

function hostOf({ host }: EndpointUrl): string {
  if (host === 'localhost') return '127.0.0.1';
  return host.includes(':') ? `[${host}]` : host || '0.0.0.0';
}

function covers(wide: EndpointUrl, narrow: EndpointUrl): boolean {
  return WILDCARDS.includes(wide.host) && (wide.host === '::' || !narrow.host.includes(':'));
}
