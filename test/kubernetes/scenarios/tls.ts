// The scenarios of encrypted clusters (S14, S22): born with TLS, with certificates of the
// operator's making or of the user's, which are lost, renewed, wrong, expired and missing.

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:tls';
import type { TlsOptions } from '../../../client/tls.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { issueCertificate } from '../../../operator/certificates/issue.ts';
import { type Json, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { seconds, until } from '../../support/until.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const HOUR_MS = 3_600_000;
/** Long enough for the operator to see a certificate while it is valid. */
const SHORT_LIFE_MS = 30_000;

const encrypted: Scenario = {
  id: 'S22a',
  title: 'a cluster is born with TLS; certificates that are lost come back without a restart',
  isAlone: true,
  needs: ['operator'],
  play: async (stage) => {
    await stage.startOperator();
    await stage.create({ replicas: 3, tls: { client: { auto: true }, peer: { auto: true } } });
    const tls = await callWith(stage, 'main-client-tls');
    await stage.ready(3, 150_000);
    stage.writer.start();
    await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
    await stage.says('Secured', { status: 'True', reason: 'CertificatesValid' });
    const name = stage.follower();
    const url = stage.world.clientUrl(stage.member(name)) ?? '';
    const lives = stage.voters().map((each) => stage.life(each));
    const before = await shownBy(url, tls);
    const sinceMs = performance.now();
    for (const secret of ['main-server-tls', 'main-peer-tls']) {
      await stage.world.kube.delete(`${stage.core}/secrets/${secret}`);
    }
    await until(
      'another certificate is shown',
      async () => ((await shownBy(url, tls)) !== before ? true : undefined),
      180_000,
    );
    const took = ((performance.now() - sinceMs) / 1000).toFixed(1);
    await stage.ready(3);
    if (stage.voters().some((each, index) => stage.life(each) !== lives[index])) {
      throw new Error('a member was restarted');
    }
    await stage.losePod(name);
    return `lost certificates were replaced in ${took} s`;
  },
};

const brought: Scenario = {
  id: 'S22b',
  title: 'a Secret that is named and not there is waited for, and nothing starts before',
  needs: ['operator'],
  play: async (stage) => {
    await stage.startOperator();
    await stage.create({ replicas: 1, tls: { client: { secretRef: { name: 'mine' } } } });
    await stage.says('Secured', { status: 'False', reason: 'SecretMissing' });
    if (stage.observer.now.members.length > 0) throw new Error('a member was made');
    const issue = await userAuthority();
    await createSecret(stage, await issue(memberNames(stage)));
    await callWith(stage, 'mine');
    const took = await stage.ready(1, 120_000);
    stage.writer.start();
    await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
    return `Ready ${took.toFixed(1)} s after the Secret was there`;
  },
};

const renewed: Scenario = {
  id: 'S14',
  title: 'a certificate for other names never reaches members; one that has expired is replaced',
  needs: ['operator', 'own-operators'],
  play: async (stage) => {
    let operator = await stage.startOperator();
    const issue = await userAuthority();
    const bring = async (names: readonly string[], lifetimeMs?: number): Promise<void> => {
      const data = await issue(names, lifetimeMs);
      await stage.world.kube.patch(`${stage.core}/secrets/mine`, { data });
      // A new operator reads the Secret at once, and has no connection from before.
      await stage.told();
      await operator.kill();
      operator = await stage.startOperator();
    };
    await createSecret(stage, await issue(memberNames(stage)));
    await stage.create({ replicas: 3, tls: { client: { secretRef: { name: 'mine' } } } });
    const tls = await callWith(stage, 'mine');
    await stage.ready(3, 150_000);
    stage.writer.start();
    const voters = stage.voters();
    const lives = voters.map((name) => stage.life(name));
    const urls = voters.map((name) => stage.world.clientUrl(stage.member(name)) ?? '');
    await bring(['elsewhere.example']);
    await stage.says('Secured', { status: 'False', reason: 'SecretInvalid' }, 120_000);
    if ((await materialIn(stage, 'main-server-tls')).cert !== tls.cert) {
      throw new Error('members were given a certificate that is not for them');
    }
    // Nobody can connect to them for a while.
    stage.take(...voters);
    stage.excuse(true);
    await bring(memberNames(stage), SHORT_LIFE_MS);
    const hasExpired = (): boolean =>
      stage.condition('Secured')?.message.includes('expired') === true;
    await stage.within(120_000, 'the expiry is reported', hasExpired);
    const shown = await shownBy(urls[0] ?? '', tls).then(() => 'still valid', messageOf);
    const sinceMs = performance.now();
    await bring(memberNames(stage));
    const { fingerprint256 } = new X509Certificate((await materialIn(stage, 'mine')).cert ?? '');
    for (const url of urls) {
      await until(
        'the new one is shown',
        async () => (await shownBy(url, tls)) === fingerprint256,
        180_000,
      );
    }
    await stage.says('Secured', { status: 'True', reason: 'CertificatesValid' });
    await stage.ready(3);
    stage.giveBack(...voters);
    stage.excuse(false);
    if (voters.some((name, index) => stage.life(name) !== lives[index])) {
      throw new Error('a member was restarted');
    }
    return `clients were told: ${shown}; renewed in ${seconds(performance.now() - sinceMs)}`;
  },
};

function memberNames({ namespace }: Stage): readonly string[] {
  return [`*.main-peers.${namespace}.svc`, 'localhost'];
}

async function createSecret(stage: Stage, data: Json): Promise<void> {
  await stage.world.kube.create(`${stage.core}/secrets`, {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { name: 'mine' },
    data,
  });
}

/** Members are called with the certificate in this Secret, as soon as it is there. */
export async function callWith(stage: Stage, secret: string): Promise<TlsOptions> {
  const tls = await materialIn(stage, secret);
  stage.observer.probes.encrypt(tls);
  return tls;
}

/** What a program finds in its files, once there is such a Secret. */
export async function materialIn(stage: Stage, secret: string): Promise<TlsOptions> {
  const path = `${stage.core}/secrets/${secret}`;
  const data = await until(`there is a Secret ${secret}`, async () =>
    recordAt(await stage.world.kube.get(path), 'data'),
  );
  const text = (name: string): string => Buffer.from(textAt(data, name) ?? '', 'base64').toString();
  return {
    ca: text('ca.crt'),
    cert: text('tls.crt'),
    key: text('tls.key'),
    // Members are called by their addresses here, which no certificate has.
    serverName: 'localhost',
  };
}

/** The fingerprint of the certificate that a new connection is shown. */
async function shownBy(url: string, { ca, cert, key, serverName }: TlsOptions): Promise<string> {
  const { hostname, port } = new URL(url);
  const files = [ca, cert, key].map((file) => Buffer.from(file ?? ''));
  const socket = connect({
    host: hostname,
    port: Number(port),
    ca: files[0],
    cert: files[1],
    key: files[2],
    ...(serverName === undefined ? {} : { servername: serverName }),
  });
  try {
    await once(socket, 'secureConnect');
    return socket.getPeerCertificate().fingerprint256;
  } finally {
    socket.destroy();
  }
}

/** What a user would bring: an authority that makes the data of Secrets, for all members. */
async function userAuthority(): Promise<
  (names: readonly string[], lifetimeMs?: number) => Promise<Json>
> {
  const metadata = { name: 'mine' };
  const authority = await issueCertificate(
    { metadata, commonName: 'my authority', names: [], uses: ['sign'], lifetimeMs: HOUR_MS },
    undefined,
    Date.now(),
  );
  return async (names, lifetimeMs = HOUR_MS) => {
    const { certificate, key } = await issueCertificate(
      { metadata, commonName: 'etcd', names, uses: ['serverAuth', 'clientAuth'], lifetimeMs },
      authority,
      Date.now(),
    );
    const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate };
    return Object.fromEntries(
      Object.entries(files).map(([name, text]) => [name, Buffer.from(text).toString('base64')]),
    );
  };
}

export const TLS_SCENARIOS: readonly Scenario[] = [encrypted, brought, renewed];
