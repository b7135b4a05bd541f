// Keeps names that time out from delaying the lookups of others. The system's resolver blocks one
// of Node's few threads for as long as DNS is silent, and cannot be canceled. It therefore gets one
// name at a time, and a delayed lookup queries DNS directly, which needs no thread.
//
// Dialing the addresses of Pods would not replace this: the source of a takeover has only names,
// and the test of whether a new member could join has to use DNS.
import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';

/** The wait for the system's resolver before DNS is queried directly. Connecting may take 1.5 s. */
const SYSTEM_LOOKUP_PATIENCE_MS = 250;
/** The timeout of a DNS query. With one retry, a lookup fails after about three seconds. */
const DNS_QUERY_TIMEOUT_MS = 1000;
const DNS_QUERY_TRIES = 2;

type Addresses = readonly [LookupAddress, ...LookupAddress[]];
type Lookup = (host: string, options: LookupOptions) => Promise<readonly LookupAddress[]>;

/** The answers of a working DNS server for a name that it does not have. */
const NO_SUCH_NAME: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);

let isInstalled = false;

/** Replaces dns.lookup for the whole process, because grpc-js takes no lookup function. */
export function isolateLookups(): void {
  if (isInstalled) return;
  isInstalled = true;
  const { lookup } = dns;
  const { lookup: lookupPromise } = dns.promises;
  const find = isolated((host, options) => lookupPromise(host, { ...options, all: true }), askDns);
  const isPlain = (host: string, options: unknown): options is LookupOptions =>
    host !== '' && isIP(host) === 0 && typeof options === 'object' && options !== null;
  Object.assign(dns, {
    lookup: (host: string, options: unknown, done: (...result: unknown[]) => void): void => {
      if (!isPlain(host, options)) Reflect.apply(lookup, dns, [host, options, done]);
      else {
        find(host, options).then(
          (all) => (options.all ? done(null, all) : done(null, all[0].address, all[0].family)),
          done,
        );
      }
    },
  });
  Object.assign(dns.promises, {
    lookup: async (host: string, options: unknown): Promise<unknown> => {
      if (!isPlain(host, options)) return await Reflect.apply(lookupPromise, dns, [host, options]);
      const all = await find(host, options);
      return options.all ? all : all[0];
    },
  });
}

function isolated(
  system: Lookup,
  direct: Lookup,
): (host: string, options: LookupOptions) => Promise<Addresses> {
  const running = new Map<string, Promise<readonly LookupAddress[]>>();
  let systemIsFree: Promise<unknown> = Promise.resolve();
  const start: Lookup = (host, options) =>
    new Promise((resolve, reject) => {
      let [isDirect, isSystemAsked] = [false, false];
      const timer = setTimeout(() => {
        isDirect = true;
        // The system may know more sources and wait longer, so only its own failure counts.
        direct(host, options).then(resolve, (error: unknown) => isSystemAsked || reject(error));
      }, SYSTEM_LOOKUP_PATIENCE_MS);
      const ask = async (): Promise<void> => {
        if (isDirect) return;
        isSystemAsked = true;
        await system(host, options).then(resolve, reject);
        clearTimeout(timer);
      };
      systemIsFree = systemIsFree.then(ask);
    });
  return async (host, options) => {
    const key = `${host} ${options.family ?? 0}`;
    const shared = running.get(key) ?? start(host, options).finally(() => running.delete(key));
    running.set(key, shared);
    const [first, ...others] = await shared;
    if (first === undefined) throw lookupError('ENOTFOUND', host);
    return [first, ...others];
  };
}

/** Resolves a name with the hosts file and the search list, which Node's Resolver ignores. */
async function askDns(host: string, { family }: LookupOptions): Promise<readonly LookupAddress[]> {
  const families = [4, 6].filter((each) => !family || `${family}`.endsWith(`${each}`));
  const listed = linesOf('/etc/hosts').flatMap(([address = '', ...names]) =>
    names.includes(host) && families.includes(isIP(address)) ? address : [],
  );
  const described = (address: string): LookupAddress => ({ address, family: isIP(address) });
  if (listed.length > 0) return listed.map(described);
  const resolver = new dns.promises.Resolver({
    timeout: DNS_QUERY_TIMEOUT_MS,
    tries: DNS_QUERY_TRIES,
  });
  // As in glibc, the search goes on after SERVFAIL. After another failure, only the plain name is
  // still tried.
  const failures: unknown[] = [];
  for (const name of namesToTry(host)) {
    if (name !== host && failures.some((code) => code !== 'ESERVFAIL')) continue;
    const answers = await Promise.allSettled(
      families.map((each) => (each === 4 ? resolver.resolve4(name) : resolver.resolve6(name))),
    );
    const found = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
    if (found.length > 0) return found.map(described);
    const codes = answers.flatMap((each) => (each.status === 'rejected' ? each.reason.code : []));
    failures.push(...codes.filter((code) => !NO_SUCH_NAME.has(code)));
  }
  throw lookupError(failures.length > 0 ? 'EAI_AGAIN' : 'ENOTFOUND', host);
}

function namesToTry(host: string): readonly string[] {
  if (host.endsWith('.')) return [host];
  const lines = linesOf('/etc/resolv.conf');
  const [, ...domains] = lines.findLast(([word]) => word === 'search' || word === 'domain') ?? [];
  const ndots = lines.flat().findLast((word) => word.startsWith('ndots:')) ?? 'ndots:1';
  const searched = domains.map((domain) => `${host}.${domain}`);
  const isQualified = host.split('.').length > Number(ndots.slice('ndots:'.length));
  return isQualified ? [host, ...searched] : [...searched, host];
}

/** The words of each line; none if the file cannot be read. */
function linesOf(path: string): readonly (readonly string[])[] {
  try {
    const lines = readFileSync(path, 'utf8').split('\n');
    return lines.map((line) => line.replace(/[#;].*/, '').match(/\S+/g) ?? []);
  } catch {
    return [];
  }
}

function lookupError(code: string, hostname: string): Error {
  const error = new Error(`getaddrinfo ${code} ${hostname}`);
  return Object.assign(error, { code, hostname, syscall: 'getaddrinfo' });
}
