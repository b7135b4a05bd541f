// Goal: every change between the modes of TLS and login ends Ready, or is refused with advice that
// works. Method: each pair of modes on a simulated cluster, whose members judge the operator by the
// flags and certificates that they really have. The results are compared with logins.txt. A failure
// means an operator that locks itself out, or repeats a call without end.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { callerSecretOf } from '../../../operator/api/tls.ts';
import { validateCluster } from '../../../operator/api/validation.ts';
import { reconcile, whyUnfinished } from '../history.ts';
import { AUTH_SPEC, checkUsers } from '../users.ts';
import { World } from '../world.ts';

const TABLE = new URL('logins.txt', import.meta.url);
const ROUNDS_MAX = 200;

const PORTS = {
  plain: { auto: true, enabled: false },
  auto: { auto: true },
  'no-name': { auto: true, ignoreCommonName: true },
  'no-cert': { auto: true, clientCertAuth: false },
  own: { secretRef: { name: 'own' } },
};
const LOGINS = { off: { enabled: false }, cert: { enabled: true }, password: AUTH_SPEC.auth };
const MODES = Object.entries(PORTS).flatMap(([port, client]) =>
  Object.entries(LOGINS).map(([login, auth]) => ({
    name: `${port}/${login}`,
    spec: { replicas: 3, tls: { client, peer: PORTS.auto }, auth },
  })),
);

/** The operator and the members must trust each other's certificates. */
class TlsWorld extends World {
  override isReached(name: string): boolean {
    const caller = callerSecretOf(this.api.cluster);
    const [own, theirs] = [caller, 'main-server-tls'].map((it) => this.api.secrets.get(it));
    const trusts = own?.trusted.includes(theirs?.signer) && theirs.trusted.includes(own.signer);
    return super.isReached(name) && (caller === undefined || trusts === true);
  }
}

/** Returns Ready, or the reason why the cluster has come to rest without it. */
function play(world: World): string {
  let quiet = 0;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    world.pass(30_000);
    const { actions } = reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
    quiet = actions.every(({ kind }) => kind === 'recordEvent') ? quiet + 1 : 0;
    if (quiet > 1 && whyUnfinished(world) === undefined) return 'Ready';
    if (quiet > 30) return findCondition(world.api.cluster.status.conditions, 'Ready').reason;
  }
  return 'never rests';
}

function start(spec, isOlder: boolean): World {
  const world = new TlsWorld(spec, new Prng(1));
  world.startChance = 1;
  world.api.secrets.set('own', {
    ...{ uid: 'own', owner: undefined, template: undefined, request: undefined },
    ...{ fingerprint: 'leaf', signer: 'ca', trusted: ['ca'], former: [] },
    ...{ notBeforeMs: world.nowMs, notAfterMs: world.nowMs + 365 * 86_400_000 },
  });
  expect(play(world)).toBe('Ready');
  if (isOlder) world.users.users.set('root', { isAdmin: true, hasNoPassword: true });
  return world;
}

function isValid({ spec }): boolean {
  return validateCluster({ metadata: { name: 'main' }, spec }).length === 0;
}

function change(from, to): string {
  if (!isValid(to)) return 'refused';
  const world = start(from.spec, from.isOlder);
  world.api.editSpec(() => to.spec);
  const result = play(world);
  if (result === 'RootHasNoPassword') {
    // The advice of that condition.
    for (const enabled of [false, true]) {
      world.api.editSpec((spec) => ({ ...spec, auth: { ...spec.auth, enabled } }));
      expect(play(world)).toBe('Ready');
    }
  }
  if (result === 'Ready' || result === 'RootHasNoPassword') checkUsers(world);
  return result === 'RootHasNoPassword' ? 'advice' : result;
}

it('every change of TLS and login has the outcome of the table', () => {
  const valid = MODES.filter(isValid);
  const older = valid.filter(({ name }) => name === 'auto/cert' || name === 'own/cert');
  const starts = [
    ...valid,
    ...older.map((it) => ({ ...it, name: `${it.name}/0.7.0`, isOlder: true })),
  ];
  const rows = starts.flatMap((from) =>
    MODES.filter((to) => to.spec !== from.spec).map(
      (to) => `${from.name.padEnd(18)}${to.name.padEnd(18)}${change(from, to)}`,
    ),
  );
  expect(rows.filter((row) => !/(Ready|refused|advice)$/.test(row))).toEqual([]);
  const text = `${['from              to                outcome', ...rows].join('\n')}\n`;
  if (process.env['UPDATE']) writeFileSync(TABLE, text);
  expect(text).toBe(readFileSync(TABLE, 'utf8'));
}, 600_000);
