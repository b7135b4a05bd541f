// Goal: what the operator issues is taken by TLS on both sides, and what a user brings is judged in
// words that help. Method: real handshakes of Node's, and Secrets with one thing wrong. A failure
// means members that do not talk to each other, or a bad Secret that starts a cluster.
import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { connect as connectTls, createServer } from 'node:tls';
import { beforeAll, describe, expect, it } from 'vitest';
import { inspect } from '../../../operator/certificates/inspect.ts';
import { issueCertificate, type KeyPair } from '../../../operator/certificates/issue.ts';
import type { CertificateTemplate } from '../../../operator/model/secrets.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.now();
const AUTHORITY: CertificateTemplate = {
  metadata: { name: 'ca' },
  commonName: 'ca',
  names: [],
  uses: ['sign'],
  lifetimeMs: 10 * DAY_MS,
};
const SERVER: CertificateTemplate = {
  metadata: { name: 'server' },
  commonName: 'server',
  names: ['*.main-peers.db.svc', '127.0.0.1', 'fd00::1'],
  uses: ['serverAuth', 'clientAuth'],
  lifetimeMs: 20 * DAY_MS,
};
const CLIENT: CertificateTemplate = {
  ...SERVER,
  commonName: 'root',
  names: [],
  uses: ['clientAuth'],
};

let authority: KeyPair;
let server: KeyPair;
let client: KeyPair;

beforeAll(async () => {
  authority = await issueCertificate(AUTHORITY, undefined, NOW_MS);
  server = await issueCertificate(SERVER, authority, NOW_MS);
  client = await issueCertificate(CLIENT, authority, NOW_MS);
});

describe('certificates that were issued', () => {
  it('let a client and a server trust each other, by any name of a member', async () => {
    const ca = authority.certificate;
    const listener = createServer({
      ca,
      cert: server.certificate,
      key: server.key,
      requestCert: true,
      rejectUnauthorized: true,
    });
    listener.listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    const accepted = once(listener, 'secureConnection');
    const socket = connectTls({
      socket: connect(port, '127.0.0.1'),
      servername: 'main-abcde.main-peers.db.svc',
      ca,
      cert: client.certificate,
      key: client.key,
    });
    await once(socket, 'secureConnect');
    const [seen] = await accepted;
    expect(seen.getPeerCertificate().subject.CN).toBe('root');
    socket.destroy();
    listener.close();
  });

  it('report their names, issuer and expiry, and expire no later than the CA', () => {
    const { certificate, problem } = inspect({
      certificate: server.certificate,
      key: server.key,
      authorities: authority.certificate,
    });
    expect(problem).toBeUndefined();
    expect(certificate?.names).toEqual(['*.main-peers.db.svc', '127.0.0.1', 'FD00:0:0:0:0:0:0:1']);
    expect(certificate?.notBeforeMs).toBeLessThan(NOW_MS);
    const own = inspect({
      certificate: authority.certificate,
      key: authority.key,
      authorities: authority.certificate,
    });
    expect(certificate?.signer).toBe(own.certificate?.fingerprint);
    expect(certificate?.notAfterMs).toBe(own.certificate?.notAfterMs);
  });
});

describe('a Secret of a user', () => {
  it.each([
    ['it has no tls.crt', () => ({ certificate: undefined })],
    ['it has no tls.key', () => ({ key: undefined })],
    ['it has no ca.crt', () => ({ authorities: undefined })],
    ['tls.crt has no certificate that can be read', () => ({ certificate: 'x' })],
    ['ca.crt has no certificate that can be read', () => ({ authorities: 'x' })],
    ['tls.key is not the key of tls.crt', () => ({ key: client.key })],
    ['tls.key is not the key of tls.crt', () => ({ key: 'x' })],
    ['tls.crt is not signed by ca.crt', () => ({ authorities: client.certificate })],
  ])('is refused: %s', (problem, change) => {
    const good = {
      certificate: server.certificate,
      key: server.key,
      authorities: authority.certificate,
    };
    expect(inspect({ ...good, ...change() })).toMatchObject({ problem });
  });

  it('may have a chain', async () => {
    const between = await issueCertificate({ ...AUTHORITY, commonName: 'b' }, authority, NOW_MS);
    const leaf = await issueCertificate(SERVER, between, NOW_MS);
    const chain = leaf.certificate + between.certificate;
    const material = { key: leaf.key, authorities: authority.certificate };
    expect(inspect({ ...material, certificate: chain }).problem).toBeUndefined();
    expect(inspect({ ...material, certificate: leaf.certificate }).problem).toMatch('not signed');
  });
});
