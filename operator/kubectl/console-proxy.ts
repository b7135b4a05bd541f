// A local HTTP proxy for a member's console that presents the client certificate on the browser's
// behalf. It requires the token from its URL, so neither other users of the machine nor other web
// sites can use that identity.
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { Agent, request as secureRequest } from 'node:https';
import { pipeline } from 'node:stream';
import { type DialSettings, dialOptions } from '../../lib/process/tls-options.ts';

/** The size of the token in the console's URL: 128 bits cannot be guessed. */
const TOKEN_BYTES = 16;

export interface Upstream {
  /** "127.0.0.1:40321" */
  readonly address: string;
  readonly tls: DialSettings | undefined;
}

export interface ServedConsole {
  readonly url: string;
  readonly close: () => void;
}

export async function serveConsole(upstream: Upstream, port: number): Promise<ServedConsole> {
  const token = randomBytes(TOKEN_BYTES).toString('hex');
  const isToken = (text: string = ''): boolean => {
    const [given, own] = [Buffer.from(text), Buffer.from(token)];
    return given.length === own.length && timingSafeEqual(given, own);
  };
  const agent = upstream.tls && new Agent({ keepAlive: true, ...dialOptions(upstream.tls) });
  const server = createServer((incoming, response) => {
    // Browsers share cookies between ports, and several consoles may be open.
    const name = `etcd-ts-console-${incoming.socket.localPort}`;
    const cookie = incoming.headers.cookie?.split(/; */).find((one) => one.startsWith(`${name}=`));
    if (isToken(/^\/\?token=(.*)$/.exec(incoming.url ?? '')?.[1])) {
      const stored = `${name}=${token}; HttpOnly; SameSite=Strict; Path=/`;
      response.writeHead(303, { location: '/', 'set-cookie': stored }).end();
    } else if (isToken(cookie?.slice(name.length + 1))) {
      forward(upstream.address, agent, incoming, response);
    } else {
      response.writeHead(403).end('open the URL that "kubectl etcd-ts console" has printed\n');
    }
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const address = server.address();
  const bound = typeof address === 'object' ? address?.port : port;
  const close = (): void => {
    server.close();
    server.closeAllConnections();
    agent?.destroy();
  };
  return { url: `http://127.0.0.1:${bound}/?token=${token}`, close };
}

function forward(
  address: string,
  agent: Agent | undefined,
  incoming: IncomingMessage,
  response: ServerResponse,
): void {
  const { cookie: _, ...headers } = incoming.headers;
  const { hostname: host, port } = new URL(`http://${address}`);
  const options = { host, port, path: incoming.url, method: incoming.method, headers };
  const outgoing = agent === undefined ? request(options) : secureRequest({ ...options, agent });
  outgoing.on('response', (answer) => {
    // A watch sends its headers long before its first event.
    response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
    pipeline(answer, response, () => undefined);
  });
  outgoing.on('error', (error) => {
    if (response.headersSent) response.destroy();
    else response.writeHead(502).end(`the member's console does not answer: ${error.message}\n`);
  });
  response.on('close', () => outgoing.destroy());
  incoming.pipe(outgoing);
}
