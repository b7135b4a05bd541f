// Validation rules for spec.tls: each port has one source of certificates. `auto` may stand beside
// another source, since a manifest is merged into the section that release 0.8.0 has written.
import type { Rule } from './rule.ts';
import { SURFACES, type Surface } from './tls.ts';

function hasOneSource(surface: Surface): Rule {
  const self = `self.tls.${surface}`;
  const [secretRef, certManager] = [`has(${self}.secretRef)`, `has(${self}.certManager)`];
  return {
    scope: 'spec',
    path: `spec.tls.${surface}`,
    cel: `!has(self.tls) || !has(${self}) || (${secretRef} ? !${certManager} : ${certManager} || !has(${self}.auto) || ${self}.auto)`,
    message: `tls.${surface} has one source of certificates: auto: true, secretRef or certManager. For plain text, set enabled: false`,
    holds: ({ spec: { tls } }) => {
      const given = tls?.[surface] ?? {};
      if (given.secretRef !== undefined) return given.certManager === undefined;
      return given.certManager !== undefined || given.auto !== false;
    },
  };
}

export const TLS_RULES: readonly Rule[] = SURFACES.map(hasOneSource);
