// An S3 server for tests: MinIO from conda-forge, or s3rver from npm where MinIO is unavailable.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from './free-ports.ts';
import { TIED } from './tied.ts';

const START_TIMEOUT_MS = 60_000;
const BUCKET = 'backups';

export class S3Server {
  readonly url: string;
  readonly bucket: string;
  /** Variables in which AWS's library looks for them. */
  readonly credentials: Readonly<Record<string, string>>;
  /** Whether it checks keys and heeds conditions (If-None-Match), as S3 does. */
  readonly isStrict: boolean;
  readonly #directory: string;
  readonly #child: ChildProcess;

  private constructor(url: string, directory: string, child: ChildProcess, about: About) {
    const { keys, isStrict } = about;
    this.url = url;
    this.isStrict = isStrict;
    this.bucket = BUCKET;
    this.credentials = { AWS_ACCESS_KEY_ID: keys.id, AWS_SECRET_ACCESS_KEY: keys.secret };
    this.#directory = directory;
    this.#child = child;
  }

  /** `others`: buckets to have beside `bucket`. */
  static async start(
    host: string = '127.0.0.1',
    others: readonly string[] = [],
  ): Promise<S3Server> {
    const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-s3-'));
    const port = await freePort();
    const url = `http://${host}:${port}`;
    const program = execFileSync(resolve('test/support/fetch-object-store.sh'), {
      encoding: 'utf8',
    });
    const command = program.trim();
    const isMinio = basename(command) === 'minio';
    // s3rver knows these keys and no others.
    const keys = isMinio
      ? { id: 'tester', secret: 'test-secret' }
      : { id: 'S3RVER', secret: 'S3RVER' };
    for (const bucket of [BUCKET, ...others]) mkdirSync(join(directory, bucket));
    const args = isMinio
      ? ['server', directory, '--address', `${host}:${port}`, '--quiet']
      : ['--directory', directory, '--address', host, '--port', String(port)];
    const [first = command, ...rest] = [...TIED, command, ...args];
    const child = spawn(first, rest, {
      env: {
        PATH: process.env['PATH'] ?? '',
        HOME: directory,
        MINIO_ROOT_USER: keys.id,
        MINIO_ROOT_PASSWORD: keys.secret,
        MINIO_BROWSER: 'off',
        // Without a key it refuses requests for encryption at rest.
        MINIO_KMS_SECRET_KEY: `test:${Buffer.alloc(32, 1).toString('base64')}`,
      },
      stdio: 'ignore',
    });
    const server = new S3Server(url, directory, child, { keys, isStrict: isMinio });
    await server.#whenReady();
    return server;
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      const ended = new Promise((done) => this.#child.once('close', done));
      this.#child.kill('SIGKILL');
      await ended;
    }
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #whenReady(): Promise<void> {
    for (const endMs = Date.now() + START_TIMEOUT_MS; Date.now() < endMs; await pause(50)) {
      if (this.#child.exitCode !== null) break;
      // 403 or 404: it answers. 503 while it starts.
      const answer = await fetch(`${this.url}/${BUCKET}`).catch(() => undefined);
      if (answer !== undefined && answer.status < 500) return;
    }
    await this.stop();
    throw new Error('the S3 server did not start');
  }
}

interface About {
  readonly keys: { readonly id: string; readonly secret: string };
  readonly isStrict: boolean;
}
