// Goal: a hand-over that fails leaves nothing pending. Method: the plugin as a process, against a
// cluster whose status does not change. A failure means a handover that runs by itself later.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { PluginRig } from './plugin-rig.ts';

const rig = new PluginRig();
beforeAll(() => rig.start());
afterAll(() => rig.stop());

const obstacles = [{ check: 'Names', message: 'there is no Service etdc' }];
const source = (state: string) => [{ id: '1', name: 'etcd-0', peerURL: '', state }];

it.each([
  ['hand-over', { phase: 'Checking', obstacles }, 1, 'Check'],
  ['hand-over', { phase: 'Joined', obstacles }, 1, 'Join'],
  ['hand-over', { phase: 'HandingOver', source: source('Healthy') }, 1, 'Join'],
  ['hand-over', { phase: 'HandingOver', source: source('Removed') }, 1, 'HandOver'],
  ['hand-over --wait=false', { phase: 'Checking', obstacles }, 0, 'HandOver'],
  ['join', { phase: 'Checking', obstacles }, 1, 'Join'],
])('%s in %j exits with %i and leaves the stage %s', async (verb, takeover, code, stage) => {
  const asked = { stage: 'Check', endpoints: ['http://etcd-0:2379'], accept: ['a'] };
  rig.put(
    { observedGeneration: 2, takeover: { ...takeover, next: '' } },
    { bootstrap: { takeover: asked } },
  );
  expect((await rig.run(`takeover ${verb} main --timeout=1ms --accept=b,a`)).code).toBe(code);
  expect(rig.cluster?.['spec']).toMatchObject({
    bootstrap: { takeover: { stage, accept: ['a', 'b'] } },
  });
});
