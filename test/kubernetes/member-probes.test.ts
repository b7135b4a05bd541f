// Goal: the observer reports what members did, not what it did itself. Method: it reconnects to a
// real member. A failure means that the oracle would see a lost quorum in a healthy cluster.
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../server/testing/index.ts';
import { until } from '../support/until.ts';
import { MemberProbes } from './member-probes.ts';

it('keeps an answer and its age over a new connection, but not for a new Pod', async () => {
  const cluster = await startCluster({ members: 1 });
  onTestFinished(() => cluster.stop());
  const probes = new MemberProbes({ clientUrl: () => cluster.members[0].url }, 'default');
  onTestFinished(() => probes.close());
  await until('an answer', () => {
    probes.ask([{ name: 'a', uid: 'first' }]);
    return probes.answers().has('a');
  });
  const [answers, client] = [probes.answers(), probes.client('a')];
  probes.encrypt(undefined);
  expect(probes.client('a')).not.toBe(client);
  probes.logIn({ user: 'app', password: 'secret' });
  expect(probes.answers()).toEqual(answers);
  probes.ask([{ name: 'a', uid: 'second' }]);
  expect(probes.answers().size).toBe(0);
});
