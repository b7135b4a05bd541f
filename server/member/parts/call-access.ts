// Assembles access control from the configuration: authentication by tokens, passwords and
// certificates, and authorization by the replicated users and roles.

import { availableParallelism } from 'node:os';
import type { Logger } from '../../../lib/base/logger.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { Identity } from '../../auth/types.ts';
import type { ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import { Callers, type IdentifiedCall, tokenOf } from '../../identity/callers.ts';
import { openTokens } from '../../identity/open-tokens.ts';
import { Passwords } from '../../identity/passwords.ts';
import { Refusals } from '../../identity/refusals.ts';
import type { Tokens } from '../../identity/tokens.ts';
import { WaitingCalls } from '../../identity/waiting-calls.ts';
import { type CallAccess, unlessOutdated } from '../../rpc/access.ts';
import type { TokenWait } from '../../rpc/await-tokens.ts';
import { PASSWORD_THREADS_MAX } from '../components/limits.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';
import type { MemberHost } from './member-host.ts';
import type { Parts } from './member-parts.ts';

/** Called before storage is opened, so that invalid options fail early. Throws StartError. */
export function openMemberTokens(config: ServerConfig, host: MemberHost, logger: Logger): Tokens {
  const { kind, options } = config.authToken;
  const time = { clock: host.expiryClock, scheduler: host.scheduler };
  try {
    const ttlSeconds = config.authTokenTtlSeconds;
    const memoryBytes = findMemoryBudget(config).limitBytes;
    return openTokens({ kind, options, ttlSeconds, memoryBytes }, { ...time, logger });
  } catch (error) {
    if (!(error instanceof Error) || error.name !== 'TokenOptionsError') throw error;
    throw new StartError(error.message, { cause: error });
  }
}

/** Identifies and authorizes calls, for services and peer requests. */
export interface MemberAccess extends CallAccess, TokenWait {
  identityOf(call: IdentifiedCall): Identity | undefined;
  nameOf(call: IdentifiedCall): string;
}

export function createCallAccess(
  { node, config, tokens, host }: Parts<'host' | 'node' | 'config' | 'tokens'>,
  logger: Logger,
): MemberAccess {
  const rules = node.applier.access;
  const { clientCertAuth } = config.clientTls;
  const nowMs = (): number => SYSTEM_CLOCK.monotonicMs();
  const refusals = new Refusals(nowMs);
  const callers = new Callers({ rules, tokens, clientCertAuth, refusals, logger });
  const waiting = new WaitingCalls(
    () => (tokens.isCatchingUp === true ? 0 : node.appliedIndex),
    host.scheduler,
    nowMs,
    (done) => node.readIndex({ onReadable: (error) => done(error === undefined) }),
  );
  return {
    rules,
    identityOf: (call) => callers.identityOf(call),
    nameOf: (call) => callers.nameOf(call),
    awaitedIndexOf: (call) => callers.awaitedIndexOf(call),
    delayMsOf: (call) => {
      const token = rules.isEnabled ? tokenOf(call) : undefined;
      return token === undefined ? 0 : refusals.delayMsOf(token, call.deadlineMs);
    },
    keepToken: (stream) => {
      const token = rules.isEnabled ? tokenOf(stream) : undefined;
      if (token !== undefined) tokens.keepAlive?.(token, stream);
    },
    add: (call) => waiting.add(call),
  };
}

/**
 * Authorizes a forwarded promotion by the original caller's token, since anything that reaches the
 * peer port could send one. Throws EtcdError. etcd: server.go promoteMember.
 */
export function checkPromotion(access: MemberAccess, authorization: string | undefined): void {
  access.rules.checkAdmin(unlessOutdated(access, identityOfToken(access, authorization)));
}

/** Identifies the caller of a non-gRPC request. Throws invalidAuthToken. */
export function identityOfToken(
  access: MemberAccess,
  authorization: string | undefined,
): Identity | undefined {
  const metadata = (name: string): string | undefined =>
    name === 'authorization' ? authorization : undefined;
  const peer = { secure: false, commonName: '' };
  return access.identityOf({ metadata, peer });
}

/** One processor is left for everything else. */
export function createPasswords({ bcryptCost }: ServerConfig): Passwords {
  const spare = availableParallelism() - 1;
  const threadCount = Math.min(Math.max(spare, 1), PASSWORD_THREADS_MAX);
  return new Passwords({ cost: bcryptCost, threadCount });
}
