// Starts every feature that loads code lazily (S3, tracing, passwords, the console, threads and
// child processes) in one member, from an artifact alone: the image, or the installed package.

import { match, ok, strictEqual } from 'node:assert';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { EtcdClient } from '../../client/client.ts';
import { THREAD_WORK_BYTES_MIN } from '../../server/storage/rocks/bulk/store-thread.ts';
import { checkEncryptedAzure } from './encrypted-azure.ts';
import { freePorts } from './free-ports.ts';
import { type MemberOptions, MemberProcess } from './member-process.ts';
import { mustRun } from './run.ts';
import { S3Server } from './s3-server.ts';
import type { Tally } from './tally.ts';
import { until } from './until.ts';

type Program = 'etcd' | 'etcdctl' | 'etcdutl' | 'etcd-ts-backup';
type Environment = Readonly<Record<string, string>>;

export interface Artifact {
  /** A directory that its programs may write, by the path that they see. */
  readonly directory: string;
  /** The same directory by the path that we see, if that differs. */
  readonly hostDirectory?: string;
  /** The command line that starts a program with these variables; arguments are appended. */
  readonly command: (program: Program, environment: Environment) => readonly string[];
}

const USER = ['--user=root:secret', '--dial-timeout=60s', '--command-timeout=60s'];
const VALUE = 'v'.repeat(200_000);
const WITHIN_MS = 180_000;

interface Setting {
  readonly options: MemberOptions;
  readonly s3: S3Server;
  readonly consoleUrl: string;
  readonly directory: string;
  readonly traces: readonly Buffer[];
  readonly run: (program: Program, ...args: readonly string[]) => Promise<string>;
}

export async function checkLazyFeatures(steps: Tally, artifact: Artifact): Promise<void> {
  const { directory, command } = artifact;
  const traces: Buffer[] = [];
  const collector = createServer((request, response) => {
    buffer(request).then(
      (body) => response.end(void traces.push(body)),
      () => response.destroy(),
    );
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const s3 = await S3Server.start();
  try {
    const [clientPort = 0, peerPort = 0, consolePort] = await freePorts(3);
    const consoleUrl = `http://127.0.0.1:${consolePort}`;
    // Node reports each thread, and its failure: a member does without one that fails to start.
    const [bin = '', ...words] = command('etcd', {
      ...s3.credentials,
      NODE_DEBUG: 'worker',
    }).toReversed();
    const options = {
      ...{ dataDir: `${directory}/features.etcd`, clientPort, peerPort },
      ...{ prefix: words.toReversed(), bin },
      args: [
        `--listen-console-urls=${consoleUrl}`,
        ...[`--archive-url=s3://${s3.bucket}/log`, `--archive-s3-endpoint=${s3.url}`],
        ...['--archive-interval=1s', '--enable-distributed-tracing'],
        `--distributed-tracing-address=http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
        '--distributed-tracing-sampling-rate=1000000',
      ],
    };
    const run = async (program: Program, ...args: readonly string[]): Promise<string> => {
      const [file = '', ...rest] = command(program, s3.credentials);
      return (await mustRun(file, [...rest, ...args], { timeoutMs: WITHIN_MS })).trim();
    };
    await checkAll(steps, { options, s3, consoleUrl, directory, traces, run });
  } finally {
    collector.close();
    await s3.stop();
  }
  await steps.run(
    'from the artifact alone: encryption in Azure, a rotation and a restore to a time',
    () => checkEncryptedAzure(artifact),
  );
}

async function checkAll(steps: Tally, setting: Setting): Promise<void> {
  const { options, s3, consoleUrl, directory, traces, run } = setting;
  const member = await MemberProcess.start(options);
  const endpoints = `--endpoints=${member.endpoint}`;
  const ctl = (...args: readonly string[]) => run('etcdctl', endpoints, ...USER, ...args);
  const bucket = [`--s3-endpoint=${s3.url}`];
  const checks: Readonly<Record<string, () => Promise<unknown>>> = {
    passwords: async () => {
      await ctl('user', 'add', 'root:secret');
      await ctl('auth', 'enable');
      strictEqual(await ctl('put', 'greeting', 'hello'), 'OK');
    },
    'the console': async () => {
      const [, script] =
        /<script[^>]* src="(.*?)"/.exec(await (await fetch(consoleUrl)).text()) ?? [];
      strictEqual((await fetch(new URL(script ?? 'none', consoleUrl))).status, 200);
    },
    tracing: () => until('a trace arrives', () => traces.some((body) => body.includes('KV/Put'))),
    'the archive in S3, verified by a child process and restored': async () => {
      const since = Date.now();
      await until(
        'the archive is verified and has the write',
        () => isArchived(member, since),
        WITHIN_MS,
      );
      const restored = `${directory}/restored.etcd`;
      await run(
        'etcdutl',
        'restore',
        `--archive=s3://${s3.bucket}/log`,
        ...bucket,
        `--data-dir=${restored}`,
        '--bump-revision=0',
      );
      const [live] = JSON.parse(await ctl('endpoint', 'hashkv', '--write-out=json'));
      const { hash } = JSON.parse(await run('etcdutl', 'hashkv', restored, '--write-out=json'));
      strictEqual(hash, live.HashKV.hash);
    },
    'the threads that compact, hash, defragment and stream a large store': async () => {
      await ctl('compaction', '--physical', `${await fill(member)}`);
      await ctl('defrag');
      const file = `${directory}/large.db`;
      await ctl('snapshot', 'save', file);
      const [live] = JSON.parse(await ctl('endpoint', 'hashkv', '--write-out=json'));
      const { hash } = JSON.parse(await run('etcdutl', 'hashkv', file, '--write-out=json'));
      strictEqual(hash, live.HashKV.hash);
      checkThread(member.log, 'store-worker');
    },
    // After the store has grown, since the snapshot of a small store starts no thread.
    'a backup to S3, with the snapshot thread': async () => {
      const logged = member.log.length;
      const place = [`--bucket=s3://${s3.bucket}/saved`, ...bucket];
      await run(
        'etcd-ts-backup',
        'save',
        'a.db',
        endpoints,
        ...USER,
        ...place,
        `--scratch=${directory}`,
      );
      match(await run('etcd-ts-backup', 'list', ...place), /a\.db/);
      checkThread(member.log.slice(logged), 'store-worker');
    },
    'the proxies': async () => {
      for (const proxy of ['gateway', 'grpc-proxy']) await run('etcd', proxy, 'start', '--help');
    },
  };
  try {
    for (const [name, check] of Object.entries(checks)) {
      await steps.run(`from the artifact alone: ${name}`, () => check().then(() => ''));
    }
  } finally {
    await member.kill();
  }
}

async function isArchived({ endpoint }: MemberProcess, sinceMs: number): Promise<boolean> {
  const askedMs = Date.now();
  const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
  const read = (name: string) => Number(new RegExp(`^${name} (\\S+)`, 'm').exec(metrics)?.[1]);
  const untilMs = askedMs - read('etcd_archive_lag_seconds') * 1000;
  return read('etcd_archive_verified_base_timestamp_seconds') > 0 && untilMs > sinceMs;
}

function checkThread(log: string, name: string): void {
  ok(log.includes(name), `no thread ${name} was started`);
  ok(!/gets (?:fatal|uncaught) exception/.test(log), `a thread failed:\n${log.slice(-2_000)}`);
}

/** Writes enough for the threads, and returns the revision. */
async function fill({ endpoint }: MemberProcess): Promise<number> {
  const credentials = { user: 'root', password: 'secret' };
  const client = new EtcdClient({ endpoints: [endpoint], credentials });
  try {
    let revision = 0;
    for (let key = 0; key * VALUE.length < 1.5 * THREAD_WORK_BYTES_MIN; key++) {
      revision = (await client.kv.put(`k${key}`, VALUE)).header.revision;
    }
    return revision;
  } finally {
    client.close();
  }
}
