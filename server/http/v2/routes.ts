// Routes the v2 API, which --enable-v2 enables. etcd: server/etcdserver/api/v2http/client.go
// handleV2.

import { NOT_FOUND } from '../responses.ts';
import type { HttpHandler } from '../types.ts';
import { V2Access } from './access.ts';
import { Accounts } from './accounts.ts';
import { AUTH_PATH, AuthRoute } from './auth-route.ts';
import { KEYS_PATH } from './key-request.ts';
import { KeysRoute } from './keys-route.ts';
import { MEMBERS_PATH, MembersRoute } from './members-route.ts';
import type { V2Ports } from './ports.ts';
import { STATS_PATH, StatsRoute } from './stats-route.ts';

export function createV2Handler(ports: V2Ports): HttpHandler {
  const accounts = new Accounts(ports);
  const access = new V2Access(accounts, ports);
  const keys = new KeysRoute(ports, access);
  const members = new MembersRoute(ports, access);
  const stats = new StatsRoute(ports);
  const auth = new AuthRoute(accounts, access, ports);
  return (request, respond) => {
    const { path } = request;
    if (path === KEYS_PATH || path.startsWith(`${KEYS_PATH}/`)) keys.handle(request, respond);
    else if (path === MEMBERS_PATH || path.startsWith(`${MEMBERS_PATH}/`)) {
      members.handle(request, respond);
    } else if (path.startsWith(`${AUTH_PATH}/`)) auth.handle(request, respond);
    else if (path.startsWith(`${STATS_PATH}/`)) respond(stats.handle(request));
    else if (path === '/v2/machines') respond(members.machines(request));
    else respond(NOT_FOUND);
  };
}
