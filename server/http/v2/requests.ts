// Proposes v2 writes to the Raft log and performs quorum reads.

import { isEtcdError } from '../../../lib/base/errors.ts';
import { encodeRequest, type Request } from '../../../lib/proto/gen/etcdserver.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { ApplyOutcome } from '../../apply/result.ts';
import type { Caller } from '../../node/propose/proposals.ts';
import { refuse, V2Code, type V2Refusal } from '../../v2/errors.ts';
import type { V2Outcome } from '../../v2/store.ts';
import type { V2Ports } from './ports.ts';

/**
 * Every Raft snapshot contains the whole store as JSON, and is limited to 64 MiB between members.
 * At 200 or more bytes per key this allows at most 160,000 keys, which take 20 ms to copy.
 */
const IMAGE_BYTES_MAX = 32 * 1024 * 1024;

export function writeThroughLog(
  { proposer, store }: Pick<V2Ports, 'proposer' | 'store'>,
  request: Request,
  done: (outcome: V2Outcome) => void,
  caller?: Caller,
): void {
  if (request.method !== 'DELETE' && store.imageBytes > IMAGE_BYTES_MAX) {
    done(raftRefusal('the v2 store is full: delete keys first'));
    return;
  }
  const proposal = proposer.prepare(PayloadField.v2, encodeRequest(request));
  proposer.submit(proposal, { caller, onOutcome: (outcome) => done(v2Outcome(outcome)) });
}

/** etcd sends a quorum read through the log. A read index gives the same result. */
export function quorumRead(
  { proposer, store }: Pick<V2Ports, 'proposer' | 'store'>,
  { path, recursive }: Pick<Request, 'path' | 'recursive'>,
  done: (outcome: V2Outcome) => void,
): void {
  proposer.readIndex({
    onReadable: (error) =>
      done(error === undefined ? store.get(path, recursive) : raftRefusal(error.message)),
  });
}

export function raftRefusal(reason: string): V2Refusal {
  return refuse(V2Code.raftInternal, reason, 0);
}

/** Converts an apply outcome to a v2 outcome. */
function v2Outcome(outcome: ApplyOutcome): V2Outcome {
  if (isEtcdError(outcome)) return raftRefusal(outcome.message);
  return outcome.kind === 'v2' ? outcome.outcome : raftRefusal('no answer');
}
