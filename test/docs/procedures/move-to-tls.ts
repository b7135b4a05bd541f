// A cluster that runs in plain text moves to TLS, and every member takes writes after each step.
import { rejects, strictEqual } from 'node:assert';
import { until } from '../../support/until.ts';
import { block } from '../blocks.ts';
import { CERTIFICATES, Cluster, issueCertificates } from '../cluster.ts';
import type { Procedure, Site } from '../site.ts';

const PLAIN = block('docs/operations.md', '--initial-cluster-token');
const BLOCKS = {
  CERTIFICATES,
  bothSchemes: block('docs/tls.md', 'http://10.0.0.1:2380,https://'),
  update: block('docs/tls.md', 'member update'),
  httpsOnly: block('docs/tls.md', '--initial-cluster'),
};
const AS_ROOT = '--cacert ca.crt --cert root.crt --key root.key';

export const MOVE_TO_TLS: Procedure = { name: 'move-to-tls', blocks: BLOCKS, run: moveToTls };

async function moveToTls(site: Site): Promise<void> {
  const cluster = await Cluster.start(site, {
    start: (machine) => machine.follow(PLAIN, /ready to serve/),
  });
  const { first, members } = cluster;
  await issueCertificates(first);
  for (const machine of members) {
    await machine.sh('systemctl stop etcd');
    await machine.follow(BLOCKS.bothSchemes, () => cluster.check());
  }
  await cluster.stopWriting();

  let count = 0;
  const writeEverywhere = async (): Promise<void> => {
    for (const { endpoint } of members) {
      const etcdctl = `ETCDCTL_ENDPOINTS=https://${endpoint} etcdctl ${AS_ROOT}`;
      await until(`a put at ${endpoint}`, () => first.sh(`${etcdctl} put step ${count}`));
      strictEqual(await first.sh(`${etcdctl} get step`), `step\n${count++}\n`);
    }
  };
  for (const machine of members) {
    const fill = { '<id>': await cluster.id(machine), '10.0.0.1': `10.0.0.${machine.number}` };
    await first.follow(BLOCKS.update, writeEverywhere, fill);
  }
  for (const machine of members) {
    await machine.sh('systemctl stop etcd');
    await machine.follow(BLOCKS.httpsOnly, writeEverywhere);
  }
  for (const port of [2379, 2380]) await rejects(first.sh(`curl -fsS 10.0.0.2:${port}/version`));
}
