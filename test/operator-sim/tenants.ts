// The model of the EtcdUsers of one cluster: the objects, their Secrets, and etcd's users and
// roles; a round of the operator over them, and what people and accidents do meanwhile.

import type { Prng } from '../../lib/base/prng.ts';
import type { EtcdCluster } from '../../operator/api/etcd-cluster.ts';
import {
  type EtcdUser,
  type PermissionSpec,
  USER_FINALIZER,
  usernameOf,
  userSecretName,
} from '../../operator/api/etcd-user.ts';
import { formatTime } from '../../operator/api/time.ts';
import type { AuthCall, Permission, SeenAccount } from '../../operator/model/auth.ts';
import type { KnownUser, UserAct } from '../../operator/model/users.ts';
import { wantedExtras } from '../../operator/reconcile/users/extra-keys.ts';
import { idOf, permissionsOf } from '../../operator/reconcile/users/permissions.ts';
import { judgeUser, planUser } from '../../operator/reconcile/users/plan.ts';
import { Violation } from './etcd-model.ts';

const NAMES: readonly string[] = ['ada', 'bob', 'eve'];
const PREFIXES: readonly string[] = ['/a/', '/b/', '/c/'];

const CLUSTER: EtcdCluster = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  metadata: { name: 'main', namespace: 'db', uid: 'u0' },
  spec: { auth: { enabled: true, rootSecretRef: { name: 'root' } } },
  status: {
    conditions: [
      {
        type: 'Authenticated',
        status: 'True',
        reason: 'AuthEnabled',
        message: '',
        lastTransitionTime: formatTime(0),
      },
    ],
  },
};

interface User {
  password: string | undefined;
  readonly roles: Set<string>;
}

export class Tenants {
  readonly objects: Map<string, EtcdUser>;
  readonly secrets: Map<string, { readonly owner: string; readonly password: string }>;
  readonly users: Map<string, User>;
  readonly roles: Map<string, Map<string, Permission>>;
  nowMs: number;
  #count: number;

  constructor() {
    this.objects = new Map();
    this.secrets = new Map();
    this.users = new Map();
    this.roles = new Map();
    this.nowMs = 0;
    this.#count = 0;
  }

  /** Something happens to the objects, or somebody changes etcd by hand. */
  strike(prng: Prng): void {
    const name = NAMES[prng.below(NAMES.length)] ?? '';
    const object = this.objects.get(name);
    const username = NAMES[prng.below(2)] ?? '';
    switch (prng.below(8)) {
      case 0:
      case 1:
        if (object === undefined) this.#create(name, username, prng);
        return;
      case 2:
        if (object !== undefined) this.#delete(object);
        return;
      case 3:
        if (object !== undefined) this.#edit(object, prng);
        return;
      case 4:
        this.users.delete(username);
        return;
      case 5:
        this.roles.get(username)?.clear();
        return;
      case 6:
        this.users.get(username)?.roles.add('other');
        return;
      default:
        this.secrets.delete(`${name}-etcd`);
    }
  }

  /** One round; true when it changed something. Each act may fail, and ends its user's then. */
  reconcile(prng: Prng, failureChance: number): boolean {
    let isChanged = false;
    this.nowMs += 1000;
    for (const user of [...this.objects.values()]) {
      const known: KnownUser = { user, cluster: CLUSTER, all: [...this.objects.values()] };
      const step = judgeUser(known, this.nowMs) ?? planUser(this.#observe(known), this.nowMs);
      const isWhole = step.acts.every((act) => {
        if (prng.chance(failureChance)) return false;
        this.#perform(user, act);
        return true;
      });
      const now = this.objects.get(user.metadata.name);
      const isSame = JSON.stringify(step.status) === JSON.stringify(user.status ?? {});
      isChanged ||= step.acts.length > 0 || !isSame;
      if (now !== undefined && isWhole) this.#write({ ...now, status: step.status });
    }
    return isChanged;
  }

  /** At rest etcd has the users of the objects, with their rights and passwords, and no others. */
  check(): void {
    const ready = [...this.objects.values()].filter(({ status }) =>
      status?.conditions?.some(({ reason }) => reason === 'UserReady'),
    );
    const wanted = new Set([...this.objects.values()].map(usernameOf));
    if (ready.length !== wanted.size) throw new Violation(`${ready.length} of ${wanted.size}`);
    for (const username of this.users.keys()) {
      if (!wanted.has(username)) throw new Violation(`${username} was left behind`);
    }
    for (const user of ready) {
      const username = usernameOf(user);
      const found = this.users.get(username);
      const own = [...(this.roles.get(username)?.values() ?? [])];
      const rights = permissionsOf(user.spec.permissions ?? []);
      const text = (all: readonly Permission[]): string =>
        all
          .map((each) => `${idOf(each)} ${each.access}`)
          .sort()
          .join();
      if (text(own) !== text(rights)) throw new Violation(`${username} may ${text(own)}`);
      if ([...(found?.roles ?? [])].join() !== username)
        throw new Violation(`roles of ${username}`);
      if (found?.password !== this.secrets.get(userSecretName(user))?.password) {
        throw new Violation(`the password of ${username} is not that of its Secret`);
      }
    }
  }

  #observe(known: KnownUser): Parameters<typeof planUser>[0] {
    const username = usernameOf(known.user);
    const secret = this.secrets.get(userSecretName(known.user));
    const found = this.users.get(username);
    const role = this.roles.get(username);
    const account: SeenAccount = {
      ...(found === undefined ? {} : { roles: [...found.roles] }),
      ...(role === undefined ? {} : { permissions: [...role.values()] }),
      ...(found === undefined || secret === undefined
        ? {}
        : { isLetIn: found.password === secret.password }),
    };
    const isOwn = secret?.owner === known.user.metadata.uid;
    if (secret === undefined) return { ...known, account, secret: { kind: 'missing' } };
    const extras = { ...wantedExtras(known.user, CLUSTER), absent: [] };
    const facts = { isOwn, username, hasPassword: true, version: '', trusted: [], extras };
    return { ...known, account, secret: { kind: 'present', ...facts } };
  }

  #perform(user: EtcdUser, act: UserAct): void {
    const { name, uid = '' } = user.metadata;
    switch (act.kind) {
      case 'addUserFinalizer':
        this.#write({ ...user, metadata: { ...user.metadata, finalizers: [USER_FINALIZER] } });
        return;
      case 'removeUserFinalizer':
        this.objects.delete(name);
        for (const [each, { owner }] of this.secrets) if (owner === uid) this.secrets.delete(each);
        return;
      case 'writeUserSecret':
        this.secrets.set(act.metadata.name, { owner: uid, password: `made-${++this.#count}` });
        return;
      case 'recordUsernames':
        return;
      case 'changeAuth':
        this.#call(act.change);
        return;
      default:
        throw new Violation(`${act.kind} in a cluster with passwords`);
    }
  }

  #call(change: AuthCall): void {
    const passwordOf = (secret = ''): string | undefined =>
      this.secrets.get(secret.replace(/^db\//, ''))?.password;
    switch (change.call) {
      case 'userAdd':
        if (this.users.has(change.user)) return;
        this.users.set(change.user, { password: passwordOf(change.secret), roles: new Set() });
        return;
      case 'userPassword': {
        const user = this.users.get(change.user);
        if (user !== undefined) user.password = passwordOf(change.secret);
        return;
      }
      case 'userDelete':
        this.users.delete(change.user);
        return;
      case 'userGrantRole':
        this.users.get(change.user)?.roles.add(change.role);
        return;
      case 'userRevokeRole':
        this.users.get(change.user)?.roles.delete(change.role);
        return;
      case 'roleAdd':
        if (!this.roles.has(change.role)) this.roles.set(change.role, new Map());
        return;
      case 'roleDelete':
        this.roles.delete(change.role);
        for (const { roles } of this.users.values()) roles.delete(change.role);
        return;
      case 'roleGrant':
        this.roles.get(change.role)?.set(idOf(change.permission), change.permission);
        return;
      case 'roleRevoke':
        this.roles.get(change.role)?.delete(idOf(change.permission));
        return;
      default:
        return;
    }
  }

  #create(name: string, username: string, prng: Prng): void {
    this.#write({
      apiVersion: 'etcd-ts.io/v1alpha1',
      kind: 'EtcdUser',
      metadata: {
        name,
        namespace: 'db',
        uid: `uid-${++this.#count}`,
        generation: 1,
        creationTimestamp: formatTime(this.nowMs),
      },
      spec: { clusterName: 'main', username, permissions: anyPermissions(prng) },
    });
  }

  #delete(object: EtcdUser): void {
    const { metadata } = object;
    if (metadata.finalizers === undefined) this.objects.delete(metadata.name);
    else this.#write({ ...object, metadata: { ...metadata, deletionTimestamp: formatTime(0) } });
  }

  #edit({ metadata, spec, ...rest }: EtcdUser, prng: Prng): void {
    const generation = (metadata.generation ?? 0) + 1;
    const permissions = anyPermissions(prng);
    this.#write({ ...rest, metadata: { ...metadata, generation }, spec: { ...spec, permissions } });
  }

  #write(object: EtcdUser): void {
    this.objects.set(object.metadata.name, object);
  }
}

function anyPermissions(prng: Prng): readonly PermissionSpec[] {
  return PREFIXES.filter(() => prng.chance(0.5)).map((prefix) => ({
    prefix,
    access: prng.chance(0.5) ? 'read' : 'readwrite',
  }));
}
