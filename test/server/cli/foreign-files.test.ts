// Files of another user in a data directory, as after sudo, are no damage. A failure means that a
// user is told to wipe an intact member, or that a tool leaves a member that cannot start.
import { execFileSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../support/free-ports.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { CAN_RUN_UNPRIVILEGED, runUnprivileged } from '../../support/unprivileged.ts';

describe.runIf(process.getuid?.() === 0 && CAN_RUN_UNPRIVILEGED)('a data directory', async () => {
  const server = await ServerProcess.start();
  await server.kill('SIGTERM');
  afterAll(() => server.remove());
  const sh = (text: string) =>
    execFileSync('sh', ['-ec', text], { cwd: server.dataDir, encoding: 'utf8', stdio: 'pipe' });
  const etcdutl = `'${process.execPath}' '${PROGRAMS.etcdutl}'`;

  it.each([
    ['rocks/*/MANIFEST-*', []],
    ['rocks/*/LOCK', []],
    ['rocks/CURRENT', []],
    ['wal/*.wal', []],
    ['wal/*.wal', ['--force-new-cluster']],
  ])('with a foreign %s names the owner and chown %j', async (files, flags) => {
    sh(`chown -R 0:0 .; chown 1234 member/${files}; chmod 600 member/${files}`);
    const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    const { status, stderr } = runUnprivileged([
      ...[process.execPath, PROGRAMS.etcd, `--data-dir=${server.dataDir}`, ...flags],
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      `--listen-peer-urls=${peer}`,
    ]);
    expect([status, stderr]).toEqual([1, expect.stringMatching(/user 1234.*chown -R 0:0/)]);
    expect(stderr).not.toMatch(/empty data directory|damaged/);
  });

  it('is not blamed for a foreign file that no start opens', () => {
    sh('chown -R 0:0 .; install -o 1234 -m 600 /dev/null member/snap/db.bak');
    const check = [process.execPath, PROGRAMS.etcdutl, 'check', `--data-dir=${server.dataDir}`];
    const { stdout } = runUnprivileged(check);
    expect(stdout).toContain('would start');
    expect(stdout).not.toContain('chown');
  });

  it('gets a warning when root restores into it', () => {
    const output = sh(`${etcdutl} snapshot save s.db --data-dir=.; install -d -o 1234 new
      ${etcdutl} snapshot restore s.db --data-dir=new 2>&1; rm -r s.db new`);
    expect(output).toMatch(/files belong to root.*chown -R 1234/);
  });

  it('keeps its owner when root defragments it', () => {
    expect(sh(`chown -R 1234:1234 .; ${etcdutl} defrag --data-dir=.; find . -uid 0`)).toBe('');
  });

  it("is checked for root's files", () => {
    sh('chown -R 1234:1234 .; chown 0 member/rocks/CURRENT');
    expect(sh(`${etcdutl} check --data-dir="$PWD"`)).toMatch(/files belong to root.*chown -R 1234/);
  });
});
