// Applies v2 requests from the Raft log to the store. They use etcd's format, so that 3.5 members
// apply them identically. etcd: server/etcdserver/apply_v2.go.

import type { Request } from '../../lib/proto/gen/etcdserver.ts';
import { refuse, V2Code } from './errors.ts';
import type { Comparison, Content, V2Outcome, V2Store } from './store.ts';

/** Returns undefined for SYNC, which has no waiting caller. */
export function applyV2Request(store: V2Store, request: Request): V2Outcome | undefined {
  switch (request.method) {
    case 'PUT':
      return put(store, request);
    case 'POST':
      return store.create(request.path, contentOf(request), true);
    case 'DELETE':
      return remove(store, request);
    case 'QGET':
      return store.get(request.path, request.recursive);
    case 'SYNC':
      store.expire(request.time);
      return undefined;
    default:
      return refuse(V2Code.raftInternal, 'etcdserver: unknown method', 0);
  }
}

function put(store: V2Store, request: Request): V2Outcome {
  const { path, prevExist } = request;
  const content = contentOf(request);
  const comparison = comparisonOf(request);
  if (prevExist === false) return store.create(path, content, false);
  if (comparison !== undefined) return store.compareAndSwap(path, comparison, content);
  return prevExist === true ? store.update(path, content) : store.set(path, content);
}

function remove(store: V2Store, request: Request): V2Outcome {
  const { path, dir: isDirectory, recursive: isRecursive } = request;
  const comparison = comparisonOf(request);
  if (comparison !== undefined) return store.compareAndDelete(path, comparison);
  return store.delete(path, { isDirectory, isRecursive });
}

function comparisonOf({ prevValue, prevIndex }: Request): Comparison | undefined {
  if (prevValue === '' && prevIndex === 0) return undefined;
  return { value: prevValue, index: prevIndex };
}

function contentOf({ dir, val, expiration, refresh }: Request): Content {
  const isRefresh = refresh === true;
  return { isDirectory: dir, value: val, expirationNs: expiration, isRefresh };
}
