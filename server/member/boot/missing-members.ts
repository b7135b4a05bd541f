// Warns when a freshly restored directory lacks members that --initial-cluster names. The directory
// wins, so machines that were each restored alone would run as separate, healthy clusters.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Member } from '../../cluster/member.ts';
import type { InitialMember } from '../../config/config.ts';

export function warnOfMissingMembers(
  configured: readonly InitialMember[],
  stored: readonly Member[],
  logger: Logger,
): void {
  // Members publish their client URLs once they serve. From then on the flag may well be outdated.
  const isFresh = stored.length > 0 && stored.every(({ clientUrls }) => clientUrls.length === 0);
  // A single name is this member's own, which is also the flag's default.
  if (!isFresh || configured.length < 2) return;
  const names = stored.map(({ name }) => name);
  const missing = configured.map(({ name }) => name).filter((name) => !names.includes(name));
  if (missing.length === 0) return;
  logger.warn('--initial-cluster names members that the restored data directory lacks', {
    'missing-members': missing.join(','),
    'restored-members': names.join(','),
    advice:
      'the flag is ignored, so they may run as separate clusters; stop them, and restore again on ' +
      'every machine with --name, --initial-cluster and --initial-advertise-peer-urls',
  });
}
