// Reports the refusals of a start that depend on what the data directory and the archive hold.

import { type Logger, SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { ServerConfig } from '../../server/config/config.ts';
import { STAYS_OPEN } from '../../server/member/boot/root-password.ts';
import { checkArchiveOf, checkBitnamiSettings } from '../../server/member/check-start.ts';
import type { Finding } from './dry-run.ts';

/** Leaves out what is among the `known` findings. */
export async function inspectBitnamiSettings(
  config: ServerConfig,
  known: readonly Finding[],
): Promise<readonly Finding[]> {
  try {
    const openness = await checkBitnamiSettings(config);
    if (openness === undefined || openness === 'closed-or-new') return [];
    if (openness !== 'unknown') return [{ kind: 'refused', text: STAYS_OPEN }];
    const text =
      'the users of a running member cannot be read: with ETCD_ROOT_PASSWORD it starts only if the cluster is new, or if "etcdctl auth status" says true';
    return [{ kind: 'warning', text, isAdvice: true }];
  } catch (error) {
    const text = messageOf(error);
    return known.some((finding) => finding.text === text) ? [] : [{ kind: 'refused', text }];
  }
}

export async function inspectArchiveFolder(config: ServerConfig): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const logger: Logger = {
    ...SILENT_LOGGER,
    warn: (message, fields) =>
      void findings.push({ kind: 'warning', text: `${message}: ${messageOf(fields?.['error'])}` }),
  };
  await checkArchiveOf(config, logger).catch((error: unknown) => {
    findings.push({ kind: 'refused', text: messageOf(error) });
  });
  return findings;
}
