// Generates the files derived from operator/api in memory, for the script to write and the test to
// compare.
import { dump } from 'js-yaml';
import { BACKUP_CRD, SCHEDULE_CRD } from '../../operator/api/backup-crd.ts';
import { BACKUP_CONDITION_MEANINGS, BACKUP_REASONS } from '../../operator/api/backup-reasons.ts';
import {
  BACKUP_SPEC_SCHEMA,
  BACKUP_STATUS_SCHEMA,
  SCHEDULE_SPEC_SCHEMA,
  SCHEDULE_STATUS_SCHEMA,
} from '../../operator/api/backup-schema.ts';
import { SPEC_SCHEMA } from '../../operator/api/cluster-schema.ts';
import { CLUSTER_CRD, type CustomResourceDefinition, MEMBER_CRD } from '../../operator/api/crd.ts';
import {
  CONDITION_MEANINGS,
  CONDITION_REASONS,
  CONDITION_TYPES,
  EVENT_REASONS,
} from '../../operator/api/reasons.ts';
import { STATUS_SCHEMA } from '../../operator/api/status-schema.ts';
import { USER_CRD } from '../../operator/api/user-crd.ts';
import { USER_CONDITION_MEANINGS, USER_REASONS } from '../../operator/api/user-reasons.ts';
import { USER_SPEC_SCHEMA, USER_STATUS_SCHEMA } from '../../operator/api/user-schema.ts';
import { apiTypesFile } from './api-types.ts';
import { metricsPage } from './metrics-page.ts';

/** File contents by path relative to the repository root. */
export function generatedFiles(): ReadonlyMap<string, string> {
  return new Map([
    [
      'operator/api/gen/etcd-cluster.ts',
      apiTypesFile({ EtcdClusterSpec: SPEC_SCHEMA, EtcdClusterStatus: STATUS_SCHEMA }),
    ],
    [
      'operator/api/gen/etcd-backup.ts',
      apiTypesFile({
        EtcdBackupSpec: BACKUP_SPEC_SCHEMA,
        EtcdBackupStatus: BACKUP_STATUS_SCHEMA,
        EtcdBackupScheduleSpec: SCHEDULE_SPEC_SCHEMA,
        EtcdBackupScheduleStatus: SCHEDULE_STATUS_SCHEMA,
      }),
    ],
    [
      'operator/api/gen/etcd-user.ts',
      apiTypesFile({ EtcdUserSpec: USER_SPEC_SCHEMA, EtcdUserStatus: USER_STATUS_SCHEMA }),
    ],
    ['manifests/crds/etcdclusters.yaml', crdYaml(CLUSTER_CRD)],
    ['manifests/crds/etcdmembers.yaml', crdYaml(MEMBER_CRD)],
    ['manifests/crds/etcdbackups.yaml', crdYaml(BACKUP_CRD)],
    ['manifests/crds/etcdbackupschedules.yaml', crdYaml(SCHEDULE_CRD)],
    ['manifests/crds/etcdusers.yaml', crdYaml(USER_CRD)],
    ['docs/operator/conditions.md', conditionsPage()],
    ['docs/operator/metrics.md', metricsPage()],
  ]);
}

function crdYaml(crd: CustomResourceDefinition): string {
  const header = '# Generated from operator/api by `npm run gen:crd`; edits are overwritten.\n';
  return header + dump(crd, { noRefs: true, lineWidth: 100 });
}

function conditionsPage(): string {
  const types = CONDITION_TYPES.map((type) => `| \`${type}\` | ${CONDITION_MEANINGS[type]} |`);
  return `# Conditions, their reasons, and events

Generated from operator/api/reasons.ts by \`npm run gen:crd\`; edits are overwritten.

\`kubectl wait --for=condition=Ready etcdcluster/NAME\` waits until a cluster is as asked. Reasons are API: they are added,
never renamed.

## Conditions

| condition | means |
|---|---|
${types.join('\n')}

## Reasons of conditions

| reason | means, and what to do |
|---|---|
${rows(CONDITION_REASONS)}

## Conditions of backups

| condition | means |
|---|---|
${rows(BACKUP_CONDITION_MEANINGS)}

| reason | means, and what to do |
|---|---|
${rows(BACKUP_REASONS)}

## Conditions of users

| condition | means |
|---|---|
${rows(USER_CONDITION_MEANINGS)}

| reason | means, and what to do |
|---|---|
${rows(USER_REASONS)}

## Reasons of events

Each act of the operator is followed by one event.

| reason | means |
|---|---|
${rows(EVENT_REASONS)}
`;
}

function rows(table: Readonly<Record<string, string>>): string {
  return Object.entries(table)
    .map(([reason, meaning]) => `| \`${reason}\` | ${meaning} |`)
    .join('\n');
}
