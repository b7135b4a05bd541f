// The image of `docker build`, used as the Dockerfile's header and the manual say.
import assert from 'node:assert/strict';
import { block, read } from '../docs/blocks.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { checkBadDisk, FAULT_MOUNT, FAULT_SETTINGS } from './bad-disk.ts';
import { check } from './check.ts';
import { checkCompose } from './compose.ts';
import { FOLDER, NAME, sh, withContainers } from './shell.ts';

const OWN = `${NAME}-docker`;

export async function runDocker(tally: Tally): Promise<void> {
  const build = () => sh(`docker build -t ${NAME} .`, { minutes: 40 });
  if (!(await check(tally, 'docker build', build))) return;
  await withContainers(OWN, async () => {
    await check(tally, 'docker run serves, stops, and keeps its data', documentedRun);
    await check(tally, 'the plugin works when copied from the image', copiedPlugin);
    await check(tally, 'an unreadable key file gets a hint', unreadableKey);
    await checkCompose(tally, `${OWN}-compose`);
    const container = await startThree();
    await checkBadDisk(tally, {
      container,
      restart: () => sh(`docker restart ${container}`),
      log: () => sh(`docker logs ${container}`),
      state: () => sh(`docker inspect -f '{{.State.Pid}} {{.State.Status}}' ${container}`),
      exitCode: () => sh(`docker wait ${container}`, { minutes: 1 }),
    });
  });
}

async function documentedRun(): Promise<void> {
  const [printed = ''] = /docker run .*\\\n.*/.exec(read('Dockerfile')) ?? [];
  const command = printed
    .replace('\n#', '\n')
    .replace(' etcd-ts ', ` -d --name ${OWN} ${NAME} `)
    .replace('-v etcd:', `-v ${OWN}:`)
    .replace('-p 2379:', '-p 127.0.0.1::');
  await sh(command);
  const health = () => sh(`docker inspect -f '{{.State.Health.Status}}' ${OWN}`);
  await until('the health check', async () => (await health()) === 'healthy');
  await sh(`curl -fsS http://$(docker port ${OWN} 2379)/v3/kv/put -d '{"key":"Zm9v","value":"YmFy"}'
    docker rm -f ${OWN}
    ${command}`);
  const get = () => sh(`docker exec ${OWN} etcdctl get foo --print-value-only`);
  assert.equal(await until('a read', get), 'bar');
  assert.equal(await sh(`docker stop ${OWN} >/dev/null; docker wait ${OWN}`), '0');
}

async function copiedPlugin(): Promise<void> {
  const commands = block('docs/operator/kubectl.md', 'docker cp')
    .text.replace(/ghcr\.io[^\s)]+/, NAME)
    .replaceAll('~', `${FOLDER}/home`);
  await sh(`rm -rf ${FOLDER}/home\n${commands}`);
  const help = await sh(`PATH=${FOLDER}/home/.local/bin:$PATH kubectl etcd-ts --help`);
  assert.match(help, /roll-back/);
}

async function unreadableKey(): Promise<void> {
  const start = sh(`install -m 600 /dev/null ${FOLDER}/peer.key
    docker run --rm -v ${FOLDER}/peer.key:/peer.key ${NAME} \
      etcd --peer-cert-file /etc/passwd --peer-key-file /peer.key`);
  await assert.rejects(start, /peer.key: permission denied; .* as user 65532.*runAsUser/);
}

async function startThree(): Promise<string> {
  const names = [1, 2, 3].map((number) => `${OWN}-${number}`);
  const settings = FAULT_SETTINGS.map((each) => `-e ${each}`).join(' ');
  await sh(`docker network create --internal ${OWN}
    for name in ${names.join(' ')}; do
      docker run -d --name $name --network ${OWN} --read-only --cap-drop ALL --memory 256m \
        -v /var/lib/etcd ${FAULT_MOUNT} ${settings} ${NAME} etcd --name $name \
        --data-dir /var/lib/etcd --listen-peer-urls http://0.0.0.0:2380 \
        --initial-advertise-peer-urls http://$name:2380 \
        --initial-cluster ${names.map((name) => `${name}=http://${name}:2380`)}
    done`);
  return names[0];
}
