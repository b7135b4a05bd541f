// Passwords stay out of the log, /debug/vars and the plugin's report, and clients' text stays text.

import { expect, it, onTestFinished } from 'vitest';
import { redactLine, withoutValues } from '../../../operator/kubectl/report.ts';
import { readKeySet } from '../../../server/identity/jwt-key-set.ts';
import { EntryTimes } from '../../../server/node/entry-times.ts';
import { RequestTraces } from '../../../server/rpc/request-traces.ts';
import { ServerProcess } from '../../support/server-process.ts';

it('keeps secrets and raw client text out of what a member and the report show', async () => {
  const member = await ServerProcess.prepare([
    '--discovery-password',
    'FLAGSECRET',
    '--warning-apply-duration=1ns',
    '--host-whitelist=127.0.0.1',
  ]);
  onTestFinished(() => member.remove());
  await member.restart({
    ETCD_DISCOVERY_USER: 'name:ENVSECRET',
    ETCD_OTHER_PASSWORD: 'ENVSECRET',
    ETCD_OTHER: 'ENVSECRET',
  });
  const post = (path, body) =>
    fetch(`http://${member.endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  await post('kv/put', { key: btoa('PRIVATE') });
  await post('auth/user/add', { name: 'root', password: 'USERSECRET' });
  await post('auth/user/grant', { user: 'root', role: 'root' });
  await post('auth/enable', {});
  await post('auth/authenticate', { name: `\u009b\u202e${'x'.repeat(1e6)}` });
  await expect.poll(() => member.output).toContain('\\u009b\\u202exxx');
  const vars = await (await fetch(`http://${member.endpoint}/debug/vars`)).text();
  expect(vars).toContain('"--discovery-password","[hidden]"');
  expect(member.output).not.toContain('SECRET');
  expect(member.output.length).toBeLessThan(50_000);
  expect(member.output).toContain('PRIVATE');
  const report = member.output.split('\n').map(redactLine).join('\n');
  expect(report).toContain('apply request took too long');
  expect(report).not.toContain('PRIVATE');
});

it('leaves the key of a slow request out of the report, but not its phases', () => {
  const lines: string[] = [];
  const logger = { info: (msg, fields) => lines.push(JSON.stringify({ msg, ...fields })) };
  const traces = new RequestTraces(100, new EntryTimes(), { wallMs: () => 1000 }, logger);
  const subject = () => ({ operation: 'put', detail: { key: 'PRIVATE' } });
  traces.trace({ content: { times: { applyMs: 1 }, subject }, startedMs: 1, peer: {} }, 500);
  expect(JSON.parse(lines[0]).detail).toBe('{key:PRIVATE; }');
  expect(redactLine(lines[0])).not.toContain('PRIVATE');
  expect(redactLine(lines[0])).toContain('"longest":"apply"');
});

it('hides passwords in arguments and URLs of reported objects', () => {
  const args = [
    '--discovery-user=a:b',
    '-discovery-password=c',
    '--archive-url=s3://d:e@f/g',
    '--name=h',
  ];
  expect(withoutValues({ args })).toEqual({
    args: [
      '--discovery-user=a:[hidden]',
      '-discovery-password=[hidden]',
      '--archive-url=s3://d:[hidden]@f/g',
      '--name=h',
    ],
  });
});

it('takes no empty HMAC key from a key set', () => {
  const keys = [undefined, '', '=', 1234, 'c2VjcmV0'].map((k) => ({ kty: 'oct', k }));
  expect(readKeySet(JSON.stringify({ keys }), { name: 'HS256', family: 'hmac' })).toHaveLength(1);
});
