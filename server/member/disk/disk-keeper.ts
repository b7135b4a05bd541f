// Performs the effects of the repair machine (server/repair), from before the store is opened until
// the member stops.

import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { peerUrlsOf, surveyCluster } from '../../cluster/damage-survey.ts';
import type { ServerConfig } from '../../config/config.ts';
import type {
  RepairEffect,
  RepairMachine,
  Review,
  SurveyResult,
} from '../../repair/repair-machine.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { damageOf, isReadError } from '../../storage/rocks/errors.ts';
import { CHECK_PAUSE_FACTOR } from '../../storage/scrub/limits.ts';
import { Scrubber } from '../../storage/scrub/scrubber.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';
import type { DataDirectory, RepairPeers } from '../parts/disk-ports.ts';
import type { MemberHost } from '../parts/member-host.ts';
import type { Parts } from '../parts/member-parts.ts';
import { type ClosedStore, isUsable, readOwnLog, replaceStore } from './repair-store.ts';

export interface DiskKeeperDeps {
  readonly config: ServerConfig;
  readonly host: Pick<MemberHost, 'clock' | 'scheduler' | 'restart'>;
  readonly machine: RepairMachine;
  readonly directory: DataDirectory;
  readonly peers: RepairPeers;
  readonly logger: Logger;
  /** Runs before a restart that is not urgent. */
  readonly beforeRestart: () => Promise<void>;
  readonly onFatal: (error: unknown) => void;
}

type Member = Parts<'storage' | 'node' | 'snapshots' | 'membership' | 'disk'>;

/** This member, and the peer URLs of the others. */
interface Identity {
  readonly self: WalMetadata;
  readonly urls: readonly string[];
}

export class DiskKeeper {
  readonly #deps: DiskKeeperDeps;
  readonly #store: ClosedStore;
  #running: { readonly member: Member; readonly scrubber: Scrubber } | undefined = undefined;
  #onOpen: () => void = () => undefined;
  /** Called when a second look has ended. */
  readonly #onJudged: (() => void)[] = [];
  #isStopped = false;

  constructor(deps: DiskKeeperDeps) {
    const { config, directory, peers, host, logger } = deps;
    this.#deps = deps;
    const paths = dataPaths(config.dataDir, config.walDir);
    this.#store = { paths, directory, peers, scheduler: host.scheduler, logger };
  }

  /** Resolves when the store may be opened. `whileWaiting` wraps the wait of a damaged one. */
  async recover(whileWaiting: (wait: () => Promise<void>) => Promise<void>): Promise<void> {
    const { directory, machine } = this.#deps;
    const record = directory.readRecord();
    const start = (): Promise<void> =>
      new Promise((resolve) => {
        this.#onOpen = resolve;
        this.#perform(machine.start(record));
      });
    if (record.damage === '') return await start();
    await directory.refuseIfLocked();
    await whileWaiting(start);
  }

  /** Resolves when clients may be served, or the damage that forbids it is known. */
  async watch(member: Member): Promise<void> {
    const { config, host, directory, machine, logger, onFatal } = this.#deps;
    const store = directory.openScrub(member, logger);
    const scrubber = new Scrubber({
      ...host,
      store,
      logger,
      onFatal,
      config: config.disk,
      disk: member.disk,
      judge: (damage) => this.#judge(damage),
      onRewritten: (damage) => this.#perform(machine.rewrote(damage)),
    });
    this.#running = { member, scrubber };
    member.disk.checks = scrubber;
    store.onDamage((damage) => this.#perform(machine.readFailed(damage)));
    this.#perform(machine.resume());
    if (config.features.initialCorruptCheck) await scrubber.checkRecords(0);
    scrubber.start();
  }

  stop(): void {
    this.#isStopped = true;
    this.#running?.scrubber.stop();
    this.#deps.peers.close();
  }

  /** Prepares a repair if the error that ends the member shows damage. It may not return. */
  onCrash(error: unknown): void {
    const { machine, logger } = this.#deps;
    const damage = damageOf(error);
    if (damage === undefined) return;
    try {
      const hasPeers = this.#fromLog().urls.length > 0;
      this.#perform(machine.crashed(damage, { wasRunning: this.#running !== undefined, hasPeers }));
    } catch (cause) {
      logger.warn('the damaged store is not repaired', { error: cause });
    }
  }

  async #judge(damage: string): Promise<void> {
    this.#perform(this.#deps.machine.readFailed(damage));
    if (this.#deps.machine.state !== 'suspect') return;
    await new Promise<void>((resolve) => this.#onJudged.push(resolve));
  }

  #perform(effects: readonly RepairEffect[]): void {
    const { state } = this.#deps.machine;
    // A scan of a damaged store would end the process.
    this.#running?.member.node.background.setDamaged(state !== 'healthy');
    for (const effect of effects) this.#performOne(effect);
    if (state !== 'suspect') for (const resolve of this.#onJudged.splice(0)) resolve();
  }

  #performOne(effect: RepairEffect): void {
    const { host, logger, beforeRestart, onFatal } = this.#deps;
    if (effect.kind === 'log') logger[effect.level](effect.message, effect.fields);
    else if (effect.kind === 'record') this.#record(effect);
    else if (effect.kind === 'open') this.#onOpen();
    else if (effect.kind === 'review') this.#later(effect.delayMs, () => this.#review());
    else if (effect.kind === 'survey') this.#later(effect.delayMs, () => this.#survey());
    else if (effect.kind === 'copy') this.#later(0, () => this.#copy(effect.source.url));
    else if (effect.isUrgent) host.restart?.();
    else beforeRestart().then(host.restart).catch(onFatal);
  }

  /** A running member that cannot write the record still votes, and says so. */
  #record({ record }: Extract<RepairEffect, { kind: 'record' }>): void {
    const { directory, machine, logger } = this.#deps;
    try {
      directory.writeRecord(record);
    } catch (error) {
      if (machine.state === 'repairing' || machine.state === 'ended') throw error;
      logger.warn('failed to record the state of the store', { error });
    }
  }

  /** `task` resolves with the machine's next input. */
  #later(delayMs: number, task: () => Promise<() => readonly RepairEffect[]>): void {
    const { host, onFatal } = this.#deps;
    host.scheduler.after(delayMs, () => {
      if (this.#isStopped) return;
      task()
        .then((input) => this.#isStopped || this.#perform(input()))
        .catch(onFatal);
    });
  }

  async #review(): Promise<() => readonly RepairEffect[]> {
    const { host, machine, logger } = this.#deps;
    const startMs = host.clock.monotonicMs();
    const restParts = machine.state === 'suspect' ? 0 : CHECK_PAUSE_FACTOR;
    const reading = this.#running?.scrubber.readRecords(restParts).then(() => true);
    const review = await (reading ?? isUsable(this.#store)).then(
      (isWhole): Review => ({ kind: isWhole ? 'intact' : 'unknown' }),
      (error: unknown): Review => {
        const damage = damageOf(error);
        if (damage !== undefined)
          return { kind: isReadError(error) ? 'unreadable' : 'corrupt', damage };
        if (!this.#isStopped) logger.warn('failed to verify the store', { error });
        return { kind: 'unknown' };
      },
    );
    return () => machine.reviewed(review, host.clock.monotonicMs() - startMs);
  }

  async #survey(): Promise<() => readonly RepairEffect[]> {
    const { directory, peers, machine } = this.#deps;
    let result: SurveyResult;
    try {
      const { self, urls } = this.#identity();
      const cluster = await surveyCluster(peers, self, urls);
      result = { hasPeers: urls.length > 0, cluster, freeBytes: await directory.freeBytes() };
    } catch (error) {
      result = { problem: messageOf(error) };
    }
    return () => machine.surveyed(result);
  }

  #fromLog(): Identity {
    const log = readOwnLog(this.#store);
    const configured = this.#deps.config.initialCluster.flatMap(({ peerUrls }) => peerUrls);
    const urls = peerUrlsOf(
      log,
      configured.map(({ text }) => text),
    );
    return { self: log.contents.metadata, urls };
  }

  #identity(): Identity {
    if (this.#running === undefined) return this.#fromLog();
    const { membership, storage } = this.#running.member;
    const others = membership.members().filter(({ id }) => id !== membership.localId);
    return { self: storage.metadata, urls: others.flatMap(({ peerUrls }) => peerUrls) };
  }

  async #copy(url: string): Promise<() => readonly RepairEffect[]> {
    const { machine, logger } = this.#deps;
    try {
      const kept = await replaceStore(this.#store, url, () => this.#perform(machine.replacing()));
      logger.info('repaired the store from a peer', { 'damaged-files': kept });
      return () => machine.copied(true);
    } catch (error) {
      logger.error('failed to repair the store', { error });
      return () => machine.copied(false);
    }
  }
}
