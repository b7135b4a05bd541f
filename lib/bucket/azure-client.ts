// Configures Microsoft's client with an account key, a SAS token or workload identity. The SDK's
// default credential chain is avoided, because it probes the machine's metadata address.
import { readFile } from 'node:fs/promises';
import type { Agent } from 'node:http';
import { join } from 'node:path';
import { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import { decodeText } from '../process/text-file.ts';
import { BucketError, type BucketPlace } from './bucket.ts';
import { ATTEMPTS_MAX, AZURE_RETRY_MS } from './limits.ts';
import { openAgent, readAuthority } from './store-agent.ts';

const KEYS = ['AZURE_STORAGE_KEY', 'AZURE_STORAGE_SAS_TOKEN'];
const WORKLOAD = ['AZURE_TENANT_ID', 'AZURE_CLIENT_ID', 'AZURE_FEDERATED_TOKEN_FILE'];

/** Never contacted, since our agent wins. Without it the SDK parses HTTPS_PROXY, and may throw. */
const UNUSED_PROXY = { host: 'http://localhost', port: 0 };

/** The storage domains of the national clouds, by the host that issues their tokens. */
const NATIONAL_DOMAINS: ReadonlyMap<string, string> = new Map([
  ['login.microsoftonline.us', 'core.usgovcloudapi.net'],
  ['login.chinacloudapi.cn', 'core.chinacloudapi.cn'],
  ['login.partner.microsoftonline.cn', 'core.chinacloudapi.cn'],
]);

/** A token is valid only in its own cloud, whereas a key may be for an account in any. */
function storageDomainOf({ keysDirectory }: BucketPlace): string {
  const hasKey = keysDirectory !== undefined || KEYS.some((name) => process.env[name]?.trim());
  const authority = hasKey ? '' : (process.env['AZURE_AUTHORITY_HOST'] ?? '');
  const host = authority.toLowerCase().replace(/^https:\/\/|\/+$/g, '');
  return NATIONAL_DOMAINS.get(host) ?? 'core.windows.net';
}

export class AzureClient {
  readonly #place: BucketPlace;
  readonly #account: string;
  readonly #url: URL;
  #agent: Agent | undefined = undefined;
  #opened: { readonly keys: string; readonly container: ContainerClient } | undefined = undefined;

  /** Throws BucketError. */
  constructor(place: BucketPlace) {
    const { account = process.env['AZURE_STORAGE_ACCOUNT'] ?? '', bucket } = place;
    if (!/^[a-z0-9]{3,24}$/.test(account)) {
      throw new BucketError(
        'invalid',
        'the Azure storage account must be 3 to 24 lower-case letters and digits: set the azure-account flag or AZURE_STORAGE_ACCOUNT',
      );
    }
    const { endpoint = `https://${account}.blob.${storageDomainOf(place)}` } = place;
    if (!/^https?:\/\/[^?#]+$/i.test(endpoint) || !URL.canParse(endpoint)) {
      throw new BucketError(
        'invalid',
        'the Azure endpoint must be an http:// or https:// URL without a query; a SAS token belongs in AZURE_STORAGE_SAS_TOKEN',
      );
    }
    this.#place = place;
    this.#account = account;
    this.#url = new URL(`${endpoint.replace(/\/+$/, '')}/${bucket}`);
  }

  /** Reads the keys each time, so that a changed Secret takes effect at once. */
  async container(): Promise<ContainerClient> {
    const [key = '', token = ''] = await Promise.all(KEYS.map((name) => this.#readKey(name)));
    const keys = `${key} ${token}`;
    if (this.#opened?.keys !== keys)
      this.#opened = { keys, container: await this.#open(key, token) };
    return this.#opened.container;
  }

  close(): void {
    this.#agent?.destroy();
  }

  async #open(key: string, token: string): Promise<ContainerClient> {
    const { href, protocol } = this.#url;
    const { keysDirectory } = this.#place;
    const ca = this.#agent === undefined ? await readAuthority(this.#place) : undefined;
    this.#agent ??= openAgent(protocol, ca);
    const transport = { agent: this.#agent, proxyOptions: UNUSED_PROXY };
    const retryOptions = { maxTries: ATTEMPTS_MAX, retryDelayInMs: AZURE_RETRY_MS };
    const options = { ...transport, retryOptions };
    if (key !== '')
      return new ContainerClient(href, new StorageSharedKeyCredential(this.#account, key), options);
    // The portal offers the token alone, with a question mark, and as a whole URL.
    if (token !== '')
      return new ContainerClient(`${href}?${token.replace(/^.*\?/, '')}`, undefined, options);
    if (keysDirectory !== undefined) {
      throw new BucketError('denied', `${keysDirectory} has no file ${KEYS.join(' or ')}`);
    }
    if (!WORKLOAD.every((name) => process.env[name])) {
      throw new BucketError(
        'denied',
        `there are no credentials for Azure: set ${KEYS.join(' or ')}, or for workload identity ${WORKLOAD.join(', ')}`,
      );
    }
    const { workloadIdentity } = await import('./azure-identity.ts');
    return new ContainerClient(href, workloadIdentity(transport), options);
  }

  async #readKey(name: string): Promise<string> {
    const { keysDirectory } = this.#place;
    if (keysDirectory === undefined) return (process.env[name] ?? '').trim();
    try {
      return decodeText(await readFile(join(keysDirectory, name))).trim();
    } catch (error) {
      if (Object(error).code === 'ENOENT') return '';
      throw error;
    }
  }
}
