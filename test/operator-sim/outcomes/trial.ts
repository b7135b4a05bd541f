// A cluster that is set up by the words of a row, and the measurement of what its user gets.
// Outcomes come from the true state of the model, never from the operator's status.
import { ANNOTATION_CONFIG_HASH, ANNOTATION_IMAGE } from '../../../operator/api/labels.ts';
import { usageOf } from '../admission.ts';
import { reconcile, whyUnfinished } from '../history.ts';
import { MINUTE_MS } from '../platform.ts';
import { NodeWorld } from './node-world.ts';

const ROUND_MS = 2_000;
const CALM = { interference: { failureChance: 0 }, ageRounds: 0 };
/** The model's clock starts on a Friday, so this window stays closed. */
const WINDOW = { days: ['Sun'], from: '02:00', until: '04:00' };

export class Trial {
  readonly world: NodeWorld;
  readonly trace: string[] = [];
  /** The nodes that have the members at first. */
  readonly oldNodes: readonly string[];
  readonly #words: readonly string[];
  /** The node of each volume that has belonged to a voter, by member. Undefined if it can move. */
  readonly #voters: Map<string, string | undefined> = new Map();
  /** Pod annotations that a requested change has to replace. */
  readonly #outdated: string[] = [];
  readonly #firstAnnotations: Readonly<Record<string, string>>;
  #refusedMs = 0;
  #downMs = 0;
  #intactRemoved = 0;

  constructor(words: readonly string[]) {
    this.#words = words;
    const replicas = this.has('1-member') ? 1 : this.has('5-members') ? 5 : 3;
    const world = new NodeWorld({
      replicas,
      storage: { size: '8Gi', ...(this.has('quota') && { autoGrow: { limit: '32Gi' } }) },
      ...(this.has('required') && { pod: { antiAffinity: 'Required' } }),
      ...(this.has('window') && { maintenance: { window: WINDOW } }),
    });
    this.world = world;
    world.hasLocalDisks = this.has('local');
    world.mayReadNodes = !this.has('unread');
    world.hasManyNodes = this.has('many-nodes');
    world.areNodesSmall = this.has('small-nodes');
    this.oldNodes = Array.from({ length: replicas }, (_, index) => `node${index}`);
    for (const [index, node] of this.oldNodes.entries()) world.addNode(node, this.#zone(index));
    if (!this.run(30, () => this.isSettled())) throw new Error('the cluster does not start');
    [this.#refusedMs, this.#downMs] = [0, 0];
    this.#firstAnnotations = this.#pods()[0].metadata.annotations;
    if (this.has('control-plane')) {
      world.addNode('control-plane');
      world.tainted.add('control-plane');
    }
    if (this.has('first-tainted')) world.tainted.add(this.oldNodes[0]);
    if (this.has('pod-quota')) world.policies.quotas = { all: usageOf(this.#pods()) };
    if (this.has('short')) world.short.add(this.#pods()[0].metadata.name);
    if (this.has('short-peer')) world.short.add(this.#pods().at(-1).metadata.name);
  }

  has(word: string): boolean {
    return this.#words.includes(word);
  }

  /** Adds the successor of the old node with this index. */
  addSpare(index: number): void {
    const name = `spare${index}`;
    this.world.addNode(name, this.#zone(this.has('other-zone') ? index + 1 : index));
    if (this.has('full-spare') && index === 0) this.world.full.add(name);
  }

  close(node: string): void {
    const { cordoned, tainted, full } = this.world;
    (this.has('cordon') ? cordoned : this.has('taint') ? tainted : full).add(node);
  }

  /** Edits the spec and fills the database, as the row says. */
  beginChanges(): void {
    const { api, space, etcd } = this.world;
    const edit = (change: object): void => api.editSpec((spec) => ({ ...spec, ...change }));
    const annotations = this.#firstAnnotations;
    if (this.has('roll') || this.has('window')) {
      edit({ options: { snapshotCount: 20_000 } });
      this.#outdated.push(annotations[ANNOTATION_CONFIG_HASH]);
    }
    if (this.has('upgrade')) {
      edit({ image: { tag: 'v3.7.9' } });
      this.#outdated.push(annotations[ANNOTATION_IMAGE]);
    }
    if (this.has('scale-out')) edit({ replicas: this.oldNodes.length + 2 });
    if (this.has('later')) this.run(10);
    if (this.has('scale-in')) edit({ replicas: Math.max(1, this.oldNodes.length - 2) });
    if (this.has('quota')) space.fillWithKeys(etcd);
  }

  /**
   * Runs the operator for that long, or until `isDone`, and returns whether it is done. Rounds
   * become rarer while the operator is idle.
   */
  run(minutes: number, isDone: () => boolean = () => false): boolean {
    const { world } = this;
    const endMs = world.nowMs + minutes * MINUTE_MS;
    for (let idleRounds = 0; world.nowMs < endMs;) {
      const idleMs = (this.isSettled() ? 25 : idleRounds < 8 ? 1 : 4) * MINUTE_MS;
      const stepMs = Math.min(idleRounds < 2 ? ROUND_MS : idleMs, endMs - world.nowMs);
      world.pass(stepMs);
      this.#measure(stepMs);
      if (this.has('autoscaler')) world.addNodeOnDemand();
      const { actions } = reconcile(world, this.trace, CALM);
      if (actions.some(({ kind }) => kind !== 'recordEvent')) idleRounds = 0;
      // An Event can announce a step that the following rounds take.
      else if (actions.length === 0 || idleRounds >= 2) idleRounds += 1;
      if (isDone()) return true;
    }
    return false;
  }

  drain(node: string, minutes: number): boolean {
    return this.run(minutes, () => this.world.evict(node));
  }

  isSettled(): boolean {
    return whyUnfinished(this.world) === undefined;
  }

  /** The harm so far. */
  harm(): readonly (string | false)[] {
    const minutes = (what: string, durationMs: number, isLasting: boolean): string | false => {
      const count = Math.round(durationMs / MINUTE_MS);
      return count > 0 && `${what} ${count}${isLasting ? '+' : ''} min`;
    };
    return [
      minutes('writes refused', this.#refusedMs, !this.world.takesWrites()),
      minutes('voter down', this.#downMs, this.#isVoterDown()),
      this.#isChangePending() && 'change pending',
    ];
  }

  /** The harm that remains. */
  remains(): readonly (string | false)[] {
    const { world } = this;
    const nodes = world.etcd.healthyVoters().map(({ node }) => node);
    // Sharing counts only if the nodes allow a better spread.
    const isShared = (domainOf: (node: string) => unknown): boolean =>
      new Set(nodes.map(domainOf)).size <
      Math.min(nodes.length, new Set([...world.nodes.keys()].map(domainOf)).size);
    return [
      !world.takesWrites() && 'writes refused',
      this.#isVoterDown() && 'voter down',
      this.#intactRemoved > 0 && `${this.#intactRemoved} intact replaced`,
      isShared((node) => node) && 'shared node',
      isShared((node) => world.zones.get(node)) && 'shared zone',
      this.#isChangePending() && 'change pending',
    ];
  }

  #measure(stepMs: number): void {
    const { api, etcd, nodes, hasLocalDisks } = this.world;
    if (!this.world.takesWrites()) this.#refusedMs += stepMs;
    if (this.#isVoterDown()) this.#downMs += stepMs;
    for (const { name, node } of etcd.healthyVoters()) {
      this.#voters.set(name, hasLocalDisks ? node : undefined);
    }
    for (const [name, node] of this.#voters) {
      if (etcd.list.some((entry) => entry.name === name)) continue;
      this.#voters.delete(name);
      const isIntact = node === undefined || nodes.has(node);
      if (isIntact && etcd.voters().length < api.cluster.spec.replicas) this.#intactRemoved += 1;
    }
  }

  #isVoterDown(): boolean {
    const { etcd, api } = this.world;
    const wanted = Math.min(this.oldNodes.length, api.cluster.spec.replicas);
    return etcd.healthyVoters().length < Math.max(wanted, etcd.voters().length);
  }

  #isChangePending(): boolean {
    const { etcd, api } = this.world;
    const { replicas } = api.cluster.spec;
    const values = this.#pods().flatMap(({ metadata }) => Object.values(metadata.annotations));
    const isScaling = replicas !== this.oldNodes.length && replicas !== etcd.voters().length;
    return isScaling || this.#outdated.some((value) => values.includes(value));
  }

  #pods() {
    return [...this.world.api.pods.values()];
  }

  #zone(index: number): string | undefined {
    return this.has('zones') || this.has('other-zone') ? 'abc'[index % 3] : undefined;
  }
}
