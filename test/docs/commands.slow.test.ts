// Goal: what README.md and the pages for users tell people to type works. Method: every command is
// found on the page and played in its order against a real member; those of the server are read by
// the server's own configuration; those for another place are listed with the place. A new command
// is found by itself: it must work here, or be listed. A failure names page and line.
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { loadConfig } from '../../server/config/config-load.ts';
import { freePort } from '../support/free-ports.ts';
import { ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';
import { commandsOf } from './typed-commands.ts';

const ROOT = resolve(import.meta.dirname, '../..');
/** With a number of commands that each has more than. */
const PAGES = [
  ['README.md', 10],
  ['README.zh-CN.md', 10],
  ['docs/monitoring.md', 2],
  ['docs/operations.md', 10],
  ['docs/backup.md', 3],
  ['docs/users.md', 10],
  ['docs/shared-clusters.md', 8],
  ['docs/zh-CN/first-hour.md', 10],
] as const;

/** Commands for another place, and who plays them there. */
const ELSEWHERE: readonly (readonly [pattern: RegExp, place: string])[] = [
  [/^(?:kubectl|helm) /, 'Kubernetes: npm run test:slow -- kubernetes'],
  [/^(?:systemctl|useradd|cp docs\/systemd)/, 'npm run test:slow -- cluster service'],
];

/**
 * What the member answers because the page's other machines are not here, or because another page
 * was played before.
 */
const ANSWERS: readonly (readonly [pattern: RegExp, answer: RegExp])[] = [
  [/member promote /, /can only promote a learner member which is in sync with leader/],
  [/move-leader /, /(?:bad leader transferee|not leader)/],
  [/user add root:/, /user name already exists/],
  // The page restored a snapshot into this directory before.
  [/^etcdutl restore /, /data-dir .* not empty/],
];

let server: ServerProcess;
let client: EtcdClient;
let tools: readonly Tool[];
let directory: string;
/** Variables that the page sets for the commands after them. */
let settings = '';
let leaseId = '';

beforeAll(async () => {
  [server, ...tools] = await Promise.all([
    ServerProcess.start(),
    Tool.make('etcdctl'),
    Tool.make('etcdutl'),
  ]);
  client = new EtcdClient({ endpoints: [server.endpoint] });
  directory = mkdtempSync(join(tmpdir(), 'etcd-ts-docs-'));
  mkdirSync(join(directory, 'bin'));
  for (const [index, name] of ['etcdctl', 'etcdutl'].entries()) {
    const launcher = `#!/bin/sh
${name === 'etcdctl' ? toOurMember() : ''}
exec ${tools[index]?.commandLine} "$@"
`;
    writeFileSync(join(directory, 'bin', name), launcher, { mode: 0o755 });
  }
});

afterAll(async () => {
  client.close();
  for (const tool of tools) tool.remove();
  rmSync(directory, { recursive: true, force: true });
  await server.remove();
});

/** etcdctl asks 127.0.0.1:2379 when nothing else is said: our member stands for that one. */
function toOurMember(): string {
  return `case "$ETCDCTL_ENDPOINTS$*" in
  *--endpoints* | 127.0.0.1:*) ;;
  *) set -- --endpoints ${server.endpoint} "$@" ;;
esac`;
}

/** The ID of a learner beside our member, which the page calls <id of ...>; it never starts. */
async function otherMember(): Promise<string> {
  const { members } = await client.cluster.memberList();
  const known = members.find(({ isLearner }) => isLearner);
  if (known !== undefined) return known.id.toString(16);
  const { member } = await client.cluster.memberAdd([`http://127.0.0.1:${await freePort()}`], {
    isLearner: true,
  });
  return (member?.id ?? 0n).toString(16);
}

/** A cluster takes one learner at a time, and no first quota while a member has not started. */
async function removeLearners(): Promise<void> {
  const { members } = await client.cluster.memberList();
  for (const { id, isLearner } of members) if (isLearner) await client.cluster.memberRemove(id);
}

/** The directory of a stopped member that has lost the pointer to its database. */
async function damagedDirectory(): Promise<string> {
  const stopped = await ServerProcess.start();
  await stopped.kill('SIGTERM');
  const copy = mkdtempSync(join(directory, 'damaged-'));
  cpSync(stopped.dataDir, copy, { recursive: true });
  await stopped.remove();
  rmSync(join(copy, 'member/rocks/CURRENT'));
  return copy;
}

/** The command with what a reader would put in the places of addresses, IDs and directories. */
async function filledIn(text: string): Promise<string> {
  if (/member add |quota set /.test(text)) await removeLearners();
  const unused = await freePort();
  let typed = text
    .replace(/(?:10\.0\.0\.\d+|127\.0\.0\.1):2379/g, server.endpoint)
    // The member would dial a peer's address.
    .replace(/10\.0\.0\.\d+:2380/g, (address) =>
      /member /.test(text) ? `127.0.0.1:${unused}` : address,
    )
    .replaceAll('<leader>', server.endpoint)
    .replaceAll('694d...', leaseId)
    .replaceAll('/var/lib/etcd', join(directory, 'data'));
  if (typed.includes('<its directory>'))
    typed = typed.replace('<its directory>', await damagedDirectory());
  if (/<the lowest revision[^>]*>/.test(typed)) {
    const { header } = await client.kv.get('x');
    typed = typed.replace(/<the lowest revision[^>]*>/, String(header?.revision));
  }
  return /<[a-z ]*id\b[^>]*>/.test(typed)
    ? typed.replace(/<[a-z ]*id\b[^>]*>/g, await otherMember())
    : typed;
}

interface End {
  readonly status: number | null;
  readonly output: string;
}

/**
 * Runs the command in a shell; one that goes on in the background is stopped after its first output
 * or a while.
 */
function run(text: string): Promise<End> {
  const isEndless = /&$/.test(text);
  const child = spawn('bash', ['-c', `${settings}\n${text.replace(/ *&$/, '')}`], {
    cwd: directory,
    env: {
      PATH: `${join(directory, 'bin')}:${process.env['PATH']}`,
      // On a busy machine it takes longer than etcdctl waits by itself to check a password.
      ETCDCTL_DIAL_TIMEOUT: '2m',
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (part) => {
      output += String(part);
    });
  }
  const stop = (): void => {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  };
  const timer = isEndless ? setTimeout(stop, 2_000) : undefined;
  return new Promise((done) => {
    child.once('close', (status, signal) => {
      clearTimeout(timer);
      done({ status: isEndless && signal === 'SIGKILL' ? 0 : status, output });
    });
  });
}

/** Judges flags of the server without starting it: the page's other members are not here. */
function readServerFlags(text: string): End {
  const args = text.replace(/^etcd \.\.\. /, 'etcd ').split(/\s+/);
  const outcome = loadConfig({
    args,
    environment: {},
    versionText: '',
    readFile: (path) => readFileSync(path, 'utf8'),
    defaultHost: () => undefined,
  });
  return outcome.kind === 'run'
    ? { status: 0, output: '' }
    : { status: outcome.exitCode, output: JSON.stringify(outcome) };
}

/** npm's own work is done by whoever runs this test; that the script exists is left to see. */
function findScripts(text: string): End {
  const scripts = readFileSync(join(ROOT, 'package.json'), 'utf8');
  const names = [...text.matchAll(/npm (?:run )?([a-z:]+)/g)].map(([, name]) => name ?? '');
  const missing = names.filter((name) => name !== 'ci' && !scripts.includes(`"${name}": "`));
  return { status: missing.length, output: missing.join(' ') };
}

async function play(text: string): Promise<End> {
  if (/^npm /.test(text)) return findScripts(text);
  if (/^etcd /.test(text)) return readServerFlags(text);
  const typed = await filledIn(text);
  if (/^(?:export )?\w+=\S*(?:\$\(.*\))?$/.test(typed)) settings += `${typed}\n`;
  const end = await run(typed);
  leaseId = /^lease ([0-9a-f]+) granted/.exec(end.output)?.[1] ?? leaseId;
  return end;
}

describe.each(PAGES)('%s', (page, fewest) => {
  const commands = commandsOf(page, readFileSync(join(ROOT, page), 'utf8'));

  beforeAll(() => {
    settings = '';
  });

  it('has commands', () => {
    expect(commands.length).toBeGreaterThan(fewest);
  });

  const here = commands.filter(({ text }) => !ELSEWHERE.some(([pattern]) => pattern.test(text)));
  it.each(here.map(({ place, text }) => [place, text] as const))('%s: %s', async (_, text) => {
    const { status, output } = await play(text);
    const answer = ANSWERS.find(([pattern]) => pattern.test(text))?.[1];
    if (status !== 0 && answer !== undefined) expect(output).toMatch(answer);
    else expect({ status, output }).toMatchObject({ status: 0 });
  });
});
