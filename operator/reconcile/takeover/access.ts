// Compares whom the source lets in with whom our members do: in the check by the spec, and before
// the handover by trying both sides. A difference is an obstacle until it is accepted by name.

import { usesCommonName, wantsAuth } from '../../api/auth.ts';
import { memberSetting } from '../../api/member-setting.ts';
import { isAccepted, takeoverSpecOf } from '../../api/takeover.ts';
import type { Restrictions } from '../../model/observed.ts';
import type { ClusterView } from '../view/view.ts';
import { acceptAdvice } from './steps.ts';

interface Difference {
  /** The source refuses such a client, and our members would not. */
  readonly lost: string;
  /** The reverse, where a default of the spec can cause it. */
  readonly added?: string;
}

const DIFFERENCES: Readonly<Record<keyof Restrictions, Difference>> = {
  certificate: {
    lost: 'the source refuses clients without a certificate, and the new members do not: set spec.tls.client.clientCertAuth to true',
    added:
      'the source serves clients without a certificate, and the new members do not: set spec.tls.client.clientCertAuth to false',
  },
  password: {
    lost: "the source needs a password, and the new members take a certificate's common name as the user, which also shuts out clients of the JSON gateway: set spec.tls.client.ignoreCommonName to true",
    added:
      "the source takes a certificate's common name as the user, and the new members need a password: remove spec.tls.client.ignoreCommonName",
  },
  'tls-version': {
    lost: 'the source refuses TLS 1.2, and the new members do not: add --tls-min-version=TLS1.3 to spec.options.extraArgs',
  },
};
const NAMES = ['certificate', 'password', 'tls-version'] as const;

/** For the check, before there is a member to try. */
export function expectedDifferences(view: ClusterView): readonly string[] {
  const { cluster, context, spec } = view;
  const isEncrypted = context.encrypted.includes('client');
  const ours = {
    certificate: isEncrypted && spec.tls.client?.clientCertAuth === true,
    password: wantsAuth(cluster) && !usesCommonName(cluster),
    'tls-version': isEncrypted && memberSetting(cluster, 'tls-min-version') === 'TLS1.3',
  };
  const lost = (takeoverSpecOf(cluster).notCarried ?? [])
    .filter((name) => !isAccepted(cluster, name))
    .map(
      (name) =>
        `the draft could not carry over ${name}, which may restrict access to the source: see the draft's notes, set it yourself or do without it, and ${acceptAdvice(name)}`,
    );
  // Trust and Credentials report a spec that has TLS or users where the source does not.
  const { auth } = view.observed.source ?? {};
  const isComparable =
    auth?.kind === 'known' &&
    auth.isEnabled === wantsAuth(cluster) &&
    takeoverSpecOf(cluster).endpoints.every((url) => url.startsWith('https:') === isEncrypted);
  return [...lost, ...(isComparable ? differences(view, [ours]) : [])];
}

export interface Comparison {
  readonly differences: readonly string[];
  /** What could not be tried yet. */
  readonly pending?: string;
}

/** For the handover. Members keep the settings that they started with, so each one is tried. */
export function compareAccess(view: ClusterView): Comparison {
  const { cluster, observed } = view;
  if (NAMES.every((name) => isAccepted(cluster, name))) return { differences: [] };
  const members = view.members.filter(({ listed }) => listed !== undefined).map(({ name }) => name);
  const { endpoints } = takeoverSpecOf(cluster);
  const untried = [
    ...(restrictionsOf(view, endpoints).length === 0 ? endpoints : []),
    ...members.filter((name) => restrictionsOf(view, [name]).length === 0),
  ];
  const found = differences(view, restrictionsOf(view, members));
  const [name] = untried;
  if (name === undefined) return { differences: found };
  const seen = observed.source?.access?.get(name);
  const why =
    seen?.kind === 'unknown'
      ? ` (${seen.message}); to do without it, ${acceptAdvice(NAMES.join(', '))}`
      : '';
  return { differences: found, pending: `comparing whom ${name} lets in${why}` };
}

function restrictionsOf(
  { observed }: ClusterView,
  names: readonly string[],
): readonly Restrictions[] {
  return names.flatMap((name) => {
    const seen = observed.source?.access?.get(name);
    return seen?.kind === 'known' ? seen.refuses : [];
  });
}

function differences(view: ClusterView, members: readonly Restrictions[]): readonly string[] {
  const source = restrictionsOf(view, takeoverSpecOf(view.cluster).endpoints);
  return NAMES.filter((name) => !isAccepted(view.cluster, name)).flatMap((name) => {
    const has = (side: readonly Restrictions[], value: boolean): boolean =>
      side.some((each) => each[name] === value);
    const { lost, added } = DIFFERENCES[name];
    return [
      has(source, true) && has(members, false) ? lost : undefined,
      has(source, false) && has(members, true) ? added : undefined,
    ].flatMap((text) => (text === undefined ? [] : `${text}, or ${acceptAdvice(name)}`));
  });
}
