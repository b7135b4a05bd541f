// Reads password Secrets by name, and creates those of operator-managed users. As with certificates
// there is no informer, and passwords are passed only to operator/member.

import { randomBytes } from 'node:crypto';
import { possibleAdmins, ROOT } from '../api/auth.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { sourceRootOf } from '../api/takeover.ts';
import { withoutSuffix } from '../api/usernames.ts';
import type { KubeAct } from '../model/action.ts';
import type { ObservedLogin } from '../model/auth.ts';
import type { Owners } from '../model/secrets.ts';
import { recordAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { ownersOf } from './name-holder.ts';
import {
  ageFor,
  ownerUidOf,
  type SecretDecoder,
  type SecretName,
  SecretReader,
  secretsIn,
  secretText,
  secretValue,
} from './secret-reader.ts';

/** Random bytes of a generated password: the size of an AES-256 key. */
const PASSWORD_BYTES = 32;
/** bcrypt's limit. */
const PASSWORD_BYTES_MAX = 72;

export interface Login {
  readonly user: string;
  readonly password: string;
}

interface Known extends Owners {
  readonly ownerUid: string | undefined;
  /** Undefined if the password is unusable; `problem` gives the reason. */
  readonly login?: Login;
  readonly problem?: string;
}

type LoginAct = KubeAct & { readonly kind: 'createLogin' };

export class LoginSecrets {
  readonly #api: KubeApi;
  readonly #reader: SecretReader<Known>;

  constructor(api: KubeApi) {
    this.#api = api;
    this.#reader = new SecretReader(api);
  }

  /** Reads the administrators' Secrets. Never throws: errors yield `unknown`. */
  async observe(
    cluster: EtcdCluster,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, ObservedLogin>> {
    const { namespace = 'default', uid } = cluster.metadata;
    const found = new Map<string, ObservedLogin>();
    const source = { user: ROOT, secret: sourceRootOf(cluster) };
    for (const { user, secret } of [...possibleAdmins(cluster), source]) {
      if (secret === undefined || found.has(secret)) continue;
      const place = { namespace, name: secret };
      const ageMs = ageFor(cluster, this.#reader.known(`${namespace}/${secret}`));
      found.set(secret, await this.look(place, { user, ownerUid: uid }, signal, ageMs));
    }
    return found;
  }

  /** Reads one Secret, and checks that it is for `user`. */
  async look(
    place: SecretName,
    { user, ownerUid }: { readonly user: string; readonly ownerUid: string | undefined },
    signal: AbortSignal,
    ageMs?: number,
  ): Promise<ObservedLogin> {
    const found = await this.#reader.look(place, loginOf(user), signal, ageMs);
    if (found.kind !== 'present') return found;
    const { login: _, ownerUid: owner, ...facts } = found.content;
    return { kind: 'present', isOwn: owner === ownerUid, ...facts };
  }

  /** `secret` is "namespace/name". */
  passwordOf(secret: string): Login | undefined {
    return this.#reader.known(secret)?.login;
  }

  /** Invalidates a cached Secret that was changed elsewhere. `secret` is "namespace/name". */
  forget(secret: string): void {
    this.#reader.forget(secret);
  }

  /** Caches the password of a Secret that was read elsewhere. */
  remember(place: SecretName, user: string, raw: unknown): void {
    this.#reader.remember(place, loginOf(user), raw);
  }

  async create({ metadata, user }: LoginAct, signal: AbortSignal): Promise<void> {
    const { namespace = 'default', name } = metadata;
    const data = { username: secretValue(user), password: secretValue(newPassword()) };
    const answer = await this.#api.create(
      secretsIn(namespace),
      {
        apiVersion: 'v1',
        kind: 'Secret',
        type: 'kubernetes.io/basic-auth',
        metadata,
        data,
      },
      signal,
    );
    this.#reader.remember({ namespace, name }, loginOf(user), answer);
  }
}

export function newPassword(): string {
  return randomBytes(PASSWORD_BYTES).toString('base64url');
}

function loginOf(user: string): SecretDecoder<Known> {
  return (raw) => decodeLogin(raw, user);
}

function decodeLogin(raw: unknown, user: string): Known {
  const data = recordAt(raw, 'data');
  const [name, password = ''] = ['username', 'password'].map((key) => secretText(data, key));
  const problem = problemWithLogin({ name, password }, user);
  const found = problem === undefined ? { login: { user, password } } : { problem };
  return { ownerUid: ownerUidOf(raw), ...found, ...ownersOf(raw) };
}

export function problemWithLogin(
  { name, password }: { readonly name: string | undefined; readonly password: string },
  user: string,
): string | undefined {
  if (name !== undefined && name !== user && name !== withoutSuffix(user))
    return `its username is ${name}, not ${user}`;
  if (password === '') return 'it has no password';
  const isLong = Buffer.byteLength(password) > PASSWORD_BYTES_MAX;
  return isLong ? `its password has more than ${PASSWORD_BYTES_MAX} bytes` : undefined;
}
