// Implements `takeover`: drafts the EtcdCluster, sets each stage, and follows it.

import { dump } from 'js-yaml';
import { messageOf } from '../../lib/base/message-of.ts';
import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { writeOut } from '../../lib/process/output.ts';
import { findCondition } from '../api/conditions.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import {
  isPastReturn,
  type SourceRecord,
  type Takeover,
  type TakeoverSpec,
  takeoverOf,
  takeoverSpecOf,
} from '../api/takeover.ts';
import { type Json, recordAt, textAt } from '../kube/decode.ts';
import { KubeError, unlessMissing } from '../kube/kube-error.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { textFlag } from './command-context.ts';
import { draftCluster } from './draft.ts';
import { OPERATOR_NAMESPACE } from './draft-policies.ts';
import { Follower, failure, WAIT_FLAGS } from './follow.ts';
import { type SecretKey, SourceSettings } from './source-settings.ts';
import { takeoverLines } from './tree.ts';

type Stage = NonNullable<TakeoverSpec['stage']>;

const draftCommand = command(
  {
    use: 'draft <statefulset> <cluster>',
    short: 'Prints an EtcdCluster that takes over a StatefulSet',
    flags: [
      textFlag('root-secret', "Secret with root's password under the key password"),
      {
        name: 'copy-secrets',
        kind: 'bool',
        initial: 'false',
        usage: "copy the source's root password and JWT keys into the Secrets that the draft names",
      },
      {
        name: 'operator-namespace',
        kind: 'text',
        initial: OPERATOR_NAMESPACE,
        usage: 'where the operator runs, for the NetworkPolicies of the draft',
      },
    ],
    argsMax: 2,
    isReading: true,
  },
  async (workplace, { args: [source, name], flags }) => {
    if (source === undefined || name === undefined)
      throw badArgs('name the StatefulSet and the new EtcdCluster');
    const statefulSet = await workplace.get(statefulSetPath(workplace, source));
    const configMaps = new Map<string, Json>();
    for (const each of new SourceSettings(statefulSet).configMapNames) {
      configMaps.set(each, (await dataOf(workplace, `configmaps/${each}`)) ?? {});
    }
    const { cluster, policies, notes, copies } = draftCluster({
      name,
      namespace: workplace.namespace,
      statefulSet,
      settings: new SourceSettings(statefulSet, configMaps),
      services: await workplace.list(workplace.core('services')),
      policies: await listPolicies(workplace),
      operatorNamespace: flags.text('operator-namespace'),
      rootSecret: flags.text('root-secret'),
    });
    const lines = [...notes];
    for (const [secret, keys] of copies) {
      if (flags.bool('copy-secrets')) await copySecret(workplace, secret, keys);
      else lines.push(`Create the Secret ${secret}: run this command with --copy-secrets.`);
    }
    const comments = lines.map((line) => `# ${line.replace(/\s/g, ' ')}\n`).join('');
    const objects = [cluster, ...policies].map((each) =>
      dump(each, { lineWidth: -1, noRefs: true }),
    );
    writeOut(`${escapeControls(comments)}${objects.join('---\n')}`);
  },
);

function statefulSetPath({ namespace }: Workplace, name: string): string {
  return `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name.replace(/^(statefulsets?(\.apps)?|sts)\//, '')}`;
}

async function listPolicies(workplace: Workplace): Promise<readonly Json[] | 'forbidden'> {
  try {
    return await workplace.list(
      `/apis/networking.k8s.io/v1/namespaces/${workplace.namespace}/networkpolicies`,
    );
  } catch (error) {
    if (error instanceof KubeError && error.status === 403) return 'forbidden';
    throw error;
  }
}

async function dataOf(workplace: Workplace, resource: string): Promise<Json | undefined> {
  const found = await workplace.get(workplace.core(resource)).catch(unlessMissing);
  return found && recordAt(found, 'data');
}

async function copySecret(
  workplace: Workplace,
  name: string,
  keys: Readonly<Record<string, SecretKey>>,
): Promise<void> {
  const data: Record<string, string> = {};
  for (const [target, { secret, key }] of Object.entries(keys)) {
    const value = textAt((await dataOf(workplace, `secrets/${secret}`)) ?? {}, key);
    if (value === undefined) throw failure(`there is no Secret ${secret} with the key ${key}`);
    // Bitnami's scripts pass the password through a shell, which drops final newlines.
    data[target] = target === 'password' ? btoa(atob(value).replace(/\n+$/, '')) : value;
  }
  const found = await dataOf(workplace, `secrets/${name}`);
  if (found === undefined)
    await workplace.create(workplace.core('secrets'), { metadata: { name }, data });
  else if (Object.entries(data).some(([key, value]) => found[key] !== value)) {
    throw failure(`the Secret ${name} exists with other data, and is left alone`);
  }
}

const GOALS: Readonly<Record<Stage, Takeover['phase']>> = {
  Check: 'Checking',
  Join: 'Joined',
  HandOver: 'Done',
  Abort: 'Aborted',
};

const SCALE_DOWN: FlagSpec = textFlag(
  'scale-down',
  "the source's StatefulSet, which is scaled down whenever a member has to stop",
);

const ACCEPT: FlagSpec = {
  name: 'accept',
  kind: 'list',
  initial: '',
  usage: 'differences and costs that you accept, by the names that obstacles give them',
};

function stageCommand(verb: string, stage: Stage, short: string): Command {
  const own = [
    ...(stage === 'Abort' ? [] : [ACCEPT]),
    ...(stage === 'HandOver' ? [SCALE_DOWN] : []),
  ];
  return command(
    { use: `${verb} [cluster]`, short, flags: [...WAIT_FLAGS, ...own], argsMax: 1 },
    async (workplace, { args: [name], flags }) => {
      const cluster = await findCluster(workplace, name);
      refuseIfLate(cluster, stage);
      const statefulSet = own.includes(SCALE_DOWN) ? flags.text(SCALE_DOWN.name) : '';
      if (statefulSet !== '' && !flags.bool('wait')) throw badArgs('--scale-down needs --wait');
      const shrink =
        statefulSet === '' ? undefined : await shrinker(workplace, statefulSet, cluster);
      const added = own.includes(ACCEPT) ? flags.list(ACCEPT.name) : [];
      const accept = [...new Set([...(takeoverSpecOf(cluster).accept ?? []), ...added])];
      try {
        await patchTakeover(workplace, cluster, { stage, ...(added.length > 0 && { accept }) });
        if (flags.bool('wait'))
          await follow(new Follower(workplace, cluster.metadata.name, flags), stage, shrink);
      } catch (error) {
        if (stage === 'HandOver') await withdraw(workplace, cluster);
        throw error;
      }
    },
  );
}

async function follow(
  follower: Follower,
  stage: Stage,
  shrink: ((takeover: Takeover) => Promise<void>) | undefined,
): Promise<void> {
  const last = await follower.until(async (seen) => {
    const { takeover, observedGeneration, conditions } = seen.status ?? {};
    if (takeover === undefined || observedGeneration !== seen.metadata.generation)
      return 'waiting for the operator';
    if (takeoverSpecOf(seen).stage !== stage) throw failure('somebody has set another stage');
    refuseIfLate(seen, stage);
    const { phase, checked, obstacles, next } = takeover;
    const reason = findCondition(conditions, 'Progressing')?.reason;
    if (phase === 'Done' || (phase === 'HandingOver' && reason === 'TakeoverWaiting'))
      await shrink?.(takeover);
    const isThere = stage === 'Check' ? checked : phase === GOALS[stage] && reason !== 'TakingOver';
    return isThere || obstacles !== undefined ? undefined : `${phase}: ${next}`;
  });
  writeOut(escapeControls([...takeoverLines(last), ''].join('\n')));
  if (last.status?.takeover?.obstacles !== undefined)
    throw failure('the check has found obstacles; the operator keeps checking');
}

/** A handover whose command has failed must not run by itself once the cause is gone. */
async function withdraw(workplace: Workplace, before: EtcdCluster): Promise<void> {
  const { name } = before.metadata;
  try {
    const cluster = await findCluster(workplace, name);
    const takeover = takeoverOf(cluster);
    if (takeover === undefined || takeover.phase === 'Done') return;
    if (takeoverSpecOf(cluster).stage !== 'HandOver') return;
    if (isPastReturn(takeover)) {
      writeOut('the source has lost a member, so the handover goes on: run this command again\n');
      return;
    }
    const hasJoined = !['Checking', 'Aborting', 'Aborted'].includes(takeover.phase);
    const stage = hasJoined || takeoverSpecOf(before).stage === 'Join' ? 'Join' : 'Check';
    await patchTakeover(workplace, cluster, { stage });
    writeOut(`the handover is withdrawn: the stage is ${stage}\n`);
  } catch (error) {
    writeOut(
      `the handover may still be pending (${escapeControls(messageOf(error))}): set spec.bootstrap.takeover.stage of ${name} to Join\n`,
    );
  }
}

function refuseIfLate(cluster: EtcdCluster, stage: Stage): void {
  const { name } = cluster.metadata;
  const takeover = takeoverOf(cluster);
  if (takeover === undefined || cluster.spec.bootstrap?.takeover === undefined)
    throw badArgs(`${name} has no spec.bootstrap.takeover`);
  const { phase } = takeover;
  const isLate = {
    Check: !['Checking', 'Aborting', 'Aborted'].includes(phase),
    Join: phase === 'HandingOver' || phase === 'Done',
    HandOver: false,
    Abort: phase === 'Done' || isPastReturn(takeover),
  };
  if (isLate[stage]) throw failure(`too late for ${stage}: the takeover by ${name} is ${phase}`);
}

/**
 * Returns a function that stops the highest Pod that is still a member. Repeating it stops no
 * other.
 */
async function shrinker(
  workplace: Workplace,
  statefulSet: string,
  { status }: EtcdCluster,
): Promise<(takeover: Takeover) => Promise<void>> {
  const path = statefulSetPath(workplace, statefulSet);
  const found = await workplace.get(path);
  const prefix = `${recordAt(found, 'metadata')['name']}-`;
  const { start = 0 } = recordAt(found, 'spec', 'ordinals');
  const indexOf = ({ name }: SourceRecord): number =>
    name.startsWith(prefix) ? Number(name.slice(prefix.length)) - Number(start) : Number.NaN;
  if (status?.takeover?.source?.every((record) => indexOf(record) >= 0) !== true) {
    throw badArgs(
      `--scale-down needs a joined source whose members are named after the Pods of ${statefulSet}`,
    );
  }
  return async ({ source = [] }) => {
    const replicas = Math.max(0, ...source.filter(({ state }) => state !== 'Removed').map(indexOf));
    if (Number(recordAt(await workplace.get(path), 'spec')['replicas']) <= replicas) return;
    await workplace.patch(path, { spec: { replicas } });
    writeOut(`scaled ${statefulSet} to ${replicas}\n`);
  };
}

async function patchTakeover(
  workplace: Workplace,
  { metadata }: EtcdCluster,
  takeover: Partial<TakeoverSpec>,
): Promise<void> {
  await workplace.patch(workplace.own(`etcdclusters/${metadata.name}`), {
    spec: { bootstrap: { takeover } },
  });
}

const releaseCommand = command(
  {
    use: 'release [cluster]',
    short: "Lets the cluster version rise above the source's; the members roll",
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const cluster = await findCluster(workplace, name);
    const { metadata, spec, status } = cluster;
    if (status?.takeover?.phase !== 'Done')
      throw badArgs(`${metadata.name} has not finished a takeover`);
    // The field may have been removed since, and its schema requires endpoints.
    const endpoints = spec.bootstrap?.takeover?.endpoints ?? status.endpoints ?? [];
    await patchTakeover(workplace, cluster, { endpoints, pinVersion: false });
    writeOut(`the cluster version of ${metadata.name} rises when its members have rolled\n`);
  },
);

export const takeoverCommand: Command = {
  use: 'takeover',
  short: 'Takes over a running etcd without downtime',
  commands: [
    draftCommand,
    stageCommand('check', 'Check', 'Waits for the check of the source, and prints its obstacles'),
    stageCommand('join', 'Join', 'Adds members while the source keeps its majority'),
    stageCommand(
      'hand-over',
      'HandOver',
      "Moves the clients and the leader, and removes the source's members",
    ),
    stageCommand('abort', 'Abort', 'Removes the new members from the source'),
    releaseCommand,
  ],
};
