// The keys that HyperShift reads follow a renewal and a rotation, and clients that have only those
// keys connect: Go's etcdctl at each step, and then a real API server with HyperShift's flags.

import { match, notStrictEqual, strictEqual } from 'node:assert';
import { until } from '../../../support/until.ts';
import { PATH } from '../../storage/objects.ts';
import { STEP_MS, type Workspace } from '../workspace.ts';
import { ApiServerPods } from './api-server-pods.ts';
import { ageCertificate, countCertificates, Recipe, readSecret, rotate } from './recipe.ts';

const CLUSTER = 'example-etcd';
const [CERT, KEY, CA] = ['etcd-client.crt', 'etcd-client.key', 'etcd-client-ca.crt'];

export async function runHyperShift(space: Workspace): Promise<string> {
  const recipe = new Recipe(space, 'hypershift');
  await recipe.follow();
  const { endpoint, tls } = recipe.shown('Unmanaged').spec.etcd.unmanaged;
  const secret = tls.clientSecret.name;
  const items = [CERT, KEY, CA].map((key) => ({ key, path: key }));
  const keys = { name: 'keys', secret: { secretName: secret, items } };
  const put = async (): Promise<void> => {
    const files = [`--cert=/keys/${CERT}`, `--key=/keys/${KEY}`, `--cacert=/keys/${CA}`];
    const command = ['etcdctl', `--endpoints=${endpoint}`, ...files, 'put', 'key', 'value'];
    const volumeMounts = [{ name: 'keys', mountPath: '/keys' }];
    match(await recipe.run({ command, volumeMounts }, [keys]), /^OK/m);
  };
  const first = await readSecret(space, secret);
  strictEqual(first['endpoints'], endpoint);
  await put();

  const subject = { commonName: 'example', names: [] };
  const aged = await ageCertificate(space, { secret, cluster: CLUSTER }, subject);
  const renewed = await whenSecret(space, secret, (data) => data['tls.crt'] !== aged);
  strictEqual(renewed[CERT], renewed['tls.crt']);
  notStrictEqual(renewed[KEY], first[KEY]);
  await put();

  await rotate(space, CLUSTER, async () => {
    await whenSecret(space, secret, (data) => countCertificates(data[CA]) === 2);
    await recipe.follow('configmap');
  });
  const last = await whenSecret(space, secret, (data) => countCertificates(data[CA]) === 1);
  notStrictEqual(last[CA], first[CA]);
  await put();
  const server = await ApiServerPods.create(space, 'hosted', {
    flags: [
      `--etcd-servers=${endpoint}`,
      '--etcd-prefix=kubernetes.io',
      '--etcd-cafile=/ca/ca.crt',
      `--etcd-certfile=/keys/${CERT}`,
      `--etcd-keyfile=/keys/${KEY}`,
    ],
    volumes: [keys, { name: 'ca', configMap: { name: 'etcd-ca' } }],
  });
  try {
    await server.rolledOut();
    await server.kube.create(PATH, { metadata: { name: 'written' } });
  } finally {
    await server.remove();
  }
  return '';
}

function whenSecret(
  space: Workspace,
  name: string,
  isSo: (data: Record<string, string>) => boolean,
): Promise<Record<string, string>> {
  const look = async () => {
    const data = await readSecret(space, name);
    return isSo(data) ? data : undefined;
  };
  return until(`the Secret ${name} changes`, look, STEP_MS);
}
