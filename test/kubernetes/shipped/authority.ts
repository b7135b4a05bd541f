// A private CA, as a user would bring one: for the S3 server, for members and for their clients.
import { issueCertificate, type KeyPair } from '../../../operator/certificates/issue.ts';

const DAY_MS = 86_400_000;
const COMMON = { metadata: { name: 'private' }, lifetimeMs: 90 * DAY_MS };

/** The files of a Secret of type kubernetes.io/tls, with the CA. */
export type TlsFiles = Readonly<Record<'tls.crt' | 'tls.key' | 'ca.crt', string>>;

export class Authority {
  readonly #pair: KeyPair;

  private constructor(pair: KeyPair) {
    this.#pair = pair;
  }

  static async create(commonName: string): Promise<Authority> {
    const template = { ...COMMON, commonName, names: [], uses: ['sign'] } as const;
    return new Authority(await issueCertificate(template, undefined, Date.now()));
  }

  get pair(): KeyPair {
    return this.#pair;
  }

  async issue(commonName: string, names: readonly string[] = []): Promise<TlsFiles> {
    const template = { ...COMMON, commonName, names, uses: ['serverAuth', 'clientAuth'] } as const;
    const { certificate, key } = await issueCertificate(template, this.#pair, Date.now());
    return { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': this.#pair.certificate };
  }
}
