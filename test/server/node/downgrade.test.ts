// Goal: a downgrade is checked, begun and cancelled with etcd's answers, in etcd's order. Method: a
// whole node in memory with a membership store. A failure means a cluster that goes to a version
// its members cannot run, or refuses one that they can.
import { beforeEach, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { DowngradeAction } from '../../../lib/proto/gen/rpc.ts';
import { MembershipStore } from '../../../server/cluster/membership-store.ts';
import { requestDowngrade } from '../../../server/node/duties/downgrade.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { NodeWorld } from '../../support/node-harness.ts';

let world: NodeWorld;
let membership: MembershipStore;

beforeEach(() => {
  world = new NodeWorld().start();
  const ids = { clusterId: 1n, localId: 1n };
  membership = new MembershipStore(new SimBackend(), { ...ids, logger: SILENT_LOGGER });
});

function ask(action: keyof typeof DowngradeAction | number, version = ''): string {
  let answer = 'nothing';
  const request = {
    action: typeof action === 'number' ? action : DowngradeAction[action],
    version,
  };
  requestDowngrade({ node: world.node, membership }, SILENT_LOGGER, request, (result) => {
    answer = typeof result === 'string' ? result : result.code;
  });
  world.time.settle();
  return answer;
}

it.each(['3.6', 'v3.6', '3.6.0', '3.6.9', '3.6.0-rc.1'])('takes %s for 3.6', (version) => {
  membership.setClusterVersion('3.7.0');
  expect(ask('validate', version)).toBe('3.7');
});

it.each([
  ['', 'wrongDowngradeVersionFormat'],
  ['3.6.0.0', 'wrongDowngradeVersionFormat'],
  ['latest', 'wrongDowngradeVersionFormat'],
  ['3.5', 'invalidDowngradeTargetVersion'],
  ['3.7', 'invalidDowngradeTargetVersion'],
  ['4', 'invalidDowngradeTargetVersion'],
])('refuses "%s"', (version, code) => {
  membership.setClusterVersion('3.7.0');
  expect(ask('validate', version)).toBe(code);
  expect(ask('enable', version)).toBe(code);
  expect(world.told).not.toContain('downgrade on');
});

it('refuses a second one, and looks at its target first', () => {
  expect(ask('enable', '3.6')).toBe('clusterVersionUnavailable');
  membership.setClusterVersion('3.7.0');
  expect(ask('enable', '3.6')).toBe('3.7');
  expect(world.told).toContain('downgrade on');
  membership.setDowngrade({ enabled: true, targetVersion: '3.6.0' });
  expect(ask('enable', '3.6')).toBe('downgradeInProcess');
  expect(ask('enable', '3.5')).toBe('invalidDowngradeTargetVersion');
});

it('always says that it was cancelled', () => {
  membership.setClusterVersion('3.7.0');
  expect(ask('cancel')).toBe('3.7');
  expect(world.told).not.toContain('downgrade off');
  membership.setDowngrade({ enabled: true, targetVersion: '3.6.0' });
  expect(ask('cancel')).toBe('3.7');
  expect(world.told).toContain('downgrade off');
  expect(ask(7)).toBe('unknownMethod');
});
