// Authorizes v2 requests when v2 authentication is enabled. The user comes from Basic
// authentication or the client certificate. Anonymous requests have the guest role. etcd:
// server/etcdserver/api/v2http/client_auth.go.

import { utf8Text } from '../../../lib/base/bytes.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { allows, GUEST, type KeyAccess, ROOT, type V2Role } from '../../v2/roles.ts';
import type { V2User } from '../../v2/users.ts';
import type { HttpRequest } from '../types.ts';
import type { Accounts } from './accounts.ts';
import type { V2Ports } from './ports.ts';

const VERIFIED: WeakMap<HttpRequest, string> = new WeakMap();

/** The authenticated user of a completed request, or "". */
export function verifiedV2User(http: HttpRequest): string {
  return VERIFIED.get(http) ?? '';
}

export class V2Access {
  readonly #accounts: Accounts;
  readonly #ports: Pick<V2Ports, 'passwords' | 'clientCertAuth' | 'logger'>;

  constructor(accounts: Accounts, ports: Pick<V2Ports, 'passwords' | 'clientCertAuth' | 'logger'>) {
    this.#accounts = accounts;
    this.#ports = ports;
  }

  /** False while authentication is disabled and all requests are allowed. */
  get isNeeded(): boolean {
    return this.#accounts.isEnabled;
  }

  /** Changing users, roles and members requires the root role. */
  async isRoot(http: HttpRequest): Promise<boolean> {
    if (!this.isNeeded) return true;
    const user = await this.#userOf(http);
    return user?.roles?.includes(ROOT) === true;
  }

  /** Some routes allow reads without authentication. */
  async isRootOrReads(http: HttpRequest): Promise<boolean> {
    return reads(http) || (await this.isRoot(http));
  }

  /** Call only while authentication is enabled. */
  async mayUse(http: HttpRequest, key: string, isRecursive: boolean): Promise<boolean> {
    const access: KeyAccess = { key, isWrite: !reads(http), isRecursive };
    const user = await this.#userOf(http);
    if (user !== undefined) return (user.roles ?? []).some((name) => this.#allows(name, access));
    if (authorization(http) !== '') return false;
    // etcd: for guests, a pattern without a wildcard also allows recursive access.
    return this.#allows(GUEST, { ...access, isRecursive: false });
  }

  #allows(name: string, access: KeyAccess): boolean {
    const role = this.#maybe((): V2Role => this.#accounts.role(name));
    return role !== undefined && allows(role, access);
  }

  async #userOf(http: HttpRequest): Promise<V2User | undefined> {
    const { clientCommonName = '', remoteAddress = '' } = http;
    const header = authorization(http);
    if (header === '') {
      if (!this.#ports.clientCertAuth || clientCommonName === '') return undefined;
      VERIFIED.set(http, clientCommonName);
      return this.#maybe(() => this.#accounts.user(clientCommonName));
    }
    const { name, password } = credentialsOf(header);
    const user = this.#maybe(() => this.#accounts.user(name));
    if (user === undefined) return undefined;
    try {
      const address = remoteAddress.replace(/:\d+$/, '');
      const isRight = await this.#ports.passwords.verify(password, user.password, address);
      if (isRight) VERIFIED.set(http, name);
      return isRight ? user : undefined;
    } catch (error) {
      this.#ports.logger.warn('failed to check a password', { error: messageOf(error) });
      return undefined;
    }
  }

  /** Returns undefined if the record is missing or unreadable. */
  #maybe<Record>(read: () => Record): Record | undefined {
    try {
      return read();
    } catch {
      return undefined;
    }
  }
}

function reads({ method }: HttpRequest): boolean {
  return method === 'GET' || method === 'HEAD';
}

function authorization({ headers }: HttpRequest): string {
  return headers['authorization'] ?? '';
}

/** Parses Basic credentials. Other schemes yield an empty name. */
function credentialsOf(header: string): { readonly name: string; readonly password: string } {
  const encoded = /^basic (.*)$/i.exec(header)?.[1] ?? '';
  const text = utf8Text(Buffer.from(encoded, 'base64'));
  const colon = text.indexOf(':');
  return { name: text.slice(0, Math.max(colon, 0)), password: text.slice(colon + 1) };
}
