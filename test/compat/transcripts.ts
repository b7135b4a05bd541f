// Comparing our server with Debian's etcd command by command: the same etcdctl commands, the
// same outputs, errors and exit codes, and after every command the same hash of everything ever
// written. Arguments name scripts; none: all.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { InvariantViolation } from '../support/failure.ts';
import { freePorts } from '../support/free-ports.ts';
import { MemberProcess } from '../support/member-process.ts';
import { compatFile, ETCDCTL_BIN } from '../support/paths.ts';
import { debianEtcd } from '../support/releases.ts';
import { mustRun, run } from '../support/run.ts';
import { type Part, runSuite } from '../support/suite.ts';
import type { Tally } from '../support/tally.ts';
import { checkRights } from './rights.ts';
import { checkSnapshots } from './snapshots.ts';
import { Normalizer, parseScript, type Script, withoutLogLines } from './transcript-text.ts';

/** Only what hangs ends by this. */
const BLOCK_TIMEOUT_MS = 240_000;
const SCRIPTS = compatFile('transcripts');

/** A server with the client's environment that talks to it. */
interface Side {
  readonly member: MemberProcess;
  /** Where its commands run. The other side's is beside it. */
  readonly folder: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly normalizer: Normalizer;
}

async function playScript(name: string, bin: string, steps: Tally): Promise<void> {
  const script = parseScript(readFileSync(join(SCRIPTS, `${name}.txt`), 'utf8'));
  const root = mkdtempSync(join(tmpdir(), 'etcd-transcript-'));
  const started: MemberProcess[] = [];
  try {
    const [own = 0, other = 0, peer = 0, ...spare] = await freePorts(8);
    const common = { debianBin: bin, script, advertisedPeerPort: peer };
    const etcd = await startSide(join(root, 'etcd'), {
      ...{ ...common, bin: join(bin, 'etcd') },
      ports: [own, peer, ...spare.splice(0, 2)],
    });
    started.push(etcd.member);
    const ours = await startSide(join(root, 'ours'), { ...common, ports: [other, ...spare] });
    started.push(ours.member);
    for (const block of script.blocks) {
      await steps.run(`${name}: ${block.slice(0, 90)}`, () => playBlock(block, etcd, ours, script));
    }
  } finally {
    for (const member of started) await member.kill();
    rmSync(root, { recursive: true, force: true });
  }
}

interface SideOptions {
  readonly debianBin: string;
  readonly script: Script;
  /** Debian's server; ours when absent. */
  readonly bin?: string;
  /** For clients, for peers; and both for a second server that a command may start. */
  readonly ports: readonly number[];
  readonly advertisedPeerPort: number;
}

/** Both sides have one member of one id: they tell the same peer URL. */
async function startSide(folder: string, options: SideOptions): Promise<Side> {
  const { debianBin, script, bin, ports, advertisedPeerPort } = options;
  const [clientPort = 0, peerPort = 0, spareClientPort, sparePeerPort] = ports;
  mkdirSync(folder);
  const member = await MemberProcess.start({
    dataDir: join(folder, 'member.etcd'),
    clientPort,
    peerPort,
    advertisedPeerPort,
    // etcd's default, so that the CORS headers are compared too.
    args: ['--cors=*', ...script.flags],
    ...(bin === undefined ? {} : { bin }),
  });
  const url = `http://${member.endpoint}`;
  // The tool of the API that went away is the server's own.
  const etcdctl2 = bin === undefined ? ETCDCTL_BIN : join(debianBin, 'etcdctl');
  const tools = bin === undefined && script.ownTools ? [dirname(ETCDCTL_BIN)] : [];
  const environment = {
    PATH: [...tools, debianBin, process.env['PATH']].join(':'),
    ETCDCTL_API: '3',
    ETCDCTL_ENDPOINTS: member.endpoint,
    ETCDCTL2: `env ETCDCTL_API=2 ETCDCTL_ENDPOINTS=${url} ${etcdctl2}`,
    ASK: compatFile('ask.sh'),
    ASK_URL: url,
    LOOK: compatFile('look.sh'),
    SPARE_URL: `http://127.0.0.1:${spareClientPort}`,
    SPARE_PEER_URL: `http://127.0.0.1:${sparePeerPort}`,
  };
  const ids = await mustRun('etcdctl', ['endpoint', 'status', '-w', 'json'], { env: environment });
  const known = [...ids.matchAll(/_id":(\d+)/g)].map(([, id = '']) => id);
  const hex = known.map((id) => BigInt(id).toString(16));
  return { member, folder, environment, normalizer: new Normalizer([...known, ...hex]) };
}

async function playBlock(block: string, etcd: Side, ours: Side, script: Script): Promise<string> {
  const expected = await play(block, etcd, script);
  const found = await play(block, ours, script);
  if (found !== expected) throw new Error(`${block}\netcd:\n${expected}\nours:\n${found}`);
  if (!script.compareHash) return '';
  const hash = await hashOf(etcd);
  const ourHash = await hashOf(ours);
  if (hash !== ourHash)
    throw new InvariantViolation(`${block}\nhash of etcd: ${hash}, ours: ${ourHash}`);
  return '';
}

async function play(block: string, side: Side, { ownTools }: Script): Promise<string> {
  const { folder, environment, normalizer } = side;
  const options = { cwd: folder, env: environment, timeoutMs: BLOCK_TIMEOUT_MS };
  const { code, stdout, stderr, timedOut } = await run('sh', ['-c', block], options);
  const problems = ownTools ? withoutLogLines(stderr) : stderr;
  const output = `${stdout}${problems === '' ? '' : `\nstderr: ${problems}`}`;
  return `${normalizer.normalize(output)}\nexit code: ${timedOut ? 'none in time' : code}`;
}

async function hashOf({ environment }: Side): Promise<string> {
  const args = ['endpoint', 'hashkv', '-w', 'json'];
  const text = await mustRun('etcdctl', args, { env: environment });
  const hash = /"hash":(\d+)/.exec(text)?.[1];
  const compacted = /"compact_revision":(-?\d+)/.exec(text)?.[1] ?? '0';
  return `${hash} compacted ${compacted}`;
}

const debianBin = dirname(await debianEtcd());
await runSuite({
  title: 'transcripts',
  parts: [
    ...readdirSync(SCRIPTS).map((file): Part => {
      const name = file.replace(/\.txt$/, '');
      return {
        name,
        run: (tally) => tally.tell(name, (steps) => playScript(name, debianBin, steps)),
      };
    }),
    { name: 'snapshots', run: (tally) => checkSnapshots(debianBin, tally) },
    { name: 'rights', run: (tally) => checkRights(debianBin, tally) },
  ],
});
