// The outages through which Go clients are compared, and what counts as a worse outcome.

import type { Host, Site } from '../site.ts';

/** `target` is a follower. It has all streams, and is the endpoint of clients with only one. */
export const OUTAGES: Record<string, (site: Site, target: Host) => unknown> = {
  cut(site, target) {
    site.drop(target, undefined);
    site.drop(undefined, target);
  },
  'lost-quorum': (site, target) =>
    Promise.all(site.hosts.filter((host) => host !== target).map((host) => site.killAndHide(host))),
  restart: (site, target) => site.stop(target, 'SIGTERM'),
};

/** What calls.go prints for each client. */
export interface Result {
  readonly call: string;
  readonly endpoints: 'one' | 'all';
  readonly requireLeader: boolean;
  readonly longestMs: number;
  readonly error?: string;
}

/** From the best to the worst. `no leader` is the error that `WithRequireLeader` asks for. */
const OUTCOMES = ['works', 'waits', 'no leader', 'fails'];

/**
 * The rows of sessions that must leave a member before they expire, or before it says `no leader`.
 * Chance decides which of them do, so only their sum is compared.
 */
export const RACES = /^session of (5 s, all|10 s, all, \w+, yes)/;

/** The usual timeout of a client. */
const PROMPT_MS = 5000;

export function isWorse(outcome: string, other: string): boolean {
  return OUTCOMES.indexOf(outcome) > OUTCOMES.indexOf(other);
}

/** The worst outcome among the clients of a row. */
export function outcomeOf(results: readonly Result[]): string {
  const outcomes = results.map(({ error, longestMs, requireLeader }) => {
    if (error === undefined) return longestMs < PROMPT_MS ? 'works' : 'waits';
    return requireLeader && error.endsWith('no leader') ? 'no leader' : 'fails';
  });
  return OUTCOMES.findLast((outcome) => outcomes.includes(outcome));
}
