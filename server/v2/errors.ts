// The v2 error codes and messages. Clients compare the messages. etcd:
// server/etcdserver/api/v2error/error.go.

/** The codes that this server returns. */
export const V2Code = {
  keyNotFound: 100,
  testFailed: 101,
  notFile: 102,
  notDirectory: 104,
  nodeExists: 105,
  rootReadOnly: 107,
  directoryNotEmpty: 108,
  unauthorized: 110,
  prevValueRequired: 201,
  ttlNotANumber: 202,
  indexNotANumber: 203,
  invalidField: 209,
  invalidForm: 210,
  valueOnRefresh: 211,
  ttlRequiredOnRefresh: 212,
  raftInternal: 300,
  eventIndexCleared: 401,
} as const;

export type V2CodeNumber = (typeof V2Code)[keyof typeof V2Code];

/** A failed request. It is returned as an outcome, not thrown. */
export interface V2Refusal {
  readonly kind: 'refused';
  readonly code: V2CodeNumber;
  /** The key or the comparison it failed at; empty for none. */
  readonly cause: string;
  /** The store's index, or 0 if the request never reached the store. */
  readonly index: number;
}

export function refuse(code: V2CodeNumber, cause: string, index: number): V2Refusal {
  return { kind: 'refused', code, cause, index };
}

const MESSAGES: Readonly<Record<V2CodeNumber, string>> = {
  100: 'Key not found',
  101: 'Compare failed',
  102: 'Not a file',
  104: 'Not a directory',
  105: 'Key already exists',
  107: 'Root is read only',
  108: 'Directory not empty',
  110: 'The request requires user authentication',
  201: 'PrevValue is Required in POST form',
  202: 'The given TTL in POST form is not a number',
  203: 'The given index in POST form is not a number',
  209: 'Invalid field',
  210: 'Invalid POST form',
  211: 'Value provided on refresh',
  212: 'A TTL must be provided on refresh',
  300: 'Raft Internal Error',
  401: 'The event in requested index is outdated and cleared',
};

export function messageOfCode(code: V2CodeNumber): string {
  return MESSAGES[code];
}

/** The HTTP status of an answer with this code. */
export function statusOfCode(code: V2CodeNumber): number {
  switch (code) {
    case V2Code.keyNotFound:
      return 404;
    case V2Code.notFile:
    case V2Code.directoryNotEmpty:
      return 403;
    case V2Code.unauthorized:
      return 401;
    case V2Code.testFailed:
    case V2Code.nodeExists:
      return 412;
    case V2Code.raftInternal:
      return 500;
    default:
      return 400;
  }
}
