// Completes a spec in memory, so that a new cluster is closed and a running one stays as it is. The
// stored spec is the user's: Helm could not roll back a field that the operator had written. A
// default of the schema would also apply to running clusters, and lock out their clients.

import { usesCommonName, wantsAuth } from '../../api/auth.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../api/etcd-cluster.ts';
import { ANNOTATION_ROOT_SECRET } from '../../api/labels.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { encryptionOf, hasStarted, SURFACES, type Surface } from '../../api/tls.ts';
import { lastValidSpec, withValidSpec } from '../../api/valid-spec.ts';
import type { ObservedObjects } from '../../model/observed.ts';
import { withClosedDefaults } from './closed-defaults.ts';
import { continuedVolumes } from './kept-volumes.ts';
import { withCompaction, withNewDefaults } from './new-cluster.ts';
import { runningScheme } from './running-schemes.ts';

type Tls = NonNullable<EtcdClusterSpec['tls']>;

/** Comes before all other observations, which depend on the spec's Secrets and users. */
export function withCompleteSpec<Seen extends ObservedObjects>(stored: Seen): Seen {
  if (stored.invalidSpec?.fallback === 'none') return stored;
  const cluster = withClosedDefaults(stored.cluster);
  const sections = SURFACES.flatMap((port) => {
    const section = sectionOf({ ...stored, cluster }, port);
    return section === undefined ? [] : [[port, section] as const];
  });
  const isPlain = !sections.some(([port]) => port === 'client');
  const tls: Tls = { ...(isPlain && { default: 'PlainText' }), ...Object.fromEntries(sections) };
  const withTls = { ...stored, cluster: { ...cluster, spec: { ...cluster.spec, tls } } };
  // A rule may depend on the scheme or the authentication that the cluster has kept.
  return {
    ...stored,
    ...withValidSpec(withCompaction(withKeptAuth(withNewDefaults(withTls), stored))),
  };
}

/** A port without a section keeps its scheme, and a section without a source has `auto`. */
function sectionOf(observed: ObservedObjects, port: Surface): Tls['client'] {
  const { cluster } = observed;
  const given = cluster.spec.tls?.[port];
  if (given !== undefined) {
    // Release 0.8.0 wrote `auto` into specs, where it stays beside a source that is added later.
    const { auto: _, ...rest } = given;
    return (rest.secretRef ?? rest.certManager) === undefined ? { ...rest, auto: true } : rest;
  }
  const scheme = runningScheme(observed, port);
  // A switch goes back unless members advertise TLS. They need their certificates until it ends.
  if (scheme === 'both' && hasStarted(cluster.status))
    return { auto: true, enabled: encryptionOf(cluster).includes(port) };
  const startsPlain = cluster.spec.tls?.default === 'PlainText' || isTakingOver(cluster);
  return (scheme === undefined ? startsPlain : scheme === 'http') ? undefined : { auto: true };
}

/**
 * Only `enabled: false` turns authentication off. The result goes into status.lastValidSpec, without
 * which release 0.8.0 would turn it off after a rollback.
 */
function withKeptAuth(cluster: EtcdCluster, stored: ObservedObjects): EtcdCluster {
  const { spec } = cluster;
  if (spec.auth?.enabled !== undefined || !wantsAuth(cluster)) return cluster;
  // Without a certificate, root needs its password.
  const [recorded] = continuedVolumes(stored).flatMap(
    ({ metadata }) => metadata.annotations?.[ANNOTATION_ROOT_SECRET] ?? [],
  );
  const name = lastValidSpec(cluster)?.auth?.rootSecretRef?.name ?? recorded;
  const rootSecretRef = !usesCommonName(cluster) && name && { name };
  const auth = { ...(rootSecretRef && { rootSecretRef }), ...spec.auth, enabled: true };
  return { ...cluster, spec: { ...spec, auth } };
}
