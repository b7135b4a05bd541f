// Prints v2 key responses in the simple, extended or json format. etcd:
// etcdctl/ctlv2/command/format.go.

import { goJsonString } from '../../lib/base/json.ts';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import type { KeyEvent, KeyNode } from './keys.ts';

export function printEvent(event: KeyEvent, format: string): void {
  if (format === 'simple') printLine(simpleText(event));
  else if (format === 'extended') printLine(extendedText(event));
  else if (format === 'json') printLine(eventJson(event));
  else printErrorLine(`Unsupported output format: ${format}`);
}

function simpleText({ action, node, previous }: KeyEvent): string {
  return action === 'delete' ? `PrevNode.Value: ${previous?.value ?? ''}` : node.value;
}

function extendedText({ action, node, previous, index }: KeyEvent): string {
  const lines = [
    `Key: ${node.key}`,
    `Created-Index: ${node.createdIndex}`,
    `Modified-Index: ${node.modifiedIndex}`,
    ...(previous === undefined ? [] : [`PrevNode.Value: ${previous.value}`]),
    `TTL: ${node.ttlSeconds}`,
    `Index: ${index}`,
    ...(action === 'delete' ? [] : ['', node.value]),
  ];
  return lines.join('\n');
}

function eventJson({ action, node, previous }: KeyEvent): string {
  const before = previous === undefined ? 'null' : nodeJson(previous);
  return `{"action":${goJsonString(action)},"node":${nodeJson(node)},"prevNode":${before}}`;
}

function nodeJson(node: KeyNode): string {
  const { key, isDirectory, value, nodes, createdIndex, modifiedIndex } = node;
  const below = nodes === undefined ? 'null' : `[${nodes.map(nodeJson).join(',')}]`;
  const { expiration, ttlSeconds } = node;
  return (
    `{"key":${goJsonString(key)},${isDirectory ? '"dir":true,' : ''}` +
    `"value":${goJsonString(value)},"nodes":${below},` +
    `"createdIndex":${createdIndex},"modifiedIndex":${modifiedIndex}` +
    `${expiration === undefined ? '' : `,"expiration":${goJsonString(expiration)}`}` +
    `${ttlSeconds === 0 ? '' : `,"ttl":${ttlSeconds}`}}`
  );
}
