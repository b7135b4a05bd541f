// Starts a member's components in the order of their declaration, and stops them by phase.

/** The phases of a stop, in order. Within one, components stop in the reverse order of starting. */
const PHASES = [
  /** Work that competes with the stop, or could move leadership back. */
  'upkeep',
  'leadership',
  'duties',
  'clients',
  /** It ships what the last calls have committed. */
  'archive',
  'node',
  'peers',
  'log',
  'store',
  /** The audit log and the traces, which the earlier phases may add to. */
  'records',
  'done',
] as const;

export type Phase = (typeof PHASES)[number];

export interface Component<T> {
  readonly name: string;
  readonly phase: Phase;
  readonly start: () => T | Promise<T>;
  /** Stands for both `stop` and `halt`, where they do not differ. */
  readonly close?: (started: T) => unknown;
  readonly stop?: (started: T) => unknown;
  /** Releases it at once, possibly during `stop`. Timers need none: the host ends the scheduler. */
  readonly halt?: (started: T) => unknown;
}

interface Started {
  readonly name: string;
  readonly phase: Phase;
  stop(): unknown;
  halt(): unknown;
}

export class Lifecycle {
  readonly #onStep: (name: string) => void;
  /** The newest first. */
  #started: Started[] = [];
  #stopping: Promise<void> | undefined = undefined;
  #isHalted = false;

  /** `onStep` is called before each start and stop of a component. */
  constructor(onStep: (name: string) => void = () => undefined) {
    this.#onStep = onStep;
  }

  /** Never resolves once the member stops, so that the components after it do not start. */
  async start<T>(component: Component<T>): Promise<T> {
    if (this.#isEnding) return await never();
    this.#onStep(`start ${component.name}`);
    return await this.#keep(component, await component.start());
  }

  /**
   * Registers a component that is already running. If the member is stopping, the component is
   * stopped too, and the promise never resolves.
   */
  onStop(component: Omit<Component<void>, 'start'>): Promise<void> {
    return this.#keep(component, undefined);
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** Everything that could still write ends in this turn. Then the files are closed in order. */
  async halt(): Promise<void> {
    this.#isHalted = true;
    const all = this.#inOrder();
    const isFile = ({ phase }: Started): boolean => PHASES.indexOf(phase) >= PHASES.indexOf('log');
    await Promise.all(all.filter((one) => !isFile(one)).map((one) => one.halt()));
    for (const one of all.filter(isFile)) await one.halt();
  }

  get #isEnding(): boolean {
    return this.#stopping !== undefined || this.#isHalted;
  }

  async #keep<T>(component: Omit<Component<T>, 'start'>, value: T): Promise<T> {
    const { name, phase, close, stop = close, halt = close } = component;
    const started = { name, phase, stop: () => stop?.(value), halt: () => halt?.(value) };
    if (!this.#isEnding) {
      this.#started.unshift(started);
      return value;
    }
    await (this.#isHalted ? started.halt() : started.stop());
    return await never();
  }

  async #stop(): Promise<void> {
    for (const one of this.#inOrder()) {
      if (this.#isHalted) return;
      this.#onStep(`stop ${one.name}`);
      await one.stop();
      this.#started = this.#started.filter((other) => other !== one);
    }
  }

  #inOrder(): Started[] {
    return PHASES.flatMap((phase) => this.#started.filter((one) => one.phase === phase));
  }
}

function never(): Promise<never> {
  return new Promise(() => undefined);
}
