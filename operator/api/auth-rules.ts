// Validation rules for spec.auth, which ensure that root can always authenticate.
import { DEFAULTS } from './defaults.ts';
import type { Rule } from './rule.ts';

export const AUTH_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.auth',
    cel: '!has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled || has(self.auth.rootSecretRef) || !has(self.tls) || (has(self.tls.client) ? !has(self.tls.client.clientCertAuth) || self.tls.client.clientCertAuth : !has(self.tls.default) || self.tls.default == "Auto")',
    message:
      'auth.enabled needs auth.rootSecretRef, or tls.client with clientCertAuth: otherwise root cannot authenticate. Only auth.enabled: false turns authentication off',
    holds: ({ spec: { auth, tls } }) =>
      auth?.enabled !== true ||
      auth.rootSecretRef !== undefined ||
      (tls?.client === undefined
        ? tls?.default !== 'PlainText'
        : (tls.client.clientCertAuth ?? DEFAULTS.clientCertAuth)),
  },
  {
    scope: 'spec',
    path: 'spec.auth',
    cel: '!has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled || has(self.auth.rootSecretRef) || !has(self.tls) || !has(self.tls.client) || !has(self.tls.client.ignoreCommonName) || !self.tls.client.ignoreCommonName',
    message:
      'auth.enabled with tls.client.ignoreCommonName needs auth.rootSecretRef: no certificate is root. Only auth.enabled: false turns authentication off',
    holds: ({ spec: { auth, tls } }) =>
      auth?.enabled !== true ||
      auth.rootSecretRef !== undefined ||
      tls?.client?.ignoreCommonName !== true,
  },
];
