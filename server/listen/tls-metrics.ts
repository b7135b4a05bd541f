// Reports a listener's loaded certificates, their expiry, and the issuers of client certificates.
// CA rotation needs both: the old CA can be removed once every member has loaded the new one and no
// client presents a certificate from the old one.

import type { Socket } from 'node:net';
import type { DetailedPeerCertificate } from 'node:tls';
import type { Clock } from '../../lib/base/clock.ts';
import type { Counter, Gauge, Labels, MetricRegistry } from '../../lib/base/metrics.ts';
import { chainOf } from '../../lib/process/certificate-checks.ts';
import { fingerprintOf, readBundle } from '../../lib/process/pem-bundle.ts';

/** CAs listed in the metrics. A cluster has one or two; a public bundle has over a hundred. */
const AUTHORITIES_SHOWN_MAX = 16;
/** Connected clients that the metrics name for each CA. Others follow as these leave. */
const CLIENTS_SHOWN_MAX = 16;

const LOADED = {
  name: 'etcd_server_tls_certificate_expiration_timestamp_seconds',
  help: 'Certificates in use, each with its end.',
};
const HANDSHAKES = {
  name: 'etcd_server_tls_handshakes_total',
  help: 'Handshakes by the CA that signed the client certificate.',
};
const LAST = {
  name: 'etcd_server_tls_last_handshake_timestamp_seconds',
  help: 'The last handshake for each CA, Unix time; on a client port, now while a connection is open.',
};
const CONNECTED = {
  name: 'etcd_server_tls_connected_client_info',
  help: 'Connected clients of each CA by common name and address, while several CAs are trusted.',
};

/** The role of a loaded certificate. */
export type CertificateUse = 'authority' | 'server' | 'client';

/** Labels for issuers outside the listener's CA file. */
type OtherIssuer = 'none' | 'other';

interface Seen {
  readonly count: Counter;
  readonly last: Gauge;
  /** One entry for each open connection of a client. */
  readonly open: Set<Client>;
}

interface Client {
  readonly name: string;
  readonly address: string;
  /** After this it cannot connect again, whichever CAs are trusted, and so no longer counts. */
  readonly notAfterMs: number;
}

export class TlsMetrics {
  readonly #registry: MetricRegistry;
  readonly #endpoint: string;
  readonly #clock: Clock;
  /** By use: the text they were read from, and their fingerprints. */
  readonly #loaded: Map<CertificateUse, { readonly pem: string; readonly prints: string[] }>;
  /** By fingerprint of the authority. */
  readonly #seen: Map<string, Seen>;
  /** The series of CONNECTED. */
  readonly #shown: Labels[] = [];

  /** `endpoint` is "client" or "peer". */
  constructor(registry: MetricRegistry, endpoint: string, clock: Clock) {
    this.#registry = registry;
    this.#endpoint = endpoint;
    this.#clock = clock;
    this.#loaded = new Map();
    this.#seen = new Map();
    registry.markPrivate(CONNECTED.name);
    registry.beforePrint(() => this.#showOpen());
  }

  /** Replaces the certificates reported for this use. */
  load(use: CertificateUse, file: Uint8Array | undefined): void {
    const pem = file === undefined ? '' : Buffer.from(file).toString('latin1');
    const before = this.#loaded.get(use);
    if (before?.pem === pem) return;
    // In a chain, only the leaf is reported.
    const certificates = readBundle(pem, use === 'authority' ? AUTHORITIES_SHOWN_MAX : 1);
    const prints = certificates.map(fingerprintOf);
    for (const old of before?.prints ?? []) {
      if (prints.includes(old)) continue;
      this.#registry.remove(LOADED.name, this.#labels(use, old));
      if (use === 'authority') this.#forget(old);
    }
    for (const [index, certificate] of certificates.entries()) {
      const labels = this.#labels(use, prints[index] ?? '');
      const endMs = Date.parse(certificate.validTo);
      this.#registry.gauge(LOADED.name, LOADED.help, labels).set(endMs / 1000);
    }
    this.#loaded.set(use, { pem, prints });
  }

  /** A handshake has succeeded. */
  count(certificate: DetailedPeerCertificate | undefined, socket: Socket): void {
    const issuer = this.#issuerOf(certificate);
    const { count, last, open } = this.#seen.get(issuer) ?? this.#begin(issuer);
    count.inc();
    this.#touch(last);
    // A connected client may never have read its new files. Peers do, and then make a handshake.
    if (this.#endpoint !== 'client' || certificate === undefined || socket.destroyed) return;
    const name = String(certificate.subject?.CN ?? '');
    const client = {
      name,
      address: socket.remoteAddress ?? '',
      notAfterMs: Date.parse(certificate.valid_to),
    };
    open.add(client);
    socket.once('close', () => {
      if (open.delete(client)) this.#touch(last);
    });
  }

  #touch(last: Gauge): void {
    last.set(Math.floor(this.#clock.wallMs() / 1000));
  }

  #showOpen(): void {
    for (const labels of this.#shown.splice(0)) this.#registry.remove(CONNECTED.name, labels);
    const isRotating = (this.#loaded.get('authority')?.prints.length ?? 0) > 1;
    for (const [issuer, { last, open }] of this.#seen) {
      for (const client of open) if (client.notAfterMs <= this.#clock.wallMs()) open.delete(client);
      if (open.size > 0) this.#touch(last);
      if (!isRotating) continue;
      const clients = new Map([...open].map((each) => [`${each.address} ${each.name}`, each]));
      for (const { name, address } of [...clients.values()].slice(0, CLIENTS_SHOWN_MAX)) {
        const labels = { endpoint: this.#endpoint, issuer, name, address };
        this.#registry.gauge(CONNECTED.name, CONNECTED.help, labels).set(1);
        this.#shown.push(labels);
      }
    }
  }

  #begin(issuer: string): Seen {
    const labels = { endpoint: this.#endpoint, issuer };
    const seen: Seen = {
      count: this.#registry.counter(HANDSHAKES.name, HANDSHAKES.help, labels),
      last: this.#registry.gauge(LAST.name, LAST.help, labels),
      open: new Set(),
    };
    this.#seen.set(issuer, seen);
    return seen;
  }

  #forget(issuer: string): void {
    const labels = { endpoint: this.#endpoint, issuer };
    this.#registry.remove(HANDSHAKES.name, labels);
    this.#registry.remove(LAST.name, labels);
    this.#seen.delete(issuer);
  }

  /** The first authority of the listener's file that the chain of the certificate leads to. */
  #issuerOf(leaf: DetailedPeerCertificate | undefined): string | OtherIssuer {
    if (leaf === undefined) return 'none';
    const known = this.#loaded.get('authority')?.prints ?? [];
    const prints = chainOf(leaf).map(fingerprintOf);
    return prints.find((print) => known.includes(print)) ?? 'other';
  }

  #labels(use: CertificateUse, fingerprint: string): Readonly<Record<string, string>> {
    return { endpoint: this.#endpoint, use, fingerprint };
  }
}
