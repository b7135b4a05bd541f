// The failpoint port has no authentication, so it must stay on loopback unless that is asked for.

import { expect, it, vi } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { openFailpointServer } from '../../../server/cli/failpoint-server.ts';

it.each([':0', '127.0.0.1:0'])('listens on loopback for %s, and warns', async (address) => {
  const warn = vi.fn();
  const server = await openFailpointServer(address, '', { ...SILENT_LOGGER, warn });
  expect(server.address()).toMatchObject({ address: '127.0.0.1' });
  expect(warn).toHaveBeenCalledOnce();
  server.close();
});

it.each(['0.0.0.0:0', '[::]:0'])('refuses %s', (address) => {
  expect(() => openFailpointServer(address, '', SILENT_LOGGER)).toThrow(
    'GOFAIL_HTTP_ALLOW_REMOTE=1',
  );
});
