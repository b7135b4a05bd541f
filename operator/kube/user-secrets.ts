// Reads the Secrets that concern an EtcdUser, and writes its own. The planner gets only facts.
import { usesCommonName } from '../api/auth.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { type EtcdUser, usernameOf, userRequestName, userSecretName } from '../api/etcd-user.ts';
import { ANNOTATION_APPLIED_HASH } from '../api/labels.ts';
import { encryptionOf, tlsSecretNames, usedSections, wantedEncryption } from '../api/tls.ts';
import { usernamesSecretOf } from '../api/usernames.ts';
import {
  acceptedBy,
  fingerprintsOf,
  type Inspected,
  inspect,
  signerOf,
} from '../certificates/inspect.ts';
import { issueCertificate, type KeyPair } from '../certificates/issue.ts';
import type { KubeAct } from '../model/action.ts';
import type { ObservedSecret } from '../model/secrets.ts';
import type {
  GivenPassword,
  SecretWrite,
  UserIssuer,
  UserSecret,
  UserSecrets,
} from '../model/users.ts';
import { CertManager } from './cert-manager.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';
import { extrasIn, withExtras } from './extra-keys.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { USER_SECRET_AGE_MS } from './limits.ts';
import { type LoginSecrets, newPassword, problemWithLogin } from './login-secrets.ts';
import {
  materialIn,
  ownerUidOf,
  type SecretLook,
  SecretReader,
  secretsIn,
  secretText,
  secretValue,
} from './secret-reader.ts';
import type { TlsSecrets } from './tls-secrets.ts';
import { recordUsernames, usernamesIn } from './usernames.ts';

export interface UserSecretsParts {
  readonly api: KubeApi;
  readonly secrets: TlsSecrets;
  readonly logins: LoginSecrets;
}

interface Known {
  readonly raw: unknown;
  readonly version: string;
  readonly data: Json;
  readonly inspected: Inspected;
}

export class UserSecretStore {
  readonly #parts: UserSecretsParts;
  readonly #reader: SecretReader<Known>;

  constructor(parts: UserSecretsParts) {
    this.#parts = parts;
    this.#reader = new SecretReader(parts.api);
  }

  /** Errors yield `unknown`, except for the record from which a new user gets its name. */
  async observe(user: EtcdUser, cluster: EtcdCluster, signal: AbortSignal): Promise<UserSecrets> {
    const { namespace = 'default', uid = '' } = user.metadata;
    const own = await this.#look(user, userSecretName(user), signal);
    const secret = own.kind === 'present' ? this.#factsOf(user, own.content) : own;
    const source = user.spec.passwordSecret?.name;
    const given = source && givenOf(user, await this.#look(user, source, signal), own);
    const usernames =
      secret.kind === 'unknown' ? undefined : await this.#usernames(user, cluster, signal);
    const seen = { secret, usernames, ...(given && { given }) };
    if (![...encryptionOf(cluster), ...wantedEncryption(cluster.spec)].includes('client')) {
      return seen;
    }
    const { api, secrets } = this.#parts;
    const names = tlsSecretNames(cluster.metadata.name);
    const { secretRef, certManager } = cluster.spec.tls?.client ?? {};
    const look = (name: string): Promise<ObservedSecret> =>
      secrets.look({ namespace, name }, cluster.metadata.uid, signal);
    const tls = {
      server: await look(names.server),
      caller: await look(secretRef === undefined ? names.client : names.server),
      issuer: await this.#issuerOf(user, cluster, signal),
      peerSigners: await this.#peerSigners(cluster, signal),
    };
    if (certManager === undefined) return { ...seen, ...tls };
    const place = { namespace, name: userRequestName(user) };
    return { ...seen, ...tls, request: await new CertManager(api).look(place, uid, signal) };
  }

  async write(user: EtcdUser, act: SecretWrite, signal: AbortSignal): Promise<void> {
    const { namespace = 'default', name } = act.metadata;
    const before = await this.#reader.read({ namespace, name }, decode, signal);
    if (before !== undefined && ownerUidOf(before.raw) !== user.metadata.uid) {
      throw new KubeError(`the Secret ${name} has been replaced`, { status: 409 });
    }
    const texts = Object.entries({
      ...(await this.#login(act, before, signal)),
      ...(await this.#files(act, signal)),
    });
    const encoded = texts.map(([key, text]) => [key, secretValue(text)]);
    const data: Json = { ...before?.data, ...Object.fromEntries(encoded) };
    const { annotations } = act.certificate?.template?.metadata ?? {};
    const metadata = { ...act.metadata, annotations, resourceVersion: before?.version };
    const body = withExtras({ metadata, data }, act.extras, before && extrasIn(before.raw));
    const { api } = this.#parts;
    const place = secretsIn(namespace);
    const login = 'password' in data ? 'kubernetes.io/basic-auth' : 'Opaque';
    const type = 'tls.crt' in data ? 'kubernetes.io/tls' : login;
    const answer =
      before === undefined
        ? await api.create(place, { apiVersion: 'v1', kind: 'Secret', type, ...body }, signal)
        : await api.patch({ ...place, name }, body, signal);
    this.#factsOf(user, this.#reader.remember({ namespace, name }, decode, answer));
  }

  async record(
    { metadata }: EtcdUser,
    act: KubeAct & { readonly kind: 'recordUsernames' },
    signal: AbortSignal,
  ): Promise<void> {
    await recordUsernames(this.#parts.api, metadata, act, signal);
    this.#reader.forget(`${metadata.namespace ?? 'default'}/${act.name}`);
  }

  /** A new user's name is never chosen from a cached record. */
  async #usernames(
    user: EtcdUser,
    cluster: EtcdCluster,
    signal: AbortSignal,
  ): Promise<readonly string[] | undefined> {
    const place = {
      namespace: user.metadata.namespace ?? 'default',
      name: usernamesSecretOf(cluster),
    };
    if (user.status?.username === undefined) await this.#reader.read(place, decode, signal);
    else if (!usesCommonName(cluster)) return undefined;
    const found = await this.#look(user, place.name, signal);
    return found.kind === 'present' ? usernamesIn(found.content.raw) : undefined;
  }

  /** Follows a look at the members' Secret for the client port. */
  async #peerSigners(cluster: EtcdCluster, signal: AbortSignal): Promise<readonly string[]> {
    if (usedSections(cluster, cluster.spec.tls).peer === undefined) return [];
    const { name, namespace = 'default', uid } = cluster.metadata;
    const [{ secrets }, { server, peer }] = [this.#parts, tlsSecretNames(name)];
    await secrets.look({ namespace, name: peer }, uid, signal);
    const [ours, theirs] = [server, peer].map((it) => secrets.materialOf(`${namespace}/${it}`)?.ca);
    // While the peers' CAs are unknown, any may be among them.
    return acceptedBy(theirs ?? ours ?? '', ours ?? '');
  }

  /** Also gives the password to the calls to members. */
  #factsOf(user: EtcdUser, { raw, version, data, inspected }: Known): UserSecret {
    const { namespace = 'default', uid } = user.metadata;
    const isOwn = ownerUidOf(raw) === uid;
    const place = { namespace, name: userSecretName(user) };
    if (isOwn) this.#parts.logins.remember(place, usernameOf(user), raw);
    const password = secretText(data, 'password') ?? '';
    const passwordProblem = password && problemWithLogin({ name: undefined, password }, '');
    const annotations = recordAt(recordAt(raw, 'metadata'), 'annotations');
    const template = textAt(annotations, ANNOTATION_APPLIED_HASH);
    return {
      ...{ kind: 'present', isOwn, version, username: secretText(data, 'username') },
      hasPassword: password !== '',
      ...(passwordProblem && { passwordProblem }),
      ...(template && { template }),
      ...inspected,
      extras: extrasIn(raw),
    };
  }

  async #issuerOf(user: EtcdUser, cluster: EtcdCluster, signal: AbortSignal): Promise<UserIssuer> {
    const { name, namespace = 'default', uid } = cluster.metadata;
    const { secretRef, certManager } = cluster.spec.tls?.client ?? {};
    const secret =
      secretRef?.name ?? (certManager ? userRequestName(user) : tlsSecretNames(name).clientCa);
    const none = (why: string): UserIssuer => ({
      kind: 'none',
      problem: `Secret ${secret} ${why}`,
    });
    if (secretRef === undefined && certManager === undefined) {
      // From the cache of the cluster's loop, which has a new CA at once.
      const seen = await this.#parts.secrets.look({ namespace, name: secret }, uid, signal);
      const signer = seen.kind === 'present' && seen.isOwn && seen.certificate?.fingerprint;
      return signer ? { kind: 'key', secret, signer } : none('has no CA of this cluster yet');
    }
    const found = await this.#look(user, secret, signal);
    if (found.kind === 'missing') return none('does not exist');
    if (found.kind === 'unknown') return none(`cannot be read: ${found.message}`);
    const { data, inspected } = found.content;
    if (certManager !== undefined) {
      const { certificate, problem } = inspected;
      return certificate ? { kind: 'issued', secret, certificate } : none(`is invalid: ${problem}`);
    }
    if (!('ca.key' in data)) return none('has no ca.key to sign one with');
    const [signer] = fingerprintsOf(authorityIn(data)?.certificate ?? '');
    if (signer !== undefined) return { kind: 'key', secret, signer };
    return none('has a ca.key that is not the unencrypted RSA or ECDSA key of a valid CA');
  }

  async #login(
    { login, metadata }: SecretWrite,
    before: Known | undefined,
    signal: AbortSignal,
  ): Promise<Record<string, string>> {
    if (login === undefined) return {};
    const { username, source } = login;
    if (source === undefined) {
      return { username, password: secretText(before?.data ?? {}, 'password') || newPassword() };
    }
    const given = loginIn((await this.#read(metadata.namespace, source, signal)).data);
    const problem = problemWithLogin(given, username);
    if (problem !== undefined) throw new KubeError(`Secret ${source}: ${problem}`, { status: 409 });
    return { username, password: given.password };
  }

  async #files(act: SecretWrite, signal: AbortSignal): Promise<Record<string, string>> {
    const { trust, certificate, metadata } = act;
    if (trust === undefined) return {};
    const server = await this.#read(metadata.namespace, trust, signal);
    const authorities = secretText(server.data, 'ca.crt') ?? '';
    if (certificate === undefined) return { 'ca.crt': authorities };
    const { source, template } = certificate;
    const { data, raw } = await this.#read(metadata.namespace, source, signal);
    const pair =
      template === undefined
        ? pairIn(data)
        : await issueCertificate(template, authorityIn(data) ?? pairIn(data), Date.now());
    const { problem } = inspect({ ...pair, authorities });
    if (problem !== undefined) {
      throw new KubeError(`the Secret ${source} has changed: ${problem}`, { status: 409 });
    }
    if (
      template === undefined &&
      listAt(recordAt(raw, 'metadata'), 'ownerReferences').length === 0
    ) {
      // cert-manager would leave its Secret behind, with a valid key.
      const ownerReferences = metadata.ownerReferences?.map((each) => ({
        ...each,
        controller: false,
      }));
      const place = { ...secretsIn(metadata.namespace ?? 'default'), name: source };
      await this.#parts.api.patch(place, { metadata: { ownerReferences } }, signal);
    }
    return { 'ca.crt': authorities, 'tls.crt': pair.certificate, 'tls.key': pair.key };
  }

  #look({ metadata }: EtcdUser, name: string, signal: AbortSignal): Promise<SecretLook<Known>> {
    const { namespace = 'default' } = metadata;
    return this.#reader.look({ namespace, name }, decode, signal, USER_SECRET_AGE_MS);
  }

  async #read(namespace: string | undefined, name: string, signal: AbortSignal): Promise<Known> {
    const found = await this.#reader.read(
      { namespace: namespace ?? 'default', name },
      decode,
      signal,
    );
    if (found === undefined) throw new KubeError(`the Secret ${name} is gone`, { status: 409 });
    return found;
  }
}

function decode(raw: unknown, before: Known | undefined): Known {
  const version = textAt(recordAt(raw, 'metadata'), 'resourceVersion') ?? '';
  if (before?.version === version) return before;
  const data = recordAt(raw, 'data');
  return { raw, version, data, inspected: inspect(materialIn(data)) };
}

function givenOf(user: EtcdUser, found: SecretLook<Known>, own: SecretLook<Known>): GivenPassword {
  if (found.kind !== 'present') return found;
  const given = loginIn(found.content.data);
  const keys = Object.keys(found.content.data);
  const problem = keys.includes('password')
    ? problemWithLogin(given, usernameOf(user))
    : `it needs the key password, and has ${keys.join(', ') || 'no keys'}`;
  const copy = own.kind === 'present' ? secretText(own.content.data, 'password') : undefined;
  return { kind: 'present', isCopied: copy === given.password, ...(problem && { problem }) };
}

/** Without the byte order mark and the line end that `echo` and editors put into a file. */
function loginIn(data: Json): { readonly name: string | undefined; readonly password: string } {
  const [name, password = ''] = ['username', 'password'].map((key) =>
    secretText(data, key)?.replace(/^\uFEFF|[\r\n]+$/g, ''),
  );
  return { name, password };
}

function pairIn(data: Json): KeyPair {
  return { certificate: secretText(data, 'tls.crt') ?? '', key: secretText(data, 'tls.key') ?? '' };
}

/** The CA in ca.crt whose key is ca.key. */
function authorityIn(data: Json): KeyPair | undefined {
  const key = secretText(data, 'ca.key') ?? '';
  const certificate = signerOf(secretText(data, 'ca.crt') ?? '', key, Date.now());
  return certificate === undefined ? undefined : { certificate, key };
}
