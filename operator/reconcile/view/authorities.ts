// Reads from the Secrets which CAs each port trusts, and which it should trust after a rotation.

import { fingerprint } from '../../api/hash.ts';
import { ANNOTATION_AUTHORITIES } from '../../api/labels.ts';
import { copiedSecrets, SURFACES, type Surface, tlsSecretNames } from '../../api/tls.ts';
import type { CertificateFacts, Lifetime, PresentSecret } from '../../model/secrets.ts';
import { takesTls } from '../../specs/context.ts';
import { RENEWED_AT_FRACTION } from './limits.ts';
import type { ClusterView, MemberView } from './view.ts';

/** A Secret that members, the operator or clients use. */
export type Leaf = PresentSecret & { readonly certificate: CertificateFacts };

/** The certificates of one port. */
export interface Side {
  readonly surface: Surface;
  /** Fingerprints of the CAs to trust after the rotation. */
  readonly wanted: readonly string[];
  readonly leaves: readonly Leaf[];
}

/** The CAs to trust on a port after the rotation; undefined while they are unknown. */
export function wantedAuthorities(
  { observed, context, nowMs }: ClusterView,
  surface: Surface,
): readonly string[] | undefined {
  const names = tlsSecretNames(context.name);
  const copies = copiedSecrets(context.name, context.spec);
  const sources = copies.filter((copy) => copy.surface === surface).map(({ source }) => source);
  if (sources.length === 0) {
    const seen = observed.secrets.get(surface === 'client' ? names.clientCa : names.peerCa);
    const own = seen?.kind === 'present' ? seen.certificate : undefined;
    return own === undefined ? undefined : [own.fingerprint];
  }
  const wanted = new Set<string>();
  for (const source of sources) {
    const seen = observed.secrets.get(source);
    if (seen?.kind !== 'present') return undefined;
    // An expired certificate cannot be the desired state.
    if ((seen.certificate?.notAfterMs ?? 0) <= nowMs) return undefined;
    for (const print of seen.trusted) wanted.add(print);
  }
  return [...wanted];
}

/** A hash of the CAs that a new Pod would load, for images that do not report them. */
export function authoritiesMark(view: ClusterView): string | undefined {
  const sides = sidesOf(view);
  if (sides.length === 0) return undefined;
  return fingerprint(sides.map((side) => [side.surface, memberLeaf(view, side)?.trusted]));
}

/** True if the member loads CAs only at startup, and needs a restart to get the current ones. */
export function hasOldAuthorities(view: ClusterView, { name, pod }: MemberView): boolean {
  if (view.cluster.status?.caRotation === undefined || pod === undefined) return false;
  if (view.observed.loaded?.get(name)?.isTold !== false) return false;
  return pod.metadata.annotations?.[ANNOTATION_AUTHORITIES] !== authoritiesMark(view);
}

export function sidesOf(view: ClusterView): readonly Side[] {
  const names = tlsSecretNames(view.context.name);
  return SURFACES.flatMap((surface) => {
    const wanted = wantedAuthorities(view, surface);
    if (!takesTls(view.context, surface) || wanted === undefined) return [];
    const used =
      surface === 'client' ? [names.server, names.client] : [names.peer, names.peerClient];
    const leaves = used.flatMap((name) => leafOf(view, name) ?? []);
    return [{ surface, wanted, leaves }];
  });
}

export function leafOf({ observed }: ClusterView, name: string): Leaf | undefined {
  const seen = observed.secrets.get(name);
  if (seen?.kind !== 'present' || !seen.isOwn || seen.certificate === undefined) return undefined;
  return { ...seen, certificate: seen.certificate };
}

/** The Secret that members mount for this port. */
export function memberLeaf(view: ClusterView, { surface }: Side): Leaf | undefined {
  const { server, peer } = tlsSecretNames(view.context.name);
  return leafOf(view, surface === 'client' ? server : peer);
}

export function renewalMsOf({ notBeforeMs, notAfterMs }: Lifetime): number {
  return notBeforeMs + (notAfterMs - notBeforeMs) * RENEWED_AT_FRACTION;
}
