// Goal: the process starts, waits and ends as kubelet expects, also when it cannot reach anything.
// Method: the real composition over real HTTP, with nobody or a small API server at the other end.
// A failure means a Pod that is killed.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseFlags } from '../../../operator/cli/flags.ts';
import { runOperator } from '../../../operator/cli/run-operator.ts';
import { FakeApiServer } from '../kube/fake-api-server.ts';

const NAME = 'etcd-ts-operator';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/ops/leases';
const LEASE = `${LEASES}/${NAME}`;
const CLUSTERS = '/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdclusters';

let folder: string;
let stop: AbortController;
let lines: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'operator-'));
  stop = new AbortController();
  lines = [];
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

function run(server: string, ...flags: readonly string[]): Promise<number> {
  const kubeconfig = join(folder, 'kubeconfig');
  const config = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: 'ops' } }],
    clusters: [{ name: 'test', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'test', user: {} }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  const ports = ['--health-probe-bind-address=0', '--metrics-bind-address=0'];
  const outcome = parseFlags([`--kubeconfig=${kubeconfig}`, ...ports, ...flags], {});
  if (outcome.kind === 'exit') throw new Error(outcome.text);
  return runOperator(outcome.config, (_level, message) => lines.push(message), stop.signal);
}

describe('the operator', () => {
  it('ends with 0 when it is told to while nobody answers', async () => {
    const ended = run('http://127.0.0.1:1');
    await expect.poll(() => lines).toContain('the API server is unreachable');
    stop.abort();
    expect(await ended).toBe(0);
  });

  it('takes the Lease, acts, and gives it back', async () => {
    const server = new FakeApiServer();
    const ended = run(await server.start());
    await expect.poll(() => lines).toContain('starting the controllers');
    expect(server.objects.get(LEASE)?.['spec']).toMatchObject({
      holderIdentity: expect.stringContaining('_'),
    });
    stop.abort();
    expect(await ended).toBe(0);
    expect(lines).toContain('stopped');
    expect(server.objects.get(LEASE)?.['spec']).toMatchObject({ holderIdentity: '' });
    await server.stop();
  });

  it('stops acting when it loses its Lease, and acts again once it has it back', async () => {
    const server = new FakeApiServer();
    const ended = run(await server.start(), '--watch-namespace=db');
    const giveTo = (holderIdentity: string) => {
      const spec = { holderIdentity, leaseDurationSeconds: 3600 };
      server.put(LEASES, { ...server.objects.get(LEASE), metadata: { name: NAME }, spec });
    };
    await expect.poll(() => lines).toContain('starting the controllers');
    giveTo('another one');
    await expect.poll(() => lines).toContain('the lease was lost');
    server.put(CLUSTERS, {
      kind: 'EtcdCluster',
      metadata: { name: 'main' },
      spec: { replicas: -1 },
    });
    const looks = () => server.requests.filter((each) => each === `GET ${LEASE}`).length;
    const before = looks();
    await expect.poll(looks).toBeGreaterThan(before + 1);
    const status = () => server.objects.get(`${CLUSTERS}/main`)['status'];
    expect(status()).toBeUndefined();
    giveTo('');
    await expect.poll(status).toBeDefined();
    stop.abort();
    expect(await ended).toBe(0);
    await server.stop();
  });
});
