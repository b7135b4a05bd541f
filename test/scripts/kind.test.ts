// Goal: kind:up needs nothing but Docker, kind and kubectl, and can be run again. Method: the
// script with stand-ins for the three, which keep state and refuse what the real ones would, on a
// PATH without npm, node and apt. A failure means a first step that fails on macOS or Fedora.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { DEFAULTS } from '../../operator/api/defaults.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const STAND_INS = {
  docker: `case $1 in
    info) [ ! -e "$S/no-daemon" ] ;;
    build) [ -f Dockerfile ] && printf '%s\\n' "$@" >"$S/built" ;;
    *) exit 2 ;;
  esac`,
  kind: `case "$1 $2" in
    'get clusters') [ ! -e "$S/cluster" ] || cat "$S/cluster" ;;
    'create cluster') [ ! -e "$S/cluster" ] && echo "$4" >"$S/cluster" && : >"$S/context" ;;
    'export kubeconfig') [ -e "$S/cluster" ] && : >"$S/context" ;;
    'load docker-image') grep -qx "$4" "$S/cluster" && shift 4 &&
      for image; do grep -qxF "$image" "$S/built" && echo "$image" >>"$S/loaded" || exit 1; done ;;
    'delete cluster') rm "$S/cluster" ;;
    *) exit 2 ;;
  esac`,
  kubectl: `[ -e "$S/context" ] && [ "$1 $2" = '--context kind-etcd-ts' ] || exit 1
  case "$*" in
    *' get deployment '*) [ ! -e "$S/applied" ] || echo deployment.apps/etcd-ts-operator ;;
    *' apply '*) : >"$S/applied" ;;
    *' rollout '*) [ -e "$S/applied" ] ;;
    *) exit 2 ;;
  esac`,
};

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-kind-'));
  for (const [name, body] of Object.entries(STAND_INS)) {
    const script = `#!/bin/sh\necho "${name} $*" >>"$S/calls"\n${body}\n`;
    writeFileSync(join(folder, name), script, { mode: 0o755 });
  }
  for (const name of ['cat', 'dirname', 'grep', 'head', 'mktemp', 'rm', 'sed', 'sleep']) {
    const path = execFileSync('/bin/sh', ['-c', `command -v ${name}`], { encoding: 'utf8' });
    symlinkSync(path.trim(), join(folder, name));
  }
});

afterEach(() => rmSync(folder, { recursive: true }));

function run(command: string, settings = {}): readonly [status: number | null, errors: string] {
  const [script, ...args] = command.split(' ');
  const env = { PATH: folder, S: folder, ...settings };
  const options = { cwd: folder, env, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync(join(ROOT, 'scripts/kind', script), args, options);
  return [status, stderr];
}

function read(name: string): string {
  return readFileSync(join(folder, name), 'utf8');
}

it('loads the images that operator and members ask for, and works a second time', () => {
  expect(run('up.sh')).toEqual([0, '']);
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const { repository } = DEFAULTS;
  expect(read('loaded')).toBe(`${repository}:v${version}\n${repository}:v${DEFAULTS.version}\n`);
  expect(read('calls')).not.toContain('rollout restart');
  rmSync(join(folder, 'context'));
  expect(run('up.sh')).toEqual([0, '']);
  expect(read('calls')).toContain('rollout restart');
  expect(run('down.sh')).toEqual([0, '']);
});

it('says what is missing before it creates anything', () => {
  writeFileSync(join(folder, 'no-daemon'), '');
  expect(run('up.sh')).toEqual([1, 'kind:up needs a running Docker daemon\n']);
  rmSync(join(folder, 'kind'));
  expect(run('up.sh')).toEqual([1, 'kind:up needs kind\n']);
  expect(read('calls')).toBe('docker info\n');
});

it.each([
  ['', /--wait 120s\n/],
  ['my/node:1', /--wait 120s --image my\/node:1\n/],
])('creates the cluster with KIND_NODE_IMAGE=%s', (image, call) => {
  expect(run('up.sh', { KIND_NODE_IMAGE: image })).toEqual([0, '']);
  expect(read('calls')).toMatch(call);
});

it('refuses a tour without the operator, and an unknown scenario', () => {
  expect(run('test.sh')).toEqual([1, expect.stringContaining('run "npm run kind:up"')]);
  expect(run('test.sh s4 S99')).toEqual([1, expect.stringContaining('no scenario "S99"')]);
});

it("names the image of today's etcd version in the kubeadm patch", () => {
  const patch = readFileSync(join(ROOT, 'manifests/kubeadm/patches/etcd.yaml'), 'utf8');
  expect(patch).toContain(`image: ${DEFAULTS.repository}:v${DEFAULTS.version}\n`);
});

it('fails the tour when an acknowledged write is missing', () => {
  const forgetful = `#!/bin/sh
    case "$*" in
      *' put '*) : >"$S/written" ;;
      *' scale '*) until [ -e "$S/written" ]; do sleep 0.01; done ;;
      *' --prefix '*) echo 'write 10' ;;
    esac`;
  writeFileSync(join(folder, 'kubectl'), forgetful);
  expect(run('test.sh')).toEqual([1, 'kind:test lost write 1\n']);
});
