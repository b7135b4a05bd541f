// Fixed stories in which something is reported as done, and the power fails at once.

import { existsSync, readFileSync } from 'node:fs';
import { Inconclusive, invariant } from '../support/failure.ts';
import { retried } from '../support/until.ts';
import { type Round, SMALL_TABLES } from './rounds.ts';
import type { Site } from './site.ts';

/** The example of age's manual. */
const RECIPIENT = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';

const cutNow = (site: Site): Promise<string> => site.cut(site.machines, { writeback: 'nothing' });

export const PROMISES = {
  'acknowledged-writes': {
    async run(site) {
      await site.recover();
      await site.write(50);
      await cutNow(site);
      await site.recover();
    },
  },
  'raft-snapshots': {
    async run(site) {
      await site.recover();
      await site.write(500);
      await cutNow(site);
      await site.recover();
    },
  },
  defragmented: {
    async run(site) {
      const { member } = site.first;
      await site.recover();
      await site.write(300, 5000);
      await site.rest();
      await site.ask(member, (client) => client.maintenance.defragment(member.url));
      await site.cut(site.machines, { writeback: 'journal' });
      await site.recover();
    },
  },
  'saved-snapshots': { run: savedSnapshots },
  'password-reset': { run: passwordReset },
  certificates: {
    args: ['--peer-auto-tls'],
    peerScheme: 'https',
    async run(site) {
      await site.recover();
      const files = ['cert', 'key'].map(
        (name) => `${site.first.dataDir}/fixtures/peer/${name}.pem`,
      );
      await requireKept(site, files);
      await site.recover();
    },
  },
  'torn-manifest': {
    args: SMALL_TABLES,
    async run(site) {
      await site.recover();
      site.load(400_000);
      const compacting = setInterval(
        () => site.ledger.compact(site.first.member.client).catch(() => 0),
        500,
      );
      const trip = { steps: 1, paths: '*/MANIFEST-*', crossesPage: true };
      const moment = { trip, withinMs: 120_000, writeback: 'last-pages' } as const;
      const tripped = await site
        .cut(site.machines, moment)
        .finally(() => clearInterval(compacting));
      if (tripped === '') throw new Inconclusive('no edit of the manifest lay in two pages');
      await site.recover();
    },
  },
} satisfies Readonly<Record<string, Round>>;

/** Syncs without which a story must fail: the story, and the paths of the syncs. */
export const NEEDED_SYNCS: Readonly<Record<string, readonly [keyof typeof PROMISES, string]>> = {
  'the Raft log': ['acknowledged-writes', '*.wal'],
  "the store's log before a Raft snapshot": ['raft-snapshots', '*/rocks/*.log'],
  'the pointer to a new generation': ['defragmented', '*/rocks/CURRENT.tmp'],
  'the directory of a saved snapshot': ['saved-snapshots', '*/a'],
  'the content of a saved snapshot': ['saved-snapshots', '*.part'],
  'the directory of a password request': ['password-reset', '*/member'],
  'an automatic certificate': ['certificates', '*.pem.tmp'],
};

async function requireKept(site: Site, files: readonly string[]): Promise<void> {
  const contents = files.map((file) => readFileSync(file));
  await cutNow(site);
  for (const [i, file] of files.entries()) {
    invariant(
      existsSync(file) && contents[i]?.equals(readFileSync(file)) === true,
      `${file} is lost`,
    );
  }
}

async function savedSnapshots(site: Site): Promise<void> {
  const { first } = site;
  const folder = first.disks[0]?.path;
  const endpoints = `--endpoints=${first.member.url}`;
  const save = async (name: string, command: readonly string[]): Promise<void> => {
    await site.tool(first, command);
    await requireKept(site, [`${folder}/${name}`]);
  };
  await site.recover();
  await save('live.db', ['etcdctl', endpoints, 'snapshot', 'save', `${folder}/live.db`]);
  await site.recover();
  const bucket = [`--bucket=file://${folder}`, `--scratch=${site.cluster.root}`];
  await save('new/b.db', ['etcd-ts-backup', 'save', 'new/b.db', endpoints, ...bucket]);
  await site.recover();
  // The store has none of these writes after the cut.
  await site.write(50);
  await cutNow(site);
  const offline = (verb: string, name: string, ...flags: string[]): Promise<void> =>
    save(name, ['etcdutl', 'snapshot', verb, `${folder}/${name}`, ...first.places, ...flags]);
  await offline('save', 'sealed.db', `--age-recipient=${RECIPIENT}`);
  for (const verb of ['save', 'salvage']) {
    await offline(verb, verb);
    const status = await site.tool(first, [
      'etcdutl',
      'snapshot',
      'status',
      `${folder}/${verb}`,
      '-w',
      'json',
    ]);
    const { revision } = JSON.parse(status);
    invariant(revision >= site.ledger.revision, `snapshot ${verb} has only revision ${revision}`);
  }
}

async function passwordReset(site: Site): Promise<void> {
  const { first } = site;
  const { member } = first;
  const etcdctl = (password: string, ...args: string[]): Promise<string> =>
    site.tool(
      first,
      ['etcdctl', `--endpoints=${member.url}`, `--user=root:${password}`, ...args],
      'final\n',
    );
  await site.recover();
  await site.ask(member, async ({ auth }) => {
    await auth.userAdd('root', 'forgotten');
    await auth.userGrantRole('root', 'root');
    await auth.enable();
  });
  await member.stop();
  await site.tool(
    first,
    ['etcdutl', 'reset-password', `--data-dir=${first.dataDir}`],
    'temporary\n',
  );
  await requireKept(site, [`${first.dataDir}/member/PASSWORD`]);
  await site.start();
  await member.whenLogged('reset a password');
  await etcdctl('temporary', 'user', 'passwd', 'root', '--interactive=false');
  await cutNow(site);
  invariant(!existsSync(`${first.dataDir}/member/PASSWORD`), 'the used request is back');
  await site.start();
  await retried('a login', () => etcdctl('final', 'user', 'list'));
}
