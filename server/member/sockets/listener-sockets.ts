// How the sockets of all listeners are made: --socket-reuse-port.
import { sharedPort } from '../../../lib/process/shared-port.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { ListenOptions } from '../../listen/types.ts';

export function listenerSockets({
  socketReusePort,
}: ServerConfig): Pick<ListenOptions, 'tcpPlace'> {
  return socketReusePort ? { tcpPlace: sharedPort } : {};
}
