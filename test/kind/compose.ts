// Runs docs/docker.md with the real Compose, and the image as Testcontainers' modules start it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { block, read } from '../docs/blocks.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { check } from './check.ts';
import { FOLDER, NAME, sh } from './shell.ts';

const PAGE = 'docs/docker.md';

/** `project` begins the names of all containers, volumes and networks. */
export async function checkCompose(tally: Tally, project: string): Promise<void> {
  const run = (text: string) =>
    sh(`export COMPOSE_PROJECT_NAME=${project}\n${text.replaceAll('docs/examples', FOLDER)}`);
  for (const name of ['compose.yaml', 'compose-three.yaml'])
    save(name, read(`docs/examples/${name}`));

  await check(tally, 'Compose runs one member, which keeps its data', async () => {
    const { text } = block(PAGE, 'put greeting hello');
    assert.match(await run(text), /^OK$/m);
    assert.match(await run(text.replace('put greeting hello', 'get greeting')), /^hello$/m);
  });
  await check(tally, 'Compose runs three members', async () => {
    const output = await run(block(PAGE, 'endpoint health').text);
    assert.equal(output.match(/:2379 is healthy/g)?.length, 3);
  });
  await check(tally, "Compose starts on a volume of Bitnami's layout and owner", async () => {
    save('bitnami.yaml', block(PAGE, 'bitnami').text);
    const output = await run(`export COMPOSE_FILE=${FOLDER}/bitnami.yaml
      docker compose run --rm -T --user 0 etcd node -e "fs.mkdirSync('data', 0o700); fs.chownSync('data', 1001, 0)"
      docker compose up --wait
      docker compose exec etcd etcdctl put a b
      docker compose down`);
    assert.match(output, /^OK$/m);
  });
  const listen = (url: string) => `--listen-client-urls ${url} --advertise-client-urls ${url}`;
  const plain = listen('http://0.0.0.0:2379');
  const peer = 'http://0.0.0.0:2380';
  for (const [name, options, flags] of [
    [
      'node',
      '',
      `--name etcd-test ${plain} --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer}`,
    ],
    ['go', '', `--name=default ${plain} --data-dir=/data.etcd`],
    ['java', '--user 1000 -e ETCD_LOGGER=zap', `--name etcd0 ${plain} --data-dir /tmp/etcd-data`],
    [
      'tls',
      '--init -v /etcd-data',
      `--auto-tls ${listen('https://0.0.0.0:12379')} --data-dir /etcd-data`,
    ],
  ]) {
    await check(tally, `a container is healthy and logs SERVING: ${name}`, async () => {
      const id = await sh(
        `docker run -d --name ${project}-${name} ${options} ${NAME} etcd ${flags}`,
      );
      const health = () => sh(`docker inspect -f '{{.State.Health.Status}}' ${id}`);
      await until('the health check', async () => (await health()) === 'healthy');
      assert.match(await sh(`docker logs ${id}; docker rm -fv ${id}`), /"status":"SERVING"/);
    });
  }
}

/** Saves a Compose file with the suite's image, and with ports that Docker chooses. */
function save(name: string, text: string): void {
  const own = text
    .replace('image: etcd-ts', `image: ${NAME}`)
    .replace(/127\.0\.0\.1:\d+:/g, '127.0.0.1::');
  writeFileSync(`${FOLDER}/${name}`, own);
}
