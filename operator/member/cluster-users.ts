// Reads and changes users and roles through etcd's Auth service. Every read and change costs a log
// entry, so results are cached for a while.

import { randomUUID } from 'node:crypto';
import type { RolePermission } from '../../client/auth.ts';
import type { EtcdClient } from '../../client/client.ts';
import type { CallOptions } from '../../client/method.ts';
import type { TlsOptions } from '../../client/tls.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { USER_MARK_PREFIX, userMarkOf } from '../api/auth.ts';
import type {
  Access,
  Account,
  AuthCall,
  MarkedUsers,
  ObservedAuth,
  Permission,
  SeenAccount,
} from '../model/auth.ts';
import type { MemberEndpoint, MemberLogin } from '../model/observed.ts';
import {
  ClusterTokens,
  clientOf,
  isRefusal,
  logIn,
  type Password,
  type PasswordSource,
  type Way,
} from './cluster-tokens.ts';
import { codeOf } from './error-code.ts';
import { USERS_AGE_MS } from './limits.ts';
import { connected } from './own-delay.ts';
import { ignoreUnimplemented, observeTenancy } from './tenancy.ts';

/** Indexed by etcd's permission type. */
const ACCESS: readonly Access[] = ['read', 'write', 'readwrite'];

/** Errors that mean the change is already in effect. */
const NO_FAILURES: Readonly<Partial<Record<AuthCall['call'], string>>> = {
  userAdd: 'userAlreadyExist',
  userDelete: 'userNotFound',
  // Seen only while authentication is off. Once it is on, a login shows such a user.
  userPassword: 'noPasswordUser',
  userRevokeRole: 'roleNotGranted',
  roleAdd: 'roleAlreadyExist',
  roleDelete: 'roleNotFound',
  roleRevoke: 'permissionNotGranted',
};

/** Errors that refuse the operator. Any other, such as a timeout, says nothing about its login. */
const REFUSALS: readonly string[] = [
  'authFailed',
  'noPasswordUser',
  'permissionDenied',
  'userEmpty',
  'userNotFound',
  'invalidAuthToken',
];

interface Known {
  readonly tokens: ClusterTokens;
  /** The last successful observation, and the accounts that it covers. */
  right?: { readonly auth: ObservedAuth; readonly asked: string; readonly atMs: number };
}

export class ClusterUsers {
  readonly #passwordOf: PasswordSource;
  /** By the `cluster` of a login. */
  readonly #known: Map<string, Known>;

  constructor(passwordOf: PasswordSource) {
    this.#passwordOf = passwordOf;
    this.#known = new Map();
  }

  /** For calls to any member of the cluster. */
  tokensOf(login: MemberLogin, tls: TlsOptions | undefined): ClusterTokens {
    return this.#know({ login, tls }).tokens;
  }

  /** For a deleted cluster, by its "namespace/name". */
  forget(cluster: string): void {
    this.#known.delete(cluster);
    this.#known.delete(`${cluster}/source`);
  }

  async observe(
    way: Way,
    accounts: readonly Account[],
    signal: AbortSignal,
  ): Promise<ObservedAuth> {
    const known = this.#know(way);
    // The cache key includes the passwords, so that a new one is tried immediately, and the
    // members, whose data is another after a restore in place.
    const passwords = accounts.map(({ secret }) => secret && this.#passwordOf(secret));
    const asked = JSON.stringify([accounts, passwords, way.login.urls]);
    const { right } = known;
    if (right?.asked === asked && Math.abs(Date.now() - right.atMs) < USERS_AGE_MS)
      return right.auth;
    const isEnabled = await isAuthEnabled(way, signal);
    if (isEnabled) known.tokens.wake();
    const found = new Map<string, SeenAccount>();
    try {
      await this.#with(way, async (client) => {
        for (const account of accounts) {
          found.set(account.user, await this.#look(client, { way, account, isEnabled }, signal));
        }
      });
    } catch (error) {
      const problem = messageOf(error);
      if (!REFUSALS.includes(codeOf(error))) return { kind: 'unknown', message: problem };
      return { kind: 'known', isEnabled, accounts: found, problem };
    }
    const auth: ObservedAuth = { kind: 'known', isEnabled, accounts: found };
    if (isEnabled) known.right = { auth, asked, atMs: Date.now() };
    return auth;
  }

  /** Reads one account, uncached, from a cluster with authentication enabled. */
  async look(way: Way, account: Account, signal: AbortSignal): Promise<SeenAccount> {
    return await this.#with(way, async (client) => {
      const seen = await this.#look(client, { way, account, isEnabled: true }, signal);
      const tenancy = await observeTenancy(client, way.login.urls, account.user, signal);
      const mark = client.auth.roleGet(userMarkOf(account.user), { signal });
      const isMarked = (await orNothing(mark, 'roleNotFound')) !== undefined;
      return { ...seen, isMarked, ...(tenancy && { tenancy }) };
    });
  }

  /** Never rejects. */
  async marked(way: Way, signal: AbortSignal): Promise<MarkedUsers> {
    try {
      const { roles } = await this.#with(way, ({ auth }) => auth.roleList({ signal }));
      const marks = roles.filter((role) => role.startsWith(USER_MARK_PREFIX));
      return { kind: 'known', names: marks.map((role) => role.slice(USER_MARK_PREFIX.length)) };
    } catch (error) {
      const kind = REFUSALS.includes(codeOf(error)) ? 'refused' : 'unknown';
      return { kind, message: messageOf(error) };
    }
  }

  async perform(way: Way, change: AuthCall, signal: AbortSignal): Promise<void> {
    const known = this.#know(way);
    delete known.right;
    await this.#with(way, async (client) => {
      try {
        await this.#apply(client, change, { signal });
      } catch (error) {
        if (codeOf(error) !== NO_FAILURES[change.call]) throw error;
      }
    });
    if (change.call === 'enable') known.tokens.wake();
  }

  #know(way: Way): Known {
    const { cluster } = way.login;
    const known = this.#known.get(cluster) ?? { tokens: new ClusterTokens(way, this.#passwordOf) };
    known.tokens.way = way;
    this.#known.set(cluster, known);
    return known;
  }

  async #with<T>(way: Way, use: (client: EtcdClient) => Promise<T>): Promise<T> {
    const client = clientOf(way, { credentials: { source: this.#know(way).tokens } });
    try {
      return await use(await connected(client));
    } finally {
      client.close();
    }
  }

  async #look(
    { auth }: EtcdClient,
    {
      way,
      account: { user, secret, role, isProbed },
      isEnabled,
    }: { readonly way: Way; readonly account: Account; readonly isEnabled: boolean },
    signal: AbortSignal,
  ): Promise<SeenAccount> {
    const [found, own] = [
      await orNothing(auth.userGet(user, { signal }), 'userNotFound'),
      role === undefined
        ? undefined
        : await orNothing(auth.roleGet(role, { signal }), 'roleNotFound'),
    ];
    const probe = isProbed === true ? { password: randomUUID() } : undefined;
    const password = secret === undefined ? probe : this.#passwordOf(secret);
    const canTry = isEnabled && found !== undefined && password !== undefined;
    const permissions = own?.perm.map(({ permType, key, rangeEnd }) => ({
      key: hex(key),
      end: hex(rangeEnd),
      access: ACCESS[permType] ?? 'read',
    }));
    return {
      ...(found === undefined ? {} : { roles: found.roles }),
      ...(permissions === undefined ? {} : { permissions }),
      ...(canTry ? await tryPassword(way, { ...password, user }) : {}),
    };
  }

  async #apply(
    { auth, kv, tenants }: EtcdClient,
    change: AuthCall,
    options: CallOptions,
  ): Promise<void> {
    switch (change.call) {
      case 'enable':
        await auth.enable(options);
        return;
      case 'disable':
        await auth.disable(options);
        return;
      case 'userAdd':
        await auth.userAdd(change.user, this.#textOf(change.secret), options);
        return;
      case 'userPassword':
        await auth.userChangePassword(change.user, this.#textOf(change.secret), options);
        return;
      case 'userDelete':
        await auth.userDelete(change.user, options);
        return;
      case 'userGrantRole':
        await auth.userGrantRole(change.user, change.role, options);
        return;
      case 'userRevokeRole':
        await auth.userRevokeRole(change.user, change.role, options);
        return;
      case 'roleAdd':
        await auth.roleAdd(change.role, options);
        return;
      case 'roleDelete':
        await auth.roleDelete(change.role, options);
        return;
      case 'limitsSet':
        await tenants.setLimits({ role: change.role }, change.limits, options);
        return;
      case 'quotaSet':
        // An EtcdUser must be deletable after its cluster has moved to Go etcd.
        await tenants.setQuota(change.prefix, change.quota, options).catch(ignoreUnimplemented);
        return;
      case 'keysDelete': {
        const { key, type: _, ...range } = rangeOf(change.permission);
        await kv.delete(key, { ...range, ...options });
        return;
      }
      case 'roleGrant':
        await auth.roleGrantPermission(change.role, rangeOf(change.permission), options);
        return;
      case 'roleRevoke':
        await auth.roleRevokePermission(change.role, rangeOf(change.permission), options);
        return;
    }
  }

  /**
   * A user who logs in by certificate gets a password that nobody knows. etcd: one that was added
   * without a password can never get one.
   */
  #textOf(secret: string | undefined): string {
    if (secret === undefined) return randomUUID();
    const found = this.#passwordOf(secret);
    if (found === undefined) throw new Error(`the Secret ${secret} has no password to use`);
    return found.password;
  }
}

/** How to reach the cluster of these endpoints; undefined if there is no member to call. */
export function wayOf(
  endpoints: readonly MemberEndpoint[],
  materialOf: (secret: string) => TlsOptions | undefined,
): Way | undefined {
  const [endpoint] = endpoints;
  if (endpoint?.login === undefined || endpoint.login.urls.length === 0) return undefined;
  const tls = endpoint.secret === undefined ? undefined : materialOf(endpoint.secret);
  return { login: endpoint.login, tls };
}

/**
 * Calls without a user. etcd before 3.7 refuses that call, which also shows that authentication is
 * enabled.
 */
async function isAuthEnabled(way: Way, signal: AbortSignal): Promise<boolean> {
  const client = clientOf(way, {});
  try {
    await connected(client, signal);
    return (await client.auth.status({ signal })).enabled;
  } catch (error) {
    // The last is for a client certificate whose common name is no user.
    if (['userEmpty', 'permissionDenied', 'userNotFound'].includes(codeOf(error))) return true;
    throw error;
  } finally {
    client.close();
  }
}

async function tryPassword(way: Way, password: Password): Promise<SeenAccount> {
  try {
    await logIn(way, password);
    return { isLetIn: true };
  } catch (error) {
    if (codeOf(error) === 'noPasswordUser') return { isLetIn: false, hasNoPassword: true };
    if (isRefusal(error)) return { isLetIn: false };
    // Members that only check tokens have accepted the password before they fail to sign one.
    if (messageOf(error).includes('verify-only key')) return { isLetIn: true };
    throw error;
  }
}

async function orNothing<T>(answer: Promise<T>, code: string): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (codeOf(error) === code) return undefined;
    throw error;
  }
}

function rangeOf({ key, end, access }: Permission): RolePermission {
  const rangeEnd = end === '' ? {} : { rangeEnd: Buffer.from(end, 'hex') };
  return { key: Buffer.from(key, 'hex'), type: access, ...rangeEnd };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
