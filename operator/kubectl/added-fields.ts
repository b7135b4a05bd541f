// Finds the fields in use that an earlier release lacks. Its CRDs would silently drop them.

import { compareVersions } from '../api/versions.ts';
import { isJson, type Json, recordAt } from '../kube/decode.ts';

/** The fields that each release added. test/release/added-fields.test.ts checks the list. */
export const ADDED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  '0.2.0': [
    'EtcdBackupSchedule.spec.backup.pod',
    'EtcdBackupSchedule.spec.backup.resources',
    'EtcdCluster.spec.audit',
    'EtcdCluster.spec.auth.endRevokedStreams',
    'EtcdCluster.spec.backupPods',
    'EtcdCluster.spec.maintenance.window',
    'EtcdCluster.spec.pod.antiAffinity',
    'EtcdUser.spec.limits',
    'EtcdUser.spec.quotas',
  ],
  '0.3.0': [
    'EtcdBackupSchedule.spec.backup.bucket.azure',
    'EtcdBackupSchedule.spec.backup.encryption',
    'EtcdCluster.spec.archive.azure',
    'EtcdCluster.spec.archive.encryption',
    'EtcdCluster.spec.backupPods.identitySecretRef',
    'EtcdCluster.spec.bootstrap.restore.azure',
    'EtcdCluster.spec.bootstrap.takeover',
    'EtcdCluster.spec.leadership',
  ],
  '0.4.0': [
    'EtcdBackupSchedule.spec.backup.compress',
    'EtcdCluster.spec.archive.compress',
    'EtcdCluster.spec.bootstrap.takeover.accept',
    'EtcdCluster.spec.bootstrap.takeover.notCarried',
    'EtcdCluster.spec.options.quotaMode',
    'EtcdCluster.spec.service.aliases',
    'EtcdCluster.spec.tls.client.crlSecretRef',
    'EtcdCluster.spec.tls.client.ignoreCommonName',
    'EtcdCluster.spec.tls.peer.crlSecretRef',
  ],
  '0.5.0': [],
  '0.6.0': [],
  '0.7.0': ['EtcdUser.spec.secretKeys'],
  '0.8.0': [
    'EtcdCluster.spec.tls.default',
    'EtcdUser.spec.certificate',
    'EtcdUser.spec.passwordSecret',
    'EtcdUser.spec.secretTemplate',
  ],
};

/** Fields that a rollback may drop, since they affect neither access nor stored data. */
const HARMLESS: readonly string[] = [
  'spec.backup.pod',
  'spec.backup.resources',
  'spec.backupPods',
  'spec.bootstrap',
  'spec.leadership',
  'spec.limits',
  'spec.maintenance.window',
  'spec.options.quotaMode',
  'spec.pod.antiAffinity',
  'spec.secretTemplate',
  'spec.service.aliases',
  'spec.tls.default',
];

const NO_AGE = 'supports neither encryption nor Azure';

/** The earlier release's behaviour, keyed by the last segment of the lost field's path. */
const CONSEQUENCES: Readonly<Record<string, string>> = {
  audit: 'has no audit log',
  azure: NO_AGE,
  certificate: 'renews with its default duration and a common name, which the JSON gateway refuses',
  compress: 'does not support compression, so an archive also needs a new folder',
  crlSecretRef: 'accepts revoked certificates, so replace the CA first',
  encryption: NO_AGE,
  endRevokedStreams: 'keeps the watches of deleted users open',
  ignoreCommonName: "takes a certificate's common name for a user, also if it is root",
  passwordSecret: 'keeps the last password, and no longer follows your Secret',
  quotas: 'has no quotas',
  secretKeys: 'does not renew these keys, so programs must first use the standard ones',
};

export interface LostField {
  readonly isHarmless: boolean;
  /** The field and its object, such as `spec.audit of the EtcdCluster main`. */
  readonly place: string;
  /** The earlier release's behaviour without the field. */
  readonly consequence: string;
}

export function lostFields(kind: string, object: Json, release: string): readonly LostField[] {
  const owner = `${kind} ${recordAt(object, 'metadata')['name']}`;
  return Object.entries(ADDED_FIELDS)
    .flatMap(([since, fields]) => (compareVersions(release, since) < 0 ? fields : []))
    .flatMap((field) => {
      const [itsKind, ...path] = field.split('.');
      if (itsKind !== kind || !isInUse(object, path)) return [];
      const name = path.join('.');
      return {
        isHarmless: HARMLESS.some((each) => `${name}.`.startsWith(`${each}.`)),
        place: `${name} of the ${owner}`,
        consequence: CONSEQUENCES[path.at(-1) ?? ''] ?? 'does not know it',
      };
    });
}

function isInUse(value: unknown, [name, ...rest]: readonly string[]): boolean {
  if (Array.isArray(value))
    return value.some((each) => name === undefined || isInUse(each, [name, ...rest]));
  if (name === 'audit') return recordAt(value, name)['enabled'] === true;
  if (name !== undefined) return isJson(value) && isInUse(value[name], rest);
  return value !== undefined && value !== null && value !== false;
}
