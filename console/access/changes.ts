// Sends changes of users, roles, limits and quotas. They go through the JSON gateway, so the member
// authorizes and audits them like any other call.
import { postJson } from '../requests.ts';

export async function change(path: string, request: object): Promise<void> {
  await postJson(`v3/${path}`, request, { mode: 'write' });
}
