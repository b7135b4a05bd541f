// Reads password Secrets by name, and creates those of operator-managed users. As with certificates
// there is no informer, and passwords are passed only to operator/member.

import { randomBytes } from 'node:crypto';
import { adminsOf, ROOT } from '../api/auth.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { sourceRootOf } from '../api/takeover.ts';
import type { KubeAct } from '../model/action.ts';
import type { ObservedLogin } from '../model/auth.ts';
import type { ObservedExtras } from '../model/secrets.ts';
import { listAt, recordAt, textAt } from './decode.ts';
import { extrasIn, withExtras } from './extra-keys.ts';
import type { KubeApi } from './kube-api.ts';
import { PASSWORD_BYTES, PASSWORD_BYTES_MAX } from './limits.ts';
import { type SecretDecoder, SecretReader, secretsIn, secretValue } from './secret-reader.ts';

export interface Login {
  readonly user: string;
  readonly password: string;
}

interface Known {
  readonly ownerUid: string | undefined;
  /** Undefined if the password is unusable; `problem` gives the reason. */
  readonly login?: Login;
  readonly problem?: string;
  readonly version: string | undefined;
  readonly extras?: ObservedExtras;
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
    for (const { user, secret } of [...adminsOf(cluster), source]) {
      if (secret === undefined || found.has(secret)) continue;
      const place = { namespace, name: secret };
      found.set(secret, await this.look(place, { user, ownerUid: uid }, signal));
    }
    return found;
  }

  /** Reads one Secret, and checks that it is for `user`. */
  async look(
    place: { readonly namespace: string; readonly name: string },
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

  async create({ metadata, user, extras }: LoginAct, signal: AbortSignal): Promise<void> {
    const { namespace = 'default', name } = metadata;
    const password = randomBytes(PASSWORD_BYTES).toString('base64url');
    const data = { username: secretValue(user), password: secretValue(password) };
    const answer = await this.#api.create(
      secretsIn(namespace),
      {
        apiVersion: 'v1',
        kind: 'Secret',
        type: 'kubernetes.io/basic-auth',
        ...withExtras({ metadata, data }, extras, undefined),
      },
      signal,
    );
    this.#reader.remember({ namespace, name }, loginOf(user), answer);
  }
}

function loginOf(user: string): SecretDecoder<Known> {
  return (raw) => decodeLogin(raw, user);
}

function decodeLogin(raw: unknown, user: string): Known {
  const data = recordAt(raw, 'data');
  const [name, password = ''] = ['username', 'password'].map((key) => {
    const found = textAt(data, key);
    return found === undefined ? undefined : Buffer.from(found, 'base64').toString();
  });
  const problem = problemWith({ name, password }, user);
  const found = problem === undefined ? { login: { user, password } } : { problem };
  const version = textAt(recordAt(raw, 'metadata'), 'resourceVersion');
  return { ownerUid: ownerUidOf(raw), version, ...found, ...extrasIn(raw) };
}

export function ownerUidOf(raw: unknown): string | undefined {
  const owners = listAt(recordAt(raw, 'metadata'), 'ownerReferences');
  return textAt(owners.find(({ controller }) => controller === true) ?? {}, 'uid');
}

function problemWith(
  { name, password }: { readonly name: string | undefined; readonly password: string },
  user: string,
): string | undefined {
  if (name !== undefined && name !== user) return `its username is ${name}, not ${user}`;
  if (password === '') return 'it has no password';
  const isLong = Buffer.byteLength(password) > PASSWORD_BYTES_MAX;
  return isLong ? `its password has more than ${PASSWORD_BYTES_MAX} bytes` : undefined;
}
