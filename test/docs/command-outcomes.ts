// The outcomes of the indented kubectl commands of docs/operator, in the order in which
// test/kubernetes/docs.ts types them. Each is checked at once unless it says `eventually`, so a
// `kubectl wait` that returns too early fails.

import { read } from './blocks.ts';
import { prints } from './operator-steps.ts';

/** Words of the command, a shell condition, and what to note before the command. */
type Row = readonly [words: string, outcome: string, before?: string];

export interface PrintedCommand {
  readonly page: string;
  readonly command: string;
  readonly outcome: string;
  readonly before: string;
}

const is = (path: string, value: string | number): string => `[ "$(main ${path})" = ${value} ]`;
const lines = (count: number, pattern: string): string =>
  `[ $(grep -cE '${pattern}' <<<"$OUTPUT") = ${count} ]`;
const soon = (outcome: string): string => `outcome() { ${outcome}; }; eventually outcome`;
const voters = (count: number): string =>
  `[ $(ctl member list | grep -c 'started.*false$') = ${count} ] && ${is('.status.readyReplicas', count)}`;
const FILES = '--cacert=ca.crt --cert=tls.crt --key=tls.key';
const FETCH_FILES = `for file in ca.crt tls.crt tls.key; do
  kubectl get secret main-client-tls -o "jsonpath={.data.\${file/./\\\\.}}" | base64 -d >$file
done`;
const logsIn = (password: string): string =>
  `etcdctl --endpoints=$(main '.status.endpoints[0]') ${FILES} --user=root:${password} get greeting | grep hello`;
const PAUSED = `main .status.conditions | grep '"reason":"Paused"'`;
const NO_PODS = '[ -z "$(uids pods)" ]';
const KEPT = 'ctl get greeting | grep hello';
const WAIT = 'condition=Ready';

const ROWS: Readonly<Record<string, readonly Row[]>> = {
  'first-cluster': [
    ['apply', is('.spec.replicas', 3)],
    [WAIT, `${voters(3)} && ctl put greeting hello`],
    ['get etcdcluster main', prints('^main +3 +3 +main-')],
    ['etcdmembers', lines(3, '^main-.*Voter')],
    ['get pods', `${lines(3, '^pod/')} && ${lines(3, '/data-main-')} && ${prints('/main-client')}`],
    ['describe', `${prints('Type: +Ready')} && ${prints('Promoted')}`],
    ['endpoints', `[ $(grep -o 'https://main-' <<<"$OUTPUT" | wc -l) = 3 ]`],
  ],
  changing: [
    ['replicas=5', is('.spec.replicas', 5)],
    [WAIT, voters(5)],
    ['etcdmembers', lines(5, '^main-.*Voter')],
    ['replicas=3', is('.spec.replicas', 3)],
    [WAIT, voters(3)],
    ['replicas=0', `${soon(NO_PODS)}; [ $(uids pvc | wc -l) = 3 ]`],
    ['replicas=3', is('.spec.replicas', 3)],
    [WAIT, `${voters(3)} && ${KEPT}`],
    [
      'snapshotCount',
      'renewed pods && kubectl get pods -o yaml | grep snapshot-count=20000',
      'uids pods >before',
    ],
    ['explain', prints('snapshotCount')],
    ['"paused":true', soon(PAUSED)],
    ['"paused":false', soon(`! ${PAUSED}`)],
    [WAIT, voters(3)],
  ],
  members: [
    ['get pods', lines(3, '^main-.*Running')],
    ['replicas=4', is('.spec.replicas', 4)],
    [WAIT, voters(4)],
    ['"paused":true', `${soon(PAUSED)}; ${voters(4)}`],
    [
      'delete etcdmember',
      `kubectl get etcdmember $(cat member) -o yaml | grep deletionTimestamp && ${voters(4)}`,
      'main .status.leader >member; uids etcdmembers >before',
    ],
    ['"paused":false', is('.spec.paused', 'false')],
    [
      WAIT,
      `${voters(3)} && ! ctl member list | grep -f member && ! uids etcdmembers | grep -vf before`,
    ],
  ],
  kubectl: [
    ['status', `${lines(3, 'main-[a-z0-9]{5} +(Leader|Voter) ')} && ${prints('Ready')}`],
    ['endpoint status', prints('3\\.7\\.1')],
    ['put greeting', KEPT, 'ctl del greeting'],
    ['move-leader', soon('main .status.leader | grep -vf leader'), 'main .status.leader >leader'],
    ['hibernate', is('.spec.replicas', 0)],
    ['readyReplicas', soon(NO_PODS)],
    ['wake', is('.spec.replicas', 3)],
    [WAIT, `${voters(3)} && ${KEPT}`],
    ['report', 'grep clusterID main-report/cluster.json && ! grep -r greeting main-report'],
  ],
  users: [
    ['create secret', 'kubectl get secret etcd-root -o yaml | grep $(printf change-me | base64)'],
    ['"enabled":true', is('.spec.auth.enabled', 'true')],
    ['condition=Authenticated', `${logsIn('change-me')} && ! ${logsIn('another')}`, FETCH_FILES],
    ['Authenticated', prints('[a-z]')],
    ['patch secret', `${soon(logsIn('another'))}; ! ${logsIn('change-me')}`],
    ['"enabled":false', soon(`ctl auth status | grep 'Status: false'`)],
  ],
  troubleshooting: [
    ['get etcdcluster main', prints('^main +3 +3 +main-'), 'ready'],
    ['conditions', prints('^Ready=True ')],
    ['members', lines(3, ' healthy=true $')],
    ['get events', prints('Promoted')],
    ['etcdmembers', lines(3, '^main-.*Voter')],
    ['get pods', lines(3, ' voter$')],
    ['lease', prints('.')],
    ['get crd', lines(2, 'etcd-ts\\.io')],
    ['can-i create', prints('^yes$')],
    ['can-i update', prints('^yes$')],
    ['released', `${lines(1, '^data-main-')} && grep -f member <<<"$OUTPUT"`],
  ],
  backup: [
    ['backup-to-volume', 'kubectl get pvc/backups etcdbackup/before-upgrade'],
    ['condition=Complete', `kubectl get etcdbackup -o yaml | grep -E 'revision: [1-9]'`],
    ['get etcdbackup', prints('^before-upgrade +main +Succeeded')],
    ['delete etcdcluster', `${soon(NO_PODS)}; ! main .spec`, 'ctl put greeting wrong'],
    ['label pvc', `! kubectl get pvc -l 'etcd-ts.io/cluster=main,!etcd-ts.io/released' | grep .`],
    ['restored.yaml', is('.spec.bootstrap.restore.backupName', 'before-upgrade'), 'collect'],
    [WAIT, `${voters(3)} && ${KEPT}`],
  ],
};

export const PAGES: readonly string[] = Object.keys(ROWS);

/** Throws if a page's commands and its rows differ. */
export function printedCommands(): readonly PrintedCommand[] {
  return Object.entries(ROWS).flatMap(([page, rows]) => {
    const commands = read(`docs/operator/${page}.md`).match(/(?<=^ {4})kubectl .*$/gm) ?? [];
    if (commands.length !== rows.length) {
      throw new Error(`${page}.md has ${commands.length} commands, and ${rows.length} outcomes`);
    }
    return rows.map(([words, outcome, before = ''], index) => {
      const command = commands[index] ?? '';
      if (!command.includes(words)) throw new Error(`${page}.md: "${command}" lacks "${words}"`);
      return { page, command, outcome, before };
    });
  });
}
