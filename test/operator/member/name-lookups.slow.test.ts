// Names that time out do not delay the lookups of others. The process has namespaces and a DNS
// server of its own. A failure means that one namespace can blind the operator to all clusters.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { mustRun } from '../../support/run.ts';

const hasNamespaces = spawnSync('unshare', ['--net', '--mount', 'true']).status === 0;

it.skipIf(!hasNamespaces)(
  'silent names do not hold up other lookups',
  async () => {
    const program = join(import.meta.dirname, 'silent-names.ts');
    const args = ['--net', '--mount', process.execPath, program];
    expect(JSON.parse(await mustRun('unshare', args, { timeoutMs: 60_000 }))).toEqual({
      silent: ['EAI_AGAIN'],
      searched: [{ address: '10.0.0.1', family: 4 }],
      listed: [{ address: '10.0.0.2', family: 4 }],
      missing: 'ENOTFOUND',
      connected: 'ECONNREFUSED',
    });
  },
  90_000,
);
