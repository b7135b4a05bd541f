// A workaround for agents that start TLS on a connected socket, such as a proxy's tunnel. Node.js
// fails a request whose connected socket has unread bytes, which it takes for a stale response.
// Before the end of the handshake, those bytes are only a quick server's part of the handshake.
import type { Agent, ClientRequest } from 'node:http';
import { TLSSocket } from 'node:tls';

/** Changes the agent, and returns it. */
export function allowQuickHandshakes(agent: Agent): Agent {
  const addRequest = Reflect.get(agent, 'addRequest').bind(agent);
  return Object.assign(agent, {
    addRequest: (request: ClientRequest, options: object): void => {
      const onSocket = request.onSocket.bind(request);
      request.onSocket = (...args): void => {
        const [socket] = args;
        if (socket instanceof TLSSocket && !socket.getFinished()) suspendCheck(socket);
        onSocket(...args);
      };
      addRequest(request, options);
    },
  });
}

function suspendCheck(socket: TLSSocket): void {
  const handle = Object(Reflect.get(socket, '_handle'));
  handle.hasPendingRead = (): boolean => false;
  socket.once('secureConnect', () => Reflect.deleteProperty(handle, 'hasPendingRead'));
}
