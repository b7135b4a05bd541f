// The procedures and faults that run on the nodes beside examples and life cycles.

import { PREVIOUS_RELEASE } from '../../../operator/kubectl/added-fields.ts';
import { runClosed, runStaysOpen } from './closed.ts';
import { runApisix, runMilvus } from './consumers/chart-values.ts';
import { runHyperShift } from './consumers/hypershift.ts';
import { runKamaji } from './consumers/kamaji.ts';
import { runCoreDns, runPatroni, runProgramsUpgrade } from './consumers/programs.ts';
import { runChangedSecrets, runFullTwice, runLimitRange, runUninstall } from './day-two.ts';
import { runEncryption } from './encryption.ts';
import { runLargeStore } from './large-store.ts';
import { MANUAL_JOBS } from './manual.ts';
import { runNeverCompacted } from './never-compacted.ts';
import { runNodeUpgrades } from './node-upgrades.ts';
import {
  runAdmission,
  runChartNotes,
  runDeletions,
  runSmallQuota,
  runStrictNamespace,
} from './platform.ts';
import { runRollBack } from './roll-back.ts';
import {
  runAborts,
  runBitnami,
  runLostSource,
  runOneWay,
  runRestricted,
  runSourceOfFive,
  runSourceOfOne,
  runUnderApiServer,
  runWrongSecrets,
} from './takeovers.ts';
import { runUsedVolumes } from './used-volumes.ts';
import type { Workspace } from './workspace.ts';

export interface Job {
  readonly name: string;
  readonly title: string;
  readonly run: (space: Workspace) => Promise<string>;
  /** It replaces the operator, acts on all namespaces, or measures time. */
  readonly isAlone?: true;
}

export const PROCEDURES: readonly Job[] = [
  {
    name: 'encryption',
    title: 'switched on, rotated, and restored across the rotation',
    run: runEncryption,
  },
  { name: 'closed', title: 'is the cluster of the README, on both ports', run: runClosed },
  { name: 'used-volumes', title: 'are refused and left unchanged', run: runUsedVolumes },
  { name: 'limit-range', title: 'admits backups and restores', run: runLimitRange },
  { name: 'strict-namespace', title: 'admits every Pod of ours', run: runStrictNamespace },
  { name: 'admission', title: 'refuses the same Pods as the model', run: runAdmission },
  { name: 'small-quota', title: 'stops a roll with all members running', run: runSmallQuota },
  { name: 'deletions', title: 'match the model, and orphans are picked up', run: runDeletions },
  { name: 'chart-notes', title: 'and helm test work with each combination', run: runChartNotes },
  { name: 'changed-secrets', title: 'take effect or are reported', run: runChangedSecrets },
  { name: 'full-twice', title: 'is remedied twice', run: runFullTwice },
  { name: 'never-compacted', title: 'is reported at half of the quota', run: runNeverCompacted },
  { name: 'kamaji', title: 'serves two API servers, by its page', run: runKamaji },
  { name: 'hypershift', title: 'gets keys that follow renewals, by its page', run: runHyperShift },
  { name: 'milvus', title: 'gets TLS and a password, by its page', run: runMilvus },
  { name: 'apisix', title: 'gets a password, by its page', run: runApisix },
  { name: 'coredns', title: 'resolves with the Secret of an EtcdUser', run: runCoreDns },
  { name: 'patroni', title: 'keeps its leader with the Secret of an EtcdUser', run: runPatroni },
  { name: 'takeover-bitnami', title: 'survives evictions and a returning member', run: runBitnami },
  { name: 'takeover-one', title: 'of one member, with the archive and 256Mi', run: runSourceOfOne },
  {
    name: 'takeover-trust',
    title: 'goes on once wrong Secrets are corrected',
    run: runWrongSecrets,
  },
  { name: 'takeover-access', title: 'keeps who may connect, and their tokens', run: runRestricted },
  {
    name: 'takeover-lost',
    title: 'recovers from the learner of a lost source',
    run: runLostSource,
  },
  { name: 'takeover-five', title: 'of five members of etcd-ts', run: runSourceOfFive },
  { name: 'takeover-abort', title: 'in each phase leaves the source as it was', run: runAborts },
  {
    name: 'takeover-one-way',
    title: 'promotes nobody whom the source cannot reach',
    run: runOneWay,
  },
  {
    name: 'takeover-apiserver',
    title: 'with TLS and users, by the manual',
    run: runUnderApiServer,
    isAlone: true,
  },
  ...MANUAL_JOBS,
  { name: 'large-store', title: 'needs no maintenance', run: runLargeStore, isAlone: true },
  { name: 'uninstall', title: 'by the manual, with an EtcdUser', run: runUninstall, isAlone: true },
  { name: 'stays-open', title: 'after an upgrade from 0.7.0', run: runStaysOpen, isAlone: true },
  {
    name: `back-to-${PREVIOUS_RELEASE}`,
    title: 'and forward again, by the manual',
    run: (space) => runRollBack(space, PREVIOUS_RELEASE),
    isAlone: true,
  },
  {
    name: 'programs-upgrade',
    title: 'and its rollback restart neither CoreDNS nor Patroni',
    run: runProgramsUpgrade,
    isAlone: true,
  },
  // Last, since it leaves nodes with other names.
  {
    name: 'node-upgrades',
    title: 'in place and to a new pool, by the manual',
    run: runNodeUpgrades,
    isAlone: true,
  },
];
