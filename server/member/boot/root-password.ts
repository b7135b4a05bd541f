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

export const STAYS_OPEN: string =
  'ETCD_ROOT_PASSWORD or ETCD_ROOT_PASSWORD_FILE is set, but authentication is off, and the variable enables it only in a new cluster: ' +
  'start without the variable, and to close the cluster run "etcdctl user add root" and "etcdctl auth enable"';

/**
 * Throws StartError. Never resolves if the member stops first, so that it does not begin to serve.
 */
export async function applyRootPassword(member: Member, logger: Logger): Promise<void> {
  const { auth, config, node, host, store } = member;
  if (config.rootPassword === undefined || auth.isEnabled) return;
  const usage = {
    hasKeys: store.revision > 1,
    authRevision: auth.revision,
    hasRoot: auth.userNames().includes(ROOT),
    hasRootRole: auth.hasRole(ROOT, ROOT),
  };
  if (!isUnused(usage)) throw new StartError(STAYS_OPEN);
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

export interface Usage {
  /** A key was written at some time. */
  readonly hasKeys: boolean;
  readonly authRevision: number;
  readonly hasRoot: boolean;
  readonly hasRootRole: boolean;
}

/**
 * No key was ever written, and users were changed only by the steps below. Each adds a revision.
 */
export function isUnused({ hasKeys, authRevision, hasRoot, hasRootRole }: Usage): boolean {
  return !hasKeys && authRevision === 1 + Number(hasRoot) + Number(hasRootRole);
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
    if (password.includes('\0')) throw new Error('it has zero bytes; save the file as UTF-8');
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
