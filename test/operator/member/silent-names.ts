// Looks up names beside forty that DNS never answers, and prints the results. The system's resolver
// would wait for longer than the test does. Runs in new network and mount namespaces.
import { execFileSync } from 'node:child_process';
import dns from 'node:dns';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { printLine } from '../../../lib/process/output.ts';
import { isolateLookups } from '../../../operator/member/name-lookups.ts';
import { DnsServer } from '../../support/dns-server.ts';

const FILES = {
  'resolv.conf':
    'nameserver 127.0.0.1\nsearch ops.svc.test svc.test test\noptions ndots:5 timeout:10 attempts:1\n',
  hosts: '10.0.0.2 other listed # a comment\n',
};

execFileSync('sh', ['-ec', 'ip link set lo up; mount -t tmpfs none /mnt']);
for (const [name, text] of Object.entries(FILES)) {
  writeFileSync(`/mnt/${name}`, text);
  execFileSync('mount', ['--bind', `/mnt/${name}`, `/etc/${name}`]);
}
const server = await DnsServer.start('127.0.0.1', 53);
server.addresses.set('m1.db.svc.test', '10.0.0.1').set('here.test', '127.0.0.1');
server.isSilent = (name) => name.includes('silent');
// The search goes on past a domain whose upstream server is broken.
server.isFailing = (name) => name === 'm1.db.svc.ops.svc.test';

isolateLookups();
const find = (host: string) => dns.promises.lookup(host, { all: true }).catch(({ code }) => code);
const silent = Promise.all(Array.from({ length: 40 }, (_, i) => find(`m${i}.silent.svc`)));
const [searched, listed, missing] = await Promise.all(['m1.db.svc', 'listed', 'no.svc'].map(find));
const [{ code: connected }] = await once(connect({ host: 'here', port: 1 }), 'error');
printLine(
  JSON.stringify({ silent: [...new Set(await silent)], searched, listed, missing, connected }),
);
await server.close();
