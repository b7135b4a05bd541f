// Goal: the archive is a correct image and the server runs in it as Kubernetes would run it: user
// 65532, read-only root, no capabilities to speak of. Method: every digest is computed again, the
// layers are unpacked, and the server is started with unshare and chroot; its own etcdctl and
// health check, from the image too, talk to it. Starting needs root and the right to mount: where
// either is missing the reason is printed and the rest still counts. A failure means an image that
// no cluster could use. `npm run test:slow -- image`, or with the path of an archive as argument:
// one for another architecture is started too where the kernel has an emulator for it (binfmt_misc
// with qemu-user-static). One with the portable addon also runs on an emulated plain x86-64.
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  closeSync,
  cpSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { arch, tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { isBinaryFor } from '../../scripts/image/addon-plan.ts';
import { fetchDebianPackages } from '../../scripts/image/debian-packages.ts';
import { parseArchitecture } from '../../scripts/image/image-config.ts';
import { logKeeper } from '../support/attempt.ts';
import { Inconclusive } from '../support/failure.ts';
import { freePort } from '../support/free-ports.ts';
import { checkLazyFeatures } from '../support/lazy-features.ts';
import { Tally } from '../support/tally.ts';

const START_WITHIN_MS = 20_000;
/** How much longer an emulated machine may take. */
const EMULATED = 10;
const STOP_WITHIN_MS = 10_000;
/** Its own five seconds are not enough under emulation on a busy machine. */
const CTL_TIMEOUTS = ['--dial-timeout=60s', '--command-timeout=60s'];
const STORE_PACKAGE = 'opt/etcd-ts/node_modules/@nxtedition/rocksdb';

interface Descriptor {
  readonly digest: string;
  readonly size: number;
}

interface Manifest {
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
}

interface Config {
  readonly architecture: string;
  readonly config: {
    readonly User: string;
    readonly Cmd: readonly string[];
    readonly Env: readonly string[];
    readonly WorkingDir: string;
    readonly Healthcheck: { readonly Test: readonly string[] };
  };
  readonly rootfs: { readonly diff_ids: readonly string[] };
  /** Not of the image: the command in it that runs its programs. */
  readonly emulator?: readonly string[] | undefined;
}

/** Of the try that is under way. */
let steps = new Tally('image', 0);

async function main(): Promise<void> {
  const architecture = parseArchitecture(arch());
  const archive = resolve(process.argv[2] ?? `dist/image/etcd-ts-${architecture}.tar`);
  const tally = new Tally('image');
  await tally.tell(archive, async (tried) => {
    steps = tried;
    await checkImage(archive);
  });
  await tally.finish();
}

async function checkImage(archive: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'image-'));
  try {
    execFileSync('tar', ['-xf', archive, '-C', folder]);
    const config = checkArchive(folder);
    const root = join(folder, 'root');
    unpack(folder, root);
    checkFiles(root);
    const isPortable = existsSync(join(root, STORE_PACKAGE, 'portable'));
    // The name that `npm run release` gives it.
    if (archive.endsWith('-image-amd64.tar')) check('it has the portable addon', isPortable);
    checkBinaries(root, config, isPortable);
    const reason = whyNotRun(root, config);
    if (reason !== undefined) return printLine(`skipped: running it: ${reason}`);
    await checkRunning(root, config);
    checkOwnZstd(root, config);
    await checkFeatures(root, config);
    if (isPortable) await checkPlainProcessor(root, config);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Node.js exports another version of zstd, which the dynamic linker would prefer. */
function checkOwnZstd(root: string, config: Config): void {
  const traced = withVariables(config, { LD_DEBUG: 'bindings' });
  const command = inside(root, traced, ['/usr/local/bin/etcdutl', 'version']);
  // Node.js makes a pipe non-blocking, and the linker then drops the lines that do not fit.
  const log = openSync(`${root}.bindings`, 'w');
  spawnSync('unshare', command, { stdio: ['ignore', 'ignore', log] });
  closeSync(log);
  const stderr = readFileSync(`${root}.bindings`, 'utf8');
  const bindings = /binding file \S*rocksdb\S*\.node \S+ to \S*bin\/node .*symbol `(\w+)'/g;
  const names = [...stderr.matchAll(bindings)].map(([, name]) => name);
  const foreign = names.filter((name) => !name?.startsWith('napi_'));
  check(
    `the addon takes only Node-API from Node.js ${foreign}`,
    names.length > 0 && foreign.length === 0,
  );
}

function checkFeatures(root: string, config: Config): Promise<void> {
  return checkLazyFeatures(steps, {
    hostDirectory: `${root}.data`,
    directory: config.config.WorkingDir,
    command: (program, variables) => [
      'unshare',
      ...inside(root, withVariables(config, variables), [`/usr/local/bin/${program}`]),
    ],
  });
}

/** qemu's kvm64 has nothing beyond SSE3, and any other instruction kills the program. */
async function checkPlainProcessor(root: string, config: Config): Promise<void> {
  printLine('on a plain x86-64 processor:');
  // Debian's is static, so it runs in the image. It shows programs the real /proc/cpuinfo.
  const [qemu] = fetchDebianPackages(['qemu-user'], 'amd64', `${root}.cache`);
  cpSync(`${qemu?.root}/usr/bin/qemu-x86_64`, join(root, 'qemu'));
  const flags = 'flags\t\t: fpu cx8 cmov mmx fxsr sse sse2 lm pni cx16';
  const info = readFileSync('/proc/cpuinfo', 'utf8');
  writeFileSync(`${root}.cpuinfo`, info.replaceAll(/^flags.*/gm, flags));
  rmSync(`${root}.data`, { recursive: true });
  await checkRunning(root, { ...config, emulator: ['/qemu', '-cpu', 'kvm64'] });
  // Child processes leave the emulator. Instead, whatever loads the prebuilt addon now fails.
  rmSync(join(root, STORE_PACKAGE, 'prebuilds'), { recursive: true });
  await checkFeatures(root, config);
}

function check(what: string, holds: boolean): void {
  if (!holds) throw new Error(`the image is wrong: ${what}`);
  steps.pass(what);
}

function readJson<T>(path: string): T {
  return JSON.parse(readFileSync(path, 'utf8'));
}

function blob(folder: string, { digest, size }: Descriptor): string {
  const path = join(folder, 'blobs', digest.replace(':', '/'));
  const bytes = readFileSync(path);
  const computed = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  check(
    `${digest.slice(0, 15)} has its digest and size`,
    computed === digest && bytes.length === size,
  );
  return path;
}

/** Both formats in the archive, and the configuration they lead to. */
function checkArchive(folder: string): Config {
  const index = readJson<{ readonly manifests: readonly Descriptor[] }>(join(folder, 'index.json'));
  const [first] = index.manifests;
  if (first === undefined) throw new Error('index.json names no manifest');
  const manifest = readJson<Manifest>(blob(folder, first));
  const config = readJson<Config>(blob(folder, manifest.config));
  const diffIds = manifest.layers.map((layer) => {
    const plain = gunzipSync(readFileSync(blob(folder, layer)));
    return `sha256:${createHash('sha256').update(plain).digest('hex')}`;
  });
  check('layers are the ones of the configuration', `${diffIds}` === `${config.rootfs.diff_ids}`);
  const [docker] = readJson<readonly { Config: string; Layers: string[]; RepoTags: string[] }[]>(
    join(folder, 'manifest.json'),
  );
  const path = ({ digest }: Descriptor): string => `blobs/${digest.replace(':', '/')}`;
  check('docker reads the same configuration', docker?.Config === path(manifest.config));
  check('docker reads the same layers', `${docker?.Layers}` === `${manifest.layers.map(path)}`);
  check('it has names', docker?.RepoTags.every((tag) => /.:v\d[^:/]*$/.test(tag)) === true);
  const { User, Cmd, Env, WorkingDir } = config.config;
  check('it does not run as root', User === '65532:65532');
  check('it starts the server', `${Cmd}` === '/usr/local/bin/etcd');
  check('programs are on the PATH', Env.includes('PATH=/usr/local/bin:/usr/bin:/bin'));
  check('it starts where its user may write', WorkingDir === '/var/lib/etcd');
  return config;
}

function unpack(folder: string, root: string): void {
  execFileSync('mkdir', [root]);
  const [docker] = readJson<readonly { Layers: string[] }[]>(join(folder, 'manifest.json'));
  const isRoot = process.getuid?.() === 0;
  for (const layer of docker?.Layers ?? []) {
    const owner = isRoot ? ['--same-owner', '--numeric-owner'] : ['--no-same-owner'];
    execFileSync('tar', ['-xzpf', join(folder, layer), ...owner, '-C', root]);
  }
}

function checkFiles(root: string): void {
  for (const program of ['etcd', 'etcdctl', 'etcdutl', 'etcd-ts-operator']) {
    const launcher = readFileSync(join(root, 'opt/etcd-ts/bin', program), 'utf8');
    check(`${program} starts by itself`, launcher.startsWith('#!/usr/local/bin/node'));
  }
  const shells = ['bin/sh', 'usr/bin/sh', 'bin/bash', 'usr/bin/dash', 'busybox'];
  const exists = (path: string): boolean =>
    statSync(join(root, path), { throwIfNoEntry: false }) !== undefined;
  check('it has no shell', !shells.some(exists));
  check(
    'it has certificates',
    readFileSync(join(root, 'etc/ssl/certs/ca-certificates.crt'), 'utf8').split('BEGIN CERT')
      .length > 100,
  );
  check(
    'it has licences',
    exists('usr/share/doc/libc6/copyright') && exists('opt/etcd-ts/LICENSE'),
  );
}

/** The store, and passwords. */
const PACKAGES_WITH_ADDONS = ['@nxtedition/rocksdb', 'bcrypt'];

/** Node and the addons of these packages, each for this machine alone; nothing else is native. */
function checkBinaries(root: string, { architecture }: Config, isPortable: boolean): void {
  const wanted = parseArchitecture(architecture);
  const files = readdirSync(join(root, 'opt'), { recursive: true, encoding: 'utf8' });
  const addons = files.filter((file) => /\.(?:node|so|wasm)$/.test(file));
  const packages = addons.map((file) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1]);
  // npm installs optional addons only for the machine that builds the image.
  const optional =
    wanted === parseArchitecture(arch())
      ? [`@koromix/koffi-linux-${arch()}`, `@node-rs/crc32-linux-${arch()}-gnu`]
      : [];
  const expected = [
    ...optional,
    ...PACKAGES_WITH_ADDONS,
    ...(isPortable ? ['@nxtedition/rocksdb'] : []),
  ].sort();
  const isRight = packages.sort().join() === expected.join();
  check(`addons are those of ${expected.join(' and ')}: ${addons}`, isRight);
  for (const file of ['usr/local/bin/node', ...addons.map((each) => join('opt', each))]) {
    const head = readFileSync(join(root, file)).subarray(0, 64);
    check(`${file} is for ${architecture}`, isBinaryFor(head, wanted));
  }
}

function isEmulated({ architecture, emulator }: Config): boolean {
  return emulator !== undefined || parseArchitecture(architecture) !== parseArchitecture(arch());
}

function whyNotRun(root: string, config: Config): string | undefined {
  if (process.platform !== 'linux') return `needs Linux, this is ${process.platform}`;
  if (process.getuid?.() !== 0) return 'chroot needs root';
  const probe = [root, '/usr/local/bin/node', '--version'];
  if (isEmulated(config) && spawnSync('chroot', probe).status !== 0)
    return `the kernel starts no programs for ${config.architecture}`;
  try {
    execFileSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'none', '/mnt'], { stdio: 'pipe' });
  } catch (error) {
    return `mounting is not allowed: ${error instanceof Error ? error.message.trim() : ''}`;
  }
  return undefined;
}

/**
 * Makes the image's directory a read-only root with the few mounts that container runtimes give.
 */
const MOUNTS = `set -e
mount --bind "$0" "$0"
mount -o remount,ro,bind "$0"
mount -t proc proc "$0/proc"
[ ! -e "$0.cpuinfo" ] || mount --bind "$0.cpuinfo" "$0/proc/cpuinfo"
mount -t tmpfs -o mode=0755 tmpfs "$0/dev"
for device in null zero urandom random; do
  touch "$0/dev/$device"
  mount --bind "/dev/$device" "$0/dev/$device"
done
mount --bind "$0.data" "$0/var/lib/etcd"
user=$1 script=$2
shift 2
exec chroot --userspec="$user" "$0" /usr/local/bin/node -e "$script" -- "$@"`;

/** Becomes the command, with any further arguments and nothing of this process's environment. */
const BECOME = `const { directory, command, environment } = JSON.parse(process.argv[1]);
process.chdir(directory);
process.execve(command[0], [...command, ...process.argv.slice(2)], environment);`;

/**
 * Arguments of unshare for a command in the image: its own mounts, only /var/lib/etcd writable. One
 * process becomes the next, so that signals reach the server.
 */
function inside(root: string, config: Config, words: readonly string[]): readonly string[] {
  const { emulator } = config;
  const command =
    emulator === undefined ? words : [...emulator, ...interpreterOf(root, words[0]), ...words];
  const { User, Env, WorkingDir } = config.config;
  const environment = Object.fromEntries(Env.map((each) => each.split(/=(.*)/s, 2)));
  const order = JSON.stringify({ directory: WorkingDir, command, environment });
  return [...['--mount', 'sh', '-c', MOUNTS], ...[root, User, BECOME, order]];
}

async function checkRunning(root: string, config: Config): Promise<void> {
  execFileSync('mkdir', [`${root}.data`]);
  execFileSync('chown', [config.config.User, `${root}.data`]);
  const [client, peer] = [await freePort(), await freePort()];
  const url = `http://127.0.0.1:${client}`;
  const consoleUrl = `http://127.0.0.1:${await freePort()}`;
  const member = spawn(
    'unshare',
    inside(root, config, [
      ...config.config.Cmd,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-console-urls=${consoleUrl}`,
      '--enable-pprof',
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-cluster=default=http://127.0.0.1:${peer}`,
    ]),
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const log: string[] = [];
  const keepLog = logKeeper('the server in the image');
  member.stderr.on('data', (chunk) => log.push(String(chunk)));
  try {
    const within = START_WITHIN_MS * (isEmulated(config) ? EMULATED : 1);
    const health = await firstHealth(url, member, within);
    check(`the server answers /health: ${health}`, health.includes('"health":"true"'));
    const run = (command: readonly string[]): string =>
      execFileSync('unshare', inside(root, config, command), { encoding: 'utf8' }).trim();
    const ctl = (...args: readonly string[]): string =>
      run(['/usr/local/bin/etcdctl', `--endpoints=${url}`, ...CTL_TIMEOUTS, ...args]);
    check('etcdctl in the image writes', ctl('put', 'greeting', 'hello') === 'OK');
    check('etcdctl in the image reads', ctl('get', 'greeting', '--print-value-only') === 'hello');
    ctl('put', 'greeting', 'hello');
    check('top history in the image names the key', ctl('top', 'history').includes('greeting'));
    const profile = await fetch(`${url}/debug/pprof/profile?seconds=1&format=pprof`);
    const unpacked = gunzipSync(await profile.arrayBuffer());
    check('the server in the image writes a profile for pprof', unpacked.includes('nanoseconds'));
    if (!isEmulated(config)) {
      const missed = run(cacheMisses(root));
      check(
        `its Node.js accepts the precompiled server ${missed}`,
        missed.startsWith('etcd Version'),
      );
    }
    const page = await (await fetch(consoleUrl)).text();
    check('the server in the image serves the console', page.includes('<script'));
    check(
      'etcdutl in the image starts',
      run(['/usr/local/bin/etcdutl', 'version']).includes('etcdutl version'),
    );
    const saved = `${config.config.WorkingDir}/saved.db`;
    ctl('snapshot', 'save', saved);
    check(
      'etcdctl in the image finds etcdutl',
      /^\w+, \d+, /.test(ctl('snapshot', 'status', saved)),
    );
    const restore = ['snapshot', 'restore', saved, '--data-dir=from-snapshot'];
    run(['/usr/local/bin/etcdutl', ...restore]);
    check('etcdutl in the image restores', existsSync(`${root}.data/from-snapshot/member`));
    check(
      'etcd-ts-backup in the image knows S3',
      backupFails(root, config).includes('credentials'),
    );
    check(
      'the operator in the image starts',
      run(['/usr/local/bin/etcd-ts-operator', '--help']).includes('--watch-namespace'),
    );
    check('the health check finds it', isHealthy(root, config, url));
    check(
      'the health check misses what is not there',
      !isHealthy(root, config, 'http://127.0.0.1:1'),
    );
    const owner = statSync(`${root}.data/default.etcd/member`).uid;
    check('the data belongs to the user of the image', `${owner}:${owner}` === config.config.User);
  } catch (error) {
    printErrorLine(log.join(''));
    throw error;
  } finally {
    await stop(member);
    keepLog(log.join(''));
  }
  check('SIGTERM stops the server', member.signalCode === null || member.signalCode === 'SIGTERM');
}

/** Node.js and its flag, from the first line of a program. */
function interpreterOf(root: string, program = ''): readonly string[] {
  const launcher = readFileSync(join(root, 'opt/etcd-ts/bin', basename(program)), 'utf8');
  return launcher.slice('#!'.length, launcher.indexOf('\n')).split(' ');
}

/** Prints each file that has no usable code cache, and then the version. */
function cacheMisses(root: string): readonly string[] {
  const script = `import(process.argv[1]).then(({ loadCached }) =>
    loadCached('/opt/etcd-ts/dist/bundle/etcd-main.cjs', (file) => fs.writeSync(1, file)))`;
  const loader = '/opt/etcd-ts/dist/lib/process/cached-loader.js';
  return [...interpreterOf(root, 'etcd'), '-e', script, '--', loader, '--version'];
}

/** What it says of a bucket that nobody has given it the keys of. */
function backupFails(root: string, config: Config): string {
  const args = ['list', '--bucket=s3://x', '--s3-endpoint=http://127.0.0.1:1'];
  const command = ['/usr/local/bin/etcd-ts-backup', ...args];
  const offline = withVariables(config, { AWS_EC2_METADATA_DISABLED: 'true' });
  return String(spawnSync('unshare', inside(root, offline, command)).stderr);
}

function withVariables(
  { config, ...rest }: Config,
  variables: Readonly<Record<string, string>>,
): Config {
  const added = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return { ...rest, config: { ...config, Env: [...config.Env, ...added] } };
}

function isHealthy(root: string, config: Config, url: string): boolean {
  const [, program = ''] = config.config.Healthcheck.Test;
  const asking = withVariables(config, { ETCD_TS_HEALTH_URL: `${url}/health` });
  // It loads no addon, and an emulator can take its four seconds to load fetch.
  const native = { ...asking, emulator: undefined };
  return spawnSync('unshare', inside(root, native, [program])).status === 0;
}

async function firstHealth(url: string, member: ChildProcess, withinMs: number): Promise<string> {
  for (const deadline = Date.now() + withinMs; Date.now() < deadline;) {
    if (member.exitCode !== null) throw new Error(`the server ended with ${member.exitCode}`);
    try {
      const response = await fetch(`${url}/health`, { signal: AbortSignal.timeout(2_000) });
      if (response.ok) return await response.text();
    } catch {
      // Not listening yet.
    }
    await delay(100);
  }
  throw new Inconclusive(`no answer from the server in ${withinMs} ms`);
}

async function stop(member: ChildProcess): Promise<void> {
  if (member.exitCode !== null) return;
  const ended = new Promise((done) => member.once('close', done));
  member.kill('SIGTERM');
  const killer = setTimeout(() => member.kill('SIGKILL'), STOP_WITHIN_MS);
  await ended;
  clearTimeout(killer);
}

await main();
