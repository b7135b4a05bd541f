// Runs the real operator beside a real Prometheus, with an API server that refuses some writes.

import { spawn } from 'node:child_process';
import { OPERATOR_DASHBOARD } from '../../scripts/charts/dashboards.ts';
import { FakeApiServer } from '../operator/kube/fake-api-server.ts';
import { freePorts } from '../support/free-ports.ts';
import { TIED } from '../support/tied.ts';
import { retried, until } from '../support/until.ts';
import { Prometheus, withFiles } from './prometheus.ts';
import { queriesOf } from './rules.ts';

async function withOperator(
  refused: RegExp,
  use: (alerts: Prometheus, api: FakeApiServer, kill: () => void) => Promise<void>,
): Promise<string> {
  const api = new FakeApiServer();
  const resources = ['etcdbackups', 'etcdbackupschedules', 'etcdusers'].map((name) => ({ name }));
  api.put('/apis/etcd-ts.io', { metadata: { name: 'v1alpha1' }, resources });
  api.holding = (request) => (refused.test(request) ? Promise.resolve(403) : undefined);
  const config = JSON.stringify({
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: 'ops' } }],
    clusters: [
      { name: 'test', cluster: { server: await api.start(), 'insecure-skip-tls-verify': true } },
    ],
    users: [{ name: 'test', user: {} }],
  });
  return await withFiles({ config }, async (folder) => {
    const operator = `127.0.0.1:${await freePorts(1)}`;
    const [command, ...args] = [
      ...TIED,
      process.execPath,
      'dist/operator/cli/main.js',
      `--kubeconfig=${folder}/config`,
      '--watch-namespace=db',
      '--health-probe-bind-address=0',
      `--metrics-bind-address=${operator}`,
    ];
    const child = spawn(command, args, { stdio: 'ignore' });
    const kill = () => child.kill('SIGKILL');
    try {
      await retried('the operator starts', () => fetch(`http://${operator}/metrics`), 120_000);
      return await Prometheus.run('operator', { operator }, (alerts) => use(alerts, api, kill));
    } finally {
      kill();
      await api.stop();
    }
  });
}

export const OPERATOR_FAULTS = {
  'operator-without-lease': () =>
    withOperator(/leases/, async (alerts, _, kill) => {
      await alerts.fires('EtcdOperatorHasNoLeader');
      kill();
      await alerts.fires('EtcdOperatorDown');
    }),
  'operator-refused': () =>
    withOperator(/^(?:PUT|PATCH) .*etcd(?:backups|users)/, async (alerts, api) => {
      // This API server does not replay the changes between a list and its watch.
      await until('the watches', () =>
        ['backups', 'users'].every((kind) =>
          api.requests.some((line) => line.endsWith(`etcd${kind} watch`)),
        ),
      );
      const specs = {
        EtcdBackup: { bucket: { s3: { bucket: 'backups' } } },
        EtcdUser: { permissions: [{ prefix: '/' }] },
      };
      for (const [kind, spec] of Object.entries(specs)) {
        for (const name of 'abcdefghijklmnopqr') {
          api.put(`/apis/etcd-ts.io/v1alpha1/namespaces/db/${kind.toLowerCase()}s`, {
            kind,
            metadata: { name },
            spec: { clusterName: name, ...spec },
          });
        }
      }
      await alerts.fires('EtcdOperatorFails', 'operator');
      await alerts.holds('count(ALERTS{controller=~"etcdbackup|etcduser"}) == 2');
      for (const query of queriesOf(OPERATOR_DASHBOARD))
        if (!query.includes('etcd_ts_')) await alerts.holds(query);
    }),
};
