// A connection to an API server of a test, without TLS and credentials.
import type { Connection } from '../../../operator/kube/connection.ts';
import { keptAlive } from '../../../operator/kube/kept-alive.ts';

export function plainConnection(url: string): Connection {
  const server = new URL(url);
  const agent = keptAlive(server);
  const options = { headers: {}, agent };
  return {
    server,
    namespace: undefined,
    requestOptions: async () => options,
    close: () => agent.destroy(),
  };
}
