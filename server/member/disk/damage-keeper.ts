// Responds to damage in the store of a running member. The member refuses clients and hands over
// leadership, but keeps its place in the quorum until the others can spare it. It then restarts,
// and repair-store.ts replaces the store.

import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { sleep } from '../../../lib/process/real-timers.ts';
import type { Asker } from '../../cluster/transport/cluster-questions.ts';
import { readRepairRecord, updateRepairRecord } from '../../storage/disk-records.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import type { StorageFiles } from '../parts/member-storage.ts';
import { SURVEY_INTERVAL_MS } from './limits.ts';
import type { RepairPlan } from './repair-plan.ts';
import { Scrubber } from './scrubber.ts';
import { surveyRepair } from './survey.ts';

export interface DamageKeeperDeps {
  readonly member: MemberParts;
  readonly files: StorageFiles;
  readonly asker: Asker;
  readonly logger: Logger;
  /** Undefined where the host cannot restart the member. */
  readonly restart: (() => Promise<void>) | undefined;
}

export class DamageKeeper {
  readonly #deps: DamageKeeperDeps;
  readonly #scrubber: Scrubber;
  #isStopped = false;

  constructor(deps: DamageKeeperDeps) {
    this.#deps = deps;
    this.#scrubber = new Scrubber(deps.member, deps.files, deps.logger);
  }

  /** Resolves when clients may be served, or the damage that forbids it is known. */
  async start(): Promise<void> {
    const { member, files } = this.#deps;
    const { disk, config } = member;
    const record = readRepairRecord(files.paths);
    disk.lastRepair = { timeMs: record.repairedMs, damage: record.repaired };
    disk.checks = this.#scrubber;
    files.backend.liveGeneration.onDamage = (damage): void => this.#onDamage(damage);
    // The recorded damage may be gone, for example if an operator restored the file.
    const isSuspect = record.damage !== '';
    if (isSuspect || config.features.initialCorruptCheck) await this.#scrubber.readRecords(0);
    if (isSuspect && disk.damage === '')
      updateRepairRecord(files.paths, { damage: '', isFatal: false });
    this.#scrubber.start();
  }

  stop(): void {
    this.#isStopped = true;
    this.#scrubber.stop();
  }

  #onDamage(damage: string): void {
    const { member, logger } = this.#deps;
    if (member.disk.damage !== '') return;
    member.disk.damage = damage;
    member.node.background.abandon();
    logger.error('the store is damaged', { damage });
    void this.#pursueRepair(damage);
  }

  async #pursueRepair(damage: string): Promise<void> {
    const { paths } = this.#deps.files;
    for (let isFirst = true; !this.#isStopped; isFirst = false) {
      try {
        // The first round only transfers leadership and lets calls in flight finish.
        const plan = await this.#survey();
        if (readRepairRecord(paths).damage === '') updateRepairRecord(paths, { damage });
        if (plan.kind !== 'repair') this.#advise(plan.advice);
        else if (!isFirst && !this.#isStopped) await this.#restart();
      } catch (error) {
        this.#advise(`the repair cannot begin: ${messageOf(error)}`);
      }
      await sleep(SURVEY_INTERVAL_MS);
    }
  }

  async #survey(): Promise<RepairPlan> {
    const { config, storage, book, node, raft } = this.#deps.member;
    const urls = book
      .members()
      .flatMap(({ id, peerUrls }) => (id === book.localId ? [] : peerUrls));
    const { plan, peers } = await surveyRepair(
      config,
      this.#deps.asker.connector,
      storage.metadata,
      urls,
    );
    const next = peers.find(({ isVoter, isHealthy }) => isVoter && isHealthy);
    if (node.isLeader && next !== undefined && raft.transferLeadership(next.id)) node.wake();
    return plan;
  }

  async #restart(): Promise<void> {
    const { restart, logger } = this.#deps;
    if (restart === undefined) {
      this.#advise('restart this member, without --force-new-cluster, to repair it from a peer');
      return;
    }
    logger.warn('restarting to repair the store from a peer');
    await restart();
  }

  #advise(advice: string): void {
    const { member, logger } = this.#deps;
    if (member.disk.advice !== advice)
      logger.error('the damaged store is not repaired', { advice });
    member.disk.advice = advice;
  }
}
