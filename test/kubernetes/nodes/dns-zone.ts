// Which names Kubernetes' objects have: those of Services, and of Pods behind headless ones.
// Pure.
import dns from 'dns-packet';
import { type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { CLUSTER_DOMAIN } from './plan.ts';

const NXDOMAIN = 3;
/** A new Pod has another address, so the old one must not be cached for long. */
const TTL_SECONDS = 2;

/** Objects by "namespace/name". */
export interface ZoneObjects {
  readonly services: ReadonlyMap<string, Json>;
  readonly endpoints: ReadonlyMap<string, Json>;
}

/** Addresses of a name of the cluster; undefined for a name that there is not. */
export function addressesOf(name: string, objects: ZoneObjects): readonly string[] | undefined {
  const suffix = `.svc.${CLUSTER_DOMAIN}`;
  if (!name.endsWith(suffix)) return undefined;
  const [namespace, service, host, ...rest] = name.slice(0, -suffix.length).split('.').reverse();
  if (namespace === undefined || service === undefined || rest.length > 0) return undefined;
  const key = `${namespace}/${service}`;
  const found = objects.services.get(key);
  if (found === undefined) return undefined;
  const address = textAt(recordAt(found, 'spec'), 'clusterIP') ?? '';
  if (address !== 'None') return host === undefined ? [address] : undefined;
  const all = podsBehind(objects.endpoints.get(key), found);
  if (host === undefined) return all.map((pod) => pod.address);
  const one = all.filter((pod) => pod.host === host).map((pod) => pod.address);
  return one.length === 0 ? undefined : one;
}

/** For a name in in-addr.arpa: that of the Pod behind each headless Service, as CoreDNS has it. */
export function namesOf(reversed: string, objects: ZoneObjects): readonly string[] | undefined {
  const wanted = reversed.split('.').slice(0, 4).reverse().join('.');
  const names = [...objects.services].flatMap(([key, found]) => {
    if (textAt(recordAt(found, 'spec'), 'clusterIP') !== 'None') return [];
    const [namespace, service] = key.split('/');
    return podsBehind(objects.endpoints.get(key), found)
      .filter(({ address }) => address === wanted)
      .map(({ host }) => `${host}.${service}.${namespace}.svc.${CLUSTER_DOMAIN}`);
  });
  return names.length === 0 ? undefined : names;
}

function podsBehind(
  endpoints: Json | undefined,
  service: Json,
): readonly { readonly host: string; readonly address: string }[] {
  const withNotReady = recordAt(service, 'spec')['publishNotReadyAddresses'] === true;
  return listAt(endpoints ?? {}, 'subsets').flatMap((subset) =>
    [
      ...listAt(subset, 'addresses'),
      ...(withNotReady ? listAt(subset, 'notReadyAddresses') : []),
    ].map((entry) => {
      const address = textAt(entry, 'ip') ?? '';
      return { address, host: textAt(entry, 'hostname') ?? address.replaceAll('.', '-') };
    }),
  );
}

/** Answers one DNS question. Returns undefined for any other message. */
export function answerTo(bytes: Buffer, objects: ZoneObjects): Buffer | undefined {
  const { id, flags = 0, questions = [] } = decoded(bytes);
  if (questions.length !== 1) return undefined;
  const [{ name, type }] = questions;
  const found = (type === 'PTR' ? namesOf : addressesOf)(name.toLowerCase(), objects);
  const records = type === 'A' || type === 'PTR' ? (found ?? []) : [];
  const answered = dns.AUTHORITATIVE_ANSWER | dns.RECURSION_AVAILABLE;
  return dns.encode({
    ...{ id, type: 'response', questions },
    flags: answered | (flags & dns.RECURSION_DESIRED) | (found === undefined ? NXDOMAIN : 0),
    answers: records.map((data) => ({ name, type, data, ttl: TTL_SECONDS })),
  });
}

function decoded(bytes: Buffer): dns.Packet {
  try {
    return dns.decode(bytes);
  } catch {
    return {};
  }
}
