// Encryption and Azure together, from an artifact alone: an archive is switched on and rotated with
// each kind of credential, and restored to a time; a backup is saved and restored.
import { deepStrictEqual, ok, rejects, strictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { EtcdClient } from '../../client/client.ts';
import { metricValue } from '../../operator/member/metrics-text.ts';
import { newKeyPair } from './age-keys.ts';
import { lastLines } from './attempt.ts';
import { type Azurite, CONTAINER, FEDERATED_TOKEN, startAzurite } from './azurite.ts';
import { freePorts } from './free-ports.ts';
import type { Artifact } from './lazy-features.ts';
import { MemberProcess } from './member-process.ts';
import { mustRun } from './run.ts';
import { until } from './until.ts';

const WITHIN_MS = 180_000;
const ARCHIVE = `azblob://${CONTAINER}/log`;

export async function checkEncryptedAzure(artifact: Artifact): Promise<string> {
  const azurite = await startAzurite();
  await check(artifact, azurite).finally(() => azurite.stop());
  return '';
}

async function check(
  { directory, hostDirectory = directory, command }: Artifact,
  azurite: Azurite,
): Promise<void> {
  const [old, next] = [await newKeyPair(), await newKeyPair()];
  const files = { old: old.identity, next: next.identity, ca: azurite.ca, token: FEDERATED_TOKEN };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(hostDirectory, name), text);
  const { account, endpoint } = azurite.options;
  const common = { AZURE_STORAGE_ACCOUNT: account, SSL_CERT_FILE: `${directory}/ca` };
  const workload = {
    ...azurite.workloadIdentity,
    AZURE_FEDERATED_TOKEN_FILE: `${directory}/token`,
  };
  const run = async (program: 'etcdutl' | 'etcd-ts-backup', ...args: string[]) => {
    const [file = '', ...rest] = command(program, { ...common, ...workload });
    return JSON.parse(
      await mustRun(file, [...rest, ...args, `--azure-endpoint=${endpoint}`], {
        timeoutMs: WITHIN_MS,
      }),
    );
  };
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const bucket = `--bucket=azblob://${CONTAINER}/saved`;
  const moments: Moment[] = [];
  for (const [name, pair, credentials] of [
    ['plain', undefined, azurite.credentials],
    ['old', old, { AZURE_STORAGE_SAS_TOKEN: await azurite.sasUrl('rwdl') }],
    ['next', next, workload],
  ] as const) {
    const words = command('etcd', { ...common, ...credentials, NODE_DEBUG: 'worker' });
    const keys = pair && {
      'age-recipient': pair.recipient,
      'age-identity-file': `${directory}/${name}`,
    };
    const flags = {
      url: ARCHIVE,
      'azure-endpoint': endpoint,
      interval: '300ms',
      verify: pair === next,
      ...keys,
    };
    const member = await MemberProcess.start({
      ...{ dataDir: `${directory}/azure.etcd`, clientPort, peerPort },
      ...{ prefix: words.slice(0, -1), bin: words.at(-1) ?? '' },
      args: Object.entries(flags).map(([flag, value]) => `--archive-${flag}=${value}`),
    });
    try {
      await until(
        'there is a base',
        () => member.log.includes(flags.verify ? 'verified a base' : 'wrote a base'),
        WITHIN_MS,
      ).catch((error) => {
        const lines = member.log.split('\n').filter((line) => /"caller":"archive/.test(line));
        throw new Error(`with the key "${name}": ${error.message}\n${lastLines(lines.join('\n'))}`);
      });
      moments.push(await write(member, `value of ${name} `));
      strictEqual(member.log.includes('seal-worker'), pair !== undefined);
      ok(!/AGE-SECRET|sig=|value of/.test(member.log), 'the log has a secret');
      if (pair !== next) continue;
      await run(
        'etcd-ts-backup',
        'save',
        'a',
        bucket,
        `--endpoints=${member.endpoint}`,
        `--scratch=${directory}`,
        `--age-recipient=${next.recipient}`,
      );
    } finally {
      await member.kill();
    }
  }
  const status = await run('etcdutl', 'archive', 'status', `--archive=${ARCHIVE}`, '-w', 'json');
  strictEqual(status.restorable.length, 1);
  deepStrictEqual(
    status.keys.map(({ recipients }) => recipients),
    [[], [old.recipient], [next.recipient]],
  );
  ok((await azurite.scan('', 'value of plain')).length > 0, 'the scan finds nothing');
  for (const words of ['value of old', 'value of next', 'AGE-SECRET'])
    deepStrictEqual(await azurite.scan('', words), []);
  const restore = (key: string, ...args: string[]) =>
    run(
      'etcd-ts-backup',
      'restore',
      '--bump-revision=0',
      ...args,
      `--age-identity-file=${directory}/${key}`,
      `--directory=${directory}/${key}.volume`,
    );
  const past = [`--bucket=${ARCHIVE}`, `--to-time=${moments[1]?.time}`];
  await rejects(restore('next', ...past), /wrong key/);
  strictEqual((await restore('old', ...past)).hash, moments[1]?.hash);
  strictEqual((await restore('next', 'a', bucket)).hash, moments[2]?.lastHash);
}

interface Moment {
  readonly time: string;
  readonly hash: number;
  readonly lastHash: number;
}

/** Writes more than a block, notes the time, writes again, and waits until all is archived. */
async function write({ endpoint }: MemberProcess, value: string): Promise<Moment> {
  const client = new EtcdClient({ endpoints: [endpoint], requestTimeoutMs: WITHIN_MS });
  try {
    for (const key of 'abcde') await client.kv.put(key, Buffer.alloc(1_000_000, value));
    const { hash } = await client.maintenance.hashKv(endpoint, 0);
    const time = new Date().toISOString();
    await pause(10);
    await client.kv.put('later', value);
    const writtenMs = Date.now();
    await until(
      'the writes are archived',
      async () => {
        const askedMs = Date.now();
        const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
        return (
          askedMs - 1000 * Number(metricValue(metrics, 'etcd_archive_lag_seconds')) > writtenMs
        );
      },
      WITHIN_MS,
    );
    return { time, hash, lastHash: (await client.maintenance.hashKv(endpoint, 0)).hash };
  } finally {
    client.close();
  }
}
