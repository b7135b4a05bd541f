// Completes a spec, so that a new cluster is closed and a running one stays as it is. A default of
// the schema would also apply on reading, and lock out the clients of running clusters. A port
// without a section in spec.tls gets:
//
//    a new cluster                      auto
//    a port that runs with TLS          its last section
//    a takeover                         plain text, unless its check asks for a section
//    a peer port in plain text          auto, if the image and the operator's permissions allow
//    any other port in plain text       plain text
//
// Plain text is written as tls.default, and not as a disabled section. `kubectl apply` and Helm
// would merge a section that the user adds later into that one, and the port would stay open.

import { DEFAULTS } from '../../api/defaults.ts';
import type { EtcdClusterSpec } from '../../api/etcd-cluster.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { SURFACES, type Surface, soughtPeerSecrets, type TlsFill } from '../../api/tls.ts';
import { lastValidSpec } from '../../api/valid-spec.ts';
import { isOurRepository } from '../../api/versions.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import type { Observed } from '../../model/observed.ts';
import { runsOurImage } from '../tls/encryption.ts';
import { continuedPods } from '../view/ownership.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { runningScheme } from './running-schemes.ts';

type Section = NonNullable<NonNullable<EtcdClusterSpec['tls']>['client']>;

/** Completes spec.tls, and notes in `specFill` what the stored spec lacks. */
export function withTlsDefaults(observed: Observed): Observed {
  const { cluster } = observed;
  const given = cluster.spec.tls ?? {};
  let [tls, fill]: [typeof given, TlsFill] = [given, {}];
  for (const port of SURFACES) {
    const section = sectionOf(observed, port);
    if (section === undefined || section === given[port]) continue;
    tls = { ...tls, [port]: section };
    // A server-side apply that removes the opt-out would leave `auto` behind, and close the port.
    const isOptOut = section.enabled === false && given[port]?.auto === undefined && section.auto;
    const isPlain = (runningScheme(observed, port) ?? 'http') === 'http';
    if (!isOptOut || !isPlain) fill = { ...fill, [port]: { auto: null, ...section } };
  }
  const plain = SURFACES.filter((port) => tls[port] === undefined);
  if (plain.length > 0 && given.default !== 'PlainText') {
    tls = { ...tls, default: 'PlainText' };
    if (Object.keys(fill).length === 0) fill = fillOfPlain(observed, plain);
  }
  return {
    ...observed,
    cluster: { ...cluster, spec: { ...cluster.spec, tls } },
    ...(Object.keys(fill).length > 0 && { specFill: { tls: fill } }),
  };
}

/** Returns the given section itself if it is complete, and undefined for plain text. */
function sectionOf(observed: Observed, port: Surface): Section | undefined {
  const { cluster } = observed;
  const given: Section | undefined = cluster.spec.tls?.[port];
  if ((given?.secretRef ?? given?.certManager) !== undefined) {
    // A manifest that names a source is merged into the section that was filled in.
    const { auto, ...rest } = given ?? {};
    return auto === true ? rest : given;
  }
  if (given?.auto !== undefined) return given;
  const scheme = runningScheme(observed, port);
  if (scheme === 'https' || scheme === 'both') {
    const last = lastValidSpec(cluster)?.tls?.[port] ?? sectionOfPods(observed, port);
    const { auto, secretRef, certManager } = last;
    const source = secretRef
      ? { secretRef }
      : certManager
        ? { certManager }
        : { auto: auto ?? true };
    return given === undefined ? last : { ...given, ...source };
  }
  const isPlain =
    scheme === 'http' || cluster.spec.tls?.default === 'PlainText' || isTakingOver(cluster);
  return given === undefined && isPlain ? undefined : { ...given, auto: true };
}

/** For a cluster that has lost both its section and its status. */
function sectionOfPods(observed: Observed, port: Surface): Section {
  const args = continuedPods(observed).flatMap(({ spec }) => spec.containers[0].args);
  const has = (flag: string): boolean => args.some((arg) => arg.startsWith(`--${flag}=`));
  if (port === 'peer' || !has('cert-file') || has('client-cert-auth')) return { auto: true };
  return has('trusted-ca-file')
    ? { auto: true, ignoreCommonName: true }
    : { auto: true, clientCertAuth: false };
}

/**
 * Waits until the cluster has an ID: only its status keeps the scheme of the peers apart from that
 * of the spec, and volumes that are deleted before their adoption must not leave an open port.
 */
function fillOfPlain({ cluster, pods, secrets }: Observed, plain: readonly Surface[]): TlsFill {
  if (isTakingOver(cluster)) return { default: 'PlainText' };
  const { clusterID, restoring } = cluster.status ?? {};
  if (clusterID === undefined || restoring !== undefined) return {};
  const { repository = DEFAULTS.repository } = cluster.spec.image ?? {};
  // An operator may have been installed without permissions on Secrets, or their names be taken.
  const seen = soughtPeerSecrets(cluster).map((name) => secrets.get(name));
  if (seen.some((it) => it?.kind === 'unknown' && !it.message.includes('forbidden'))) return {};
  const isFree = seen.every((it) => it?.kind === 'missing' || (it?.kind === 'present' && it.isOwn));
  const isAble = isFree && isOurRepository(repository) && pods.every(runsOurImage);
  const moves = plain.includes('peer') && isAble;
  return {
    ...(moves && { peer: { auto: true } }),
    ...(plain.length > Number(moves) && { default: 'PlainText' }),
  };
}

/**
 * Only `enabled: false` turns authentication off. A spec that has merely lost the field, as by
 * `kubectl replace`, would give every EtcdUser's certificate all rights.
 */
export function withKeptAuth(observed: Observed): Observed {
  const { cluster, specFill } = observed;
  const last = lastValidSpec(cluster)?.auth;
  const isLost = cluster.spec.auth?.enabled === undefined && last?.enabled === true;
  if (!isLost || cluster.status?.authEnabled !== true) return observed;
  const auth = { ...last, ...cluster.spec.auth };
  const spec = { ...cluster.spec, auth };
  return { ...observed, cluster: { ...cluster, spec }, specFill: { ...specFill, auth } };
}

export function fillSpec({ observed: { specFill } }: ClusterView): readonly Action[] {
  if (specFill === undefined) return [];
  const text = JSON.stringify(specFill, (_, value: unknown) => value ?? undefined);
  const event = normal('SpecCompleted', `added ${text} to the spec`);
  const refusal = warning('WriteRefused', 'the spec was not completed');
  return inChain('spec', [{ kind: 'fillSpec', spec: specFill, event, refusal }]);
}

/** The Secrets of a section are read only once it is stored, so no cluster starts before that. */
export function awaitSections(view: ClusterView): Step | undefined {
  const { observed, cluster } = view;
  const isMissing = (port: Surface): boolean =>
    observed.specFill?.tls?.[port] !== undefined && cluster.spec.tls?.[port] !== undefined;
  if (view.clusterId !== undefined || !SURFACES.some(isMissing)) return undefined;
  return { actions: fillSpec(view), reason: 'Creating', message: 'completing spec.tls' };
}
