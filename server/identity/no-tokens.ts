// Owns --auth-token "": nobody can log in, and no token is good. Clients are known by their
// certificates alone. etcd: server/auth/nop.go.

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
