// Serves restore progress as metrics, which the operator copies to the cluster's status. It uses
// the member's metrics port, so no network policy has to change.
import { createServer } from 'node:http';
import { messageOf } from '../../lib/base/message-of.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { Progress } from '../progress.ts';

/** Serves while `work` runs, unless `url` is empty. A port in use only causes a warning. */
export async function withProgressPage<Result>(
  url: string,
  work: () => Promise<Result>,
): Promise<Result> {
  if (url === '') return await work();
  const { hostname = '', port = '' } = URL.canParse(url) ? new URL(url) : {};
  if (port === '') throw badArgs(`${JSON.stringify(url)} is not a URL with a port`);
  const server = createServer((request, response) => {
    if (request.url === '/metrics') response.setHeader('Content-Type', 'text/plain').end(page());
    else response.writeHead(404).end();
  });
  server.on('error', (error) => {
    logLine('warn', 'failed to serve metrics', { url, error: messageOf(error) });
  });
  // Without a host Node listens on both families, as Go does for 0.0.0.0.
  const host = hostname === '0.0.0.0' ? undefined : hostname.replaceAll(/[[\]]/g, '');
  server.listen(Number(port), host);
  try {
    return await work();
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

function page(): string {
  const { now } = Progress;
  if (now === undefined) return '';
  return [
    `etcd_restore_phase{phase="${now.what}"} 1`,
    `etcd_restore_phase_done_bytes ${now.done}`,
    `etcd_restore_phase_size_bytes ${now.total}`,
    `etcd_restore_phase_elapsed_seconds ${now.elapsedMs / 1000}`,
    '',
  ].join('\n');
}
