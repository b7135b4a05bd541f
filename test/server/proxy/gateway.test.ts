// Goal: `etcd gateway start` passes clients on to the members that answer, in etcd's words, and
// refuses what etcd refuses. Method: the command itself between a client and servers of the test. A
// failure means that applications lose the cluster together with one member.
import { connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { DnsServer } from '../../support/dns-server.ts';
import { type CommandOptions, EtcdCommand } from '../../support/etcd-command.ts';
import { freePort } from '../../support/free-ports.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const READY = 'ready to proxy client requests';
const running: EtcdCommand[] = [];
const servers: Server[] = [];

afterEach(async () => {
  await Promise.all(running.splice(0).map((gateway) => gateway.stop()));
  for (const server of servers.splice(0)) server.close();
});

function gateway(args: readonly string[], options?: CommandOptions): EtcdCommand {
  const command = new EtcdCommand(['gateway', ...args], options);
  running.push(command);
  return command;
}

/** Answers what it hears once the client has finished. */
async function listenAs(name: string, port: number = 0): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    let heard = 0;
    socket.on('data', (part) => {
      heard += part.length;
    });
    socket.on('end', () => socket.end(`${name} heard ${heard}`));
  });
  servers.push(server);
  await new Promise<void>((done) => server.listen(port, '127.0.0.1', done));
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

/** What comes back for `message` after the client has finished sending. */
async function ask(port: number, message: string = 'x'): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
  socket.end(message);
  return await text(socket);
}

describe('the gateway', () => {
  it('takes clients to a member, with flags before and after "start"', async () => {
    const member = await ServerProcess.start();
    try {
      const port = await freePort();
      const listen = `127.0.0.1:${port}`;
      const args = [`--endpoints=http://${member.endpoint}`, 'start', '--listen-addr', listen];
      await gateway(args).whenShown(READY);
      await using client = new EtcdClient({ endpoints: [listen], ...PATIENT });
      await client.kv.put('foo', 'bar');
      expect((await client.kv.get('foo')).kvs).toHaveLength(1);
    } finally {
      await member.remove();
    }
  });

  it('passes over endpoints that do not answer, and tries them again', async () => {
    const [port, deadPort] = [await freePort(), await freePort()];
    const alive = await listenAs('alive');
    const command = gateway([
      ...['start', '--retry-delay=100ms', `--listen-addr=127.0.0.1:${port}`],
      ...['--endpoints', `127.0.0.1:${deadPort}`, '--endpoints', `127.0.0.1:${alive}`],
    ]);
    await command.whenShown(READY);
    const long = 'y'.repeat(3_000_000);
    expect(await ask(port, long)).toBe('alive heard 3000000');
    expect(command.output).toContain('"msg":"deactivated endpoint"');
    await listenAs('back', deadPort);
    await command.whenShown('"msg":"activated"');
    expect([await ask(port), await ask(port)].sort()).toEqual(['alive heard 1', 'back heard 1']);
  });

  it('closes connections while no endpoint answers', async () => {
    const [port, dead] = [await freePort(), await freePort()];
    const args = ['start', `--listen-addr=127.0.0.1:${port}`, `--endpoints=127.0.0.1:${dead}`];
    await gateway(args).whenShown(READY);
    const outcome = await ask(port).catch(({ code }) => code);
    expect(['', 'ECONNRESET']).toContain(outcome);
  });

  it('finds the members of a domain, those without TLS only when told to', async () => {
    const dns = await DnsServer.start();
    try {
      const [port, alive] = [await freePort(), await listenAs('found')];
      dns.services.set('_etcd-client._tcp.example.test', [{ port: alive }]);
      const args = ['start', '--discovery-srv=example.test', `--listen-addr=127.0.0.1:${port}`];
      const options = { nodeArgs: dns.nodeArgs };
      const insecure = gateway([...args, '--insecure-discovery'], options);
      await insecure.whenShown(READY);
      expect(await ask(port)).toBe('found heard 1');
      await insecure.stop();
      const secure = gateway(args, options);
      await secure.whenShown(READY);
      expect(secure.output).toContain(`\\"http://localhost:${alive}\\" is insecure`);
      expect(secure.output).toContain('"endpoints":["127.0.0.1:2379"]');
    } finally {
      await dns.close();
    }
  });
});

describe('a gateway that cannot start', () => {
  it.each([
    [['--endpoints=a'], 'error parsing endpoint "a"'],
    [['--listen-addr=foo'], 'failed to validate listen address: foo'],
    [['--listen-addr=nowhere.invalid:1'], 'failed to resolve listen host: nowhere.invalid'],
    [['--endpoints=nowhere.invalid:1'], 'failed to resolve endpoint host: nowhere.invalid'],
    [['--endpoints='], 'no endpoints found'],
    [
      ['--endpoints=localhost:23790'],
      'SRV or endpoint (localhost:23790->127.0.0.1:23790) should not resolve to the gateway listen addr (127.0.0.1:23790)',
    ],
    [['--foo'], 'Error: flag provided but not defined: -foo\nUsage:\n  etcd gateway start [flags]'],
  ])('says why: %j', async (args, message) => {
    const { status, output } = await gateway(['start', ...args]).ended;
    expect(output).toContain(message);
    expect(status).toBe(1);
  });

  it('fails for a mistyped "start"', async () => {
    const { status, output } = await gateway(['strat']).ended;
    expect(status).toBe(1);
    expect(output).toContain('unknown command "strat" for "etcd gateway"\nDid you mean "start"?');
  });

  it('shows its flags without "start"', async () => {
    const { status, output } = await gateway([]).ended;
    expect(status).toBe(0);
    expect(output).toContain("--retry-delay '1m0s'");
  });
});
