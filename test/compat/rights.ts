// Comparing who may do what with Debian's etcd: everything of the table is asked of both
// servers by everybody, and the statuses, texts and answers must be equal.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EtcdClient } from '../../client/client.ts';
import { EtcdError, type EtcdErrorCode } from '../../lib/base/errors.ts';
import {
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
  encodeAuthRoleAddRequest,
} from '../../lib/proto/gen/rpc.ts';
import { freePorts } from '../support/free-ports.ts';
import { MemberProcess } from '../support/member-process.ts';
import { compatFile } from '../support/paths.ts';
import { RawCalls } from '../support/raw-calls.ts';
import type { Tally } from '../support/tally.ts';
import { GRANTS, LEASES, ROWS, type Row, USERS } from './rights-table.ts';

/** Hashing is not what is judged here. */
const FLAGS = ['--bcrypt-cost=4'];
const LEASE_TTL_SECONDS = 3600;

/** Who asks: by their tokens, which are undefined for nobody. */
type Askers = ReadonlyMap<string, string | undefined>;

interface Side {
  readonly member: MemberProcess;
  readonly calls: RawCalls;
  readonly askers: Askers;
}

/** All of the table, by tokens that are as new as the rights, and by ones that are older. */
export async function checkRights(bin: string, tally: Tally): Promise<void> {
  await tally.tell('rights', (steps) => compare(bin, steps, { flags: [], rows: ROWS }));
  const flags = [`--auth-token=jwt,sign-method=HS256,priv-key=${compatFile('README.md')},ttl=1h`];
  const rows = ROWS.filter(({ mayNow }) => mayNow === undefined);
  await tally.tell('rights by old tokens', (steps) =>
    compare(bin, steps, { flags, rows, isOld: true }),
  );
}

interface Variant {
  readonly flags: readonly string[];
  readonly rows: readonly Row[];
  readonly isOld?: boolean;
}

async function compare(
  bin: string,
  steps: Tally,
  { flags, rows, isOld = false }: Variant,
): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'etcd-rights-'));
  const started: MemberProcess[] = [];
  try {
    const [etcdPort = 0, oursPort = 0, etcdPeer = 0, oursPeer = 0] = await freePorts(4);
    // One peer address is told by both: their ids are equal then.
    const common = { advertisedPeerPort: etcdPeer, args: [...FLAGS, ...flags] };
    const start = async (options: Parameters<typeof MemberProcess.start>[0]): Promise<Side> => {
      const member = await MemberProcess.start(options);
      started.push(member);
      return await prepare(member);
    };
    const etcd = await start({
      ...{ ...common, bin: join(bin, 'etcd'), dataDir: join(root, 'etcd') },
      ...{ clientPort: etcdPort, peerPort: etcdPeer },
    });
    const ours = await start({
      ...{ ...common, dataDir: join(root, 'ours') },
      ...{ clientPort: oursPort, peerPort: oursPeer },
    });
    for (const row of rows)
      await steps.run(`rights: ${row.name}`, () => play(row, etcd, ours, isOld));
    for (const { calls } of [etcd, ours]) calls.close();
  } finally {
    for (const member of started) await member.kill();
    rmSync(root, { recursive: true, force: true });
  }
}

async function play(row: Row, etcd: Side, ours: Side, isOld: boolean): Promise<string> {
  const wrong: string[] = [];
  for (const asker of etcd.askers.keys()) {
    // Who may not is not even let into the hole: both stores stay alike.
    const expected = refusalNow(row, asker) ?? (await ask(etcd, row, judged(row, asker)));
    let found = await ask(ours, row, asker);
    if (isOld && asker === 'root' && isAdministration(row)) {
      if (found !== told('authOldRevision')) wrong.push(`root's outdated token: ours ${found}`);
      const askers = new Map([[asker, await tokenOf(ours.calls, asker)]]);
      found = await ask({ ...ours, askers }, row, asker);
    }
    if (found !== expected) wrong.push(`${asker}: etcd ${expected}\n${asker}: ours ${found}`);
  }
  if (wrong.length > 0) throw new Error(wrong.join('\n'));
  return '';
}

/** etcd accepts root's outdated JWT for these. Ours refuses it, and needs a new one. */
function isAdministration({ name, path }: Row): boolean {
  const isOfAdmin = /^(?:Auth\/(?!Authenticate)|Cluster\/Member(?:Remove|Update|Promote))/.test(
    path,
  );
  return isOfAdmin || name === 'keys of no such lease';
}

/** What the newest releases answer; undefined where etcd is asked. */
function refusalNow({ mayNow }: Row, asker: string): string | undefined {
  if (typeof mayNow !== 'string' || asker === 'root') return undefined;
  if (asker === 'stranger') return told('invalidAuthToken');
  if (mayNow === 'everybody') return undefined;
  if (asker === 'nobody') return told('userEmpty');
  return mayNow === 'root' ? told('permissionDenied') : undefined;
}

/** In whose name Debian's etcd is asked, so that it answers as the newest releases do. */
function judged({ mayNow }: Row, asker: string): string {
  if (mayNow === 'everybody') return 'root';
  return typeof mayNow === 'object' && mayNow.includes(asker) ? 'idle' : asker;
}

function told(code: EtcdErrorCode): string {
  const { status, message } = new EtcdError(code);
  return JSON.stringify(`${status} ${message}`);
}

async function ask({ calls, askers }: Side, row: Row, asker: string): Promise<string> {
  const outcome = await calls.tell(row.path, row.request, askers.get(asker));
  return row.isVolatile === true && outcome.startsWith('ok') ? 'ok' : JSON.stringify(outcome);
}

/** Users, roles, keys and leases of the table; then authentication is on. */
async function prepare(member: MemberProcess): Promise<Side> {
  const client = new EtcdClient({ endpoints: [member.endpoint] });
  const { auth, kv, leases } = client;
  for (const role of new Set(GRANTS.map((grant) => grant.role))) await auth.roleAdd(role);
  for (const { role, ...permission } of GRANTS) await auth.roleGrantPermission(role, permission);
  for (const { name, roles } of USERS) {
    await auth.userAdd(name, name);
    for (const role of roles) await auth.userGrantRole(name, role);
  }
  for (const id of [LEASES.shared, LEASES.foreign, LEASES.bare]) {
    await leases.grant(LEASE_TTL_SECONDS, { id });
  }
  await kv.put('aa', 'shared', { lease: LEASES.shared });
  await kv.put('g', 'foreign', { lease: LEASES.foreign });
  for (const key of ['a', 'a0', 'a1', 'b', 'c', 'd', 'f', 'm', 'x', 'y'])
    await kv.put(key, 'value');
  await kv.compact(2);
  await auth.enable();
  client.close();
  const calls = new RawCalls(member.endpoint);
  const askers = new Map<string, string | undefined>([
    ['nobody', undefined],
    ['stranger', 'unknown.1'],
  ]);
  for (const { name } of USERS.toReversed()) askers.set(name, await tokenOf(calls, name));
  // Tokens that are signed hold the revision of the rights they were made at: these are old now.
  await calls.ask('Auth/RoleAdd', encodeAuthRoleAddRequest({ name: 'late' }), askers.get('root'));
  return { member, calls, askers };
}

async function tokenOf(calls: RawCalls, name: string): Promise<string> {
  const request = encodeAuthenticateRequest({ name, password: name });
  return decodeAuthenticateResponse(await calls.ask('Auth/Authenticate', request, undefined)).token;
}
