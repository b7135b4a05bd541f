// Goal: Go etcd continues on its directory after any refused start of ours. Method: Debian's etcd,
// and starts that are refused at different stages. A failure means that a failed swap is an outage.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { TestCluster } from '../../support/cluster.ts';
import type { TestMember } from '../../support/cluster-member.ts';
import { MemberProcess } from '../../support/member-process.ts';
import { SERVER_BIN } from '../../support/paths.ts';
import { run } from '../../support/run.ts';

function contentOf({ dataDir }: TestMember): string[] {
  return readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).map((name) => {
    const path = join(dataDir, name);
    const bytes = statSync(path).isFile() ? readFileSync(path) : '';
    return `${name} ${createHash('sha1').update(bytes).digest('hex')}`;
  });
}

async function refusalOf(member: TestMember, flags: readonly string[], env = {}): Promise<string> {
  const urls = [`--listen-client-urls=${member.url}`, `--advertise-client-urls=${member.url}`];
  const args = [`--data-dir=${member.dataDir}`, `--listen-peer-urls=${member.peerUrl}`, ...urls];
  const options = { timeoutMs: 60_000, env: { ...process.env, ...env } };
  const { code, stderr } = await run(SERVER_BIN, [...args, ...flags], options);
  expect(code, stderr).toBe(1);
  return stderr;
}

it('changes no file when the settings or the version are refused', () =>
  TestCluster.run(
    { size: 1, kind: 'etcd', args: ['--enable-v2', '--snapshot-count=5'] },
    async (cluster) => {
      const member = cluster.member('a');
      await fetch(`${member.url}/v2/keys/a?value=1`, { method: 'PUT' });
      for (let i = 0; i < 10; i++) await member.client.leases.grant(600);
      await member.stop();
      const before = contentOf(member);
      const [v2, missing] = ['--enable-v2', join(cluster.root, 'missing')];
      const archive = `--archive-url=file://${cluster.root}/archive`;
      for (const [flags, cause, env] of [
        [[], 'custom content in v2store'],
        [[v2, `--listen-metrics-urls=${member.peerUrl}`], 'address already in use'],
        [[v2, `--peer-trusted-ca-file=${missing}`], missing],
        [[v2, '--audit-log-path=-', `--audit-policy-file=${missing}`], missing],
        [[v2, `--auth-token=jwt,priv-key=${missing},sign-method=RS256`], missing],
        [[v2, archive, `--archive-age-recipients-file=${missing}`], missing],
        [[v2], missing, { ETCD_ROOT_PASSWORD_FILE: missing }],
      ] as const) {
        expect(await refusalOf(member, flags, env)).toContain(cause);
        expect(contentOf(member), cause).toEqual(before);
      }
      await cluster.restart(member);
      await member.stop();

      const database = join(member.dataDir, 'member/snap/db');
      const text = readFileSync(database, 'latin1');
      writeFileSync(database, text.replaceAll('clusterVersion3.5', 'clusterVersion3.8'), 'latin1');
      const newer = contentOf(member);
      expect(await refusalOf(member, [v2])).toContain('invalid downgrade');
      expect(contentOf(member)).toEqual(newer);
    },
  ));

it('leaves a root password in a pipe for the member to read', () =>
  TestCluster.run({ size: 1, kind: 'etcd' }, async (cluster) => {
    const member = cluster.member('a');
    await member.stop();
    const prefix = [
      'bash',
      '-c',
      'exec 3< <(echo secret); ETCD_ROOT_PASSWORD_FILE=/dev/fd/3 exec "$@"',
      '-',
    ];
    const { dataDir, clientPort, peerPort } = member;
    const ours = await MemberProcess.start({ dataDir, clientPort, peerPort, prefix });
    await ours.kill();
    expect(ours.log).toContain('enabled authentication with ETCD_ROOT_PASSWORD');
  }));

it('gives the database back when the peers have other data', () =>
  TestCluster.run({ size: 3, kind: 'etcd', args: ['--snapshot-count=5'] }, async (cluster) => {
    const member = cluster.member('c');
    for (let i = 0; i < 10; i++) await member.client.kv.put(`key${i}`, 'intact-value');
    await cluster.compareHashes();
    await member.stop();
    const database = join(member.dataDir, 'member/snap/db');
    const text = readFileSync(database, 'latin1').replaceAll('intact-value', 'broken-value');
    writeFileSync(database, text, 'latin1');
    const flags = ['--feature-gates=InitialCorruptCheck=true'];
    expect(await refusalOf(member, flags)).toContain('found data inconsistency');
    expect(readdirSync(join(member.dataDir, 'member')).sort()).toEqual(['snap', 'wal']);
    expect(readFileSync(database, 'latin1') === text).toBe(true);
    await cluster.restart(member);
  }));
