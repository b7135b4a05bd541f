// Goal: `restore` and `recover` end with the outcome of their request. Method: the program against
// a server that speaks the Kubernetes API, where the test answers as the operator would, one status
// for each line that the program prints. A failure means a script that goes on after a refusal.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PluginRig } from './plugin-rig.ts';

const READY = { conditions: [{ type: 'Ready', status: 'True' }] };

const rig = new PluginRig();
beforeAll(() => rig.start());
afterAll(() => rig.stop());

/** Each status follows a line of progress; the first removes the annotation. */
async function run(line: string, statuses: readonly object[]): Promise<readonly [unknown, string]> {
  rig.put({});
  const left = [...statuses];
  const { code, lines, errors } = await rig.run(line, (printed) => {
    const next = printed.startsWith('requested') ? undefined : left.shift();
    if (next !== undefined) rig.put(next);
  });
  return [code, `${lines.slice(2).join('\n')}\n${errors}`.trim()];
}

it('restore shows its progress, and ends when the cluster is ready', async () => {
  const request = '@2026-12-24T13:00:00.000Z';
  const restoreRequest = { value: request };
  const restoreProgress = { phase: 'fetching backup', bytes: 1024, totalBytes: 4096 };
  const lastRestore = { request, result: 'Restored', message: 'restored from x.db' };
  expect(
    await run('restore main --to-time=2026-12-24T14:00:00+01:00 --yes', [
      { restoreRequest, restoring: { request, phase: 'Fetching' }, restoreProgress },
      { restoreRequest, lastRestore, ...READY },
    ]),
  ).toEqual([0, 'Fetching: fetching backup, 1Ki of 4Ki\nrestored from x.db\nmain is ready']);
});

it.each([
  [{ restoreRequest: { value: 'last', refusal: 'no such backup' } }, 'refused: no such backup'],
  [{ lastRestore: { request: 'last', result: 'Failed', message: 'bad' } }, 'not restored: bad'],
  [{ restoring: { request: 'newer', phase: 'Fetching' } }, 'replaced by the request newer'],
])('restore fails on %j', async (status, why) => {
  const statuses = [{ restoreRequest: { value: 'last' }, ...status, ...READY }];
  expect(await run('restore main last --yes', statuses)).toEqual([1, `Error: ${why}`]);
});

it('a request that nobody answers is withdrawn', async () => {
  const [code, said] = await run('restore main last --yes --timeout=1ms', []);
  expect([code, said]).toEqual([1, expect.stringContaining('withdrawn')]);
  expect(JSON.stringify(rig.cluster)).not.toContain('"last"');
});

it('recover waits for the recovery, and fails when there is none', async () => {
  const recovery = { survivor: 'main-a', started: '2026-12-24T14:00:00Z' };
  const [code, said] = await run('recover main', [
    { recovery: { ...recovery, phase: 'Fencing' } },
    { recovery: { ...recovery, phase: 'Done' }, ...READY },
  ]);
  expect([code, said]).toEqual([0, expect.stringContaining('recovered from main-a')]);
  expect(await run('recover main', [READY])).toEqual([1, expect.stringContaining('refused')]);
});
