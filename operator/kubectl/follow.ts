// Follows a request to the operator until it is done: polls the EtcdCluster, and prints each new
// line of progress.

import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '../../lib/base/message-of.ts';
import { escapeControls } from '../../lib/base/safe-text.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { writeOut } from '../../lib/process/output.ts';
import { findCondition } from '../api/conditions.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { KubeError } from '../kube/kube-error.ts';
import { findCluster } from './clusters.ts';
import type { Workplace } from './command-context.ts';
import { POLL_MS } from './limits.ts';

export const WAIT_FLAGS: readonly FlagSpec[] = [
  { name: 'wait', kind: 'bool', initial: 'true', usage: 'wait until it is done' },
  { name: 'timeout', kind: 'duration', initial: '30m', usage: 'how long to wait' },
];

/** A line of progress, or undefined when the wait is over. Throws when it has failed. */
export type Judge = (cluster: EtcdCluster) => string | undefined | Promise<string | undefined>;

export class Follower {
  readonly #workplace: Workplace;
  readonly #name: string;
  readonly #deadlineMs: number;
  #line: string = '';

  constructor(workplace: Workplace, name: string, flags: FlagSet) {
    this.#workplace = workplace;
    this.#name = name;
    this.#deadlineMs = Date.now() + flags.durationMs('timeout');
  }

  /** Withdraws a request that times out, so that it cannot take effect unexpectedly later. */
  async answered(annotation: string, value: string): Promise<EtcdCluster> {
    const cluster = await this.#poll(({ metadata }) => {
      const now = metadata.annotations?.[annotation];
      if (now !== undefined && now !== value) throw failure(`replaced by the request ${now}`);
      return now === undefined ? undefined : 'waiting for the operator to answer';
    });
    if (cluster !== undefined) return cluster;
    const path = this.#workplace.own(`etcdclusters/${this.#name}`);
    await this.#workplace.patch(path, { metadata: { annotations: { [annotation]: null } } });
    throw failure('the operator has not answered in time; the request is withdrawn');
  }

  async until(judge: Judge): Promise<EtcdCluster> {
    const cluster = await this.#poll(judge);
    if (cluster !== undefined) return cluster;
    throw failure(`timed out; the operator goes on. Last state: ${this.#line}`);
  }

  async ready(): Promise<void> {
    await this.until((cluster) =>
      isReady(cluster) || cluster.spec.replicas === 0 ? undefined : progressOf(cluster),
    );
    writeOut(`${this.#name} is ready\n`);
  }

  /** Undefined at the deadline. */
  async #poll(judge: Judge): Promise<EtcdCluster | undefined> {
    for (;;) {
      const seen = await findCluster(this.#workplace, this.#name).catch(unlessFinal);
      const line = typeof seen === 'string' ? seen : await judge(seen);
      if (line === undefined) return typeof seen === 'string' ? undefined : seen;
      if (line !== this.#line) writeOut(`${escapeControls(line)}\n`);
      this.#line = line;
      if (Date.now() >= this.#deadlineMs) return undefined;
      await pause(POLL_MS);
    }
  }
}

/** A brief API server outage does not end the wait. */
function unlessFinal(error: unknown): string {
  if (error instanceof KubeError && error.isFinal) throw error;
  return `the API server does not answer: ${messageOf(error)}`;
}

export function isReady({ status }: EtcdCluster): boolean {
  return findCondition(status?.conditions, 'Ready')?.status === 'True';
}

export function progressOf({ status }: EtcdCluster): string {
  const { reason = 'Unknown', message = '' } =
    findCondition(status?.conditions, 'Progressing') ?? {};
  return `${reason}: ${message}`;
}

export function failure(message: string): ExitError {
  return new ExitError(Exit.error, message);
}
