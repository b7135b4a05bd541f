// Reasons for refusing a conf change at apply time: etcd's texts, which members exchange over HTTP,
// and the corresponding client errors. etcd: membership/errors.go, v3rpc/util.go.
import { EtcdError, type EtcdErrorCode } from '../../lib/base/errors.ts';

export type MembershipProblem =
  | 'idRemoved'
  | 'idExists'
  | 'idNotFound'
  | 'peerUrlExists'
  | 'memberNotLearner'
  | 'tooManyLearners';

const PROBLEMS: Readonly<Record<MembershipProblem, readonly [text: string, code: EtcdErrorCode]>> =
  {
    idRemoved: ['membership: ID removed', 'memberNotFound'],
    idExists: ['membership: ID exists', 'memberExist'],
    idNotFound: ['membership: ID not found', 'memberNotFound'],
    peerUrlExists: ['membership: peerURL exists', 'peerUrlExist'],
    memberNotLearner: ['membership: can only promote a learner member', 'memberNotLearner'],
    tooManyLearners: ['membership: too many learner members in cluster', 'tooManyLearners'],
  };

/** The text sent to other members. */
export function problemText(problem: MembershipProblem): string {
  return PROBLEMS[problem][0];
}

/** The error for clients. Its cause holds the text for members. */
export function problemError(problem: MembershipProblem): EtcdError {
  const [text, code] = PROBLEMS[problem];
  return new EtcdError(code, { cause: new Error(text) });
}
