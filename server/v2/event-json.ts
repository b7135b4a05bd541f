// Serializes events to JSON, byte for byte as etcd does. The store's internal prefix is stripped
// from keys. etcd: server/etcdserver/api/v2store/node_extern.go.

import { formatGoTime } from '../../lib/base/go-time.ts';
import { goJsonString } from '../../lib/base/json.ts';
import { messageOfCode, type V2Refusal } from './errors.ts';
import type { Picture, V2Event } from './event.ts';
import { type NodeText, treeText } from './tree-text.ts';

const NS_PER_SECOND = 1_000_000_000n;

/** Where users' keys are in the store. */
export const KEYS_PREFIX = '/1';

/** An event and a line feed, in pieces. */
export function* eventJson(event: V2Event, isSorted: boolean): Generator<string> {
  const { node, previous, timeNs, action } = event;
  const text = nodeText(timeNs);
  yield `{"action":"${action}","node":`;
  yield* treeText([node], '', { text, isSorted });
  if (previous !== undefined) {
    yield ',"prevNode":';
    yield* treeText([previous], '', { text, isSorted });
  }
  yield '}\n';
}

function nodeText(timeNs: bigint): NodeText {
  return {
    before: ({ record, children }, path) => {
      const { value, isDirectory, expirationNs } = record;
      const key = withoutPrefix(path);
      const fields: string[] = [];
      if (key !== '') fields.push(`"key":${goJsonString(key)}`);
      if (value !== undefined) fields.push(`"value":${goJsonString(value)}`);
      if (isDirectory) fields.push('"dir":true');
      if (expirationNs !== 0n) fields.push(expirationFields(expirationNs, timeNs));
      if (hasNodes(children)) fields.push('"nodes":[');
      return `{${fields.join(',')}`;
    },
    after: ({ record, children }) => {
      const { modifiedIndex, createdIndex } = record;
      const modified = modifiedIndex === 0 ? '' : `,"modifiedIndex":${modifiedIndex}`;
      const created = createdIndex === 0 ? '' : `,"createdIndex":${createdIndex}`;
      return `${hasNodes(children) ? ']' : ''}${modified}${created}}`;
    },
  };
}

function hasNodes(children: readonly Picture[] | undefined): boolean {
  return children !== undefined && children.length > 0;
}

/** The TTL is rounded up to whole seconds and omitted if zero. */
function expirationFields(expirationNs: bigint, timeNs: bigint): string {
  const leftNs = expirationNs - timeNs;
  const seconds = leftNs / NS_PER_SECOND + (leftNs % NS_PER_SECOND > 0n ? 1n : 0n);
  const ttl = seconds === 0n ? '' : `,"ttl":${seconds}`;
  return `"expiration":"${formatGoTime(expirationNs)}"${ttl}`;
}

/** A refusal and a line feed. */
export function refusalJson({ code, cause, index }: V2Refusal): string {
  const shown = withoutPrefix(cause);
  const causeField = shown === '' ? '' : `,"cause":${goJsonString(shown)}`;
  const message = goJsonString(messageOfCode(code));
  return `{"errorCode":${code},"message":${message}${causeField},"index":${index}}\n`;
}

function withoutPrefix(path: string): string {
  return path.startsWith(KEYS_PREFIX) ? path.slice(KEYS_PREFIX.length) : path;
}
