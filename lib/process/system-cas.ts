// Makes outgoing TLS connections trust the system's CAs, which Node ignores. They are found as in
// Go's crypto/x509/root_unix.go. Node's own CAs and NODE_EXTRA_CA_CERTS stay trusted.
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import tls, { type SecureContext, type SecureContextOptions } from 'node:tls';
import { TLS_CONTEXTS_MAX } from './limits.ts';
import { splitBundle } from './pem-bundle.ts';
import { decodeText, readTextFile } from './text-file.ts';

const FILES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const DIRECTORIES = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

type Pems = readonly string[];

let authorities: readonly string[] | undefined;
const contexts: Map<string, SecureContext> = new Map();

/** One certificate in PEM for each. As in Go, they are read once. */
export function defaultAuthorities(): readonly string[] {
  if (authorities !== undefined) return authorities;
  const { bundles, directories } = places();
  const single = directories.flatMap(filesIn);
  authorities = combined(bundles.map(certificatesIn), single.map(certificatesIn));
  return authorities;
}

/** Reads them off the event loop, so that the functions here no longer touch the disk. */
export async function preloadAuthorities(): Promise<void> {
  if (authorities !== undefined) return;
  const { bundles, directories } = places();
  const single: string[] = [];
  for (const directory of directories) {
    const names = await readdir(directory).catch(() => []);
    single.push(...names.map((name) => join(directory, name)));
  }
  const [ofBundles, ofSingle] = [
    await certificatesInEach(bundles),
    await certificatesInEach(single),
  ];
  authorities ??= combined(ofBundles, ofSingle);
}

function places(): { readonly bundles: readonly string[]; readonly directories: string[] } {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: directories } = process.env;
  return {
    bundles: file ? [file] : FILES,
    directories: directories ? directories.split(delimiter) : DIRECTORIES,
  };
}

/** Of the bundles, only the first that has certificates counts. */
function combined(bundles: readonly Pems[], single: readonly Pems[]): Pems {
  const bundle = bundles.find(({ length }) => length > 0) ?? [];
  const all = [...tls.getCACertificates('default'), ...bundle, ...single.flat()];
  // Most appear four times, with lines of different lengths.
  return [...new Map(all.map((pem) => [pem.replace(/\s/g, ''), pem])).values()];
}

/** Cached, because parsing the CAs takes tens of milliseconds. `options.ca` adds to them. */
export function systemContext(options: SecureContextOptions): SecureContext {
  const { ca = [], cert, key, pfx, ciphers, minVersion, maxVersion } = options;
  const settings = JSON.stringify([ca, cert, key, pfx, ciphers, minVersion, maxVersion]);
  const id = createHash('sha256').update(settings).digest('hex');
  const known = contexts.get(id);
  if (known !== undefined) return known;
  const context = tls.createSecureContext({
    ...options,
    // One by one, because OpenSSL stops reading a bundle at a damaged certificate.
    ca: [...defaultAuthorities(), ...[ca].flat().flatMap((pem) => splitBundle(String(pem)))],
    allowPartialTrustChain: true,
  });
  if (contexts.size >= TLS_CONTEXTS_MAX) contexts.clear();
  contexts.set(id, context);
  return context;
}

function certificatesIn(path: string): readonly string[] {
  try {
    return splitBundle(readTextFile(path));
  } catch {
    // Each system has only some of these files.
    return [];
  }
}

/** One at a time, which leaves the thread pool to others. */
async function certificatesInEach(paths: readonly string[]): Promise<readonly Pems[]> {
  const found: Pems[] = [];
  for (const path of paths) {
    found.push(splitBundle(await readFile(path).then(decodeText, () => '')));
  }
  return found;
}

function filesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory).map((name) => join(directory, name));
  } catch {
    return [];
  }
}
