// Reserves ports for members that start later or restart. An ephemeral port can be reassigned as
// soon as it closes, so these come from below that range. A UDP socket with the same number
// reserves each against tests in other processes too.
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** Below the ephemeral ports and those of etcd's end-to-end tests. */
const PORT_FIRST = 13_000;
const PORT_END = 20_000;

/** Enough to find a free port when nine of ten are taken. */
const PORT_ATTEMPTS_MAX = 100;

export interface PortClaim {
  readonly port: number;
  /** Call at most once. Process exit also releases the port. */
  release(): void;
}

/** A free TCP port of 127.0.0.1. */
export async function claimPort(): Promise<PortClaim> {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(PORT_FIRST, PORT_END);
    const claim = createSocket('udp4');
    try {
      await once(claim.bind(port, '127.0.0.1'), 'listening');
      const probe = createServer();
      await once(probe.listen(port, '127.0.0.1'), 'listening');
      await once(probe.close(), 'close');
      claim.unref();
      return { port, release: () => void claim.close() };
    } catch (error) {
      claim.close();
      if (attempt === PORT_ATTEMPTS_MAX) throw error;
    }
  }
}
