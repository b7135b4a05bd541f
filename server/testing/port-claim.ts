// Ports for members that start later, and start again. A port that the system chose is given to the
// next who asks as soon as it is closed; these are below that range, and each is claimed against
// other tests, in any process, by a UDP socket of the same number.
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { PORT_ATTEMPTS_MAX, PORT_END, PORT_FIRST } from './limits.ts';

export interface PortClaim {
  readonly port: number;
  /** Once at most; the end of the process does the same. */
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
