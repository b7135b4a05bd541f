// Manages the operator's token for one cluster. Calls to all members share it, since learners issue
// no tokens. It is fetched when authentication is required, with the first password that is
// accepted.
import { EtcdClient } from '../../client/client.ts';
import type { TlsOptions } from '../../client/tls.ts';
import { SharedToken, type TokenSource } from '../../client/token.ts';
import { ROOT } from '../api/auth.ts';
import type { MemberLogin } from '../model/observed.ts';
import { codeOf } from './error-code.ts';
import { DIAL_TIMEOUT_MS, LOGIN_TIMEOUT_MS } from './limits.ts';
import { connected } from './own-delay.ts';

export interface Password {
  readonly user: string;
  readonly password: string;
}

/** Looks up a password by its Secret's "namespace/name"; undefined while the Secret is unusable. */
export type PasswordSource = (secret: string) => Password | undefined;

/** How to reach the members of a cluster, as of the last round. */
export interface Way {
  readonly login: MemberLogin;
  readonly tls: TlsOptions | undefined;
}

export class ClusterTokens implements TokenSource {
  way: Way;
  readonly #passwordOf: PasswordSource;
  readonly #shared: SharedToken = new SharedToken(() => this.#logIn());
  /** A certificate's calls go without a token until one is refused. */
  #triesCertificate: boolean;
  /**
   * Root's old password is tried right after its new one. It is what can set the new one, and give
   * the operator's own user its role.
   */
  #accepted: Password | undefined;

  constructor(way: Way, passwordOf: PasswordSource) {
    this.way = way;
    this.#passwordOf = passwordOf;
    this.#triesCertificate = way.login.isCertified;
  }

  token(): Promise<string | undefined> {
    return this.#triesCertificate ? Promise.resolve(undefined) : this.#shared.token();
  }

  forget(refused?: string): boolean {
    this.#triesCertificate = false;
    return this.#shared.forget(refused);
  }

  /** Called when authentication is enabled, so that an anonymous client logs in. */
  wake(): void {
    if (this.#shared.isAnonymous && !this.way.login.isCertified) this.forget();
  }

  async #logIn(): Promise<string | undefined> {
    let refusal: unknown;
    const passwords = this.way.login.secrets.flatMap((secret) => this.#passwordOf(secret) ?? []);
    const last = this.#accepted;
    const isChanged = passwords.some(
      ({ user, password }) => user === ROOT && last?.user === ROOT && password !== last.password,
    );
    const users = passwords.map(({ user }) => user);
    if (isChanged && last) passwords.splice(users.lastIndexOf(ROOT) + 1, 0, last);
    for (const password of passwords) {
      try {
        const token = await logIn(this.way, password);
        this.#accepted = password;
        return token;
      } catch (error) {
        if (!isRefusal(error)) throw error;
        refusal = error;
      }
    }
    // Without any password, or with root's certificate, call without a token: the member decides.
    if (refusal === undefined || this.way.login.hasRootCertificate === true) return undefined;
    throw refusal;
  }
}

/** A token, or undefined while authentication is off. */
export async function logIn(way: Way, password: Password): Promise<string | undefined> {
  await using client = clientOf(way, { credentials: password });
  await connected(client);
  return await client.caller.tokens?.token();
}

/** The password is wrong, or there is no such user. */
export function isRefusal(error: unknown): boolean {
  return ['authFailed', 'noPasswordUser'].includes(codeOf(error));
}

/** A client for all members that serve client requests. The caller must close it. */
export function clientOf(
  { login, tls }: Way,
  options: Pick<ConstructorParameters<typeof EtcdClient>[0], 'credentials'>,
): EtcdClient {
  return new EtcdClient({
    endpoints: login.urls,
    dialTimeoutMs: DIAL_TIMEOUT_MS,
    requestTimeoutMs: LOGIN_TIMEOUT_MS,
    ...(tls === undefined ? {} : { tls }),
    ...options,
  });
}
