// Registers the Top service. Its code is loaded by the first call.
import { copyBytes } from '../../../lib/base/bytes.ts';
import type { TopDeps, TopService } from '../../console/top-service.ts';
import type { ServiceTable, UnaryMethod } from '../../rpc/grpc/types.ts';
import { failCall } from '../../rpc/status.ts';

export interface LazyTop {
  readonly table: ServiceTable;
  load(): Promise<TopService>;
}

export function createLazyTop(deps: TopDeps): LazyTop {
  let service: Promise<TopService> | undefined;
  const load = (): Promise<TopService> => {
    service ??= import('../../console/top-service.ts').then((top) => new top.TopService(deps));
    return service;
  };
  const method = (
    name: 'hotKeys' | 'prefixSizes' | 'keyBytes' | 'history' | 'clients',
  ): UnaryMethod => ({
    kind: 'unary',
    handle: (call) => {
      const message = copyBytes(call.message);
      load()
        .then((top) => top[name](call, message))
        .catch((error: unknown) => failCall(call, error));
    },
  });
  const table = {
    '/etcdtspb.Top/HotKeys': method('hotKeys'),
    '/etcdtspb.Top/PrefixSizes': method('prefixSizes'),
    '/etcdtspb.Top/KeyBytes': method('keyBytes'),
    '/etcdtspb.Top/History': method('history'),
    '/etcdtspb.Top/Clients': method('clients'),
  };
  return { table, load };
}
