// The model of etcd's users, as far as the operator needs them to be let in, and what people
// do to them: passwords change, users and Secrets are deleted, authentication is switched by hand.
// One way in is always left: who shuts out everybody needs a person.

import type { Prng } from '../../lib/base/prng.ts';
import {
  adminsOf,
  hasAuth,
  hasRootCertificate,
  OPERATOR_USER,
  operatorSecretName,
  possibleAdmins,
  ROOT,
  USER_MARK_PREFIX,
  wantsAuth,
} from '../../operator/api/auth.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import type {
  AuthCall,
  ObservedAuth,
  ObservedLogin,
  SeenAccount,
} from '../../operator/model/auth.ts';
import { asksData } from '../../operator/reconcile/lifecycle/running-schemes.ts';
import { Violation } from './etcd-model.ts';
import type { Owners } from './secrets.ts';
import type { World } from './world.ts';

interface User {
  readonly password?: string;
  readonly isAdmin: boolean;
  /** Added without a password, as up to release 0.7.0. A new one is ignored. */
  readonly hasNoPassword?: true;
}

const ROOT_SECRET = 'root-password';
export const OWN_SECRET: string = operatorSecretName('main');

export class Users {
  isEnabled = false;
  hasRootRole = false;
  readonly users: Map<string, User> = new Map<string, User>();
  /** Passwords in Secrets, by name. */
  readonly secrets: Map<string, string>;
  /** Of the Secret of the operator's user. */
  owners: Owners | undefined;
  /** Users in the data that were made for an EtcdUser, and their marks. */
  readonly tenants: Set<string> = new Set();
  readonly marks: Set<string> = new Set();
  /** The usernames of the EtcdUsers that exist. */
  usernames: readonly string[] = [];

  constructor() {
    this.secrets = new Map([[ROOT_SECRET, 'first']]);
  }
}

/** What a specification with users says, for a history. */
export const AUTH_SPEC: Pick<EtcdClusterSpec, 'auth'> = {
  auth: { enabled: true, rootSecretRef: { name: ROOT_SECRET } },
};

/** Members answer the operator. */
export function isLetIn({ users, api }: World): boolean {
  if (!users.isEnabled) return true;
  if (api.cluster === undefined) return false;
  const isNamed = [...api.pods.values()].every(({ spec }) =>
    spec.containers[0].args.includes('--client-cert-auth=true'),
  );
  const isRoot = isNamed && hasRootCertificate(api.cluster);
  if (isRoot && users.users.get(ROOT)?.isAdmin === true) return true;
  return adminsOf(api.cluster).some(({ user, secret = '' }) => {
    const { password, isAdmin } = users.users.get(user) ?? {};
    return isAdmin === true && password !== undefined && password === users.secrets.get(secret);
  });
}

export function observeLogins({ users }: World, cluster: EtcdCluster): Map<string, ObservedLogin> {
  const look = (name: string): ObservedLogin => {
    if (!users.secrets.has(name)) return { kind: 'missing' };
    if (name !== OWN_SECRET) return { kind: 'present', isOwn: false };
    const { owner, claimUids = [] } = users.owners ?? { owner: cluster.metadata.uid };
    const isOwn = owner === cluster.metadata.uid;
    return { kind: 'present', isOwn, claimUids, ...(owner === undefined && { isOrphan: true }) };
  };
  const names = possibleAdmins(cluster).flatMap(({ secret }) => secret ?? []);
  return new Map(names.map((name) => [name, look(name)]));
}

export function observeUsers(
  world: World,
  cluster: EtcdCluster,
  isReachable: boolean,
): ObservedAuth | undefined {
  const { users } = world;
  const isManaged = cluster.status?.clusterID !== undefined && hasAuth(cluster);
  if (!isManaged && !(asksData(cluster) && isReachable)) return undefined;
  if (!isReachable) return { kind: 'unknown', message: 'deadline exceeded' };
  const { isEnabled } = users;
  const accounts = new Map<string, SeenAccount>();
  if (!isLetIn(world)) return { kind: 'known', isEnabled, accounts, problem: 'refused' };
  for (const { user, secret } of adminsOf(cluster)) {
    const found = users.users.get(user);
    const password = users.secrets.get(secret ?? '');
    const canTry = isEnabled && found !== undefined && password !== undefined;
    accounts.set(user, {
      ...(found === undefined ? {} : { roles: found.isAdmin ? [ROOT] : [] }),
      ...(users.hasRootRole && user === ROOT ? { permissions: [] } : {}),
      ...(canTry ? { isLetIn: found.password === password } : {}),
      ...(canTry && found.hasNoPassword ? { hasNoPassword: true } : {}),
    });
  }
  return { kind: 'known', isEnabled, accounts };
}

/** The data of a backup or of kept volumes has two users, of which one still has an EtcdUser. */
export function bringBackUsers({ users }: World): void {
  users.usernames = ['stayer'];
  for (const name of ['stayer', 'leaver']) {
    users.tenants.add(name);
    users.marks.add(name);
  }
}

/** For a cluster that gets its ID, and with it clients. */
export function checkFormerUsers({ users }: World): void {
  const former = [...users.tenants].filter((name) => !users.usernames.includes(name));
  if (former.length > 0) throw new Violation(`${former} is let in without an EtcdUser`);
}

export function changeAuth(world: World, change: AuthCall): string | undefined {
  const { users } = world;
  if (!isLetIn(world)) return 'user name is empty';
  const passwordOf = (secret: string | undefined): Pick<User, 'password'> => {
    const password = users.secrets.get(secret?.replace(/^db\//, '') ?? '');
    return password === undefined ? {} : { password };
  };
  switch (change.call) {
    case 'enable':
      if (users.users.get(ROOT)?.isAdmin !== true) return 'root user does not have root role';
      users.isEnabled = true;
      if (!isLetIn(world)) throw new Violation('the operator shuts itself out');
      return undefined;
    case 'disable':
      users.isEnabled = false;
      return undefined;
    case 'userAdd':
      if (!users.users.has(change.user)) {
        users.users.set(change.user, { ...passwordOf(change.secret), isAdmin: false });
      }
      return undefined;
    case 'userPassword': {
      if (users.users.get(change.user)?.hasNoPassword) return undefined;
      const isAdmin = users.users.get(change.user)?.isAdmin ?? false;
      users.users.set(change.user, { ...passwordOf(change.secret), isAdmin });
      return undefined;
    }
    case 'userGrantRole': {
      const found = users.users.get(change.user);
      if (found === undefined) return 'user name not found';
      users.users.set(change.user, { ...found, isAdmin: true });
      return undefined;
    }
    case 'roleAdd':
      users.hasRootRole = true;
      return undefined;
    default:
      return remove(users, change);
  }
}

function remove(users: Users, change: AuthCall): undefined {
  switch (change.call) {
    case 'userDelete':
      if (users.usernames.includes(change.user)) throw new Violation(`${change.user} is deleted`);
      users.tenants.delete(change.user);
      users.users.delete(change.user);
      return undefined;
    case 'roleDelete':
      if (change.role.startsWith(USER_MARK_PREFIX))
        users.marks.delete(change.role.slice(USER_MARK_PREFIX.length));
      return undefined;
    default:
      return undefined;
  }
}

/** Something that people do, unless it would leave no way in. */
export function meddleWithUsers(world: World, prng: Prng): string | undefined {
  const { users } = world;
  const before = {
    isEnabled: users.isEnabled,
    users: [...users.users],
    secrets: [...users.secrets],
  };
  const done = act(world, prng);
  if (isLetIn(world)) return done;
  users.isEnabled = before.isEnabled;
  users.users.clear();
  for (const [name, user] of before.users) users.users.set(name, user);
  users.secrets.clear();
  for (const [name, password] of before.secrets) users.secrets.set(name, password);
  return undefined;
}

function act({ users, api }: World, prng: Prng): string | undefined {
  switch (prng.below(7)) {
    case 0:
      users.isEnabled = false;
      return 'authentication disabled by hand';
    case 1:
      users.users.delete(OPERATOR_USER);
      return "the operator's user deleted";
    case 2: {
      const user = users.users.get(OPERATOR_USER);
      if (user !== undefined) users.users.set(OPERATOR_USER, { ...user, password: 'other' });
      return "the operator's user has another password";
    }
    case 3:
      users.secrets.delete(OWN_SECRET);
      return "the Secret of the operator's user deleted";
    case 4:
    case 5: {
      const password = `password-${prng.below(1000)}`;
      users.secrets.set(ROOT_SECRET, password);
      return 'the Secret of root has a new password';
    }
    default: {
      const isWanted = api.cluster?.spec.auth?.enabled === true;
      api.editSpec((spec) => ({ ...spec, auth: { ...spec.auth, enabled: !isWanted } }));
      return `spec.auth.enabled: ${!isWanted}`;
    }
  }
}

/** At rest etcd has authentication where it is wanted, and root the password of its Secret. */
export function checkUsers({ users, api }: World): void {
  if (api.cluster === undefined) return;
  const isWanted = wantsAuth(api.cluster);
  if (users.isEnabled !== isWanted) {
    throw new Violation(`authentication is ${users.isEnabled}, and wanted: ${isWanted}`);
  }
  const isRight = users.users.get(ROOT)?.password === users.secrets.get(ROOT_SECRET);
  if (isWanted && api.cluster.spec.auth?.rootSecretRef && !isRight)
    throw new Violation('root has another password than its Secret');
}
