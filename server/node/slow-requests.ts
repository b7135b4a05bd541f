// Logs slow applies and reads with their requests and outcomes. The text is built only past the
// threshold, so other requests cost one comparison. etcd: server/etcdserver/txn/util.go,
// api/etcdserverpb/raft_internal_stringer.go.

import { type EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { Counter } from '../../lib/base/metrics.ts';
import {
  createDeleteRangeResponse,
  createPutResponse,
  createRangeResponse,
  createResponseHeader,
  createTxnResponse,
  type RangeRequest,
  sizeDeleteRangeResponse,
  sizePutResponse,
  sizeRangeResponse,
  sizeTxnResponse,
  type TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import { REQUEST_TEXT_CHARS_MAX } from '../../lib/proto/limits.ts';
import { deleteRangeText, putText, rangeText, txnText } from '../../lib/proto/request-text.ts';
import { sizeRows } from '../../lib/proto/row-bytes.ts';
import { sizeUint32 } from '../../lib/proto/writer.ts';
import { type Command, decodeCommand, readCommandHeader } from '../apply/command.ts';
import type {
  ApplyOutcome,
  ApplyResult,
  OpResult,
  RangeResult,
  TxnResult,
} from '../apply/result.ts';
import { type Entry, EntryType } from '../raft/types.ts';

export interface SlowApply {
  readonly tookMs: number;
  /** Without the turns of others between the steps of an entry. */
  readonly workMs: number;
  readonly entryCount: number;
  /** These are known only for a single entry. */
  readonly index: number | undefined;
  readonly command: Command | undefined;
  readonly result: ApplyResult | undefined;
}

export class SlowRequests {
  /** The threshold for a slow request. */
  readonly warningMs: number;
  /** Is also told of each slow apply. */
  onApplied: ((apply: SlowApply) => void) | undefined = undefined;
  readonly #logger: Logger;
  readonly #count: Counter;

  constructor(warningMs: number, logger: Logger, count: Counter) {
    this.warningMs = warningMs;
    this.#logger = logger;
    this.#count = count;
  }

  /**
   * etcd warns per request. Here a turn's entries are timed together, so the warning lists as many
   * as fit on a line, and includes the response only for a single entry.
   */
  applied(
    entries: readonly Entry[],
    lastOutcome: ApplyOutcome | undefined,
    tookMs: number,
    workMs: number = tookMs,
  ): void {
    const outcome = entries.length === 1 ? lastOutcome : undefined;
    const response = outcome === undefined || isEtcdError(outcome) ? '' : answerText(outcome);
    this.#warn(tookMs, '', entriesText(entries), response, outcome, entries.length);
    const only = entries.length === 1 ? entries[0] : undefined;
    this.onApplied?.({
      tookMs,
      workMs,
      entryCount: entries.length,
      index: only?.index,
      command: only && hasCommand(only) ? decodeCommand(only.data) : undefined,
      result: isEtcdError(outcome) ? undefined : outcome,
    });
  }

  range(request: RangeRequest, result: RangeResult | EtcdError, tookMs: number): void {
    const response = isEtcdError(result)
      ? ''
      : `range_response_count:${result.kvs.length} size:${resultBytes(result)}`;
    this.#warn(tookMs, 'read-only range ', rangeText(request), response, result, undefined);
  }

  readTxn(request: TxnRequest, result: TxnResult | EtcdError, tookMs: number): void {
    const response = isEtcdError(result) ? '' : readTxnAnswerText(result);
    this.#warn(tookMs, 'read-only txn ', txnText(request), response, result, undefined);
  }

  #warn(
    tookMs: number,
    prefix: string,
    request: string,
    response: string,
    outcome: ApplyOutcome | undefined,
    entries: number | undefined,
  ): void {
    this.#count.inc();
    this.#logger.warn('apply request took too long', {
      took: `${tookMs.toFixed(3)}ms`,
      'expected-duration': `${this.warningMs}ms`,
      prefix,
      request,
      response,
      ...(isEtcdError(outcome) ? { error: outcome.message } : {}),
      ...(entries === undefined ? {} : { entries }),
    });
  }
}

function hasCommand({ type, data }: Entry): boolean {
  return type === EntryType.normal && data.length > 0;
}

function entriesText(entries: readonly Entry[]): string {
  let text = '';
  for (const entry of entries) {
    if (!hasCommand(entry)) continue;
    if (text.length > REQUEST_TEXT_CHARS_MAX) return `${text} ...`;
    text += text === '' ? entryText(entry.data) : ` ${entryText(entry.data)}`;
  }
  return text;
}

function entryText(data: Uint8Array): string {
  const header = readCommandHeader(data);
  const request = commandText(decodeCommand(data));
  if (header === undefined) return request;
  let text = `ID:${header.id}`;
  if (header.username !== '') text += ` username:${JSON.stringify(header.username)}`;
  if (header.authRevision !== 0) text += ` auth_revision:${header.authRevision}`;
  return `header:<${text}> ${request}`;
}

/** Commands unrelated to keys and leases are logged by name only. */
function commandText(command: Command): string {
  switch (command.kind) {
    case 'put':
      return `put:<${putText(command.request)}>`;
    case 'txn':
      return `txn:<${txnText(command.request)}>`;
    case 'deleteRange':
      return `delete_range:{${deleteRangeText(command.request)}}`;
    case 'range':
      return `range:{${rangeText(command.request)}}`;
    case 'compaction': {
      const { revision, physical } = command.request;
      return `compaction:{revision:${revision}${physical ? ' physical:true' : ''}}`;
    }
    case 'leaseGrant': {
      const { ttl, id } = command.request;
      return `lease_grant:<ttl:${ttl}-second id:${hexId(id)}>`;
    }
    case 'leaseRevoke':
      return `lease_revoke:<id:${hexId(command.request.id)}>`;
    default:
      return `${command.kind.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}:{}`;
  }
}

function hexId(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16).padStart(16, '0');
}

/** The size of a key-value response. Other responses are too small to report. */
function answerText(outcome: Exclude<ApplyOutcome, EtcdError>): string {
  switch (outcome.kind) {
    case 'range':
    case 'put':
    case 'deleteRange':
    case 'txn':
      return `size:${resultBytes(outcome)}`;
    default:
      return '';
  }
}

function readTxnAnswerText(result: TxnResult): string {
  let counts = '';
  for (const response of result.responses) {
    if (response.kind !== 'range' || counts.length > REQUEST_TEXT_CHARS_MAX) continue;
    counts += `${counts === '' ? '' : ' '}range_response_count:${response.kvs.length}`;
  }
  return `responses:<${counts}> size:${resultBytes(result)}`;
}

/** The encoded size of a response at apply time, when its header has only the revision. */
function resultBytes(result: Exclude<OpResult, { kind: 'empty' }>): number {
  const header = createResponseHeader({ revision: result.revision });
  switch (result.kind) {
    case 'range': {
      const { more, count, kvs } = result;
      return sizeRangeResponse(createRangeResponse({ header, more, count })) + sizeRows(kvs);
    }
    case 'put': {
      const rows = result.prevKv instanceof Uint8Array ? [result.prevKv] : (result.prevKv ?? []);
      return sizePutResponse(createPutResponse({ header })) + sizeRows(rows);
    }
    case 'deleteRange': {
      const { deleted, prevKvs } = result;
      const response = createDeleteRangeResponse({ header, deleted });
      return sizeDeleteRangeResponse(response) + sizeRows(prevKvs);
    }
    case 'txn': {
      let size = sizeTxnResponse(createTxnResponse({ header, succeeded: result.succeeded }));
      for (const response of result.responses) {
        size += fieldBytes(response.kind === 'empty' ? 0 : fieldBytes(resultBytes(response)));
      }
      return size;
    }
  }
}

/** With tag and length. */
function fieldBytes(sizeBytes: number): number {
  return 1 + sizeUint32(sizeBytes) + sizeBytes;
}
