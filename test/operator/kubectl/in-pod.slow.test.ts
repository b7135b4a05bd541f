// Goal: in a Pod whose kubeconfig has another authority or none, `run` calls members by name unless they
// have another cluster ID. Method: a real member, and a service account in a mount namespace.
// A failure means a write to a namesake in the wrong cluster, or a needless right to forward ports.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../../support/cluster.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { run } from '../../support/run.ts';
import { PluginRig } from './plugin-rig.ts';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const canMount =
  spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/var/run']).status === 0;
const pem = (body: string) => `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`;

it.runIf(canMount).each([
  ['another authority', btoa(pem('proxy'))],
  ['no authority', undefined],
])('with %s, run writes to its own cluster, and to no namesake', (_, authority) =>
  TestCluster.run({ size: 1 }, async (cluster) => {
    const [member] = await cluster.leaderFirst();
    const rig = new PluginRig();
    await rig.start();
    onTestFinished(() => rig.stop());
    const KUBECONFIG = join(rig.folder, 'config');
    const config = JSON.parse(readFileSync(KUBECONFIG, 'utf8'));
    config.clusters[0].cluster['certificate-authority-data'] = authority;
    writeFileSync(KUBECONFIG, JSON.stringify(config));
    writeFileSync(join(rig.folder, 'ca.crt'), pem('own'));
    const put = async (clusterID: string) => {
      const members = [{ name: 'main-0', role: 'Leader', healthy: true }];
      rig.put({ clusterID, endpoints: [member.url], members });
      const mount = `mount -t tmpfs none /var/run && mkdir -p ${ACCOUNT} && cp "$0" ${ACCOUNT}`;
      const shell = ['sh', '-c', `${mount} && exec "$@"`, join(rig.folder, 'ca.crt')];
      const plugin = [process.execPath, PROGRAMS.plugin, 'run', 'main', '--', 'put', clusterID, ''];
      const env = {
        ...{ PATH: '/usr/bin:/bin', HOME: rig.folder, TMPDIR: rig.folder },
        ...{ KUBECONFIG, KUBERNETES_SERVICE_HOST: '127.0.0.1', ETCDCTL_WRITE_OUT: 'json' },
      };
      const { code } = await run('unshare', ['-rm', ...shell, ...plugin], { env });
      return [code === 0, (await member.client.kv.get(clusterID)).kvs.length];
    };
    const { header } = await member.client.kv.get('any');
    expect(await put(header.clusterId.toString(16))).toEqual([true, 1]);
    expect(await put('abc123')).toEqual([false, 0]);
  }),
);
