// Honours ETCD_ROOT_PASSWORD of Bitnami's image: a new cluster gets the user root and enables
// authentication before it serves. Each step follows from the replicated state, so all members may
// run it at once, and a member that is killed halfway continues at its next start.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { readTextFile } from '../../../lib/process/text-file.ts';
import {
  encodeAuthUserAddRequest,
  encodeAuthUserGrantRoleRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../../lib/proto/payload-field.ts';
import { ROOT } from '../../auth/auth-store.ts';
import type { RootPassword, ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import { createPasswords } from '../parts/call-access.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<'host' | 'config' | 'store' | 'auth' | 'node'>;

/**
 * Throws StartError. Never resolves if the member stops first, so that it does not begin to serve.
 */
export async function applyRootPassword(member: Member, logger: Logger): Promise<void> {
  const { auth, config, node, host } = member;
  if (config.rootPassword === undefined || auth.isEnabled) return;
  if (!isUnused(member)) {
    logger.warn(
      'authentication is off although ETCD_ROOT_PASSWORD is set, because the cluster is not new; add the user root and run `etcdctl auth enable`',
    );
    return;
  }
  const hashedPassword = btoa(await hashOf(member, config.rootPassword));
  while (!auth.isEnabled) {
    await new Promise<void>((resolve) => {
      node.proposeOwn(...nextCommand(member, hashedPassword), (outcome) => {
        if (!isEtcdError(outcome)) resolve();
        else if (outcome.code !== 'stopped')
          host.scheduler.after(config.heartbeatIntervalMs, resolve);
      });
    });
  }
  logger.info('enabled authentication with ETCD_ROOT_PASSWORD');
}

/**
 * No key was ever written, and users were changed only by the steps below. Each adds a revision.
 */
function isUnused({ auth, store }: Member): boolean {
  const steps = Number(auth.userNames().includes(ROOT)) + Number(auth.hasRole(ROOT, ROOT));
  return store.revision === 1 && auth.revision === 1 + steps;
}

function nextCommand({ auth }: Member, hashedPassword: string): [PayloadFieldNumber, Uint8Array] {
  if (auth.hasRole(ROOT, ROOT)) return [PayloadField.authEnable, EMPTY_BYTES];
  if (auth.userNames().includes(ROOT)) {
    return [
      PayloadField.authUserGrantRole,
      encodeAuthUserGrantRoleRequest({ user: ROOT, role: ROOT }),
    ];
  }
  const user = { name: ROOT, password: '', options: undefined, hashedPassword };
  return [PayloadField.authUserAdd, encodeAuthUserAddRequest(user)];
}

function hashOf({ config }: Member, given: RootPassword): Promise<string> {
  const password = readRootPassword(config, given);
  return new Promise((resolve, reject) => {
    createPasswords(config).hash({ name: ROOT, finished: false }, password, (hash) =>
      hash instanceof Error ? reject(refusal(given, hash)) : resolve(hash),
    );
  });
}

/** Throws StartError. */
export function readRootPassword(config: ServerConfig, given: RootPassword): string {
  try {
    // Files, and Secrets made from them, usually end with a line break.
    const password = (given.file === '' ? given.text : readTextFile(given.file)).replace(
      /[\r\n]+$/,
      '',
    );
    if (password === '') throw new Error('the password is empty');
    createPasswords(config).checkLength(password);
    return password;
  } catch (cause) {
    throw refusal(given, cause);
  }
}

function refusal({ file }: RootPassword, cause: unknown): StartError {
  const variable = file === '' ? 'ETCD_ROOT_PASSWORD' : 'ETCD_ROOT_PASSWORD_FILE';
  return new StartError(`${variable}: ${messageOf(cause)}`, { cause });
}
