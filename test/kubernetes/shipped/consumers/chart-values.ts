// The pages of Milvus and APISIX. In place of each program runs a client that has only what the
// Helm values give its Pods, and that calls as the program does. It runs again after every member
// has been replaced.

import { match } from 'node:assert';
import { load } from 'js-yaml';
import { until } from '../../../support/until.ts';
import { nameOf, STEP_MS, type Workspace } from '../workspace.ts';
import { Recipe } from './recipe.ts';

/** APISIX uses the JSON gateway. */
const APISIX = `
const [host, name] = process.argv.slice(1);
const call = async (path, body, headers) =>
  (await fetch(host + path, { method: 'POST', body: JSON.stringify(body), headers })).json();
const { token } = await call('/v3/auth/authenticate', { name, password: process.env.PASSWORD });
for (const key of ['/apisix/routes/', '/other']) {
  const answer = await call('/v3/kv/put', { key: btoa(key) }, { Authorization: token });
  console.log(key, answer.header ? 'written' : answer.message);
}`;

export async function runMilvus(space: Workspace): Promise<string> {
  const recipe = new Recipe(space, 'milvus');
  const { externalEtcd, extraConfigFiles, volumes, volumeMounts, proxy } = recipe.values;
  const { ssl } = load(extraConfigFiles['user.yaml']).etcd;
  const command = [
    ...['etcdctl', `--endpoints=${externalEtcd.endpoints}`],
    ...[`--cacert=${ssl.tlsCACert}`, `--cert=${ssl.tlsCert}`, `--key=${ssl.tlsKey}`],
    ...['--user=$(ETCD_AUTH_USERNAME):$(ETCD_AUTH_PASSWORD)', 'put', 'by-dev/meta/key', 'value'],
  ];
  return await beforeAndAfterReplacement(recipe, async () => {
    match(await recipe.run({ command, env: proxy.extraEnv, volumeMounts }, volumes), /^OK/m);
  });
}

export async function runApisix(space: Workspace): Promise<string> {
  const recipe = new Recipe(space, 'apisix');
  const { host, user, existingSecret, secretPasswordKey } = recipe.values.externalEtcd;
  const secretKeyRef = { name: existingSecret, key: secretPasswordKey };
  return await beforeAndAfterReplacement(recipe, async () => {
    const [member] = await space.voters('apisix-etcd');
    const output = await recipe.run({
      image: member.spec.containers[0].image,
      command: ['node', '--input-type=module', '--eval', APISIX, host[0], user],
      env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef } }],
    });
    match(output, /^\/apisix\/routes\/ written\n\/other etcdserver: permission denied/);
  });
}

async function beforeAndAfterReplacement(
  recipe: Recipe,
  check: () => Promise<void>,
): Promise<string> {
  const { space } = recipe;
  const [cluster, user] = recipe.objects.map(nameOf);
  await recipe.follow();
  await space.condition('EtcdUser', user, 'Ready');
  await space.ready(cluster);
  await check();
  const version = () =>
    space.kubectl('get', `secret/${user}-etcd`, '--output=jsonpath={.metadata.resourceVersion}');
  const before = await version();
  for (const name of (await space.voters(cluster)).map(nameOf)) {
    await space.kubectl('delete', 'etcdmember', name, '--timeout=4m');
    const isWhole = async (): Promise<boolean> =>
      (await space.ready(cluster)).members.every((member) => member.name !== name);
    await until(`${name} is replaced`, isWhole, STEP_MS);
  }
  await check();
  match(await version(), new RegExp(`^${before}$`), "the user's Secret has changed");
  return '';
}
