// Prepares a member for the tenants' benchmark: users who each own the prefix /NAME/.

import { EtcdClient } from '../../client/client.ts';
import { decodeAuthenticateResponse, encodeAuthenticateRequest } from '../../lib/proto/gen/rpc.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';

const PASSWORD = 'bench';

export interface Login {
  readonly user: string;
  readonly token: string | undefined;
}

export async function asRoot(
  endpoint: string,
  use: (client: EtcdClient) => Promise<unknown>,
): Promise<void> {
  const client = new EtcdClient({
    endpoints: [endpoint],
    credentials: { user: 'root', password: PASSWORD },
  });
  await use(client).finally(() => client.close());
}

/** Adds the users, enables authentication and logs them in. */
export async function addTenants(endpoint: string, users: readonly string[]): Promise<Login[]> {
  await asRoot(endpoint, async ({ auth }) => {
    for (const user of ['root', ...users]) {
      await Promise.all([auth.userAdd(user, PASSWORD), auth.roleAdd(user)]);
      await Promise.all([
        auth.roleGrantPermission(user, { key: `/${user}/`, prefix: true, type: 'readwrite' }),
        auth.userGrantRole(user, user),
      ]);
    }
    await auth.enable();
  });
  const connection = await Connection.open(endpoint);
  const logins: Login[] = [];
  for (const user of users) {
    const request = encodeAuthenticateRequest({ name: user, password: PASSWORD });
    const response = await call(connection, '/etcdserverpb.Auth/Authenticate', request);
    logins.push({ user, token: decodeAuthenticateResponse(response).token });
  }
  connection.close();
  return logins;
}
