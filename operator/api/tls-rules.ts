// Validation rules for spec.tls: each port has exactly one certificate source, which must remain
// while members use it.
import type { Rule } from './rule.ts';
import { openedPorts, SURFACES, type Surface } from './tls.ts';

const OTHER_SOURCES = ['secretRef', 'certManager'] as const;

function hasOneSource(surface: Surface): Rule {
  const self = `self.tls.${surface}`;
  const counts = [
    `(has(${self}.auto) && ${self}.auto ? 1 : 0)`,
    ...OTHER_SOURCES.map((source) => `(has(${self}.${source}) ? 1 : 0)`),
  ];
  return {
    scope: 'spec',
    path: `spec.tls.${surface}`,
    cel: `!has(self.tls) || !has(${self}) || ${counts.join(' + ')} == 1`,
    message: `tls.${surface} has one source of certificates: auto: true, secretRef or certManager`,
    holds: ({ spec: { tls } }) => {
      const given = tls?.[surface];
      if (given === undefined) return true;
      const others = OTHER_SOURCES.filter((source) => given[source] !== undefined);
      return others.length + (given.auto === true ? 1 : 0) === 1;
    },
  };
}

/** Certificates are needed until all members have switched to plain text. */
function staysInUse(surface: Surface): Rule {
  return {
    scope: 'object',
    path: `spec.tls.${surface}`,
    cel: `!has(self.status) || ((!has(self.status.encrypted) || !('${surface}' in self.status.encrypted)) && (!has(self.status.opened) || !('${surface}' in self.status.opened.ports))) || (has(self.spec.tls) && has(self.spec.tls.${surface}))`,
    message: `tls.${surface} is in use: set tls.${surface}.enabled to false, and remove it once status.encrypted does not have it`,
    holds: (cluster) => {
      const isInUse =
        cluster.status?.encrypted?.includes(surface) === true ||
        openedPorts(cluster).includes(surface);
      return !isInUse || cluster.spec.tls?.[surface] !== undefined;
    },
  };
}

export const TLS_RULES: readonly Rule[] = SURFACES.flatMap((surface) => [
  hasOneSource(surface),
  staysInUse(surface),
]);
