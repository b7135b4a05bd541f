// Goal: a bucket makes no call on the event loop for a folder that the user names. Method: a
// program whose C library gives no entry a type, and reports the main thread's calls. A failure
// means that a slow share stops a leader.

import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { compiled } from '../../support/faulty-disk.ts';
import { ROOT } from '../../support/paths.ts';
import { S3Mock } from '../../support/s3-mock.ts';

const TLS = join(ROOT, 'test/fixtures/tls');
const share = mkdtempSync(join(tmpdir(), 'share-'));
afterAll(() => rmSync(share, { recursive: true }));

/** Stores, lists, reads, sweeps and removes. Prints the names that it has listed. */
const USE = `
  const { openBucket } = await import('./lib/bucket/open-bucket.ts');
  const { namesOf, putBytes, readBytes } = await import('./server/archive/bucket-bytes.ts');
  const bucket = await openBucket(process.argv[1], JSON.parse(process.argv[2]));
  for (const name of ['a/b/c', 'a/d']) await putBytes(bucket, name, Buffer.from('x'));
  console.log(String(await namesOf(bucket, '')));
  await readBytes(bucket, 'a/d');
  await bucket.sweep?.('a/');
  await bucket.remove('a/d');
  bucket.close();`;

const WITHOUT_KOFFI = `
  const { default: Module } = await import('node:module');
  const { require } = Module.prototype;
  Module.prototype.require = function (name) {
    return require.call(this, name === 'koffi' ? 'not-installed' : name);
  };`;

async function run(program: string, address: string, options = {}, variables = {}) {
  const flags = ['--no-warnings', '--input-type=module'];
  const LD_PRELOAD = compiled('network-folder', ['-shared', '-fPIC', '-ldl']);
  const env = { ...process.env, LD_PRELOAD, NETWORK_FOLDER: share, ...variables };
  const args = [...flags, '-e', program, address, JSON.stringify(options)];
  return await promisify(execFile)(process.execPath, args, { cwd: ROOT, env });
}

describe.runIf(process.platform === 'linux')('the event loop', () => {
  const QUIET = { stdout: 'a/b/c,a/d\n', stderr: '' };

  it('is seen when it makes a call', async () => {
    const { stderr } = await run("(await import('node:fs')).statSync(process.argv[1])", share);
    expect(stderr).toBe(`on the event loop: stat ${share}\n`);
  });

  it.each([
    ['with', ''],
    ['without', WITHOUT_KOFFI],
  ])('makes no call on a folder, %s the C library', async (name, start) => {
    expect(await run(start + USE, `file://${share}/${name}`)).toEqual(QUIET);
  });

  it('reads no authorities of an object store', async () => {
    const [key, cert] = ['server.key', 'server.crt'].map((name) => readFileSync(join(TLS, name)));
    const mock = await S3Mock.start({ key, cert });
    onTestFinished(() => mock.stop());
    const SSL_CERT_DIR = join(share, 'authorities');
    const caFile = join(SSL_CERT_DIR, 'ca.crt');
    mkdirSync(SSL_CERT_DIR);
    copyFileSync(join(TLS, 'ca.crt'), caFile);
    const options = { endpoint: mock.url, caFile };
    const variables = { ...mock.credentials, SSL_CERT_DIR };
    expect(await run(USE, `s3://${mock.bucket}`, options, variables)).toEqual(QUIET);
  });
});
