// Creates the token provider selected by --auth-token. etcd: server/auth/store.go NewTokenProvider.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import { readJwtOptions } from './jwt-options.ts';
import { JwtTokens } from './jwt-tokens.ts';
import { TOKEN_SWEEP_MS } from './limits.ts';
import { NO_TOKENS } from './no-tokens.ts';
import { SimpleTokens } from './simple-tokens.ts';
import { TokenOptionsError } from './token-options-error.ts';
import type { Tokens } from './tokens.ts';

export interface TokenConfig {
  /** From --auth-token: the text before the first comma, and the pairs after it. */
  readonly kind: string;
  readonly options: Readonly<Record<string, string>>;
  /** --auth-token-ttl */
  readonly ttlSeconds: number;
  /** The member's memory limit. */
  readonly memoryBytes?: number;
}

export interface TokenDeps {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

/** Throws TokenOptionsError. */
export function openTokens(config: TokenConfig, { clock, scheduler, logger }: TokenDeps): Tokens {
  switch (config.kind) {
    case 'simple': {
      const tokens = new SimpleTokens(config.ttlSeconds, clock, config.memoryBytes);
      scheduler.every(TOKEN_SWEEP_MS, () => tokens.sweep());
      return tokens;
    }
    case 'jwt':
      return new JwtTokens(readJwtOptions(config.options, logger), clock, logger);
    case '':
      return NO_TOKENS;
    default: {
      const error = new TokenOptionsError('auth: invalid auth options');
      logger.warn('unknown token type', { type: config.kind, error: error.message });
      throw error;
    }
  }
}
