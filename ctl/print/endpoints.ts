// Prints the results of endpoint health, status and hashkv.
import type { HashKVResponse, StatusResponse } from '../../lib/proto/gen/rpc.ts';
import { field, headerFields } from './fields.ts';
import { type Json, withoutEmpty } from './go-json.ts';
import { hexId, humanSize, listText, quoted } from './go-text.ts';
import { messageJson } from './json.ts';
import type { Printer } from './printer.ts';
import { commaLines, type Rows } from './table.ts';

export interface EndpointHealth {
  readonly endpoint: string;
  readonly health: boolean;
  /** A Go duration, or empty if no request was sent. */
  readonly took: string;
  readonly error: string;
}

interface EndpointStatus {
  readonly endpoint: string;
  readonly response: StatusResponse;
}

interface EndpointHash {
  readonly endpoint: string;
  readonly response: HashKVResponse;
}

export const endpointHealthPrinter: Printer<readonly EndpointHealth[]> = {
  simple: (list) =>
    list
      .filter(({ error }) => error === '')
      .map(
        ({ endpoint, took }) =>
          `${endpoint} is healthy: successfully committed proposal: took = ${took}\n`,
      ),
  problems: (list) =>
    list
      .filter(({ error }) => error !== '')
      .map(
        ({ endpoint, error }) => `${endpoint} is unhealthy: failed to commit proposal: ${error}\n`,
      )
      .join(''),
  fields: (list) => list.flatMap(healthFields),
  json: (list) =>
    list.map(({ endpoint, health, took, error }) => ({
      endpoint,
      health,
      took,
      ...withoutEmpty({ error }),
    })),
  table: (list) => ({
    head: ['endpoint', 'health', 'took', 'error'],
    rows: list.map(({ endpoint, health, took, error }) => [endpoint, String(health), took, error]),
  }),
};

export const endpointStatusPrinter: Printer<readonly EndpointStatus[]> = {
  simple: (list) => [commaLines(statusRows(list))],
  fields: (list, isHex) => list.flatMap((one) => statusFields(one, isHex)),
  json: (list) => list.map(statusJson),
  table: statusRows,
};

export const endpointHashPrinter: Printer<readonly EndpointHash[]> = {
  simple: (list) => [commaLines(hashRows(list))],
  fields: (list, isHex) =>
    list.flatMap(({ endpoint, response }) => [
      ...headerFields(response.header, isHex),
      field('Endpoint', quoted(endpoint)),
      field('Hash', response.hash),
      field('HashRevision', response.hashRevision),
      '\n',
    ]),
  json: (list) =>
    list.map(({ endpoint, response }) => ({
      Endpoint: endpoint,
      HashKV: messageJson(response, {
        hash: response.hash,
        compact_revision: response.compactRevision,
        hash_revision: response.hashRevision,
      }),
    })),
  table: hashRows,
};

function healthFields({ endpoint, health, took, error }: EndpointHealth): readonly string[] {
  return [
    field('Endpoint', quoted(endpoint)),
    field('Health', health),
    field('Took', took),
    field('Error', error),
    '\n',
  ];
}

function statusFields({ endpoint, response }: EndpointStatus, isHex: boolean): readonly string[] {
  return [
    ...headerFields(response.header, isHex),
    field('Version', quoted(response.version)),
    field('StorageVersion', quoted(response.storageVersion)),
    field('DBSize', response.dbSize),
    field('DBSizeInUse', response.dbSizeInUse),
    field('DBSizeQuota', response.dbSizeQuota),
    field('Leader', response.leader),
    field('IsLearner', response.isLearner),
    field('RaftIndex', response.raftIndex),
    field('RaftAppliedIndex', response.raftAppliedIndex),
    field('Errors', listText(response.errors)),
    field('Endpoint', quoted(endpoint)),
    field('DowngradeTargetVersion', quoted(response.downgradeInfo?.targetVersion ?? '')),
    field('DowngradeEnabled', response.downgradeInfo?.enabled ?? false),
    '\n',
  ];
}

function statusJson({ endpoint, response }: EndpointStatus): Json {
  const { downgradeInfo } = response;
  return {
    Endpoint: endpoint,
    Status: messageJson(response, {
      version: response.version,
      dbSize: response.dbSize,
      leader: response.leader,
      raftIndex: response.raftIndex,
      raftTerm: response.raftTerm,
      raftAppliedIndex: response.raftAppliedIndex,
      errors: response.errors,
      dbSizeInUse: response.dbSizeInUse,
      isLearner: response.isLearner,
      storageVersion: response.storageVersion,
      dbSizeQuota: response.dbSizeQuota,
      downgradeInfo:
        downgradeInfo === undefined
          ? undefined
          : withoutEmpty({
              enabled: downgradeInfo.enabled,
              targetVersion: downgradeInfo.targetVersion,
            }),
    }),
  };
}

function statusRows(list: readonly EndpointStatus[]): Rows {
  return {
    head: [
      ...['endpoint', 'ID', 'version', 'storage version', 'db size', 'in use'],
      ...['percentage not in use', 'quota', 'is leader', 'is learner', 'raft term'],
      ...['raft index', 'raft applied index', 'errors'],
      ...['downgrade target version', 'downgrade enabled'],
    ],
    rows: list.map(statusRow),
  };
}

function statusRow({ endpoint, response }: EndpointStatus): readonly string[] {
  const { dbSize, dbSizeInUse, downgradeInfo } = response;
  const memberId = response.header?.memberId ?? 0n;
  // Whole percents, as etcd divides integers.
  const usedPercent = dbSize === 0 ? 0 : Math.trunc((dbSizeInUse * 100) / dbSize);
  return [
    endpoint,
    hexId(memberId),
    response.version,
    response.storageVersion,
    humanSize(dbSize),
    humanSize(dbSizeInUse),
    `${100 - usedPercent}%`,
    humanSize(response.dbSizeQuota),
    String(response.leader === memberId),
    String(response.isLearner),
    String(response.raftTerm),
    String(response.raftIndex),
    String(response.raftAppliedIndex),
    response.errors.join(', '),
    downgradeInfo?.targetVersion ?? '',
    String(downgradeInfo?.enabled ?? false),
  ];
}

function hashRows(list: readonly EndpointHash[]): Rows {
  return {
    head: ['endpoint', 'hash', 'hash_revision'],
    rows: list.map(({ endpoint, response }) => [
      endpoint,
      String(response.hash),
      String(response.hashRevision),
    ]),
  };
}
