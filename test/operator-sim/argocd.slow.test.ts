// Goal: Argo CD's health check follows a cluster: no sync fails during an ordinary change, and none
// succeeds on a cluster in trouble. Method: the Lua script in a real interpreter, on every status
// that the planner writes during a history in the model. A failure means wrong health in Argo CD.
import { readFileSync } from 'node:fs';
import fengari from 'fengari';
import { load } from 'js-yaml';
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { recordAt, textAt } from '../../operator/kube/decode.ts';
import { reconcile, settle } from './history.ts';
import { BAD_TAG, World } from './world.ts';

const SCRIPTS = recordAt(load(readFileSync('manifests/argocd/health.yaml', 'utf8')), 'data');

function luaOf(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(luaOf).join(',')}}`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'nil';
  const fields = Object.entries(value).map(([key, each]) => `[${luaOf(key)}]=${luaOf(each)}`);
  return `{${fields.join(',')}}`;
}

/** With `ipairs` alone: Argo CD opens few of Lua's libraries. */
function healthOf(object: { readonly kind: string } | undefined): string {
  const { lua, lauxlib, lualib, to_luastring } = fengari;
  const script = textAt(SCRIPTS, `resource.customizations.health.etcd-ts.io_${object?.kind}`);
  const source = `local _ENV = { ipairs = ipairs, obj = ${luaOf(object)} }
    local health = (function() ${script} end)()
    return health.status .. " " .. health.message`;
  const state = lauxlib.luaL_newstate();
  lualib.luaL_openlibs(state);
  const error = lauxlib.luaL_dostring(state, to_luastring(source));
  const text = lua.lua_tojsstring(state, -1);
  if (error) throw new Error(text);
  return text.split(' ')[0] ?? '';
}

/** The health at the start and after each round, without repeats. */
function record(world: World): readonly string[] {
  const recorded = new Set([world.api.cluster]);
  for (let round = 0; round < 60; round++) {
    world.pass(5_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
    recorded.add(world.api.cluster);
  }
  return [...recorded].map(healthOf).filter((health, index, all) => health !== all[index - 1]);
}

function running(): World {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
  settle(world, []);
  return world;
}

it('a new cluster is progressing until it is ready', () => {
  expect(record(new World({ replicas: 3 }, new Prng(1)))).toEqual(['Progressing', 'Healthy']);
});

const NEVER_OPEN = { window: { days: ['Mon'], from: '01:00', until: '02:00' } } as const;

it.each<readonly [EtcdClusterSpec, string]>([
  [{ replicas: 5 }, 'Healthy'],
  [{ replicas: 1 }, 'Healthy'],
  [{ replicas: 0 }, 'Healthy'],
  [{ version: '3.7.1' }, 'Healthy'],
  [{ options: { snapshotCount: 5_000 } }, 'Healthy'],
  [{ paused: true }, 'Suspended'],
  [{ version: '3.7.1', maintenance: NEVER_OPEN }, 'Suspended'],
  [{ image: { tag: BAD_TAG } }, 'Degraded'],
  [{ version: '3.9.0' }, 'Degraded'],
  [{ service: { annotations: { 'bad key!': 'x' } } }, 'Degraded'],
])('after %j it is progressing, then %s', (change, end) => {
  const world = running();
  world.api.editSpec((spec) => ({ ...spec, ...change }));
  expect(record(world)).toEqual(['Progressing', end]);
});

it('a lost quorum is degraded', () => {
  const world = running();
  for (const pod of [...world.api.pods.values()].slice(1)) {
    world.finishPod(pod);
    world.api.claims.delete(`data-${pod.metadata.name}`);
  }
  expect(record(world)).toEqual(['Healthy', 'Degraded']);
});

it.each([
  [undefined, 'Progressing'],
  [{ phase: 'Running', conditions: [{ message: 'saving' }] }, 'Progressing'],
  [{ phase: 'Succeeded' }, 'Healthy'],
  [{ phase: 'Failed' }, 'Degraded'],
])('a backup with the status %j is %s', (status, health) => {
  const backup = { kind: 'EtcdBackup', status };
  expect(healthOf(backup)).toBe(health);
});
