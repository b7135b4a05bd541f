// Three machines and the tools, for tests of backups and restores.
import { renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { printErrorLine } from '../../lib/process/output.ts';
import { type ClusterOptions, TestCluster } from './cluster.ts';
import type { TestMember } from './cluster-member.ts';
import { debianEtcd } from './releases.ts';
import { mustRun } from './run.ts';
import { Tool } from './tool-process.ts';

export const KEPT_OUT = 'keeping a member out of the restored cluster';

export const listOf = (members: readonly TestMember[]): string =>
  members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();

export const walDirOf = ({ dataDir }: TestMember): string => `${dataDir}.log`;

export class RecoveryRig {
  readonly cluster: TestCluster;
  readonly utl: Tool;
  readonly ctl: Tool;
  #movedCount = 0;

  private constructor(cluster: TestCluster, utl: Tool, ctl: Tool) {
    this.cluster = cluster;
    this.utl = utl;
    this.ctl = ctl;
  }

  /** The members log what they have refused, so a failure prints the end of each log. */
  static async start(options: ClusterOptions): Promise<RecoveryRig> {
    const [utl, ctl] = await Promise.all([Tool.make('etcdutl'), Tool.make('etcdctl')]);
    const cluster = await TestCluster.start(options);
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') {
        for (const { name, log } of cluster.members) printErrorLine(`${name}: ${log.slice(-3000)}`);
      }
      await cluster.close();
      for (const tool of [utl, ctl]) tool.remove();
    });
    return new RecoveryRig(cluster, utl, ctl);
  }

  pathOf(name: string): string {
    return join(this.cluster.root, name);
  }

  /** Returns the file. */
  async save(member: TestMember, name: string, ...flags: string[]): Promise<string> {
    const file = this.pathOf(name);
    const connection = [`--endpoints=${member.url}`, '--dial-timeout=2m', ...flags];
    const { status, stderr } = await this.ctl.run([...connection, 'snapshot', 'save', file]);
    expect(status, stderr).toBe(0);
    return file;
  }

  /** Steps 1 and 2 of docs/restore.md. The token is the cluster's own unless `command` has one. */
  async restore(
    member: TestMember,
    founders: readonly TestMember[],
    command: readonly string[],
    tool: 'ours' | 'etcd' = 'ours',
  ): Promise<void> {
    await this.moveAway(member);
    const { name, peerUrl, dataDir } = member;
    const hasToken = command.some((flag) => flag.startsWith('--initial-cluster-token'));
    const args = [
      ...command,
      ...[`--name=${name}`, `--initial-advertise-peer-urls=${peerUrl}`, `--data-dir=${dataDir}`],
      `--initial-cluster=${listOf(founders)}`,
      ...(hasToken ? [] : ['--initial-cluster-token=proof']),
    ];
    if (tool === 'etcd') {
      await mustRun(join(dirname(await debianEtcd()), 'etcdutl'), args);
      return;
    }
    const { status, stderr } = await this.utl.run(args);
    expect(status, stderr).toBe(0);
  }

  async moveAway(member: TestMember): Promise<void> {
    await member.kill();
    try {
      renameSync(member.dataDir, `${member.dataDir}.old-${this.#movedCount++}`);
    } catch (error) {
      if (error.code !== 'ENOENT') throw error;
    }
  }

  async loseDisk(member: TestMember): Promise<void> {
    await member.kill();
    member.wipe();
    rmSync(walDirOf(member), { recursive: true, force: true });
  }

  /** Starts the members side by side, and waits until they serve. */
  async serve(members: readonly TestMember[], founders = this.cluster.members): Promise<void> {
    const starts = members.map(async (member) => {
      const process = member.isRunning
        ? member.process
        : await member.launch(listOf(founders), 'new');
      await process.ready();
    });
    await Promise.all(starts);
  }
}

/** All keys and values, by a linearizable read. */
export async function contentOf({ client }: TestMember, timeoutMs = 60_000): Promise<string[]> {
  const { kvs } = await client.kv.get('', { prefix: true, timeoutMs });
  return kvs.map(({ key, value }) => `${key}=${value}`);
}
