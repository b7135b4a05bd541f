// Runs Azurite, Microsoft's emulator of Azure Storage, on loopback with a private CA, and beside it
// a token endpoint for workload identity.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  ContainerClient,
  ContainerSASPermissions,
  StorageSharedKeyCredential,
} from '@azure/storage-blob';
import { Authority } from '../kubernetes/shipped/authority.ts';
import { freePort } from './free-ports.ts';
import { ROOT } from './paths.ts';
import { TIED } from './tied.ts';
import { until } from './until.ts';

const ACCOUNT = 'etcdbackups';
const KEY = btoa('the key of the test account');
export const CONTAINER = 'etcd';
export const FEDERATED_TOKEN = 'token-of-the-service-account';

export type Azurite = Awaited<ReturnType<typeof startAzurite>>;

/** `names`: further names in its certificate. */
export async function startAzurite(names: readonly string[] = []) {
  const program = execFileSync(join(ROOT, 'test/support/fetch-object-store.sh'), ['azurite'], {
    encoding: 'utf8',
  });
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-azurite-'));
  const files = await (await Authority.create('azure')).issue('azurite', ['127.0.0.1', ...names]);
  for (const [name, content] of Object.entries({ ...files, token: FEDERATED_TOKEN }))
    writeFileSync(join(folder, name), content);
  const port = await freePort();
  const [command = '', ...args] = [
    ...[...TIED, process.execPath, program.trim(), '--blobPort', `${port}`, '--silent'],
    ...['--disableTelemetry', '--disableProductStyleUrl', '--skipApiVersionCheck'],
    ...['--oauth', 'basic', '--cert', 'tls.crt', '--key', 'tls.key'],
  ];
  const env = { PATH: process.env['PATH'], AZURITE_ACCOUNTS: `${ACCOUNT}:${KEY}` };
  const child = spawn(command, args, { cwd: folder, env, stdio: 'ignore' });
  const ended = once(child, 'close');
  const tokens = createServer(
    { cert: files['tls.crt'], key: files['tls.key'] },
    async (request, response) => {
      const body = await tokenAnswer(request);
      response
        .writeHead('error' in body ? 400 : 200, { 'content-type': 'application/json' })
        .end(JSON.stringify(body));
    },
  );
  await once(tokens.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `https://127.0.0.1:${port}/${ACCOUNT}`;
  const settings = { agent: new Agent({ ca: files['ca.crt'] }), retryOptions: { maxTries: 1 } };
  const container = new ContainerClient(
    `${endpoint}/${CONTAINER}`,
    new StorageSharedKeyCredential(ACCOUNT, KEY),
    settings,
  );
  await until('Azurite serves', () => container.createIfNotExists(), 120_000);
  return {
    port,
    ca: files['ca.crt'],
    options: { account: ACCOUNT, endpoint, caFile: join(folder, 'ca.crt') },
    credentials: { AZURE_STORAGE_KEY: KEY },
    workloadIdentity: {
      AZURE_AUTHORITY_HOST: `https://127.0.0.1:${(tokens.address() as AddressInfo).port}/`,
      AZURE_TENANT_ID: 'tenant',
      AZURE_CLIENT_ID: 'client',
      AZURE_FEDERATED_TOKEN_FILE: join(folder, 'token'),
    },
    sasUrl: (permissions: string) =>
      container.generateSasUrl({
        permissions: ContainerSASPermissions.parse(permissions),
        expiresOn: new Date(Date.now() + 86_400_000),
      }),
    /** The names of the blobs that contain `words`. */
    scan: async (prefix: string, words: string): Promise<string[]> => {
      const found: string[] = [];
      for await (const { name } of container.listBlobsFlat({ prefix })) {
        // A head may have been replaced since the listing.
        const bytes = await container
          .getBlobClient(name)
          .downloadToBuffer()
          .catch((error) => {
            if (error.statusCode !== 404) throw error;
          });
        if (bytes?.includes(words)) found.push(name);
      }
      return found;
    },
    stop: async (): Promise<void> => {
      tokens.close().closeAllConnections();
      child.kill('SIGKILL');
      await ended;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function tokenAnswer(request: IncomingMessage): Promise<object> {
  const base = `https://${request.headers.host}/tenant`;
  if (request.method === 'GET') {
    return {
      issuer: `${base}/v2.0`,
      authorization_endpoint: `${base}/authorize`,
      token_endpoint: `${base}/oauth2/v2.0/token`,
      jwks_uri: `${base}/keys`,
    };
  }
  const form = new URLSearchParams(await text(request));
  if (form.get('client_assertion') !== FEDERATED_TOKEN || form.get('client_id') !== 'client') {
    return { error: 'invalid_client', error_description: 'AADSTS70021: no matching identity' };
  }
  // Azurite checks these claims, but no signature.
  const iat = Math.floor(Date.now() / 1000) - 60;
  const claims = {
    aud: 'https://storage.azure.com',
    iss: 'https://sts.windows.net/tenant/',
    iat,
    nbf: iat,
    exp: iat + 3600,
  };
  const parts = [{ alg: 'RS256', typ: 'JWT' }, claims, {}].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  return { token_type: 'Bearer', expires_in: 3000, access_token: parts.join('.') };
}
