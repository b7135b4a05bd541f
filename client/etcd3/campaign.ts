// One candidate of an election: creates its key, and waits until no older key is left.

import type { IOperation } from './builder.ts';
import { awaitEvent, watchAfter } from './candidates.ts';
import { Emitter } from './emitter.ts';
import { ClientClosedError, NotCampaigningError } from './errors.ts';
import type { ITxnResponse } from './gen/rpc.ts';
import type { Lease } from './lease.ts';
import type { Namespace } from './namespace.ts';

/** The events of a campaign. */
export interface CampaignEvents {
  elected: [];
  /** The campaign is over, as after the loss of its lease. A leader must stop leading. */
  error: [error: Error];
  /** Another candidate is ahead. etcd3 emits it for tests to wait on. */
  _isWaiting: [];
}

interface Entry {
  /** The ID of the lease, which is also the key. */
  readonly id: string;
  readonly createRevision: number;
}

/** A candidate: `election.campaign(name).on('elected', start).on('error', stop)`. */
export class Campaign extends Emitter<CampaignEvents> {
  readonly #candidates: Namespace;
  readonly #lease: Lease;
  readonly #over = new AbortController();
  readonly #entry: Promise<Entry>;
  /** Proclamations are sent one at a time, so that the last one made is the one that stays. */
  #proclaimed: Promise<unknown> = Promise.resolve();
  #isElected = false;

  /** `ttl` is in seconds. */
  constructor(candidates: Namespace, value: string | Buffer, ttl: number) {
    super();
    this.#candidates = candidates;
    this.#lease = candidates.lease(ttl).on('lost', (error) => this.#fail(error));
    this.#entry = this.#enter(value);
    this.#awaitTurn().catch((error) => this.#fail(error));
  }

  /** Resolves when elected, and rejects on 'error'. After `resign` it stays pending. */
  wait(): Promise<this> {
    return new Promise((resolve, reject) => {
      if (this.#isElected) resolve(this);
      else this.once('elected', () => resolve(this)).once('error', reject);
    });
  }

  /** Changes the candidate's value and keeps its place. Throws NotCampaigningError. */
  async proclaim(value: string | Buffer): Promise<void> {
    const sent = this.#proclaimed.then(async () => {
      if (this.#over.signal.aborted) throw new NotCampaigningError('the campaign is over');
      const { id } = await this.#entry;
      await this.#whileEntered(this.#lease.put(id).value(value));
    });
    this.#proclaimed = sent.catch(
      (error) => error instanceof NotCampaigningError && this.#abandon(),
    );
    await sent;
  }

  /** The candidate's full key. */
  async getCampaignKey(): Promise<string> {
    return `${this.#candidates.prefix}${await this.#lease.grant()}`;
  }

  /** Leaves the election, as its leader or not. */
  async resign(): Promise<void> {
    if (this.#over.signal.aborted) return;
    this.#isElected = false;
    this.#over.abort();
    await this.#lease.revoke();
  }

  async #enter(value: string | Buffer): Promise<Entry> {
    const id = await this.#lease.grant();
    // The key exists already when a fault policy has repeated the put.
    const before = await this.#lease.put(id).value(value).getPrevious();
    return { id, createRevision: Number(before.create_revision ?? before.header.revision) };
  }

  async #awaitTurn(): Promise<void> {
    const { signal } = this.#over;
    const { createRevision } = await this.#entry;
    const older = this.#candidates.getAll().maxCreateRevision(createRevision - 1);
    while (!signal.aborted) {
      const { header, responses } = await this.#whileEntered(
        older.sort('Create', 'Descend').limit(1),
      );
      const ahead = responses[0]?.response_range.kvs[0]?.key.subarray(
        this.#candidates.prefix.length,
      );
      if (ahead === undefined) break;
      this.emit('_isWaiting');
      await awaitEvent(watchAfter(header, this.#candidates.watch().key(ahead)), 'delete', signal);
    }
    this.#isElected = !signal.aborted;
    if (this.#isElected) this.emit('elected');
  }

  /** A candidate whose key is gone must not win, because the next candidate would win too. */
  async #whileEntered(operation: IOperation): Promise<ITxnResponse> {
    const { id, createRevision } = await this.#entry;
    const response = await this.#candidates
      .if(id, 'Create', '==', createRevision)
      .then(operation)
      .commit();
    if (!response.succeeded) throw new NotCampaigningError("the candidate's key was deleted");
    return response;
  }

  #fail(error: Error): void {
    if (this.#over.signal.aborted) return;
    this.#abandon();
    if (!(error instanceof ClientClosedError)) this.emit('error', error);
  }

  /** A lease that cannot be revoked expires. */
  #abandon(): void {
    this.resign().catch(() => undefined);
  }
}
