// Validation rules of EtcdCluster beyond the types of its fields. Each is written twice, side by
// side: as a CEL expression for the API server, and as a function that the operator evaluates for
// servers without CEL. test/operator/api/rules.test.ts tests the functions, and a real API server
// runs the expressions in test/kubernetes.

import { ARCHIVE_RULES } from './archive-schema.ts';
import { AUTH_RULES } from './auth-rules.ts';
import { AUTO_GROW_RULES } from './auto-grow-schema.ts';
import { EXTRA_ARGS_RULES } from './extra-args.ts';
import { KEY_RULES } from './key-rules.ts';
import {
  CLUSTER_NAME_LENGTH_MAX,
  ELECTION_TIMEOUT_MS_MAX,
  HEARTBEATS_PER_ELECTION_MIN,
  UNHEALTHY_AFTER_MS_MIN,
  VERSION_MIN,
} from './limits.ts';
import { POD_RULES } from './pod-rules.ts';
import { parseQuantity } from './quantity.ts';
import { RESTORE_RULES } from './restore-schema.ts';
import type { Rule } from './rule.ts';
import { SERVICE_RULES } from './service-rules.ts';
import { TAKEOVER_RULES } from './takeover-schema.ts';
import { parseDuration } from './time.ts';
import { TLS_RULES } from './tls-rules.ts';
import { compareVersions, versionStep } from './versions.ts';

const minor = (path: string): string => `int(${path}.split('.')[1])`;

/** Durations can be added in CEL, not multiplied. */
function electionCel(): string {
  const orDefault = (field: string, value: string): string =>
    `duration(has(self.options.${field}) ? self.options.${field} : '${value}')`;
  const election = orDefault('electionTimeout', '1s');
  const heartbeats = Array.from({ length: HEARTBEATS_PER_ELECTION_MIN }, () =>
    orDefault('heartbeatInterval', '100ms'),
  ).join(' + ');
  const limit = `duration('${ELECTION_TIMEOUT_MS_MAX / 1000}s')`;
  return `!has(self.options) || (${election} >= ${heartbeats} && ${election} <= ${limit})`;
}

const SHAPE_RULES: readonly Rule[] = [
  {
    scope: 'object',
    path: 'metadata.name',
    cel: `self.metadata.name.size() <= ${CLUSTER_NAME_LENGTH_MAX} && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')`,
    message: `the name has at most ${CLUSTER_NAME_LENGTH_MAX} characters and starts with a letter: names of Services are derived from it`,
    holds: ({ metadata: { name } }) =>
      name.length <= CLUSTER_NAME_LENGTH_MAX && /^[a-z]([-a-z0-9]*[a-z0-9])?$/.test(name),
  },
  {
    scope: 'spec',
    path: 'spec.version',
    cel: `int(self.version.split('.')[0]) > 3 || (int(self.version.split('.')[0]) == 3 && (${minor('self.version')} > 5 || (${minor('self.version')} == 5 && int(self.version.split('-')[0].split('.')[2]) >= 11)))`,
    message: `version is at least ${VERSION_MIN}, the first with the health endpoints that probes use`,
    holds: ({ spec: { version } }) =>
      version === undefined || compareVersions(version, VERSION_MIN) >= 0,
  },
  {
    scope: 'spec',
    path: 'spec.storage.medium',
    cel: "!(self.replicas == 0 && self.storage.medium != 'Disk')",
    message: 'replicas 0 keeps the volumes, and mediums EmptyDir and Memory have none to keep',
    holds: ({ spec: { replicas, storage } }) =>
      !(replicas === 0 && (storage?.medium ?? 'Disk') !== 'Disk'),
  },
  {
    scope: 'spec',
    path: 'spec.options.quotaBackendBytes',
    cel: "!has(self.options) || !has(self.options.quotaBackendBytes) || quantity(self.options.quotaBackendBytes).compareTo(quantity(self.storage.size)) <= 0 || self.storage.medium == 'Memory'",
    message: 'quotaBackendBytes is at most storage.size: the database has to fit its volume',
    holds: ({ spec: { options, storage } }) => {
      const quota = parseQuantity(options?.quotaBackendBytes ?? '0');
      const size = parseQuantity(storage?.size ?? '8Gi');
      return storage?.medium === 'Memory' || quota === undefined || size === undefined
        ? true
        : quota <= size;
    },
  },
  {
    scope: 'spec',
    path: 'spec.options.autoCompactionRetention',
    cel: '!has(self.options) || !has(self.options.autoCompactionMode) || has(self.options.autoCompactionRetention)',
    message: 'autoCompactionMode needs autoCompactionRetention',
    holds: ({ spec: { options } }) =>
      options?.autoCompactionMode === undefined || options.autoCompactionRetention !== undefined,
  },
  {
    scope: 'spec',
    path: 'spec.options.electionTimeout',
    cel: electionCel(),
    message: `electionTimeout is at least ${HEARTBEATS_PER_ELECTION_MIN} heartbeatIntervals and at most 50s`,
    holds: ({ spec: { options } }) => {
      const heartbeatMs = parseDuration(options?.heartbeatInterval ?? '100ms') ?? 0;
      const electionMs = parseDuration(options?.electionTimeout ?? '1s') ?? 0;
      return (
        electionMs >= HEARTBEATS_PER_ELECTION_MIN * heartbeatMs &&
        electionMs <= ELECTION_TIMEOUT_MS_MAX
      );
    },
  },
  {
    scope: 'spec',
    path: 'spec.replacement.unhealthyAfter',
    cel: "!has(self.replacement) || !has(self.replacement.unhealthyAfter) || duration(self.replacement.unhealthyAfter) >= duration('1m')",
    message: 'unhealthyAfter is at least 1m: a Pod that only moves to another node needs as long',
    holds: ({ spec: { replacement } }) =>
      replacement?.unhealthyAfter === undefined ||
      (parseDuration(replacement.unhealthyAfter) ?? 0) >= UNHEALTHY_AFTER_MS_MIN,
  },
];

const MAINTENANCE_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.maintenance.defrag',
    cel: '!has(self.maintenance) || !has(self.maintenance.defrag) || has(self.maintenance.defrag.from) == has(self.maintenance.defrag.until)',
    message: 'maintenance.defrag.from and until are set together',
    holds: ({ spec: { maintenance } }) => {
      const { from, until } = maintenance?.defrag ?? {};
      return (from === undefined) === (until === undefined);
    },
  },
];

const CHANGE_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.storage.medium',
    cel: 'self.storage.medium == oldSelf.storage.medium',
    message: 'storage.medium cannot be changed: create a new cluster and restore into it',
    holds: ({ spec }, old) =>
      old === undefined ||
      (spec.storage?.medium ?? 'Disk') === (old.spec.storage?.medium ?? 'Disk'),
  },
  {
    // Compares with the running version rather than the old spec, so that a wrong version can be
    // reverted before it rolls out.
    scope: 'object',
    path: 'spec.version',
    cel: `self.spec.version == oldSelf.spec.version || !has(self.status) || !has(self.status.version) || (int(self.spec.version.split('.')[0]) == int(self.status.version.split('.')[0]) && (${minor('self.spec.version')} - ${minor('self.status.version')} in [0, 1] || (${minor('self.spec.version')} == ${minor('self.status.version')} - 1 && ${minor('self.status.version')} >= 6)))`,
    message:
      'version changes by at most one minor from the version that runs, and down only from 3.6 on',
    holds: ({ spec, status }, old) => {
      if (old === undefined || spec.version === old.spec.version) return true;
      if (status?.version === undefined || spec.version === undefined) return true;
      const step = versionStep(status.version, spec.version);
      return step === 'same' || step === 'allowed' || step === 'oneDown';
    },
  },
];

export const RULES: readonly Rule[] = [
  ...SHAPE_RULES,
  ...EXTRA_ARGS_RULES,
  ...POD_RULES,
  ...KEY_RULES,
  ...SERVICE_RULES,
  ...TLS_RULES,
  ...AUTH_RULES,
  ...ARCHIVE_RULES,
  ...RESTORE_RULES,
  ...TAKEOVER_RULES,
  ...AUTO_GROW_RULES,
  ...MAINTENANCE_RULES,
  ...CHANGE_RULES,
];
