// Serializes the v2 store for Raft snapshots as the JSON that etcd 3.5 reads. The caller supplies
// the membership. WatcherHub and Stats are omitted, because readers keep those of a fresh store.
// etcd: server/etcdserver/api/v2store/store.go Save.

import { formatGoTime, GO_TIME_ZERO } from '../../lib/base/go-time.ts';
import { goJsonString } from '../../lib/base/json.ts';
import type { V2Image } from './store.ts';
import { type NodeText, treeText } from './tree-text.ts';

const ROOT_FIELDS = `"Path":"/","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"${GO_TIME_ZERO}"`;

/** In pieces; `membershipNode` is the node "/0" as JSON. */
export function* imageText(image: V2Image, membershipNode: string): Generator<string> {
  const { index, nodes, origin } = image;
  yield `{"Root":{${ROOT_FIELDS},"Value":"","Children":{"0":${membershipNode}`;
  if (nodes.length > 0) yield ',';
  yield* treeText(nodes, '/', { text: IMAGE_TEXT, isSorted: false });
  const own = origin === undefined ? '' : `,"Origin":${goJsonString(origin)}`;
  yield `}},"CurrentIndex":${index},"CurrentVersion":2${own}}`;
}

const IMAGE_TEXT: NodeText = {
  before: ({ name, record }, path) => {
    const { createdIndex, modifiedIndex, expirationNs, isDirectory, value } = record;
    const expiration = expirationNs === 0n ? GO_TIME_ZERO : formatGoTime(expirationNs);
    return (
      `${goJsonString(name)}:{"Path":${goJsonString(path)},"CreatedIndex":${createdIndex},` +
      `"ModifiedIndex":${modifiedIndex},"ExpireTime":"${expiration}",` +
      `"Value":${goJsonString(value ?? '')},"Children":${isDirectory ? '{' : 'null'}`
    );
  },
  after: ({ record }) => (record.isDirectory ? '}}' : '}'),
};
