// `etcdctl top` shows the members that answer, and names the true cause for the other endpoints.
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../support/cluster.ts';
import { Proxies } from '../support/grpc-proxy.ts';
import { Tool } from '../support/tool-process.ts';

async function top(endpoint: string, ...args: string[]) {
  const etcdctl = await Tool.make('etcdctl');
  onTestFinished(() => etcdctl.remove());
  return await etcdctl.run([`--endpoints=${endpoint}`, 'top', ...args]);
}

const COUNT = ['--cluster', '--duration=10ms'];

it('counts on a learner with authentication, and with a proxy only scans', () =>
  TestCluster.run({ size: 1, users: { root: 'secret' } }, async (cluster) => {
    const [voter] = cluster.members;
    const learner = await cluster.create({ name: 'learner' });
    await cluster.join(learner, true);
    const login = ['--user=root:secret', '--command-timeout=60s'];
    for (const form of ['clients', 'keys', 'users']) {
      const { status, stdout, stderr } = await top(voter.url, form, ...COUNT, ...login);
      expect(status, stderr).toBe(0);
      expect(stdout).toContain(learner.url);
    }
    await voter.client.kv.put('/other/key', 'v');
    const proxies = new Proxies();
    onTestFinished(() => proxies.stop());
    const plain = await proxies.start(voter.endpoint);
    const narrow = await proxies.start(voter.endpoint, ['--namespace=team/']);
    for (const form of ['history', 'prefixes']) {
      expect((await top(plain.address, form, ...login)).stdout).toContain('"/other/"');
      expect((await top(plain.address, form)).stderr).toContain('user name is empty');
      expect(await top(narrow.address, form, ...login)).toMatchObject({
        status: 4,
        stdout: '',
        stderr: expect.stringContaining('a gRPC proxy with a namespace'),
      });
    }
  }));

it('counts without a quorum', () =>
  TestCluster.run({ size: 2 }, async ({ members: [left, lost] }) => {
    await lost.kill();
    for (const form of ['clients', 'users']) {
      const { status, stdout, stderr } = await top(left.url, form, ...COUNT);
      expect(status).toBe(1);
      expect(stdout).toContain('ENDPOINT');
      expect(stderr).toMatch(new RegExp(`^Not counted: ${lost.url}: .*refused.*\n$`, 'm'));
      expect(stderr).not.toContain(left.url);
    }
  }));

it('exits with the code that all failures share, and prints a refusal as it is', () =>
  TestCluster.run({ size: 1 }, async ({ members: [{ url, endpoint }] }) => {
    const proxies = new Proxies();
    onTestFinished(() => proxies.stop());
    const { address } = await proxies.start(endpoint);
    expect(await top(`${url},${address}`, 'keys', '--duration=10ms')).toMatchObject({
      status: 4,
      stdout: expect.stringContaining(url),
    });
    expect((await top(url, 'keys', '--duration=0s')).stderr).toMatch(/^Error: durationMs must/);
  }));
