// Parses the v2 store from a Raft snapshot written by this server or by etcd 3.5 or 3.6. The data
// comes from disk or a peer, so all of it is validated.

import { utf8Text } from '../../lib/base/bytes.ts';
import { parseGoTime } from '../../lib/base/go-time.ts';
import { JsonFormatError, readObject, readString } from '../../lib/base/json.ts';
import type { NodeRecord, Picture } from './event.ts';
import type { V2Image } from './store.ts';

/** Where etcd keeps the membership; see server/cluster/v2-store-reader.ts. */
const MEMBERSHIP = '0';

const EMPTY: V2Image = { index: 0, nodes: [] };

/** An empty store for a snapshot without one, as those of 3.8 are. Throws JsonFormatError. */
export function parseImage(data: Uint8Array): V2Image {
  if (data.length === 0) return EMPTY;
  const store = readObject(parse(utf8Text(data)));
  const nodes = readNodes(readObject(store['Root'])['Children']);
  return {
    index: readIndex(store['CurrentIndex'], 'CurrentIndex'),
    nodes: nodes.filter(({ name }) => name !== MEMBERSHIP),
    origin: 'Origin' in store ? readString(store['Origin'], 'Origin') : undefined,
  };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new JsonFormatError('the v2 store of a snapshot is not JSON', { cause });
  }
}

interface OpenPicture extends Picture {
  readonly children: Picture[] | undefined;
}

/** Iterative, because trees can be deep. */
function readNodes(children: unknown): readonly Picture[] {
  const top: Picture[] = [];
  const waiting: (readonly [unknown, Picture[]])[] = [[children, top]];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const [fields, pictures] = next;
    for (const [name, value] of Object.entries(readObject(fields))) {
      const node = readObject(value);
      const below = node['Children'] ?? undefined;
      const record = readRecord(node, below !== undefined);
      const picture: OpenPicture = { name, record, children: below === undefined ? undefined : [] };
      pictures.push(picture);
      if (picture.children !== undefined) waiting.push([below, picture.children]);
    }
  }
  return top;
}

function readRecord(node: Readonly<Record<string, unknown>>, isDirectory: boolean): NodeRecord {
  const expirationNs = parseGoTime(readString(node['ExpireTime'], 'ExpireTime'));
  if (expirationNs === undefined) throw new JsonFormatError('ExpireTime is not a time');
  return {
    createdIndex: readIndex(node['CreatedIndex'], 'CreatedIndex'),
    modifiedIndex: readIndex(node['ModifiedIndex'], 'ModifiedIndex'),
    // Go's zero time means no expiry.
    expirationNs: expirationNs < 0n ? 0n : expirationNs,
    isDirectory,
    value: isDirectory ? undefined : readString(node['Value'], 'Value'),
  };
}

function readIndex(value: unknown, name: string): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
  throw new JsonFormatError(`${name} is not an index`);
}
