// Finds this machine's address, which is advertised by default when a member listens on 0.0.0.0.
// etcd: pkg/netutil/routes_linux.go takes the address of the interface that holds the default
// route.

import { networkInterfaces } from 'node:os';
import { systemText } from '../../lib/process/system-text.ts';

const ROUTES = '/proc/net/route';
const ANYWHERE = '00000000';

/** The IPv4 address of the default route's interface, or undefined if unavailable. */
export function findDefaultHost(): string | undefined {
  const device = defaultDevice(systemText(ROUTES));
  return device === undefined ? undefined : addressOf(device, networkInterfaces);
}

export function addressOf(device: string, list: typeof networkInterfaces): string | undefined {
  try {
    return list()[device]?.find((address) => address.family === 'IPv4')?.address;
  } catch {
    // The list needs a netlink socket, which systemd's RestrictAddressFamilies may forbid.
    return undefined;
  }
}

/** The interface of the default route with the least metric in the text of /proc/net/route. */
export function defaultDevice(routes: string): string | undefined {
  let device: string | undefined;
  let leastMetric = Number.POSITIVE_INFINITY;
  for (const line of routes.split('\n').slice(1)) {
    const [name, destination, , , , , metricText = '0', mask] = line.split('\t');
    if (destination !== ANYWHERE || mask !== ANYWHERE || name === undefined) continue;
    const metric = Number(metricText);
    if (metric >= leastMetric) continue;
    leastMetric = metric;
    device = name;
  }
  return device;
}
