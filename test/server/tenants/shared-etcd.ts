// An etcd with root and the tenants "noisy" and "quiet", who each own /NAME/. Ends with the test.

import { connect } from 'node:http2';
import { onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { startEtcd } from '../../../server/testing/start.ts';

export const b64 = (text: string) => Buffer.from(text).toString('base64');

export async function addTenants({ auth }: EtcdClient) {
  for (const user of ['root', 'noisy', 'quiet']) {
    await auth.userAdd(user, 'PASSWORD');
    await auth.roleAdd(user);
    await auth.roleGrantPermission(user, { key: `/${user}/`, prefix: true, type: 'readwrite' });
    await auth.userGrantRole(user, user);
  }
  await auth.enable();
}

export function clientAs(user: string, ...endpoints: string[]) {
  const client = new EtcdClient({
    endpoints,
    credentials: { user, password: 'PASSWORD' },
    requestTimeoutMs: 60_000,
  });
  onTestFinished(() => client.close());
  return client;
}

export async function sharedEtcd(flags = {}) {
  const log: string[] = [];
  const keep = (message: string, fields?: object) =>
    void log.push(`${message} ${Object.values(fields ?? {})}`);
  const logger = { debug: keep, info: keep, warn: keep, error: keep, fatal: keep };
  const etcd = await startEtcd({ flags: { 'bcrypt-cost': 4, ...flags }, logger });
  onTestFinished(etcd.stop);
  await addTenants(etcd.client);
  const [root, noisy, quiet] = ['root', 'noisy', 'quiet'].map((user) => clientAs(user, etcd.url));
  const post = async (path: string, body: object, token?: string) => {
    const headers = token === undefined ? {} : { authorization: token };
    const response = await fetch(etcd.url + path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers,
    });
    return { status: response.status, text: await response.text() };
  };
  const login = async (name: string) =>
    JSON.parse((await post('/v3/auth/authenticate', { name, password: 'PASSWORD' })).text).token;
  return { etcd, root, noisy, quiet, post, login, log };
}

/** Opens an HTTP/2 connection, and returns a function that starts a request on it. */
export function rawConnection(url: string) {
  const session = connect(url, { maxSessionMemory: 1000 }).on('error', () => undefined);
  onTestFinished(() => void session.destroy());
  return (path: string, headers = {}) =>
    session
      .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers })
      .on('error', () => undefined);
}

/** The messages of the attempts that failed. */
export async function failuresOf(count: number, attempt: (i: number) => Promise<unknown>) {
  const results = await Promise.allSettled(Array.from({ length: count }, (_, i) => attempt(i)));
  return results.flatMap((result) => (result.status === 'rejected' ? [result.reason.message] : []));
}
