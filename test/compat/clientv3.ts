// Running the program in clientv3/ against our server, and counting the checks it prints.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { foreignFailure } from '../support/foreign-failure.ts';
import { freePorts } from '../support/free-ports.ts';
import { MemberProcess } from '../support/member-process.ts';
import { compatFile } from '../support/paths.ts';
import { mustRun, run } from '../support/run.ts';
import { Tally } from '../support/tally.ts';

const BUILD_TIMEOUT_MS = 1_800_000;
const CHECKS_TIMEOUT_MS = 300_000;
/** "ok    delete  (12 ms)", "FAIL  delete: the reason" */
const LINES = /^(ok|FAIL) +(.*?)(?: {2}\((.*)\)|: (.*))$/gm;

const build = await mustRun(compatFile('build-clientv3.sh'), [], { timeoutMs: BUILD_TIMEOUT_MS });
const tally = new Tally("etcd's Go client");
await tally.tell('all of it on one member', (steps) => runChecks(build.trim(), steps));
await tally.finish();

async function runChecks(program: string, steps: Tally): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'etcd-clientv3-'));
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const member = await MemberProcess.start({ dataDir: join(root, 'data'), clientPort, peerPort });
  try {
    const result = await run(program, [member.endpoint], { timeoutMs: CHECKS_TIMEOUT_MS });
    for (const [, word, name = '', took, reason = ''] of result.stdout.matchAll(LINES)) {
      if (word === 'ok') steps.pass(name, took);
      else steps.fail(name, reason, foreignFailure(name, reason));
    }
    const isWhole = /^Go client: \d+ passed, \d+ failed$/m.test(result.stdout);
    if (!isWhole) throw new Error(`it did not end:\n${result.stdout}${result.stderr}`);
  } finally {
    await member.kill();
    rmSync(root, { recursive: true, force: true });
  }
}
