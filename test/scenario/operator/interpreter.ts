// The language of the scenario files. Members are called m1, m2, ... in the order in which
// they appear; time is told in seconds since the start. Commands:
//
//    cluster key=value...        a cluster on seven nodes: replicas, medium, whenScaled, whenDeleted, maxPerHour, nodes
//    spec key=value...           edits it: replicas, version, tag, snapshotCount, paused, size, autoGrow, annotation,
//                                memberServices, volumeLabel
//    rounds N [SECONDS]          N rounds of the operator, each after so many seconds (10)
//    settle                      rounds until nothing is left to do, without printing; then members and Ready
//    dies-after N                the next round ends after N acts: the operator died
//    age N                       the next round sees objects as they were N rounds ago
//    status                      conditions and members
//    pod-delete M, pod-end M, crash M, node-kill M, nodes-revive, volume-destroy M, disk-wipe M, isolate M, join
//    hold M REASON, release M    the container does not run, and why; "starting": it runs and is not up yet;
//                                "replaying": it answers /livez and replays its log
//    oom-once M                  its container was killed for its memory, and runs again
//    no-nodes                    the operator may not read Nodes
//    restore-objects KIND...     a backup tool restores the EtcdCluster with its pods, members, claims
//    clock SECONDS               the operator's clock is ahead by so much from now on
//    zones ZONE...               the zones of the nodes of m1, m2, ...; "share M M": the first moves to the second's node
//    offline-resize M            its file system grows only when its Pod is recreated
//    waits                       the Events about waits are printed from now on
//    unreported M                its kubelet does not report that it is up
//    evict M                     its Pod is deleted, with 30 s to end
//    turn-down M                 its kubelet fails each Pod of it at once
//    no-class [NAME]             there is no such storage class, or no default one
//    corrupt M, foreign M, blind, see, restart-all
//    refuse ACT..., permit       the API server refuses to do that
//    edit SERVICE KIND [again]   somebody edits it (add-port, change-type, add-selector-key, take-labels), once or each time
//    take SERVICE, leave         its name is somebody else's from now on; nobody else writes any more
//    apply-again key=value...    another EtcdCluster of the same name
//    restore-volume M, vouch M   the volume returns out of a backup with another UID; somebody vouches for it
//    volume-delete M             somebody deletes its claim, which waits for its Pod
//    fill [PART]                 history uses up the quota, or a part of it (0.8)
//    recover M|auto              asks for a recovery from a lost quorum
//    delete-cluster, delete-member M, drop-member M

import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import type { Pod } from '../../../operator/api/kube-objects.ts';
import { ANNOTATION_RECOVER_QUORUM, ANNOTATION_VOUCHED } from '../../../operator/api/labels.ts';
import { formatTime } from '../../../operator/api/time.ts';
import { Violation } from '../../operator-sim/etcd-model.ts';
import { reconcile } from '../../operator-sim/history.ts';
import { editService, leaveAlone } from '../../operator-sim/meddling.ts';
import { restoreObjects } from '../../operator-sim/restored-objects.ts';
import { killForMemory } from '../../operator-sim/stale-statuses.ts';
import { World } from '../../operator-sim/world.ts';

const SETTLE_ROUNDS_MAX = 400;
const REFUSABLE = ['createPod', 'createClaim', 'growClaim', 'applyService'] as const;

/** Reasons that end by themselves, but after the longest wait for a write. */
const HELD: ReadonlySet<string> = new Set(['NameTaken', 'WriteRefused', 'Contested']);
const HELD_ROUNDS = 40;

type Words = readonly string[];

export class Interpreter {
  #world: World;
  readonly #names: Map<string, string>;
  readonly #shown = { waits: false };
  #diesAfter: number | undefined;
  #ageRounds: number;
  readonly #commands: Readonly<Record<string, (words: Words) => Words>>;

  constructor() {
    this.#world = newWorld([]);
    this.#names = new Map();
    this.#diesAfter = undefined;
    this.#ageRounds = 0;
    this.#commands = {
      cluster: (words) => this.#cluster(words),
      spec: (words) => this.#quiet(this.#world.api.editSpec((spec) => edited(spec, words))),
      rounds: ([count, seconds]) => this.#rounds(Number(count), Number(seconds ?? '10')),
      settle: () => this.#settle(),
      'dies-after': ([count]) => this.#interfere({ diesAfter: Number(count) }),
      age: ([count]) => this.#interfere({ ageRounds: Number(count) }),
      status: () => this.#status(),
      'pod-delete': ([member]) => this.#quiet(this.#world.finishPod(this.#pod(member))),
      'pod-end': ([member]) => this.#quiet(this.#endPod(this.#pod(member))),
      crash: ([member]) => this.#quiet(this.#world.stopProcess(this.#real(member))),
      'node-kill': ([member]) => this.#quiet(this.#killNode(this.#pod(member))),
      'nodes-revive': () => this.#quiet(this.#reviveNodes()),
      'volume-destroy': ([member]) => this.#quiet(this.#destroyVolume(this.#pod(member), true)),
      'disk-wipe': ([member]) => this.#quiet(this.#destroyVolume(this.#pod(member), false)),
      isolate: ([member]) => this.#quiet(this.#world.etcd.isolated.add(this.#node(member))),
      join: () => this.#quiet(this.#world.etcd.isolated.clear()),
      hold: ([member, reason]) => this.#quiet(this.#hold(this.#real(member), reason ?? '')),
      'oom-once': ([member]) => this.#quiet(killForMemory(this.#world, this.#pod(member))),
      'no-nodes': () => this.#quiet(Object.assign(this.#world, { mayReadNodes: false })),
      'restore-objects': (kinds) => this.#quiet(restoreObjects(this.#world, kinds)),
      clock: ([seconds]) =>
        this.#quiet(Object.assign(this.#world, { clockAheadMs: Number(seconds) * 1000 })),
      zones: (zones) =>
        this.#quiet(zones.map((zone, at) => this.#world.zones.set(this.#node(`m${at + 1}`), zone))),
      share: ([member, other]) =>
        this.#quiet(
          this.#world.podNodes.set(this.#pod(member).metadata.uid ?? '', this.#node(other)),
        ),
      'offline-resize': ([member]) =>
        this.#quiet(this.#world.offlineResizes.add(`data-${this.#real(member)}`)),
      waits: () => this.#quiet(Object.assign(this.#shown, { waits: true })),
      unreported: ([member]) => this.#quiet(this.#world.unreported.add(this.#real(member))),
      evict: ([member]) => this.#quiet(this.#world.deletePod(this.#pod(member), 30_000)),
      'turn-down': ([member]) => this.#quiet(this.#world.turnedDown.add(this.#real(member))),
      'no-class': ([name = '']) => this.#quiet(this.#world.missingClasses.add(name)),
      release: ([member]) => this.#quiet(this.#release(this.#real(member))),
      corrupt: ([member]) => this.#quiet(this.#world.etcd.alarms.add(this.#id(member))),
      foreign: ([member]) => this.#quiet(this.#world.etcd.foreign.add(this.#real(member))),
      refuse: (kinds) => this.#quiet(kinds.map((kind) => this.#refuse(kind))),
      edit: ([name, kind, again]) => this.#edit(name, kind, again !== undefined),
      take: ([name]) => this.#edit(name, '', false),
      leave: () => this.#quiet(leaveAlone(this.#world)),
      permit: () => this.#quiet(this.#world.refused.clear()),
      blind: () => this.#setBlind(true),
      see: () => this.#setBlind(false),
      'restart-all': () =>
        this.#quiet([...this.#world.api.pods.values()].map((pod) => this.#world.finishPod(pod))),
      'apply-again': (words) => this.#quiet(this.#applyAgain(words)),
      'restore-volume': ([member]) => this.#quiet(this.#restoreVolume(this.#real(member))),
      vouch: ([member]) => this.#quiet(this.#vouch(this.#real(member))),
      'volume-delete': ([member]) => this.#quiet(this.#deleteVolume(this.#real(member))),
      fill: ([part]) => this.#quiet(this.#world.space.fill(this.#world.etcd, Number(part ?? '1'))),
      recover: ([survivor = '']) => this.#quiet(this.#recover(survivor)),
      'delete-cluster': () => this.#quiet(this.#deleteCluster()),
      'delete-member': ([member]) => this.#quiet(this.#deleteMember(this.#real(member))),
      'drop-member': ([member]) => this.#quiet(this.#world.api.members.delete(this.#real(member))),
    };
  }

  run(line: string): Words {
    const [name = '', ...words] = line.split(' ');
    const command = this.#commands[name];
    if (command === undefined) throw new Error(`no such command: ${line}`);
    try {
      return command(words).map((text) => this.#shorten(text));
    } catch (error) {
      if (error instanceof Violation) return [`BROKEN RULE: ${this.#shorten(error.message)}`];
      throw error;
    }
  }

  /** For commands whose work is done when their argument has been computed. */
  #quiet(_done: unknown): Words {
    return [];
  }

  #interfere({ diesAfter, ageRounds }: { diesAfter?: number; ageRounds?: number }): Words {
    this.#diesAfter = diesAfter;
    this.#ageRounds = ageRounds ?? 0;
    return [];
  }

  #refuse(name: string): void {
    const kind = REFUSABLE.find((act) => act === name);
    if (kind === undefined) throw new Error(`${name} is never refused`);
    this.#world.refused.add(kind);
  }

  #edit(name = '', kind = '', isRepeated = false): Words {
    if (kind === '') this.#world.api.services.delete(name);
    return this.#quiet(editService(this.#world, name, { kind, isRepeated }));
  }

  #setBlind(isBlind: boolean): Words {
    this.#world.isBlind = isBlind;
    return [];
  }

  #cluster(words: Words): Words {
    this.#world = newWorld(words);
    this.#names.clear();
    return [];
  }

  #rounds(count: number, seconds: number): Words {
    const trace: string[] = [];
    for (let round = 0; round < count; round++) {
      this.#world.pass(seconds * 1000);
      const diesAfter = this.#diesAfter;
      reconcile(this.#world, trace, {
        interference: { failureChance: 0, ...(diesAfter === undefined ? {} : { diesAfter }) },
        ageRounds: this.#ageRounds,
      });
      this.#diesAfter = undefined;
      this.#ageRounds = 0;
    }
    const waits = this.#world.events.filter(({ reason }) => reason === 'Waiting');
    const isWait = (line: string): boolean =>
      waits.some(({ message }) => line.endsWith(`s recordEvent: ${message}`));
    const shown = trace.filter((line) => this.#shown.waits || !isWait(line));
    return shown.length === 0 ? ['nothing'] : shown;
  }

  #settle(): Words {
    const trace: string[] = [];
    const isHeld = (): boolean => HELD.has(this.#progress());
    for (let round = 0, quiet = 0; round < SETTLE_ROUNDS_MAX; round++) {
      // What waits for its next try is quiet too.
      if (quiet >= (isHeld() ? HELD_ROUNDS : 3)) break;
      this.#world.pass(10_000);
      const options = { interference: { failureChance: 0 }, ageRounds: 0 };
      const plan = reconcile(this.#world, trace, options);
      quiet =
        plan === undefined || (plan.actions.length === 0 && !plan.isStatusChanged) ? quiet + 1 : 0;
    }
    for (const line of trace) this.#shorten(line);
    return this.#status().filter((line) => /^(Ready|m\d|main-)/.test(line));
  }

  #progress(): string {
    const { conditions } = this.#world.api.cluster?.status ?? {};
    return findCondition(conditions, 'Progressing')?.reason ?? '';
  }

  #status(): Words {
    const { cluster } = this.#world.api;
    if (cluster === undefined) return ['the cluster is gone', ...this.#leftovers()];
    const conditions = (cluster.status?.conditions ?? [])
      .filter(({ reason }) => reason !== 'PortOpen')
      .map(({ type, status, reason, message }) => `${type} ${status} ${reason}: ${message}`);
    const members = (cluster.status?.members ?? []).map((member) =>
      [member.name, member.role, member.phase, member.healthy ? 'healthy' : 'not healthy'].join(
        ' ',
      ),
    );
    return [...conditions, ...members.sort((a, b) => this.#order(a) - this.#order(b))];
  }

  #leftovers(): Words {
    return [...this.#world.api.claims.keys()].map((name) => `${name} is left`);
  }

  #order(line: string): number {
    return Number(/m(\d+)/.exec(this.#shorten(line))?.[1] ?? '0');
  }

  #shorten(text: string): string {
    return text.replace(/main-(?!peers|client|voters)[a-z0-9]{5}\b/g, (name) => {
      const known = this.#names.get(name) ?? `m${this.#names.size + 1}`;
      this.#names.set(name, known);
      return known;
    });
  }

  #real(short: string | undefined): string {
    const found = [...this.#names].find(([, name]) => name === short)?.[0];
    if (found === undefined) throw new Error(`no member ${short}`);
    return found;
  }

  #pod(short: string | undefined): Pod {
    const pod = this.#world.api.pods.get(this.#real(short));
    if (pod === undefined) throw new Error(`no Pod of ${short}`);
    return pod;
  }

  #node(short: string | undefined): string {
    return this.#world.podNodes.get(this.#pod(short).metadata.uid ?? '') ?? '';
  }

  #id(short: string | undefined): string {
    return this.#world.etcd.processes.get(this.#real(short))?.data.memberId ?? '';
  }

  #endPod(pod: Pod): void {
    this.#world.stopProcess(pod.metadata.name);
    const status = { phase: 'Failed', ready: false } as const;
    this.#world.api.update(this.#world.api.pods, { ...pod, status });
  }

  #killNode(pod: Pod): void {
    const node = this.#world.podNodes.get(pod.metadata.uid ?? '') ?? '';
    this.#world.nodes.set(node, { isAlive: false, lostAtMs: this.#world.nowMs });
    this.#world.stopProcess(pod.metadata.name);
  }

  #reviveNodes(): void {
    for (const node of this.#world.nodes.values()) node.isAlive = true;
  }

  #destroyVolume(pod: Pod, withClaim: boolean): void {
    const volume = this.#world.volumeOf(pod) ?? '';
    this.#world.stopProcess(pod.metadata.name);
    this.#world.etcd.volumes.delete(volume);
    if (!withClaim) return;
    this.#world.finishPod(pod);
    this.#world.api.claims.delete(`data-${pod.metadata.name}`);
  }

  #hold(name: string, reason: string): void {
    this.#world.stopProcess(name);
    if (reason === 'replaying') {
      this.#world.replaying.add(name);
      this.#world.held.set(name, { restartCount: 0, ready: false });
      return;
    }
    if (reason === 'starting') {
      const startingSince = formatTime(this.#world.nowMs);
      this.#world.held.set(name, { restartCount: 0, ready: false, startingSince });
      return;
    }
    const isMemory = reason === 'OOMKilled';
    this.#world.held.set(name, {
      restartCount: 7,
      ready: false,
      waitingReason: isMemory ? 'CrashLoopBackOff' : reason,
      ...(isMemory ? { lastTerminationReason: reason } : {}),
    });
  }

  #release(name: string): void {
    this.#world.held.delete(name);
    this.#world.replaying.delete(name);
  }

  #applyAgain(words: Words): void {
    const { api, nowMs } = this.#world;
    // The garbage collector has taken what the earlier one owned.
    api.services.clear();
    api.createCluster(edited(BASE, words), nowMs);
  }

  #restoreVolume(name: string): void {
    const { api, etcd, nowMs } = this.#world;
    const claim = api.claims.get(`data-${name}`);
    const data = etcd.volumes.get(claim?.metadata.uid ?? '');
    const pod = api.pods.get(name);
    if (pod !== undefined) this.#world.finishPod(pod);
    if (claim === undefined || data === undefined) throw new Error(`no volume of ${name}`);
    api.claims.delete(`data-${name}`);
    api.create(api.claims, claim, nowMs);
    etcd.volumes.set(api.claims.get(`data-${name}`)?.metadata.uid ?? '', data);
  }

  #vouch(name: string): void {
    const { api } = this.#world;
    const claim = api.claims.get(`data-${name}`);
    const volumeUid = api.members.get(name)?.status?.volumeUID ?? '';
    if (claim === undefined) throw new Error(`no volume of ${name}`);
    const annotations = { ...claim.metadata.annotations, [ANNOTATION_VOUCHED]: volumeUid };
    api.update(api.claims, { ...claim, metadata: { ...claim.metadata, annotations } });
  }

  #deleteVolume(name: string): void {
    const { api, nowMs } = this.#world;
    const claim = api.claims.get(`data-${name}`);
    if (claim === undefined) throw new Error(`no volume of ${name}`);
    const metadata = { ...claim.metadata, deletionTimestamp: formatTime(nowMs) };
    api.update(api.claims, { ...claim, metadata });
  }

  #recover(survivor: string): void {
    const { api } = this.#world;
    if (api.cluster === undefined) return;
    const { metadata } = api.cluster;
    const name = survivor === 'auto' ? survivor : this.#real(survivor);
    const annotations = { ...metadata.annotations, [ANNOTATION_RECOVER_QUORUM]: name };
    api.cluster = api.touch({ ...api.cluster, metadata: { ...metadata, annotations } });
  }

  #deleteCluster(): void {
    const { api, nowMs } = this.#world;
    if (api.cluster === undefined) return;
    const { metadata } = api.cluster;
    const deletionTimestamp = formatTime(nowMs);
    api.cluster = api.touch({ ...api.cluster, metadata: { ...metadata, deletionTimestamp } });
  }

  #deleteMember(name: string): void {
    const { api, nowMs } = this.#world;
    const member = api.members.get(name);
    if (member === undefined) return;
    const metadata = { ...member.metadata, deletionTimestamp: formatTime(nowMs) };
    api.update(api.members, { ...member, metadata });
  }
}

/** In plain text, so that certificates do not lengthen every trace. */
const BASE: EtcdClusterSpec = {
  version: '3.7.0',
  replacement: { unhealthyAfter: '2m' },
  tls: { default: 'PlainText' },
};

function newWorld(words: Words): World {
  const world = new World(edited(BASE, words), new Prng(1));
  world.startChance = 1;
  return world;
}

function edited(spec: EtcdClusterSpec, words: Words): EtcdClusterSpec {
  let result = spec;
  for (const word of words) {
    const [key = '', value = ''] = word.split('=');
    const next = change(result, key, value);
    // What takes a field away gives back the whole.
    result = key === 'memberServices' ? next : { ...result, ...next };
  }
  return result;
}

function change(spec: EtcdClusterSpec, key: string, value: string): EtcdClusterSpec {
  const retain = value === 'Retain' ? 'Retain' : 'Delete';
  switch (key) {
    case 'replicas':
      return { replicas: Number(value) };
    case 'version':
      return { version: value };
    case 'tag':
      return { image: value === '' ? {} : { tag: value } };
    case 'snapshotCount':
      return { options: { snapshotCount: Number(value) } };
    case 'paused':
      return { paused: value === 'true' };
    case 'medium':
      return { storage: { ...spec.storage, medium: 'Memory' } };
    case 'annotation':
      return { service: { annotations: value === '' ? {} : { [value]: 'yes' } } };
    case 'memberServices': {
      const { memberServices: _, ...rest } = spec;
      const advertisedHost = '{member}.example.com';
      return value === 'yes' ? { ...rest, memberServices: { advertisedHost } } : rest;
    }
    case 'volumeLabel':
      return { storage: { ...spec.storage, labels: { tier: value } } };
    case 'class':
      return { storage: { ...spec.storage, storageClassName: value } };
    case 'size':
      return { storage: { ...spec.storage, size: value } };
    case 'autoGrow':
      return { storage: { ...spec.storage, autoGrow: { limit: value } } };
    case 'whenScaled':
    case 'whenDeleted': {
      const retention = { ...spec.storage?.retention, [key]: retain };
      return { storage: { ...spec.storage, retention } };
    }
    case 'maxPerHour':
      return { replacement: { ...spec.replacement, maxPerHour: Number(value) } };
    case 'noSpaceRemedy':
      return { maintenance: { noSpaceRemedy: value === 'true' } };
    case 'priorityClass':
      return { pod: value === '' ? {} : { priorityClassName: value } };
    case 'extraArg':
      return { options: { extraArgs: [value] } };
    default:
      throw new Error(`no such field: ${key}`);
  }
}
