// Implements --auth-token "": all logins and tokens are refused, and clients are identified only by
// certificate. etcd: server/auth/nop.go.

import { EtcdError } from '../../lib/base/errors.ts';
import type { IssuedLogin, Tokens } from './tokens.ts';

export const NO_TOKENS: Tokens = {
  holderOf: () => undefined,
  awaitedIndexOf: () => 0,
  newSecret: () => '',
  issue: (_login: IssuedLogin, done) => done(new EtcdError('authFailed')),
  assign: () => {
    throw new EtcdError('authFailed');
  },
  dropUser: () => undefined,
  enable: () => undefined,
  disable: () => undefined,
};
