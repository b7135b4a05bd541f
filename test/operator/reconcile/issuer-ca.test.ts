// Goal: the operator follows the CA of a cert-manager issuer, which signs certificates that outlive
// it. Method: real certificates, and single plans for a simulated cluster. A failure means that all
// handshakes fail one day while the cluster looks well.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { inspect } from '../../../operator/certificates/inspect.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';
import { DAY_MS, sign } from '../kube/user-bench.ts';

const HOUR_MS = 3_600_000;
const NAME = 'main-peer-issued';

/** The operator's own certificates never outlive their CA. */
function signBeyond({ certificate, key }) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcd-ts-issuer-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'ca.pem'), `${certificate}\n${key}`);
  const words =
    'req -x509 -CA ca.pem -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout - -days 900 -subj /CN=peer';
  const name = ['-addext', 'subjectAltName=DNS:*.main-peers.db.svc'];
  const both = execFileSync('openssl', [...words.split(' '), ...name], { cwd, stdio: 'pipe' });
  return { certificate: both.toString(), key: both.toString() };
}

/** Plans for a cluster whose peers' certificate comes from a CA that lasts 90 days. */
async function planner() {
  const ca = await sign(undefined, { uses: ['sign'], lifetimeMs: 90 * DAY_MS });
  const leaf = signBeyond(ca);
  const facts = inspect({ ...leaf, authorities: ca.certificate });
  const world = new World({ replicas: 1 }, new Prng(1));
  settle(world, []);
  world.api.editSpec(() => ({
    replicas: 1,
    tls: { peer: { certManager: { issuerRef: { name: 'a' } } } },
  }));
  world.pass(1000);
  const seen = world.observe(0);
  const lasting = (it) => ({ ...it, certificate: { ...it.certificate, notAfterMs: 9e12 } });
  const secrets = new Map([...seen.secrets].map(([name, it]) => [name, lasting(it)]));
  secrets.set(NAME, { kind: 'present', former: [], ...facts });
  const requests = new Map([[NAME, { kind: 'present', isOwn: true, problem: '' }]]);
  const endMs = inspect({ ...ca, authorities: ca.certificate }).certificate.notAfterMs;
  return (leftMs: number, rest = {}) => {
    const { actions, status } = plan({ ...seen, secrets, requests, ...rest }, endMs - leftMs);
    const { certificate } = actions.find(({ kind }) => kind === 'applyCertificate');
    return { serial: certificate.spec.subject?.serialNumber, status, endMs };
  };
}

it('a certificate ends with its CA', async () => {
  const at = await planner();
  const { status, endMs } = at(-1000);
  expect(Date.parse(status.certificates.find(({ secret }) => secret === NAME).expires)).toBe(endMs);
  expect(findCondition(status.conditions, 'Secured').message).toContain(
    'the CA of tls.crt has expired',
  );
});

it.each([
  [60, {}, 1],
  [20, {}, 2],
  [1, {}, 25],
  [-1, {}, 25],
  [60, { users: [{ status: { conditions: [{ reason: 'IssuerChanged' }] } }] }, 25],
])('with %i days left and %j, a day has %i different requests', async (days, rest, count) => {
  const at = await planner();
  const times = Array.from({ length: 49 }, (_, half) => days * DAY_MS - (half * HOUR_MS) / 2);
  expect(new Set(times.map((leftMs) => at(leftMs, rest).serial)).size).toBe(count);
});
