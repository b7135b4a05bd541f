// Owns who may do what with the v2 API, once its users are switched on. A request names its user by
// Basic authentication or by its client certificate; without a name it has the role guest. etcd:
// server/etcdserver/api/v2http/client_auth.go.

import { utf8Text } from '../../../lib/base/bytes.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { allows, GUEST, type KeyAccess, ROOT, type V2Role } from '../../v2/roles.ts';
import type { V2User } from '../../v2/users.ts';
import type { HttpRequest } from '../types.ts';
import type { Accounts } from './accounts.ts';
import type { V2Ports } from './ports.ts';

const VERIFIED: WeakMap<HttpRequest, string> = new WeakMap();

/** The user that an answered request proved to be, or "". */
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

  /** False while users are switched off: everybody may do everything. */
  get isNeeded(): boolean {
    return this.#accounts.isEnabled;
  }

  /** Users, roles and members are changed by those who have the role root. */
  async isRoot(http: HttpRequest): Promise<boolean> {
    if (!this.isNeeded) return true;
    const user = await this.#userOf(http);
    return user?.roles?.includes(ROOT) === true;
  }

  /** Requests that read are open to everybody in some places. */
  async isRootOrReads(http: HttpRequest): Promise<boolean> {
    return reads(http) || (await this.isRoot(http));
  }

  /** While users are switched on. */
  async mayUse(http: HttpRequest, key: string, isRecursive: boolean): Promise<boolean> {
    const access: KeyAccess = { key, isWrite: !reads(http), isRecursive };
    const user = await this.#userOf(http);
    if (user !== undefined) return (user.roles ?? []).some((name) => this.#allows(name, access));
    if (authorization(http) !== '') return false;
    // etcd: for guests a pattern without a star is enough, whatever is below the key.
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

  /** Undefined for what is not there or cannot be read. */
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

/** Of Basic authentication; no name for another. */
function credentialsOf(header: string): { readonly name: string; readonly password: string } {
  const encoded = /^basic (.*)$/i.exec(header)?.[1] ?? '';
  const text = utf8Text(Buffer.from(encoded, 'base64'));
  const colon = text.indexOf(':');
  return { name: text.slice(0, Math.max(colon, 0)), password: text.slice(colon + 1) };
}
