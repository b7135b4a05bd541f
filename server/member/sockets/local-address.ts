// Implements --feature-gates=SetMemberLocalAddr: the address from which this member calls its
// peers, on machines that have several. etcd: server/embed/config.go InferLocalAddr.

import { BlockList, isIP } from 'node:net';
import type { Logger } from '../../../lib/base/logger.ts';
import type { ServerConfig } from '../../config/config.ts';

/** Loopback and unspecified addresses, which peers cannot reach. */
const UNSUITABLE = new BlockList();
UNSUITABLE.addSubnet('127.0.0.0', 8);
UNSUITABLE.addAddress('0.0.0.0');
UNSUITABLE.addAddress('::1', 'ipv6');
UNSUITABLE.addAddress('::', 'ipv6');

/**
 * Returns the first routable address in the advertised peer URLs, or undefined to let the system
 * choose.
 */
export function findLocalAddress(
  { features, initialAdvertisePeerUrls }: ServerConfig,
  logger: Logger,
): string | undefined {
  if (!features.setMemberLocalAddr) return undefined;
  const urls = { 'advertise-peer-urls': initialAdvertisePeerUrls.map(({ text }) => text) };
  logger.info('searching for a suitable member local address in AdvertisePeerURLs', urls);
  const found = initialAdvertisePeerUrls.map(({ host }) => host).find(isSuitable);
  if (found === undefined) {
    const message = 'unable to set a member local address due to lack of suitable local addresses';
    logger.warn(message, urls);
  } else {
    logger.info('setting member local address', { LocalAddr: found });
  }
  return found;
}

function isSuitable(host: string): boolean {
  const family = isIP(host);
  return family !== 0 && !UNSUITABLE.check(host, family === 6 ? 'ipv6' : 'ipv4');
}
