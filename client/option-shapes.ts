// Lists the run-time types of the options that the client's calls take; see arguments.ts.
import { SortOrder, SortTarget } from '../lib/proto/gen/rpc.ts';
import {
  arrayOf,
  BOOLEAN,
  BYTES,
  FINITE,
  FUNCTION,
  having,
  ID,
  INTEGER,
  type Kind,
  kind,
  NUMBER,
  OBJECT,
  oneOf,
  type Shape,
  SIGNAL,
  STRING,
  STRINGS,
  TTL,
} from './arguments.ts';

export const WAIT_OPTIONS: Shape = { signal: SIGNAL, timeoutMs: NUMBER };

export const CALL_OPTIONS: Shape = {
  ...WAIT_OPTIONS,
  idempotent: BOOLEAN,
  requireLeader: BOOLEAN,
  token: STRING,
  grpcOptions: OBJECT,
};

export const MEMBER_OPTIONS: Shape = { ...CALL_OPTIONS, endpoint: STRING };

export const RANGE_OPTIONS: Shape = { rangeEnd: BYTES, prefix: BOOLEAN, fromKey: BOOLEAN };

export const GET_OPTIONS: Shape = {
  ...CALL_OPTIONS,
  ...RANGE_OPTIONS,
  limit: NUMBER,
  revision: INTEGER,
  sortOrder: oneOf(Object.keys(SortOrder)),
  sortTarget: oneOf(Object.keys(SortTarget)),
  serializable: BOOLEAN,
  keysOnly: BOOLEAN,
  countOnly: BOOLEAN,
  minModRevision: NUMBER,
  maxModRevision: NUMBER,
  minCreateRevision: NUMBER,
  maxCreateRevision: NUMBER,
};

const ONE_VALUE = 'does not apply to a read of one value; use get or scan';

export const VALUE_OPTIONS: Shape = {
  ...CALL_OPTIONS,
  revision: INTEGER,
  serializable: BOOLEAN,
  prefix: ONE_VALUE,
  rangeEnd: ONE_VALUE,
  fromKey: ONE_VALUE,
  keysOnly: ONE_VALUE,
  countOnly: ONE_VALUE,
};

export const PUT_OPTIONS: Shape = {
  ...CALL_OPTIONS,
  lease: ID,
  ttlSeconds: TTL,
  prevKv: BOOLEAN,
  ignoreValue: BOOLEAN,
  ignoreLease: BOOLEAN,
};

export const PUT_OP_OPTIONS: Shape = {
  ...PUT_OPTIONS,
  ttlSeconds: 'does not work in a transaction; grant a lease and pass it as lease',
};

export const DELETE_OPTIONS: Shape = {
  ...CALL_OPTIONS,
  ...RANGE_OPTIONS,
  prevKv: BOOLEAN,
  limit: kind(
    'left out, because a delete removes its whole range',
    (value) => value === 0 || value === Infinity,
  ),
};

export const COMPARISON: Kind = having('a comparison', 'key', 'target', 'result');

const REQUESTS = ['requestRange', 'requestPut', 'requestDeleteRange', 'requestTxn'];
const OPERATIONS = arrayOf(
  'results of getOp, putOp, deleteOp or txnOp',
  kind('an operation', (value) => REQUESTS.some((field) => field in Object(value))),
);

export const TXN_OPTIONS: Shape = {
  compare: arrayOf('comparisons, such as results of compareValue', COMPARISON),
  success: OPERATIONS,
  failure: OPERATIONS,
};

export const WATCH_OPTIONS: Shape = {
  ...RANGE_OPTIONS,
  startRevision: INTEGER,
  prevKv: BOOLEAN,
  progressNotify: BOOLEAN,
  noPut: BOOLEAN,
  noDelete: BOOLEAN,
  fragment: BOOLEAN,
  requireLeader: BOOLEAN,
  signal: SIGNAL,
  token: STRING,
};

export const SESSION_OPTIONS: Shape = { ...WAIT_OPTIONS, ttlSeconds: FINITE, leaseId: ID };

export const TLS_OPTIONS: Shape = {
  ca: BYTES,
  cert: BYTES,
  key: BYTES,
  serverName: STRING,
  skipVerify: BOOLEAN,
};

export const CLIENT_OPTIONS: Shape = {
  endpoints: STRINGS,
  tls: kind('an object or a function', (value) =>
    [OBJECT, FUNCTION].some(({ test }) => test(value)),
  ),
  namespace: BYTES,
  credentials: OBJECT,
  dialTimeoutMs: NUMBER,
  requestTimeoutMs: NUMBER,
  keepAliveTimeMs: NUMBER,
  keepAliveTimeoutMs: NUMBER,
  keepAliveWithoutCalls: BOOLEAN,
  sendBytesMax: NUMBER,
  receiveBytesMax: NUMBER,
  grpcOptions: OBJECT,
  onDialFailure: FUNCTION,
};
