// The model of a Kubernetes cluster with one EtcdCluster in it: nodes, Pods that start and
// stop on them, volumes, and what an operator sees of it all. Time moves by `pass`; everything that
// happens comes from the generator.

import type { Prng } from '../../lib/base/prng.ts';
import { RELEASE } from '../../lib/base/release.ts';
import { DEFAULTS } from '../../operator/api/defaults.ts';
import type { EtcdBackup, EtcdBackupSchedule } from '../../operator/api/etcd-backup.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import type { EtcdMember } from '../../operator/api/etcd-member.ts';
import type { ContainerStatus, Pod, Service } from '../../operator/api/kube-objects.ts';
import {
  ANNOTATION_IMAGE,
  ANNOTATION_INITIAL_CLUSTER,
  ANNOTATION_INITIAL_CLUSTER_STATE,
  LABEL_CLUSTER,
  LABEL_MEMBER,
  LABEL_ROLE,
} from '../../operator/api/labels.ts';
import type { StringMap } from '../../operator/api/meta.ts';
import { parseQuantity } from '../../operator/api/quantity.ts';
import { isPodSought } from '../../operator/api/sought.ts';
import { formatTime } from '../../operator/api/time.ts';
import { isChangingEncryption } from '../../operator/api/tls.ts';
import type { Action, ActionKind, EventText } from '../../operator/model/action.ts';
import type { LoadedCertificates } from '../../operator/model/loaded.ts';
import type {
  Alarm,
  MemberListResult,
  Observed,
  ObservedNode,
  StatusResult,
} from '../../operator/model/observed.ts';
import type { Outcomes } from '../../operator/model/outcome.ts';
import { withCompleteSpec } from '../../operator/reconcile/lifecycle/complete-spec.ts';
import { ApiModel, type ApiSnapshot } from './api-model.ts';
import { EtcdModel } from './etcd-model.ts';
import { MemberFiles } from './member-files.ts';
import { Patience } from './patience.ts';
import { observeSecrets } from './secrets.ts';
import { SpaceModel } from './space-model.ts';
import { isLetIn, observeLogins, observeUsers, Users } from './users.ts';

export const BAD_TAG = 'bad';
/** The ID that processes of another cluster give. */
export const FOREIGN_CLUSTER_ID = 'f00';
const SNAPSHOTS_KEPT = 4;
/** The control plane notices a lost node after this time. */
const NODE_GRACE_MS = 40_000;

/** By its label, or by the name of a member that may have one. */
function isSought(
  { metadata }: Pod,
  cluster: EtcdCluster,
  members: readonly EtcdMember[],
): boolean {
  const member = members.find((each) => each.metadata.name === metadata.name);
  const isNamed = member !== undefined && isPodSought(cluster, member);
  return metadata.labels?.[LABEL_CLUSTER] === 'main' || isNamed;
}

export class World {
  /** By name. Nobody runs them here: a test says how they end. */
  readonly backups: Map<string, EtcdBackup> = new Map();
  schedules: readonly EtcdBackupSchedule[] = [];
  readonly api: ApiModel;
  readonly etcd: EtcdModel;
  readonly space: SpaceModel;
  readonly prng: Prng;
  nowMs: number;
  readonly nodes: Map<string, { isAlive: boolean; lostAtMs: number }>;
  /** The node of a Pod, by its UID, and of a volume on a local disk. */
  readonly podNodes: Map<string, string>;
  readonly volumeNodes: Map<string, string>;
  readonly hasLocalDisks: boolean;
  isBlind: boolean;
  /** Chance that a container that could start does, each time it is looked at. */
  startChance: number;
  /** Pods whose container is kept from running, with what Kubernetes says of it. */
  readonly held: Map<string, ContainerStatus>;
  /** The lowest version in the last round in which members of the cluster answered the operator. */
  answeredVersion: string | undefined = undefined;
  /** By Pod, `answeredVersion` when the operator created the Pod. */
  readonly versionsAtCreation: Map<string, string | undefined> = new Map();
  /** Pods that the operator cannot talk to, though everybody else can. */
  readonly hidden: Set<string>;
  /**
   * Acts that the API server refuses: a quota is used up, a policy forbids it, a webhook is down.
   */
  readonly refused: Set<ActionKind>;
  readonly patience: Patience;
  /** Pods that their kubelet turns down as soon as they are there. */
  readonly turnedDown: Set<string>;
  /** Pods that are held, and whose etcd replays its log: it answers nothing but its metrics. */
  readonly replaying: Set<string>;
  /** Pods whose kubelet has yet to report that their etcd is up. */
  readonly unreported: Set<string>;
  /** UIDs of Pods that are never restarted, and whose container has run. */
  readonly #spent: Set<string>;
  /** Storage classes that do not exist; '' is the default one. */
  readonly missingClasses: Set<string>;
  /** What the operator that acts now knows of its own writes. */
  outcomes: Outcomes;
  /** Services that somebody changes each time anew, and how. */
  readonly fights: Map<string, (service: Service) => Service>;
  /** The operator may not read Secrets. */
  areSecretsHidden: boolean;
  readonly users: Users;
  /** Certificates as members have them. */
  readonly files: MemberFiles;
  /** Kubelets start containers by the annotations there were a round ago. */
  hasSlowKubelets: boolean;
  /** By Pod UID: how a container that runs again ended before. */
  readonly lastEnds: Map<string, Pick<ContainerStatus, 'lastTerminationReason' | 'endedAt'>> =
    new Map();
  /** How far the operator's clock is ahead. */
  clockAheadMs = 0;
  /** As with a client certificate and authentication: followers cannot forward a promotion. */
  doFollowersRefuse = false;
  /** Claims by name whose file system grows only when it is mounted again. */
  readonly offlineResizes: Set<string> = new Set();
  readonly events: (EventText & { readonly atMs: number })[] = [];
  /** False for an operator that is limited to a namespace. */
  mayReadNodes = true;
  /** By node; those that are not in it have no zone. */
  readonly zones: Map<string, string> = new Map();
  readonly cordoned: Set<string> = new Set();
  readonly #history: ApiSnapshot[];

  constructor(spec: EtcdClusterSpec, prng: Prng) {
    this.prng = prng;
    this.api = new ApiModel(spec);
    this.etcd = new EtcdModel(prng.fork());
    this.space = new SpaceModel();
    this.nowMs = 1_800_000_000_000;
    this.nodes = new Map();
    this.podNodes = new Map();
    this.volumeNodes = new Map();
    this.hasLocalDisks = prng.chance(0.5);
    this.isBlind = false;
    this.startChance = 0.7;
    this.held = new Map();
    this.hidden = new Set();
    this.refused = new Set();
    this.patience = new Patience();
    this.missingClasses = new Set();
    this.turnedDown = new Set();
    this.replaying = new Set();
    this.unreported = new Set();
    this.#spent = new Set();
    this.outcomes = new Map();
    this.fights = new Map();
    this.hasSlowKubelets = false;
    this.areSecretsHidden = false;
    this.users = new Users();
    this.files = new MemberFiles();
    this.#history = [];
    for (let index = 0; index < 7; index++) {
      this.nodes.set(`node${index}`, { isAlive: true, lostAtMs: 0 });
    }
  }

  get operatorMs(): number {
    return this.nowMs + this.clockAheadMs;
  }

  /** Lets time go by: Pods start and end, etcd elects and replicates. */
  pass(stepMs: number): void {
    this.nowMs += stepMs;
    for (const pod of [...this.api.pods.values()]) this.#reconcilePod(pod);
    for (const [name, edit] of this.fights) {
      const service = this.api.services.get(name);
      if (service !== undefined) this.api.services.set(name, edit(service));
    }
    this.files.deliver(this);
    this.etcd.run(this.#clientsReachVoter());
    for (const pod of [...this.api.pods.values()]) this.#reportReadiness(pod);
    this.#history.push(this.api.snapshot());
    if (this.#history.length > SNAPSHOTS_KEPT) this.#history.shift();
  }

  /** What an operator sees. `ageRounds`: how old its informers' caches are. */
  observe(ageRounds: number): Observed | undefined {
    const seen = this.#history.at(-1 - ageRounds) ?? this.api.snapshot();
    if (seen.cluster === undefined) return undefined;
    const statuses = new Map<string, StatusResult>();
    for (const pod of this.api.pods.values()) statuses.set(pod.metadata.name, this.#ask(pod));
    const versions = [...statuses.values()].flatMap((each) =>
      each.kind === 'answered' && each.clusterId === this.etcd.clusterId ? each.version : [],
    );
    this.answeredVersion = versions.sort()[0] ?? this.answeredVersion;
    const isFound = this.#isLeaderFound() && !this.hasNoEndpoints();
    const isReachable = isFound && isLetIn(this);
    // Informers know objects by their label.
    const service = (name: string): Service | undefined =>
      seen.services.find(
        ({ metadata }) => metadata.name === name && metadata.labels?.[LABEL_CLUSTER] === 'main',
      );
    const isOfMember = ({ metadata }: Service): boolean =>
      metadata.labels?.[LABEL_MEMBER] !== undefined;
    const { cluster } = seen;
    const { uid } = cluster.metadata;
    const isStray = ({ metadata }: Pod): boolean => metadata.ownerReferences?.[0]?.uid !== uid;
    const pods = seen.pods
      .filter((pod) => isSought(pod, cluster, seen.members))
      .map((pod) => this.#placed(pod));
    const [headlessService, clientService] = [service('main-peers'), service('main-client')];
    const objects = withCompleteSpec({
      cluster: seen.cluster,
      members: seen.members,
      pods: pods.filter((pod) => !isStray(pod)),
      strayPods: pods.filter(isStray),
      ...(this.mayReadNodes ? { nodes: this.#observeNodes(), listedNodes: 'all' } : {}),
      claims: seen.claims,
      ...(headlessService === undefined ? {} : { headlessService }),
      ...(clientService === undefined ? {} : { clientService }),
      memberServices: seen.services.filter(isOfMember),
      ...(seen.budget === undefined ? {} : { budget: seen.budget }),
      backups: [...this.backups.values()],
      schedules: this.schedules,
      hasPolicyApi: true,
    });
    const auth = observeUsers(this, objects.cluster, isFound);
    return {
      ...objects,
      secrets: observeSecrets(this, objects.cluster),
      logins: observeLogins(this, objects.cluster),
      ...(auth === undefined ? {} : { auth }),
      users: this.users.usernames.map((name) => ({ metadata: { name }, spec: {} })),
      ...(isReachable && { markedUsers: { kind: 'known', names: [...this.users.marks] } }),
      clusterDomain: 'cluster.local',
      memberList: isReachable ? this.#ownList() : this.#otherList(),
      statuses,
      loaded: this.#loaded(objects.cluster),
      outcomes: this.outcomes,
      ...(isReachable ? { alarms: this.#alarms() } : {}),
    };
  }

  /** Lets a derived world check or perform an action first. A text is why it fails. */
  intercept(_action: Action): string | undefined {
    return undefined;
  }

  /** Lets a derived world change a new Pod, or refuse it with a text. */
  admit(pod: Pod, _isDryRun: boolean): Pod | string {
    return pod;
  }

  hasNoEndpoints(): boolean {
    const { pods, members, cluster } = this.api;
    const isOwn = ({ metadata }: Pod | EtcdMember): boolean =>
      metadata.ownerReferences?.[0]?.uid === cluster?.metadata.uid;
    const isRestored = ![...pods.values(), ...members.values()].every(isOwn);
    return isRestored && ![...members.values()].some(isOwn);
  }

  #placed(pod: Pod): Pod {
    const nodeName = this.podNodes.get(pod.metadata.uid ?? '');
    return nodeName === undefined ? pod : { ...pod, spec: { ...pod.spec, nodeName } };
  }

  #observeNodes(): ReadonlyMap<string, ObservedNode> {
    return new Map(
      [...this.nodes].map(([name, { isAlive, lostAtMs }]) => {
        const zone = this.zones.get(name);
        const isReady = isAlive || this.nowMs - lostAtMs <= NODE_GRACE_MS;
        const notReadySince = isReady ? undefined : formatTime(lostAtMs + NODE_GRACE_MS);
        const isCordoned = this.cordoned.has(name);
        return [
          name,
          { isReady, notReadySince, isCordoned, mayBeFull: true, ...(zone && { zone }) },
        ];
      }),
    );
  }

  #alarms(): readonly Alarm[] {
    const { etcd, space } = this;
    return [
      ...[...etcd.alarms].map((memberId): Alarm => ({ memberId, type: 'CORRUPT' })),
      ...[...space.alarms].map((memberId): Alarm => ({ memberId, type: 'NOSPACE' })),
    ];
  }

  /** As the controller asks for it. */
  #loaded(cluster: EtcdCluster): ReadonlyMap<string, LoadedCertificates> {
    const isAsked = cluster.status?.caRotation !== undefined || isChangingEncryption(cluster);
    if (!isAsked) return new Map();
    const names = [...this.etcd.processes.keys()].filter((name) => this.isReached(name));
    return new Map(
      names.flatMap((name) => {
        const loaded = this.files.loaded(name);
        return loaded === undefined ? [] : [[name, loaded] as const];
      }),
    );
  }

  /** Whether the operator gets an answer out of this process. */
  isReached(name: string): boolean {
    const process = this.etcd.processes.get(name);
    const isCutOff = this.isBlind || this.hidden.has(name);
    return process !== undefined && !isCutOff && !this.etcd.isolated.has(process.node);
  }

  /** The operator calls only the Pods of members that it has a record of. */
  isCalled(name: string): boolean {
    return this.isReached(name) && this.api.members.has(name);
  }

  /** The UID that a Pod's data is kept under, or undefined when its claim is not there. */
  volumeOf(pod: Pod): string | undefined {
    const [volume] = pod.spec.volumes;
    if (volume !== undefined && 'emptyDir' in volume) return pod.metadata.uid;
    return this.api.claims.get(`data-${pod.metadata.name}`)?.metadata.uid;
  }

  /** Ends a process without a trace on its volume. */
  stopProcess(name: string): void {
    this.etcd.processes.delete(name);
  }

  /** Somebody deletes a Pod, which then has `graceMs` to end. A second deletion keeps the time. */
  deletePod(pod: Pod, graceMs = 0): void {
    const deletionTimestamp = pod.metadata.deletionTimestamp ?? formatTime(this.nowMs + graceMs);
    this.api.update(this.api.pods, { ...pod, metadata: { ...pod.metadata, deletionTimestamp } });
  }

  /** A Pod object goes for good, and what it kept in memory with it. */
  finishPod(pod: Pod): void {
    this.stopProcess(pod.metadata.name);
    this.api.pods.delete(pod.metadata.name);
    this.etcd.volumes.delete(pod.metadata.uid ?? '');
    const claim = this.api.claims.get(`data-${pod.metadata.name}`);
    if (claim?.metadata.deletionTimestamp === undefined) return;
    // What kept it is gone.
    this.api.claims.delete(claim.metadata.name);
    this.etcd.volumes.delete(claim.metadata.uid ?? '');
  }

  isNodeAlive(pod: Pod): boolean {
    const node = this.podNodes.get(pod.metadata.uid ?? '');
    return node === undefined || this.nodes.get(node)?.isAlive === true;
  }

  #reconcilePod(pod: Pod): void {
    const { name, uid = '', deletionTimestamp } = pod.metadata;
    if (!this.isNodeAlive(pod)) {
      this.stopProcess(name);
      return;
    }
    if (deletionTimestamp !== undefined) {
      this.finishPod(pod);
      return;
    }
    if (pod.status?.phase === 'Failed' || pod.status?.phase === 'Succeeded') return;
    const volume = this.volumeOf(pod);
    const claim = this.api.claims.get(`data-${name}`);
    if (this.missingClasses.has(claim?.spec.storageClassName ?? '')) {
      const problem = 'Unschedulable: pod has unbound immediate PersistentVolumeClaims';
      this.#setStatus(pod, { phase: 'Pending', ready: false, unschedulable: true, problem });
      return;
    }
    const node = this.podNodes.get(uid) ?? this.#schedule(pod, volume);
    if (node === undefined || volume === undefined) {
      const problem = this.schedulerMessage(pod);
      const why = problem !== undefined && { problem };
      this.#setStatus(pod, { phase: 'Pending', ready: false, unschedulable: true, ...why });
      return;
    }
    if (this.turnedDown.has(name)) {
      const problem = 'OutOfcpu: Node did not have enough resource: cpu';
      this.stopProcess(name);
      this.#setStatus(pod, { phase: 'Failed', ready: false, problem });
      return;
    }
    if (this.#spent.has(uid) && !this.etcd.processes.has(name)) {
      this.#setStatus(pod, { phase: 'Failed', ready: false });
      return;
    }
    this.#bindClaim(`data-${name}`);
    if (!this.etcd.processes.has(name)) this.#startProcess(pod, { node, volume });
  }

  /**
   * A claim is bound when the first Pod that wants it has a node. Its volume grows some time after
   * that was asked for.
   */
  #bindClaim(name: string): void {
    const claim = this.api.claims.get(name);
    if (claim === undefined) return;
    const { storage } = claim.spec.resources.requests;
    if (claim.status?.capacity?.storage === storage) return;
    const before = this.api.writes;
    const isMounted = this.etcd.processes.has(name.slice('data-'.length));
    const isPending = isMounted && this.offlineResizes.has(name);
    if (isPending && claim.status?.conditions !== undefined) return;
    const lastTransitionTime = formatTime(this.nowMs);
    const pending = {
      type: 'FileSystemResizePending',
      status: 'True',
      lastTransitionTime,
    } as const;
    const status = isPending
      ? { ...claim.status, conditions: [pending] }
      : { phase: 'Bound', capacity: { storage } };
    this.api.update(this.api.claims, { ...claim, status });
    this.api.writes = before;
  }

  #startProcess(
    pod: Pod,
    { node, volume }: { readonly node: string; readonly volume: string },
  ): void {
    const { name } = pod.metadata;
    const annotations = this.#annotationsKnown(pod);
    const image = annotations[ANNOTATION_IMAGE] ?? '';
    const failed = (waitingReason: string): void =>
      this.#setStatus(pod, {
        phase: 'Running',
        ready: false,
        container: { restartCount: 1, ready: false, waitingReason },
      });
    const held = this.held.get(name);
    if (held !== undefined) {
      // A live kubelet keeps restarting it.
      const ended =
        held.lastTerminationReason === undefined ? {} : { endedAt: formatTime(this.nowMs) };
      this.#setStatus(pod, { phase: 'Running', ready: false, container: { ...held, ...ended } });
      return;
    }
    if (image.endsWith(BAD_TAG)) {
      failed('ImagePullBackOff');
      return;
    }
    if (!this.prng.chance(this.startChance)) return;
    const problem = this.etcd.boot({ name, node, version: versionIn(image) }, volume, {
      cluster: annotations[ANNOTATION_INITIAL_CLUSTER] ?? '',
      state: annotations[ANNOTATION_INITIAL_CLUSTER_STATE] ?? '',
      mayBootstrap: this.api.cluster?.status?.clusterID === undefined,
      knownVersion: this.versionsAtCreation.get(name),
      isForced: pod.spec.containers[0].args.includes('--force-new-cluster'),
    });
    if (pod.spec.restartPolicy === 'Never') this.#spent.add(pod.metadata.uid ?? '');
    if (problem !== undefined) {
      failed('CrashLoopBackOff');
      return;
    }
    const { capacity } = this.api.claims.get(`data-${name}`)?.status ?? {};
    this.space.start(
      this.etcd.processes.get(name)?.data.memberId ?? '',
      pod.spec.containers[0].args.find((arg) => arg.startsWith('--quota-backend-bytes=')),
      parseQuantity(capacity?.storage ?? '') ?? Number.MAX_SAFE_INTEGER,
    );
  }

  #annotationsKnown({ metadata }: Pod): StringMap {
    const before = this.hasSlowKubelets ? (this.#history.at(-1)?.pods ?? []) : [];
    const known = before.find((pod) => pod.metadata.uid === metadata.uid);
    return known?.metadata.annotations ?? metadata.annotations ?? {};
  }

  schedulableNodes(): readonly string[] {
    const names = [...this.nodes.keys()];
    return names.filter((name) => this.nodes.get(name)?.isAlive && !this.cordoned.has(name));
  }

  /** For a Pod whose volume is bound to a node that takes none. */
  schedulerMessage(_pod: Pod): string | undefined {
    if (this.cordoned.size === 0) return undefined;
    const others = `${this.schedulableNodes().length} node(s) didn't match PersistentVolume's node affinity`;
    return `Unschedulable: 0/${this.nodes.size} nodes are available: ${this.cordoned.size} node(s) were unschedulable, ${others}.`;
  }

  #schedule(pod: Pod, volume: string | undefined): string | undefined {
    const node = volume && this.chooseNode(pod);
    if (node === undefined) return undefined;
    this.podNodes.set(pod.metadata.uid ?? '', node);
    if (this.hasLocalDisks) this.volumeNodes.set(volume, node);
    return node;
  }

  chooseNode(pending: Pod): string | undefined {
    const bound = this.volumeNodes.get(this.volumeOf(pending));
    const alive = this.schedulableNodes();
    // Members prefer nodes of their own.
    const used = new Set(
      [...this.api.pods.values()].map((pod) => this.podNodes.get(pod.metadata.uid ?? '')),
    );
    const free = alive.filter((name) => !used.has(name));
    const choice = free.length > 0 ? free : alive;
    const node = bound ?? choice[this.prng.below(choice.length)];
    return alive.includes(node) ? node : undefined;
  }

  #reportReadiness(pod: Pod): void {
    const { name, uid = '' } = pod.metadata;
    if (this.api.pods.get(name)?.metadata.uid !== uid || this.unreported.has(name)) return;
    const process = this.etcd.processes.get(name);
    const current = this.api.pods.get(name) ?? pod;
    if (!this.isNodeAlive(pod)) {
      const lostAtMs = this.nodes.get(this.podNodes.get(uid) ?? '')?.lostAtMs ?? 0;
      if (this.nowMs - lostAtMs > NODE_GRACE_MS && current.status?.ready === true) {
        // The statuses of containers are the kubelet's, and stay as they were.
        this.#setStatus(current, { ...current.status, ready: false });
      }
      return;
    }
    if (process === undefined) {
      if (current.status?.ready === true) {
        this.#setStatus(current, { phase: 'Running', ready: false });
      }
      return;
    }
    const ready = this.etcd.hasQuorum() && !this.etcd.isolated.has(process.node);
    const last = this.lastEnds.get(uid);
    const container = last === undefined ? {} : { container: { ...last, restartCount: 1, ready } };
    this.#setStatus(current, { phase: 'Running', ready, ...container });
  }

  #setStatus(pod: Pod, status: NonNullable<Pod['status']>): void {
    if (JSON.stringify(pod.status) === JSON.stringify(status)) return;
    const before = this.api.writes;
    this.api.update(this.api.pods, { ...pod, status });
    this.api.writes = before;
  }

  #ask(pod: Pod): StatusResult {
    const process = this.etcd.processes.get(pod.metadata.name);
    if (process !== undefined && !isLetIn(this)) {
      return { kind: 'failed', message: 'etcdserver: user name is empty' };
    }
    if (this.replaying.has(pod.metadata.name)) {
      const appliedIndex = Math.floor(this.nowMs / 1000);
      return { kind: 'failed', message: 'deadline exceeded', appliedIndex };
    }
    if (process === undefined || !this.isReached(process.name)) {
      return { kind: 'failed', message: 'deadline exceeded' };
    }
    const entry = this.etcd.list.find(({ id }) => id === process.data.memberId);
    const { leaderId, downgradeTarget } = this.etcd;
    return {
      kind: 'answered',
      memberId: process.data.memberId,
      clusterId: this.etcd.foreign.has(process.name) ? FOREIGN_CLUSTER_ID : process.data.clusterId,
      ...(leaderId === undefined ? {} : { leaderId }),
      isLearner: entry?.isLearner ?? false,
      version: process.version,
      ...this.space.figures(process.data.memberId, process.data.index),
      dbQuotaBytes: this.space.quotaOf(process.data.memberId),
      ...(downgradeTarget === undefined ? {} : { downgradeTarget }),
      storageVersion: downgradeTarget ?? process.version,
      raftTerm: this.etcd.term,
      raftAppliedIndex: process.data.index,
      hasAlarms: this.etcd.alarms.size + this.space.alarms.size > 0,
    };
  }

  #isLeaderFound(): boolean {
    const { etcd } = this;
    const isLed = etcd.hasQuorum() && etcd.leaderId !== undefined;
    return isLed && etcd.connected().some(({ name }) => this.isCalled(name));
  }

  #ownList(): MemberListResult {
    return { kind: 'known', clusterId: this.etcd.clusterId ?? '', entries: [...this.etcd.list] };
  }

  /** When nobody of the cluster answers, somebody else may, under the same names. */
  #otherList(): MemberListResult {
    const others = [...this.etcd.foreign].filter((name) => this.isReached(name));
    if (others.length === 0) return { kind: 'unknown', message: 'deadline exceeded' };
    const entries = this.etcd.list.filter((entry) => others.includes(entry.name));
    return { kind: 'known', clusterId: FOREIGN_CLUSTER_ID, entries };
  }

  #clientsReachVoter(): boolean {
    return [...this.api.pods.values()].some(
      (pod) =>
        pod.metadata.labels?.[LABEL_ROLE] === 'voter' &&
        this.etcd.processes.has(pod.metadata.name) &&
        this.etcd.hasQuorum(),
    );
  }
}

/** The etcd version that an image answers with. Ours is tagged by its release. */
function versionIn(image: string): string {
  const tag = image.split(':v')[1] ?? '3.7.0';
  return tag === RELEASE ? DEFAULTS.version : tag;
}
