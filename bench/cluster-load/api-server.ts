// The calls that one API server makes to its member.

import { at } from '../../lib/base/assert.ts';
import {
  CompareResult,
  CompareTarget,
  createCompare,
  createLeaseGrantRequest,
  createPutRequest,
  createRangeRequest,
  createRequestOp,
  createTxnRequest,
  decodeLeaseGrantResponse,
  decodeRangeResponse,
  decodeTxnResponse,
  encodeLeaseGrantRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  type RangeRequest,
  type RangeResponse,
} from '../../lib/proto/gen/rpc.ts';
import { call } from '../load/call.ts';
import { Path } from '../load/task.ts';
import type { CacheWatch } from './cache-watch.ts';
import type { MemberLink } from './member-link.ts';
import type { PhaseMeter } from './phase-meter.ts';
import type { Resource } from './resource.ts';

/** The page with which an API server fills its cache. */
const PAGE_KEYS = 10_000;
const EVENT_TTL_SECONDS = 3600;

export class ApiServer {
  readonly link: MemberLink;
  readonly watches: CacheWatch[] = [];
  readonly #meter: PhaseMeter;

  constructor(link: MemberLink, meter: PhaseMeter) {
    this.link = link;
    this.#meter = meter;
  }

  /** A conditional update, which is repeated after a conflict. */
  async write(resource: Resource, number: number, dueMs: number, lease = 0n): Promise<void> {
    const { revisions } = resource;
    const key = resource.keyOf(number);
    for (let isDone = false; !isDone;) {
      const connection = await this.link.connection();
      const modRevision = at(revisions, number);
      const value = resource.nextValue(number, dueMs);
      const request = createTxnRequest({
        compare: [
          createCompare({
            result: CompareResult.equal,
            target: CompareTarget.mod,
            key,
            modRevision,
          }),
        ],
        success: [createRequestOp({ requestPut: createPutRequest({ key, value, lease }) })],
        failure: [createRequestOp({ requestRange: createRangeRequest({ key }) })],
      });
      const { succeeded, header, responses } = decodeTxnResponse(
        await call(connection, Path.txn, encodeTxnRequest(request)),
      );
      const seen = succeeded ? header?.revision : responses[0]?.responseRange?.kvs[0]?.modRevision;
      revisions[number] = Math.max(at(revisions, number), seen ?? 0);
      if (succeeded) this.#meter.noteAnswer(seen ?? 0);
      isDone = succeeded;
    }
  }

  async read(resource: Resource, number: number): Promise<void> {
    await this.#range({ key: resource.keyOf(number) });
  }

  /** The store's revision, with which a consistent list begins. */
  async revision(): Promise<number> {
    return (await this.#range({ key: Buffer.from('/registry'), limit: 1 })).header?.revision ?? 0;
  }

  /** Reads all objects in pages, at the revision of the first. */
  async list({ range, count }: Resource): Promise<void> {
    let [key, revision, listed] = [range.key, 0, 0];
    for (let isMore = true; isMore;) {
      const { kvs, more, header } = await this.#range({
        ...range,
        key,
        revision,
        limit: PAGE_KEYS,
      });
      key = Buffer.concat([at(kvs, kvs.length - 1).key, Uint8Array.of(0)]);
      revision ||= header?.revision ?? 0;
      listed += kvs.length;
      isMore = more;
    }
    if (listed !== count) throw new Error(`listed ${listed} of ${count} objects`);
  }

  /** The lease that Events share. */
  async grantLease(): Promise<bigint> {
    const request = encodeLeaseGrantRequest(createLeaseGrantRequest({ ttl: EVENT_TTL_SECONDS }));
    const connection = await this.link.connection();
    return decodeLeaseGrantResponse(await call(connection, Path.leaseGrant, request)).id;
  }

  close(): void {
    for (const { link } of [this, ...this.watches]) link.close();
  }

  async #range(fields: Partial<RangeRequest>): Promise<RangeResponse> {
    const request = encodeRangeRequest(createRangeRequest(fields));
    return decodeRangeResponse(await call(await this.link.connection(), Path.range, request));
  }
}
