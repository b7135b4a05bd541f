// The model of Secrets as the files of members: kubelet brings what has changed one round or
// more later, to each Pod at another time. Members read them at once, or, as etcd's own image does
// with authorities, at their start alone. Beside them is a program that calls members, with files
// of its own.

import { Prng } from '../../lib/base/prng.ts';
import type {
  ConnectedClient,
  LoadedCertificate,
  LoadedCertificates,
} from '../../operator/model/loaded.ts';
import { Violation } from './etcd-model.ts';
import type { Secret } from './secrets.ts';
import type { World } from './world.ts';

type Files = ReadonlyMap<string, Secret>;

/** Rounds after which everybody has the files there are: sooner than kubelets promise it. */
const LATE_ROUNDS_MAX = 5;

interface Held {
  /** Another one for each Pod. */
  readonly podUid: string;
  readonly files: Files;
  /** Whom it trusts. */
  readonly authorities: Files;
  /** Rounds since they were looked at. */
  readonly age: number;
}

const SERVER = 'main-server-tls';
const CLIENT = 'main-client-tls';
const PEER = 'main-peer-tls';
const PEER_CLIENT = 'main-peer-client-tls';

export class MemberFiles {
  /** Programs that stay connected. */
  clients: readonly ConnectedClient[] = [];
  /** When the CAs expire, as members report it. */
  authoritiesEndMs: number | undefined = undefined;
  /** Members that tell what they have loaded; the others are etcd's own. */
  isTold: boolean;
  readonly #prng: Prng;
  /** By member name. */
  readonly #held: Map<string, Held>;
  #caller: Held;

  constructor() {
    this.isTold = true;
    this.#prng = new Prng(1);
    this.#held = new Map();
    this.#caller = { podUid: '', files: new Map(), authorities: new Map(), age: 0 };
  }

  deliver({ api, etcd }: World): void {
    const now: Files = new Map(api.secrets);
    for (const name of [...this.#held.keys()])
      if (!etcd.processes.has(name)) this.#held.delete(name);
    for (const name of etcd.processes.keys()) {
      const podUid = api.pods.get(name)?.metadata.uid ?? '';
      const before = this.#held.get(name);
      if (before?.podUid !== podUid) {
        this.#held.set(name, { podUid, files: now, authorities: now, age: 0 });
      } else {
        const next = this.#refresh(before, now);
        const { authorities } = this.isTold ? next : before;
        this.#held.set(name, { ...next, authorities });
      }
    }
    this.#caller = this.#refresh(this.#caller, now);
  }

  #refresh(before: Held, now: Files): Held {
    const isLate = before.age + 1 < LATE_ROUNDS_MAX && this.#prng.chance(0.5);
    if (isLate) return { ...before, age: before.age + 1 };
    return { ...before, files: now, authorities: now, age: 0 };
  }

  loaded(name: string): LoadedCertificates | undefined {
    const held = this.#held.get(name);
    if (held === undefined) return undefined;
    if (!this.isTold)
      return { isTold: false, certificates: [], handshakes: [], clients: [], lastCalls: [] };
    const certificates: LoadedCertificate[] = [
      ...shown(held.files.get(SERVER), 'client'),
      ...shown(held.files.get(PEER), 'peer'),
      {
        surface: 'peer',
        use: 'client',
        fingerprint: held.files.get(PEER_CLIENT)?.fingerprint ?? '',
      },
    ];
    const lastCalls = [{ surface: 'client', isSecure: false, atMs: 0 }] as const;
    const { clients } = this;
    const atMs = Number.MAX_SAFE_INTEGER;
    const handshakes = clients.map(({ issuer }) => ({ surface: 'client', issuer, atMs }) as const);
    const dated = certificates.map((each) => ({ ...each, notAfterMs: this.authoritiesEndMs }));
    return { isTold: true, certificates: dated, handshakes, clients, lastCalls };
  }

  /** Whoever calls can be called back: everybody trusts what everybody shows. */
  check(): void {
    const members = [...this.#held];
    for (const [name, member] of members) {
      shake(`a program and ${name}`, [this.#caller, CLIENT, CLIENT], [member, SERVER, SERVER]);
      for (const [other, called] of members) {
        shake(`${other} and ${name}`, [member, PEER_CLIENT, PEER], [called, PEER, PEER]);
      }
    }
  }
}

function shown(secret: Secret | undefined, surface: 'client' | 'peer'): LoadedCertificate[] {
  const { fingerprint = '', trusted = [] } = secret ?? {};
  return [
    { surface, use: 'server', fingerprint },
    ...trusted.map((print) => ({ surface, use: 'authority' as const, fingerprint: print })),
  ];
}

/** Who, the Secret of what it shows, and the one of whom it trusts. */
type End = readonly [who: Pick<Held, 'files' | 'authorities'>, shows: string, trusts: string];

function shake(what: string, one: End, other: End): void {
  for (const [[shower, shows], [judge, , trusts]] of [
    [one, other],
    [other, one],
  ] as const) {
    const signer = shower.files.get(shows)?.signer;
    const trusted = judge.authorities.get(trusts)?.trusted;
    if (signer === undefined || trusted === undefined || trusted.includes(signer)) continue;
    throw new Violation(
      `${what}: ${shows} is signed by ${signer}, trusted are ${trusted.join(' ')}`,
    );
  }
}
