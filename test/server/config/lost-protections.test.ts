// Goal: a protection that was asked for is in effect, or the member does not start; settings that
// only look like such a slip are accepted. Method: tables of flags, variables and files.
import { expect, it } from 'vitest';
import { loadConfig } from '../../../server/config/config-load.ts';

const RECIPIENT = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
const HTTPS = 'listen-client-urls: https://0.0.0.0:2379\nadvertise-client-urls: https://a:2379\n';
const CLIENT = `${HTTPS}client-transport-security:\n  cert-file: c\n  key-file: k\n`;
const AUTH = '  client-cert-auth: true\n  trusted-ca-file: ca\n';
const PEER = `listen-peer-urls: https://0.0.0.0:2380\npeer-transport-security:\n  cert-file: c\n  key-file: k\n`;
const ARCHIVE = 'archive-url: file:///a\n';
const CERTS = '--cert-file=c --key-file=k --advertise-client-urls=https://a:2379';
const OPEN = '--listen-client-urls=http://0.0.0.0:1';
const PEER_CERTS = '--peer-cert-file=c --peer-key-file=k';
const OPEN_PEER = '--listen-peer-urls=http://0.0.0.0:2';
const LONE = '--listen-peer-urls=https://0.0.0.0:2';
const PAIR = `${LONE} --initial-cluster=default=https://a:2,b=https://b:2`;

/** Variables and flags as on a command line, and the text of a configuration file. */
type Row = readonly [line: string, file?: string];

function refusalOf([line, file]: Row): unknown {
  const words = line.split(' ').filter((word) => word !== '');
  const variables = words.filter((word) => !word.startsWith('--'));
  const flags = words.filter((word) => word.startsWith('--'));
  const outcome = loadConfig({
    args: ['etcd', ...flags, ...(file === undefined ? [] : ['--config-file=f'])],
    environment: Object.fromEntries(variables.map((word) => word.split('='))),
    versionText: '',
    readFile: () => file ?? '',
    defaultHost: () => undefined,
  });
  return outcome.kind === 'run'
    ? undefined
    : outcome.stderr || outcome.notes.at(-1)?.fields['error'];
}

it.each<[Row, string]>([
  [['ETCD_ROOT_PASSWORD='], 'ETCD_ROOT_PASSWORD is empty'],
  [['ETCD_ROOT_PASSWORD_FILE=', 'name: a'], 'ETCD_ROOT_PASSWORD_FILE is empty'],
  [['ETCD_ROOT_PASWORD=p'], 'set ETCD_ROOT_PASSWORD'],
  [['', 'root-password: p'], 'set ETCD_ROOT_PASSWORD'],
  [['', `${CLIENT}client-cert-auth: true`], 'set client-transport-security.client-cert-auth'],
  [['', `${CLIENT}  client-cert-auth: false\nclient-cert-auth: yes`], 'wrong place'],
  [['', `${CLIENT}  client_cert_auth: true`], 'not a setting'],
  [['', `${CLIENT}  client-cert-auth: true\ntrusted-ca-file: ca`], 'security.trusted-ca-file'],
  [['', `${CLIENT}client-transport-securty:\n${AUTH}`], 'securty.client-cert-auth is not'],
  [['', `client-transport-security:\n${AUTH}${CLIENT}`], 'a repeated key'],
  [['', `${CLIENT}---\naudit-log-path: /a`], 'audit-log-path is in a part'],
  [['', `${CLIENT}${AUTH}  crl-file: list`], 'set client-crl-file'],
  [['', `${CLIENT}${AUTH}${PEER}peer-client-cert-auth: true`], 'set peer-transport-security.'],
  [['', `${CLIENT}${AUTH}${PEER}  peer-client-cert-auth: true`], 'set peer-transport-security.'],
  [['', `${CLIENT}${AUTH}${PEER}  client-cert-aut: true`], 'set peer-transport-security.'],
  [['', `${PEER}${AUTH}peer-cert-allowed-cn: member`], 'set peer-transport-security.allowed-cn'],
  [['', `${PEER}${AUTH}  audit-log-path: /a`], 'set audit-log-path'],
  [['ETCD_CLIENT_CERT_AUTH=true', CLIENT], 'ETCD_CLIENT_CERT_AUTH has no effect beside'],
  [['--peer-client-cert-auth', PEER], '--peer-client-cert-auth has no effect beside'],
  [['ETCD_TLS_MIN_VERSION=TLS1.3', CLIENT], 'set tls-min-version'],
  [['ETCD_CLIENT_CERT_AUHT=true'], 'set ETCD_CLIENT_CERT_AUTH'],
  [[`${CERTS} --client-cert-auth`], 'without an https URL in --listen-client-urls'],
  [[`${OPEN_PEER} --peer-client-cert-auth`], 'without an https URL in --listen-peer-urls'],
  [[`${OPEN_PEER} --peer-cert-allowed-cn=member`], 'without an https URL in --listen-peer-urls'],
  [
    [`${CERTS} ${OPEN} --trusted-ca-file=ca`],
    '--trusted-ca-file does not protect http://0.0.0.0:1',
  ],
  [[`${CERTS} --listen-client-http-urls=http://0.0.0.0:1 ETCD_TRUSTED_CA_FILE=ca`], 'not protect'],
  [[`${PEER_CERTS} ${OPEN_PEER} --peer-trusted-ca-file=ca`], '--peer-trusted-ca-file does not'],
  [
    [`${PAIR} --peer-auto-tls --peer-client-cert-auth`],
    'auto-tls: remove --peer-client-cert-auth,',
  ],
  [
    [`${PAIR} --peer-auto-tls --peer-trusted-ca-file=ca`],
    'auto-tls: remove --peer-trusted-ca-file',
  ],
  [[`${LONE} --discovery-srv=a --peer-auto-tls --peer-client-cert-auth`], '--peer-auto-tls'],
  [[`${PAIR} ${PEER_CERTS} --peer-client-cert-auth`], 'without a CA file refuses every peer'],
  [['', `${CLIENT}client-crl-file: list`], 'without --client-cert-auth'],
  [
    [
      `${CERTS} --client-cert-auth --listen-client-urls=http://0.0.0.0:1 --listen-metrics-urls=https://0.0.0.0:2`,
    ],
    'without an https URL',
  ],
  [['', `${CLIENT}security:\n${AUTH}`], 'security.client-cert-auth is not'],
  [['', 'audit:\n  log-path: /a'], 'set audit-log-path'],
  [['', `${ARCHIVE}archive:\n  age-recipients-file: /keys`], 'set archive-age-recipients-file'],
  [
    [`${CERTS} --client-cert-auth --listen-client-urls=https://0.0.0.0:1,http://0.0.0.0:2`],
    'does not protect http://0.0.0.0:2',
  ],
  [
    [
      `${CERTS} --client-cert-auth --listen-client-urls=http://0.0.0.0:2 --listen-client-http-urls=https://0.0.0.0:1`,
    ],
    'does not protect http://0.0.0.0:2',
  ],
  [
    ['', `${PEER.replace(':2380', ':2380,http://10.0.0.1:1')}${AUTH}`],
    '--peer-client-cert-auth does not',
  ],
  [['ETCD_AUDIT_LOG_PAHT=/a'], 'set ETCD_AUDIT_LOG_PATH'],
  [['', 'audit-log-path: /a\naudit-policy-flie: p'], 'set audit-policy-file'],
  [['--audit-log-path=/a ETCD_AUDIT_POLICY_FILE='], 'ETCD_AUDIT_POLICY_FILE is empty'],
  [['ETCD_ARCHIVE_URL=file:///a', 'name: a'], 'set archive-url'],
  [['', `${ARCHIVE}archive-retension: 8760h`], 'set archive-retention'],
  [['', 'learner-standby-after: 300'], 'has no unit'],
  [['', `${ARCHIVE}archive-age-recipient:`], 'archive-age-recipient is empty'],
  [['--archive-url=file:///a ETCD_ARCHIVE_AGE_RECIPIENT='], 'RECIPIENT is empty'],
  [['', `${ARCHIVE}archive-age-recipients: [${RECIPIENT}]`], 'set archive-age-recipient'],
  [['', `${ARCHIVE}age-key: ${RECIPIENT}`], 'would not be encrypted'],
  [[`--archive-url=file:///a ETCD_ARCHIVE_AGE_RECIPENT=${RECIPIENT}`], 'RECIPENT is not a'],
  [[`ETCD_ARCHIVE_AGE_RECIPIENT=${RECIPIENT}`, ARCHIVE], 'has no effect beside'],
  [['', `${ARCHIVE}archive-age-identity-file: /key`], 'it has only archive-age-identity-file'],
  [['--archive-url=file:///a ETCD_ARCHIVE_REQUIRE_ENCRYPTION=true'], 'would not be encrypted'],
])('refuses %j', (row, error) => {
  expect(refusalOf(row)).toContain(error);
});

it.each<[Row]>([
  [['ETCD_ROOT_PASSWORD= ETCD_ROOT_PASSWORD_FILE=/p']],
  [['ETCD_ROOT_PASSWORD= ALLOW_NONE_AUTHENTICATION=yes']],
  [['ETCD_NAME=a ETCD_DATA_DIR=/a ETCD_CLIENT_CERT_AUTH=false ETCD_TRUSTED_CA_FILE=', CLIENT]],
  [['ETCD_CLIENT_CERT_AUTH=true ETCD_TRUSTED_CA_FILE=ca', `${CLIENT}${AUTH}`]],
  [['ETCD_TRUSTED_CA_FILE=ca ETCD_CERT_FILE=c ETCD_HOST_WHITELIST=*', 'name: a']],
  [['', `${CLIENT}client-cert-auth: false\nstorage-usage: 1\nmy-tool: {client-cert-auth: true}`]],
  [['', `${CLIENT}  client-cert-auth: true\n  client-cert-auth: false`]],
  [['', `${CLIENT}${AUTH}${CLIENT}${AUTH}`]],
  [['ETCD_PEER_CA_FILE=ca ETCD_CA_FILE=ca ETCD_CLIENT_CA_FILE=ca', `${CLIENT}${PEER}`]],
  [['ETCD_CLIENT_CERT=c ETCD_CLIENT_CERT_PATH=/c ETCD_CA_CERT_FILE=ca ETCD_ROOT=/opt', CLIENT]],
  [['ETCD_TRUSTED_CA_KEY=/ca.key', `${CLIENT}host: etcd1\nroot: /srv/etcd`]],
  [['ETCD_ARCHIVE_PORT=tcp://10.0.0.1:80 ETCD_ARCHIVE=etcd.tar.gz ETCD_ROOT_USER=root']],
  [['ETCD_ENCRYPTION_KEY=k ETCD_BACKUP_MAX_AGE=7 ETCD_ARCHIVE_S3_ENCRYPTION=', ARCHIVE]],
  [[`${CERTS} --client-cert-auth --listen-client-urls=https://0.0.0.0:1,http://127.0.0.1:2`]],
  [[`${CERTS} --client-cert-auth --listen-client-urls=https://0.0.0.0:1,http://0.0.0.0:1`]],
  [[`${CERTS} --client-cert-auth --listen-metrics-urls=https://0.0.0.0:2`]],
  [[`${CERTS} --trusted-ca-file=ca --client-cert-auth=false --peer-trusted-ca-file=ca`]],
  [['--peer-client-cert-auth']],
  [['--peer-cert-allowed-cn=member --listen-peer-urls=unix://a:1']],
  [[`${CERTS} ${OPEN} ETCD_TRUSTED_CA_FILE=`]],
  [[`${CERTS} ${OPEN},https://0.0.0.0:2 --trusted-ca-file=ca`]],
  [[`${CERTS} ${OPEN} --listen-metrics-urls=https://0.0.0.0:2 --trusted-ca-file=ca`]],
  [[`${OPEN_PEER} --initial-cluster=default=http://a:2,b=https://b:2 --peer-trusted-ca-file=ca`]],
  [[`${LONE} --peer-auto-tls --peer-client-cert-auth`]],
  [[`${PAIR} --peer-auto-tls`]],
  [[`${PAIR} ${PEER_CERTS} --peer-auto-tls --peer-client-cert-auth --peer-trusted-ca-file=ca`]],
  [
    [
      `${PAIR} --peer-auto-tls --peer-client-cert-file=c --peer-client-key-file=k --peer-trusted-ca-file=ca`,
    ],
  ],
  [['', `${CLIENT}  client-cert-auth: true\n  trusted-ca-file:`]],
  [['', 'archive-age-recipient:\naudit-policy-file:']],
  [['', `${ARCHIVE}archive-age-recipient:\narchive-age-recipients-file: /keys`]],
  [['--archive-url=file:///a ETCD_ARCHIVE_REQUIRE_ENCRYPTION=false']],
  [['', `${ARCHIVE}archive-require-encryption: true\narchive-age-recipient: ${RECIPIENT}`]],
])('accepts %j', (row) => {
  expect(refusalOf(row)).toBeUndefined();
});
