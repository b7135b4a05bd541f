// The two small HTTP servers for probes and Prometheus metrics.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Address } from './flags.ts';

export interface Page {
  readonly status: number;
  readonly type?: string;
  readonly text: string;
}

export type Pages = Readonly<Record<string, () => Page>>;

export interface Listening {
  readonly close: () => void;
}

/** Undefined when the address says not to listen. */
export async function servePages(address: Address, pages: Pages): Promise<Listening | undefined> {
  const { host, port } = address;
  if (port === undefined) return undefined;
  const server = createServer((request, response) => {
    const path = (request.url ?? '/').replace(/\?.*$/s, '');
    const page = pages[path]?.() ?? { status: 404, text: 'not found\n' };
    const type = page.type ?? 'text/plain; charset=utf-8';
    response.writeHead(page.status, { 'content-type': type }).end(page.text);
  });
  // Without a host Node listens on both families, as Go does for 0.0.0.0 too.
  server.listen({ port, ...(host === '' || host === '0.0.0.0' ? {} : { host }) });
  // A failed accept must not end the operator.
  await once(
    server.on('error', () => {}),
    'listening',
  );
  return {
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
