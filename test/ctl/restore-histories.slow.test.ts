// Goal: a restored cluster contains exactly what was restored, and accepts nothing from the history
// that was given up. Method: three real members go through a random sequence of backups, restores
// by each procedure of the manual, and lost disks, with a person's mistakes: a reused token, a
// forgotten machine, another file on one machine, and an old log that stays. A model has the keys.
// A failure means that a healthy member serves other data, or that a refusal names no way on.
import { cpSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { contentOf, KEPT_OUT, RecoveryRig, walDirOf } from '../support/recovery-rig.ts';
import { seedsOr } from '../support/seeds.ts';
import { retried } from '../support/until.ts';

const STEP_COUNT = 5;
const AUTO = ['--bump-revision=auto', '--mark-compacted'];

interface Backup {
  readonly file: string;
  readonly content: readonly string[];
  /** The same moment in the archive. */
  readonly folder: string;
  readonly time: string;
}

class Story {
  readonly steps: string[] = [];
  readonly #rig: RecoveryRig;
  readonly #random: Prng;
  readonly #hasWalDir: boolean;
  readonly #backups: Backup[] = [];
  #content: string[] = [];
  #token = 'proof';
  #count = 0;

  constructor(rig: RecoveryRig, random: Prng) {
    this.#rig = rig;
    this.#random = random;
    this.#hasWalDir = random.chance(0.4);
  }

  get #members(): readonly TestMember[] {
    return this.#rig.cluster.members;
  }

  async begin(): Promise<void> {
    const archive = [`--archive-url=file://${this.#rig.pathOf('archive')}`];
    const args = [...archive, '--archive-interval=200ms', '--archive-verify=false'];
    for (const name of 'abc') {
      const member = await this.#rig.cluster.create({ name, args });
      if (this.#hasWalDir) member.addFlag(`--wal-dir=${walDirOf(member)}`);
    }
    await this.#rig.serve(this.#members);
    for (let i = 0; i < 2; i++) await this.#backUp();
    await this.#write();
  }

  async step(): Promise<void> {
    const roll = this.#random.unit();
    if (roll < 0.15) await this.#backUp();
    else if (roll < 0.25) await this.#loseDisk(this.#pick(this.#members));
    else if (roll < 0.35) await this.#loseAllDisks();
    else await this.#restore();
    await this.#check(this.#members);
    // As in etcd, the hash at a compacted revision differs on a member that got a snapshot.
    await this.#write();
    await this.#rig.cluster.compareHashes();
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)];
  }

  /** Each value is new, so two histories never have the same content. */
  async #write(member = this.#members[0]): Promise<void> {
    const [key, value] = [`k${this.#random.below(3)}`, `${++this.#count}`];
    await retried('a write', () => member.client.kv.put(key, value));
    const others = this.#content.filter((pair) => !pair.startsWith(key));
    this.#content = [...others, `${key}=${value}`].sort();
  }

  async #check(members: readonly TestMember[]): Promise<void> {
    for (const member of members) {
      const found = await retried('a read', () => contentOf(member));
      expect(found, `the data of ${member.name}`).toEqual(this.#content);
    }
  }

  async #backUp(): Promise<void> {
    this.steps.push('backup');
    await this.#write();
    const file = await this.#rig.save(this.#pick(this.#members), `${this.#count}.db`);
    this.#backups.push({ file, content: this.#content, ...(await this.#whenArchived()) });
  }

  /** Resolves with the cluster's folder, and a time in it that has every write so far. */
  async #whenArchived(): Promise<Pick<Backup, 'folder' | 'time'>> {
    const { header } = await (await this.#rig.cluster.leader()).status();
    const folder = this.#rig.pathOf(`archive/${header.clusterId.toString(16)}`);
    const sinceMs = Date.now();
    const time = await retried('the archive', async () => {
      const { stdout } = await this.#rig.utl.run(['archive', 'status', `--archive=${folder}`]);
      const end = [...stdout.matchAll(/^restorable .* to (\S+)/gm)].at(-1)?.[1];
      if (!(Date.parse(end) > sinceMs)) throw new Error(stdout);
      return end;
    });
    return { folder, time };
  }

  async #loseDisk(member: TestMember): Promise<void> {
    this.steps.push(`${member.name} loses its disk`);
    await this.#rig.loseDisk(member);
    await expect(this.#rig.serve([member])).rejects.toThrow(
      /already been bootstrapped|earlier cluster/,
    );
    await this.#replace(member);
  }

  async #replace(member: TestMember): Promise<void> {
    await member.kill();
    const endpoints = `--endpoints=${this.#rig.cluster.endpoints.join()}`;
    mkdirSync(member.dataDir, { recursive: true });
    const replace = ['member', 'replace', member.name, `--data-dir=${member.dataDir}`];
    await retried('member replace', async () => {
      const { status, stderr } = await this.#rig.ctl.run([
        endpoints,
        ...replace,
        ...this.#walFlags(member),
      ]);
      if (status !== 0) throw new Error(stderr);
    });
    await this.#rig.serve([member]);
    await retried('the promotion', async () =>
      expect((await member.status()).isLearner).toBe(false),
    );
  }

  /** The person follows the refusal of the empty start, and takes the first folder of the list. */
  async #loseAllDisks(): Promise<void> {
    this.steps.push('all lose their disks');
    await this.#whenArchived();
    for (const member of this.#members) await this.#rig.loseDisk(member);
    const refusal = await this.#rig.serve([this.#members[0]]).catch(String);
    let archive = /etcdutl restore --archive ([^"\\]+)/.exec(refusal)[1].replace('file://', '');
    if (readdirSync(archive).length > 1) {
      const { stderr } = await this.#rig.utl.run(['restore', `--archive=${archive}`]);
      archive += `/${/newest comes first: (\w+) \(written until/.exec(stderr)[1]}`;
    }
    for (const member of this.#members)
      await this.#restoreOn(member, ['restore', `--archive=${archive}`]);
    await this.#rig.serve(this.#members);
  }

  /** The command of step 2, and the content that it restores. */
  async #source(): Promise<[command: string[], content: readonly string[]]> {
    // The oldest backup comes up often, so that one file is restored twice.
    const { file, content, folder, time } = this.#pick([
      this.#backups[0],
      this.#pick(this.#backups),
    ]);
    const snapshot = ['snapshot', 'restore', file];
    const kind = this.#pick(['auto', 'auto', 'etcd', 'etcd', 'number', 'time', 'survivor']);
    if (kind === 'auto') return [[...snapshot, ...AUTO], content];
    if (kind === 'etcd') return [snapshot, content];
    if (kind === 'number')
      return [[...snapshot, '--bump-revision=1000', '--mark-compacted'], content];
    if (kind === 'time') return [['restore', `--archive=${folder}`, `--to-time=${time}`], content];
    const [survivor, saved] = [
      await this.#rig.cluster.leader(),
      this.#rig.pathOf(`${this.#count}.survivor`),
    ];
    await survivor.kill();
    if (!this.#hasWalDir) {
      cpSync(survivor.dataDir, saved, { recursive: true });
      return [['snapshot', 'restore', saved], this.#content];
    }
    const places = [`--data-dir=${survivor.dataDir}`, ...this.#walFlags(survivor)];
    expect((await this.#rig.utl.run(['snapshot', 'save', saved, ...places])).status).toBe(0);
    return [['snapshot', 'restore', saved, ...AUTO], this.#content];
  }

  async #restore(): Promise<void> {
    const [command, content] = await this.#source();
    if (this.#random.chance(0.25)) this.#token = `token-${this.#count}`;
    const odd = this.#pick(this.#members);
    const [first, second] = this.#members.filter((member) => member !== odd);
    const mistake = this.#pick(['none', 'forgotten', 'forgotten', 'other file', 'old log']);
    this.steps.push(`${command.join(' ')} under ${this.#token}; ${odd.name}: ${mistake}`);
    for (const member of this.#members) await member.kill();
    for (const member of [first, second]) await this.#restoreOn(member, command);
    this.#content = [...content];
    if (mistake === 'old log' && this.#hasWalDir) {
      await this.#rig.restore(odd, this.#members, [
        ...command,
        `--initial-cluster-token=${this.#token}`,
      ]);
      await expect(this.#rig.serve([odd])).rejects.toThrow('is from before that restore');
    } else if (mistake === 'other file') {
      const other = this.#backups.find((backup) => backup.content.join() !== content.join());
      const flags = command[0] === 'restore' ? AUTO : command.slice(3);
      await this.#restoreOn(odd, ['snapshot', 'restore', other.file, ...flags]);
    }
    if (mistake === 'forgotten' || mistake === 'other file')
      await this.#keepOut(odd, first, second);
    // It comes late if the others serve already.
    await this.#restoreOn(odd, command);
    await this.#rig.serve(this.#members);
  }

  /** The odd machine first meets one restored member, whose vote would make it the leader. */
  async #keepOut(odd: TestMember, first: TestMember, second: TestMember): Promise<void> {
    const expectReport = (member: TestMember): Promise<unknown> =>
      expect.poll(() => member.process.log).toContain(KEPT_OUT);
    for (const member of [odd, first]) await this.#rig.cluster.launch(member);
    await expectReport(first);
    await this.#rig.serve([first, second]);
    await this.#check([first, second]);
    await this.#write(first);
    // The restored members must also keep it out after a restart, without a leader.
    for (const member of [first, second]) await member.kill();
    await this.#rig.cluster.launch(first);
    await expectReport(first);
    await this.#rig.serve([first, second]);
    await this.#check([first, second]);
    await expect(contentOf(odd, 1000)).rejects.toThrow();
  }

  async #restoreOn(member: TestMember, command: readonly string[]): Promise<void> {
    await member.kill();
    rmSync(walDirOf(member), { recursive: true, force: true });
    const flags = [`--initial-cluster-token=${this.#token}`, ...this.#walFlags(member)];
    await this.#rig.restore(member, this.#members, [...command, ...flags]);
  }

  #walFlags(member: TestMember): string[] {
    return this.#hasWalDir ? [`--wal-dir=${walDirOf(member)}`] : [];
  }
}

it.each(seedsOr(4, 6))(
  'keeps the restored data in the random history %i',
  async (seed) => {
    const story = new Story(await RecoveryRig.start({}), new Prng(seed));
    try {
      await story.begin();
      for (let i = 0; i < STEP_COUNT; i++) await story.step();
    } catch (cause) {
      throw new Error(`${cause}\nafter these steps:\n${story.steps.join('\n')}`, { cause });
    }
  },
  900_000,
);
