// Enables and disables authentication, maintains the administrators, and computes their condition.
// Runs alongside other work and blocks only the bootstrap: a cluster with authentication does not
// start until a root password is available.
//
//    off -> recorded in the status; users root and of the operator -> on -> (kept so) -> off again
//
// Whether authentication is enabled is queried from members, never inferred from a failed call.

import {
  adminsOf,
  callsAsRoot,
  hasAuth,
  issuesJwts,
  keepsTokens,
  OPERATOR_USER,
  operatorSecretName,
  ROOT,
  wantsAuth,
} from '../../api/auth.ts';
import type { ConditionDraft } from '../../api/conditions.ts';
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { clusterLabels, LABEL_ROLE } from '../../api/labels.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { tlsSecretNames } from '../../api/tls.ts';
import { type Action, inChain, normal } from '../../model/action.ts';
import type { AuthCall, ObservedAuth, ObservedLogin } from '../../model/auth.ts';
import { ownerOf } from '../../specs/context.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { callsFor, textOf } from './accounts.ts';

interface Trouble {
  readonly reason: ConditionReason;
  readonly message: string;
  /** The operator is working on it. */
  readonly isMoving: boolean;
}

export function reconcileAuth(view: ClusterView): readonly Action[] {
  const { cluster, observed, clusterId } = view;
  const { auth } = observed;
  if (!hasAuth(cluster) || isTakingOver(cluster)) return [];
  if (clusterId === undefined) return isRestored(view) ? keepOperatorSecret(view) : [];
  const secrets = keepOperatorSecret(view);
  if (secrets.length > 0) return secrets;
  if (auth?.kind !== 'known' || auth.problem !== undefined) return [];
  const calls = wantsAuth(cluster) ? callsToKeep(view, auth) : callsToEnd(view, auth);
  return inChain('auth', [...markAuthority(view), ...calls.map(actionOf)]);
}

/** Begins the record of usernames, from which a restore knows that the CA may have had users. */
function markAuthority({ context, observed }: ClusterView): readonly Action[] {
  const name = tlsSecretNames(context.name).clientCa;
  const seen = observed.secrets.get(name);
  if (seen?.kind !== 'present' || !seen.isOwn || seen.usernames !== undefined) return [];
  const event = normal('SecretUpdated', `${name}: recorded the user ${ROOT}`);
  return [{ kind: 'recordUsernames', name, entries: [ROOT], event }];
}

/** The Secret of the operator's own user, if it has one and the operator chose its password. */
export function ownLogin({ cluster, context, observed }: ClusterView): string | undefined {
  const name = operatorSecretName(context.name);
  const isUsed = adminsOf(cluster).some(({ secret }) => secret === name);
  return isUsed && isOwn(observed.logins.get(name)) ? name : undefined;
}

/** A restore writes the operator's user into the data, so its Secret comes before any member. */
function isRestored({ cluster }: ClusterView): boolean {
  return cluster.spec.bootstrap?.restore !== undefined;
}

/** Recreates a lost Secret. The user's password is then changed while the old token is valid. */
function keepOperatorSecret({ cluster, context, observed }: ClusterView): readonly Action[] {
  const name = operatorSecretName(context.name);
  const admin = adminsOf(cluster).find(({ secret }) => secret === name);
  if (admin === undefined || observed.logins.get(name)?.kind !== 'missing') return [];
  const metadata = {
    name,
    namespace: context.namespace,
    labels: clusterLabels(context.name, 'auth'),
    ownerReferences: ownerOf(context),
  };
  const event = normal('SecretCreated', `${name}: the password of the operator's user`);
  return inChain('auth', [{ kind: 'createLogin', user: admin.user, metadata, event }]);
}

function callsToKeep(
  { cluster, context, observed }: ClusterView,
  { isEnabled, accounts }: ObservedAuth & { readonly kind: 'known' },
): readonly AuthCall[] {
  const calls: AuthCall[] = [];
  // The operator's own user comes first. Until it is added, root's password differs from its
  // Secret, so a call that fails is due again in the next round.
  const admins = [...adminsOf(cluster)].sort(
    (a, b) => Number(a.user === ROOT) - Number(b.user === ROOT),
  );
  for (const { user, secret } of admins) {
    const login = secret === undefined ? undefined : observed.logins.get(secret);
    const isForeign = secret === operatorSecretName(context.name) && !isOwn(login);
    const isUsable = login?.kind === 'present' && login.problem === undefined && !isForeign;
    if (secret !== undefined && !isUsable) {
      // Without a password, an existing user is left unchanged and a new one is not created.
      if (!isEnabled) return [];
      continue;
    }
    // etcd refuses to delete root while authentication is enabled.
    if (user === ROOT && accounts.get(ROOT)?.hasNoPassword === true) continue;
    const from = secret === undefined ? {} : { secret: `${context.namespace}/${secret}` };
    // The root role is read only once, together with the root user.
    const { permissions } = accounts.get(ROOT) ?? {};
    const seen = { ...accounts.get(user), ...(permissions === undefined ? {} : { permissions }) };
    calls.push(...callsFor({ user, role: ROOT, ...from }, seen));
  }
  // Bitnami's scripts grant the role root without adding it, which works. Only a new password for
  // root, or an own user that is half set up, is worth the tokens.
  const isNeeded =
    calls.some((each) => each.call === 'userPassword') ||
    accounts.get(OPERATOR_USER)?.roles !== undefined;
  const isSpared = keepsTokens(cluster) || (issuesJwts(cluster) && callsAsRoot(cluster));
  if (isEnabled && isSpared && !isNeeded) return [];
  // Record it in the status first, so that the operator knows to disable it if the spec is
  // reverted.
  const isRecorded = cluster.status?.authEnabled === true;
  return isEnabled || !isRecorded ? calls : [...calls, { call: 'enable' }];
}

function isOwn(login: ObservedLogin | undefined): boolean {
  return login?.kind === 'present' && login.isOwn;
}

/** Disabling authentication is the only chance to add a root without a password anew. */
function callsToEnd(
  { cluster, context }: ClusterView,
  { isEnabled, accounts }: ObservedAuth & { readonly kind: 'known' },
): readonly AuthCall[] {
  if (!isEnabled) return [];
  const root = accounts.get(ROOT);
  const secret = `${context.namespace}/${cluster.spec.auth?.rootSecretRef?.name}`;
  const anew = root?.hasNoPassword ? callsFor({ user: ROOT, role: ROOT, secret }, root) : [];
  return [{ call: 'disable' }, ...anew];
}

function actionOf(change: AuthCall): Action {
  const reason =
    change.call === 'enable'
      ? 'AuthEnabled'
      : change.call === 'disable'
        ? 'AuthDisabled'
        : 'UserChanged';
  return { kind: 'changeAuth', change, event: normal(reason, textOf(change)) };
}

/**
 * Delays the first member until the passwords exist, so that the cluster is not left unprotected.
 */
export function awaitRoot(view: ClusterView): Step | undefined {
  const trouble = wantsAuth(view.cluster) ? problemWithSecret(view) : undefined;
  if (trouble !== undefined) return { actions: [], ...trouble };
  const name = operatorSecretName(view.context.name);
  const isNeeded = isRestored(view) && adminsOf(view.cluster).some(({ secret }) => secret === name);
  if (!isNeeded || ownLogin(view) !== undefined) return undefined;
  return { actions: [], reason: 'AuthPending', message: `creating the Secret ${name}` };
}

/** Reports during the bootstrap that users in restored or adopted data lock the operator out. */
export function awaitLogin(view: ClusterView): Step | undefined {
  const { reason, message = '' } = evaluateAuth(view) ?? {};
  const isShutOut = reason === 'AuthRequiredNotConfigured' || reason === 'LoginRefused';
  return isShutOut ? { actions: [], reason, message, isMoving: false } : undefined;
}

/** Runs last: the cluster does not match its spec until authentication is set up. */
export function awaitAuth(view: ClusterView): Step | undefined {
  const isAsked = hasAuth(view.cluster) && view.list !== undefined;
  const trouble = isAsked ? problemOf(view) : undefined;
  return trouble === undefined ? undefined : { actions: [], ...trouble };
}

/**
 * True while no client may be led to a cluster that is to have users, because it may still answer
 * anonymous calls. A cluster that serves already keeps serving.
 */
export function isAwaitingUsers({ cluster, observed }: ClusterView): boolean {
  if (!wantsAuth(cluster) || isTakingOver(cluster)) return false;
  if (observed.pods.some(({ metadata }) => metadata.labels?.[LABEL_ROLE] === 'voter')) return false;
  return observed.auth?.kind !== 'known' || !observed.auth.isEnabled;
}

/** Undefined for a cluster without users. */
export function evaluateAuth(view: ClusterView): ConditionDraft | undefined {
  const { cluster, observed, list, clusterId, spec } = view;
  const type = 'Authenticated';
  if (hasAuth(cluster) && isTakingOver(cluster)) {
    const message = "the source's users apply; changes wait until the takeover is done";
    return { type, status: 'Unknown', reason: 'TakingOver', message };
  }
  if (!hasAuth(cluster)) {
    const isShutOut = observed.auth?.kind === 'known' && observed.auth.isEnabled;
    if (!isShutOut || list !== undefined) return undefined;
    const message =
      'the cluster requires authentication that spec.auth does not configure, and refuses the operator';
    return { type, status: 'False', reason: 'AuthRequiredNotConfigured', message };
  }
  if (spec.replicas === 0 && list === undefined) {
    return { type, status: 'Unknown', reason: 'ScaledToZero', message: 'no member is running' };
  }
  const trouble = problemOf(view);
  if (trouble === undefined && clusterId !== undefined) {
    return {
      type,
      status: 'True',
      reason: 'AuthEnabled',
      message: 'all requests require authentication',
    };
  }
  const { reason, message } = trouble ?? { reason: 'AuthPending', message: 'not started yet' };
  const isUnknown = reason === 'NoContact';
  return { type, status: isUnknown ? 'Unknown' : 'False', reason, message };
}

function problemOf(view: ClusterView): Trouble | undefined {
  const { cluster, observed, clusterId } = view;
  const { auth } = observed;
  const secret = wantsAuth(cluster) ? problemWithSecret(view) : undefined;
  if (secret !== undefined) return secret;
  if (auth?.kind === 'known' && auth.problem !== undefined && auth.isEnabled) {
    return { reason: 'LoginRefused', message: auth.problem, isMoving: false };
  }
  if (clusterId === undefined) return undefined;
  if (auth === undefined || auth.kind === 'unknown') {
    return { reason: 'NoContact', message: auth?.message ?? 'not asked yet', isMoving: false };
  }
  if (!wantsAuth(cluster)) {
    return {
      reason: 'AuthPending',
      message: 'authentication is being disabled',
      isMoving: true,
    };
  }
  const [call] = callsToKeep(view, auth);
  if (call === undefined && auth.accounts.get(ROOT)?.hasNoPassword === true) {
    const message =
      'root was added without a password, and etcd cannot give it one while authentication is enabled. Remove auth.rootSecretRef; or set auth.enabled to false, wait for Ready, and set it to true again. In between, every client that can connect has all rights';
    return { reason: 'RootHasNoPassword', message, isMoving: false };
  }
  if (auth.isEnabled && call === undefined) return undefined;
  const message = call === undefined ? 'about to be enabled' : textOf(call);
  return { reason: 'AuthPending', message, isMoving: true };
}

function problemWithSecret(view: ClusterView): Trouble | undefined {
  return problemWithRootSecret(view) ?? problemWithOperatorSecret(view);
}

/** This password grants root access, so it is used only if the operator generated it. */
function problemWithOperatorSecret({ context, observed }: ClusterView): Trouble | undefined {
  const name = operatorSecretName(context.name);
  const seen = observed.logins.get(name);
  if (seen?.kind !== 'present') return undefined;
  if (!seen.isOwn) {
    const message = `Secret ${name} is not this cluster's and is left alone`;
    return { reason: 'NameTaken', message, isMoving: false };
  }
  if (seen.problem === undefined) return undefined;
  const message = `Secret ${name}: ${seen.problem}; delete it, and the operator creates a new one`;
  return { reason: 'SecretInvalid', message, isMoving: false };
}

/** Checks the user-supplied root Secret. */
function problemWithRootSecret({ cluster, observed }: ClusterView): Trouble | undefined {
  const name = cluster.spec.auth?.rootSecretRef?.name;
  if (name === undefined) return undefined;
  const seen = observed.logins.get(name) ?? { kind: 'unknown', message: 'not read yet' };
  const trouble = (reason: ConditionReason, words: string): Trouble => ({
    reason,
    message: `Secret ${name}: ${words}`,
    isMoving: false,
  });
  if (seen.kind === 'missing') return trouble('RootSecretMissing', 'there is none');
  if (seen.kind === 'unknown') return trouble('SecretUnreadable', seen.message);
  return seen.problem === undefined ? undefined : trouble('RootSecretInvalid', seen.problem);
}

/**
 * Set just before authentication is enabled, and kept until members report that it is disabled. A
 * request that still lacks its Secret is not recorded, so that a rollback takes it back.
 */
export function authIn(
  view: ClusterView,
  clusterId: string | undefined,
): Pick<EtcdClusterStatus, 'authEnabled'> {
  const { cluster, observed } = view;
  const isEnabled = observed.auth?.kind === 'known' ? observed.auth.isEnabled : undefined;
  const isRecorded = cluster.status?.authEnabled === true;
  const isDue = clusterId !== undefined && (isEnabled || problemWithSecret(view) === undefined);
  const isOurs = wantsAuth(cluster)
    ? (isRecorded || isDue) && !isTakingOver(cluster)
    : isRecorded && isEnabled !== false;
  return isOurs ? { authEnabled: true } : {};
}
