// Goal: under a Kubernetes cluster's calls every watch gets each event once, through pauses, a
// compaction, a list, a backup and the death of members. Method: the benchmark at a small size,
// without judging any time. A failure means a stale cache in an API server.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runBusyWriters } from '../../bench/cluster-load/busy-writers.ts';
import { runPhases } from '../../bench/cluster-load/replay.ts';
import { SERVER_MAIN } from '../support/server-process.ts';

function createLauncher() {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-cluster-load-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const launcher = join(folder, 'etcd');
  writeFileSync(launcher, `#!/bin/sh\nexec '${process.execPath}' '${SERVER_MAIN}' "$@"\n`, {
    mode: 0o755,
  });
  return launcher;
}

it('refuses none of 1,000 writers, and misses none of their events', {
  timeout: 120_000,
}, async () => {
  const figures = new Map();
  const emit = (name, value) => figures.set(name, value);
  await runBusyWriters(createLauncher(), emit, { nodes: 100, members: 1 }, 2);
  for (const phase of ['200 writers', '1000 writers']) {
    expect(figures.get(`${phase}: failed calls`), phase).toBe(0);
    expect(figures.get(`${phase}: watches that were resumed`), phase).toBe(0);
    expect(figures.get(`${phase}: writes with their events, /s`), phase).toBeGreaterThan(0);
  }
});

it('misses no event, and fails no call while all members run', { timeout: 240_000 }, async () => {
  const figures = new Map();
  await runPhases(
    createLauncher(),
    (name, value) => figures.set(name, value),
    { nodes: 200, members: 3 },
    2,
  );
  const calm = ['at rest', 'peak', 'paused watchers', 'compaction', 'full list', 'backup'];
  for (const phase of calm) {
    expect(figures.get(`${phase}: failed calls`), phase).toBe(0);
    expect(figures.get(`${phase}: watches that were resumed`), phase).toBe(0);
  }
  expect(figures.get("leader's death: watches that were resumed")).toBeGreaterThan(0);
  for (const phase of [...calm, "follower's restart", "leader's death", 'at rest afterwards']) {
    expect(figures.get(`${phase}: p99 of events, ms`), phase).toBeGreaterThan(0);
  }
});
