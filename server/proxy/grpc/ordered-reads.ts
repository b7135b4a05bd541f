// Implements --experimental-serializable-ordering: revisions never decrease when reads move between
// members. etcd: client/v3/ordering tries other members until one has caught up. We retry with a
// linearizable read instead.
import {
  decodeRangeResponse,
  encodeRangeRequest,
  type RangeRequest,
} from '../../../lib/proto/gen/rpc.ts';
import type { UnaryCall } from '../../rpc/grpc/types.ts';
import type { Upstream } from './upstream.ts';

export class OrderedReads {
  readonly #upstream: Upstream;
  #newestRevision = 0;

  constructor(upstream: Upstream) {
    this.#upstream = upstream;
  }

  async read(call: UnaryCall, request: RangeRequest): Promise<Uint8Array> {
    const answer = await this.#upstream.unary(call, encodeRangeRequest(request));
    if (this.#isInOrder(answer)) return answer;
    const linearizable = encodeRangeRequest({ ...request, serializable: false });
    const newer = await this.#upstream.unary(call, linearizable);
    this.#isInOrder(newer);
    return newer;
  }

  #isInOrder(answer: Uint8Array): boolean {
    const revision = decodeRangeResponse(answer).header?.revision ?? 0;
    if (revision < this.#newestRevision) return false;
    this.#newestRevision = revision;
    return true;
  }
}
