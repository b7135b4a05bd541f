// Applies a password that was left in the data directory, with the ordinary commands of root, so
// that every member and Go etcd follow. A failure is logged, and never keeps a member from serving.

import type { Clock } from '../../../lib/base/clock.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { type PasswordRequest, shownName } from '../../../lib/base/password-request.ts';
import {
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserGrantRoleRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../../lib/proto/payload-field.ts';
import type { ApplyOutcome } from '../../apply/result.ts';
import { type AuthStore, ROOT } from '../../auth/auth-store.ts';
import type { Proposer } from '../api.ts';

/** Tries of a password reset at a start. Each may wait for the request timeout. */
const PASSWORD_RESET_TRIES = 3;

/** A forgotten request must not change a password at some restart months later. */
const PASSWORD_REQUEST_MS_MAX = 3_600_000;

interface ResetDeps {
  readonly node: Proposer;
  readonly auth: AuthStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Command = readonly [PayloadFieldNumber, Uint8Array];

export async function resetPassword(
  deps: ResetDeps,
  take: () => PasswordRequest | undefined,
): Promise<void> {
  try {
    const request = take();
    if (request === undefined) return;
    const isGranted = !deps.auth.hasRole(request.user, ROOT);
    await apply(deps, request);
    deps.logger.warn('reset a password from the data directory', {
      'user-name': shownName(request.user),
      'granted-role-root': isGranted,
    });
  } catch (error) {
    deps.logger.error('failed to reset a password; run etcdutl reset-password again', { error });
  }
}

async function apply(deps: ResetDeps, { user, hash, createdMs }: PasswordRequest): Promise<void> {
  const { auth, clock } = deps;
  if (Math.abs(clock.wallMs() - createdMs) > PASSWORD_REQUEST_MS_MAX) {
    throw new Error('the request is more than an hour old');
  }
  if (auth.hasNoPassword(user)) {
    throw new Error(`${shownName(user)} was added with --no-password; name a new user with --user`);
  }
  const fields = { name: user, password: '', hashedPassword: btoa(hash) };
  await propose(deps, () =>
    auth.userNames().includes(user)
      ? [PayloadField.authUserChangePassword, encodeAuthUserChangePasswordRequest(fields)]
      : [PayloadField.authUserAdd, encodeAuthUserAddRequest({ ...fields, options: undefined })],
  );
  if (auth.hasRole(user, ROOT)) return;
  const grant = encodeAuthUserGrantRoleRequest({ user, role: ROOT });
  await propose(deps, () => [PayloadField.authUserGrantRole, grant]);
}

/** Each try starts from the current users, because one that timed out may have been applied. */
async function propose({ node, auth }: ResetDeps, commandOf: () => Command): Promise<void> {
  for (let tries = 1; ; tries++) {
    const proposal = node.prepare(...commandOf(), { name: ROOT, revision: auth.revision });
    const outcome = await new Promise<ApplyOutcome>((onOutcome) =>
      node.submit(proposal, { onOutcome }),
    );
    if (!isEtcdError(outcome)) return;
    if (tries === PASSWORD_RESET_TRIES) throw outcome;
  }
}
