// Decides how long a CA rotation waits for clients of the old CA. A program that presents an old
// certificate has not read its files again, so it may not trust the new CA either. Members
// therefore keep their own old certificate for it, as well as their trust in the old CA.

import { formatTime, parseTime } from '../../api/time.ts';
import { tlsSecretNames } from '../../api/tls.ts';
import { leafOf, type Side } from '../view/authorities.ts';
import { type ClusterView, namesOf } from '../view/view.ts';

/** Clients that a condition names as holding up a CA rotation. More would not be read. */
const CLIENTS_NAMED_MAX = 5;
/**
 * How long clients of an old CA can hold up its rotation. Certificates of 90 days are renewed with
 * 30 left, so theirs are still valid then.
 */
const OLD_CLIENTS_WAIT_MS_MAX = 28 * 86_400_000;
/** That wait also ends this long before the old CA or the members' old certificate expires. */
const OLD_CLIENTS_MARGIN_MS = 3_600_000;

/** Whom the rotation waits for, and until when at most. `since` is the start of Reissue. */
export function whyOldClients(
  view: ClusterView,
  sides: readonly Side[],
  since: string,
): string | undefined {
  const old = oldAuthorities(view, sides);
  const who = old.length === 0 ? undefined : oldClients(view, old);
  if (who === undefined) return undefined;
  const untilMs = deadlineMs(view, old, since);
  return view.nowMs < untilMs ? `${who} (at most until ${formatTime(untilMs)})` : undefined;
}

/** Why members keep their certificate from the old CA on the client port. */
export function whyServerKept(
  view: ClusterView,
  sides: readonly Side[],
  since: string,
): string | undefined {
  const { spec, context, observed, members, nowMs } = view;
  const old = oldAuthorities(view, sides);
  const { certificate } = leafOf(view, tlsSecretNames(context.name).server) ?? {};
  if (certificate === undefined || !old.includes(certificate.signer)) return undefined;
  // With secretRef it is the operator's certificate too, and the operator would wait for itself.
  if (spec.tls.client?.secretRef !== undefined) return undefined;
  const untilMs = Math.min(
    deadlineMs(view, old, since),
    certificate.notAfterMs - OLD_CLIENTS_MARGIN_MS,
  );
  const silent = members.filter(({ name }) => observed.loaded?.has(name) !== true);
  const isAsleep = members.every(({ pod }) => pod === undefined) && spec.replicas === 0;
  const unknown = silent.length > 0 && !isAsleep ? `the metrics of ${namesOf(silent)}` : undefined;
  const who = oldClients(view, old) ?? unknown;
  if (who === undefined || nowMs >= untilMs) return undefined;
  return `${who} (at most until ${formatTime(untilMs)})`;
}

/** The clients that are connected with a certificate from the old CA. */
export function namesOfOldClients(view: ClusterView, sides: readonly Side[]): string | undefined {
  return connected(view, oldAuthorities(view, sides));
}

/** Empty if clients are not waited for, or if members cannot report them. */
function oldAuthorities(view: ClusterView, sides: readonly Side[]): readonly string[] {
  const { spec, context, observed, clusterId } = view;
  const { clientCertAuth, reloadWithinMs } = spec.tls.client ?? {};
  const side = sides.find(({ surface }) => surface === 'client');
  if (side === undefined || !clientCertAuth || !reloadWithinMs || clusterId === undefined)
    return [];
  const reports = [...(observed.loaded?.values() ?? [])];
  if (reports.length > 0 && !reports.some(({ isTold }) => isTold)) return [];
  const { trusted = [] } = leafOf(view, tlsSecretNames(context.name).server) ?? {};
  return trusted.filter((print) => !side.wanted.includes(print));
}

function oldClients(view: ClusterView, old: readonly string[]): string | undefined {
  const { members, observed, spec, nowMs } = view;
  const names = connected(view, old);
  if (names !== undefined) return `a restart of these clients of the old CA: ${names}`;
  const isRecent = (atMs = 0): boolean => nowMs - atMs < (spec.tls.client?.reloadWithinMs ?? 0);
  const called = members.filter(({ name }) =>
    observed.loaded
      ?.get(name)
      ?.handshakes.some(
        ({ surface, issuer, atMs }) =>
          surface === 'client' && old.includes(issuer) && isRecent(atMs),
      ),
  );
  if (called.length > 0)
    return `clients of ${namesOf(called)}, which still present certificates from the old CA`;
  // A new Pod has not seen the clients of its predecessor yet.
  const fresh = members.filter(({ pod }) => isRecent(parseTime(pod?.metadata.creationTimestamp)));
  return fresh.length > 0 ? `clients to connect to ${namesOf(fresh)} again` : undefined;
}

function connected({ observed }: ClusterView, issuers: readonly string[]): string | undefined {
  const all = [...(observed.loaded?.values() ?? [])]
    .flatMap(({ clients }) => clients)
    .filter(({ issuer }) => issuers.includes(issuer))
    .map(({ name, address }) => `"${name}" at ${address}`);
  const names = [...new Set(all)].sort();
  if (names.length === 0) return undefined;
  const more = names.length > CLIENTS_NAMED_MAX ? ' and others' : '';
  return `${names.slice(0, CLIENTS_NAMED_MAX).join(', ')}${more}`;
}

/** An old CA that has expired does not end the wait for the clients of another. */
function deadlineMs(view: ClusterView, old: readonly string[], since: string): number {
  const ends = [...(view.observed.loaded?.values() ?? [])]
    .flatMap(({ certificates }) => certificates)
    .filter(({ use, fingerprint }) => use === 'authority' && old.includes(fingerprint))
    .map(({ notAfterMs = Number.POSITIVE_INFINITY }) => notAfterMs - OLD_CLIENTS_MARGIN_MS);
  const longestMs = (parseTime(since) ?? view.nowMs) + OLD_CLIENTS_WAIT_MS_MAX;
  return ends.length === 0 ? longestMs : Math.min(longestMs, Math.max(...ends));
}
