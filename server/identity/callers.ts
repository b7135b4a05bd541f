// Identifies a caller by the call's token, or else by the connection's certificate. etcd:
// server/auth/store.go AuthInfoFromCtx and AuthInfoFromTLS.

import { createHash } from 'node:crypto';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { AccessRules, Identity } from '../auth/types.ts';
import type { Refusals } from './refusals.ts';
import type { Tokens } from './tokens.ts';

/** The parts of a call that identify its caller. */
export interface IdentifiedCall {
  metadata(name: string): string | undefined;
  readonly peer: {
    readonly secure: boolean;
    readonly commonName: string;
    readonly isGateway?: true;
  };
}

export interface CallerDeps {
  readonly rules: Pick<AccessRules, 'isEnabled' | 'revision'>;
  readonly tokens: Tokens;
  /** --client-cert-auth: every TLS connection has shown a certificate. */
  readonly clientCertAuth: boolean;
  readonly refusals?: Refusals;
  readonly logger: Logger;
}

export class Callers {
  readonly #deps: CallerDeps;

  constructor(deps: CallerDeps) {
    this.#deps = deps;
  }

  /**
   * Returns undefined for an anonymous call or while authentication is disabled. Throws
   * invalidAuthToken: an invalid token never falls back to the certificate.
   */
  identityOf(call: IdentifiedCall): Identity | undefined {
    const { rules, tokens, refusals, logger } = this.#deps;
    if (!rules.isEnabled) return undefined;
    const token = tokenOf(call);
    if (token === undefined) return this.#ofCertificate(call);
    const identity = tokens.holderOf(token, rules.revision);
    if (identity !== undefined) {
      refusals?.noteAccepted(token);
      return identity;
    }
    refusals?.noteRefused(token);
    logger.warn('invalid auth token', { 'token-fingerprint': fingerprint(token) });
    throw new EtcdError('invalidAuthToken');
  }

  /** The caller's name for accounting, or "". It neither throws nor grants anything. */
  nameOf(call: IdentifiedCall): string {
    const { rules, tokens } = this.#deps;
    if (!rules.isEnabled) return '';
    const token = tokenOf(call);
    const identity =
      token === undefined ? this.#ofCertificate(call) : tokens.holderOf(token, rules.revision);
    return identity?.name ?? '';
  }

  /** The log index that must be applied before the call's token can be validated, or 0. */
  awaitedIndexOf(call: IdentifiedCall): number {
    const { rules, tokens } = this.#deps;
    if (!rules.isEnabled) return 0;
    const token = tokenOf(call);
    return token === undefined ? 0 : tokens.awaitedIndexOf(token);
  }

  /**
   * A call of the JSON gateway has no certificate: the one of its connection, if any, is for the
   * gateway.
   */
  #ofCertificate({ peer }: IdentifiedCall): Identity | undefined {
    const { rules, clientCertAuth } = this.#deps;
    if (!clientCertAuth || !peer.secure || peer.isGateway === true) return undefined;
    return { name: peer.commonName, revision: rules.revision };
  }
}

export function tokenOf(call: Pick<IdentifiedCall, 'metadata'>): string | undefined {
  const token = call.metadata('token') ?? call.metadata('authorization');
  return token?.startsWith('Bearer ') === true ? token.slice('Bearer '.length) : token;
}

/** Identifies a token in logs without revealing it. etcd: store.go redactToken. */
function fingerprint(token: string): string {
  return createHash('sha256').update(token).digest('hex').slice(0, 12);
}
