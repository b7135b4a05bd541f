// Builds a member's Pod: one etcd process, configured only by flags and environment, from any image
// with etcd in its PATH. It needs no shell or hook, since etcd transfers leadership itself on
// shutdown.

import { fingerprint } from '../api/hash.ts';
import type { Container, EnvVar, PassedOn, Pod, PodSpec } from '../api/kube-objects.ts';
import {
  ANNOTATION_AUTHORITIES,
  ANNOTATION_CONFIG_HASH,
  ANNOTATION_IMAGE,
  ANNOTATION_INITIAL_CLUSTER,
  ANNOTATION_INITIAL_CLUSTER_STATE,
  clusterLabels,
  LABEL_CLUSTER_UID,
  LABEL_MEMBER,
  LABEL_ROLE,
  type MemberRole,
} from '../api/labels.ts';
import type { StringMap } from '../api/meta.ts';
import {
  claimName,
  DATA_MOUNT,
  headlessServiceName,
  type MemberPlace,
  PORTS,
} from '../api/names.ts';
import { isCurrentImage, isOurImage } from '../api/versions.ts';
import { archiveEnv, archiveMounts, archiveVolumes } from './archive.ts';
import { type ClusterContext, imageOf, ownerOf, placeOf } from './context.ts';
import { etcdArgs } from './etcd-flags.ts';
import { TERMINATION_GRACE_SECONDS } from './limits.ts';
import { LIVENESS_PROBE, READINESS_PROBE, STARTUP_PROBE } from './probes.ts';
import { quotaModeEnv } from './quota-mode.ts';
import { hashedSchedulingOf, schedulingOf } from './scheduling.ts';
import { CONTAINER_SECURITY, POD_SECURITY } from './security.ts';
import { takeoverEnv } from './takeover.ts';
import { END_STREAMS_VARIABLE, tenancyEnv } from './tenancy.ts';
import { etcdctlFiles, tlsMounts, tlsVolumes } from './tls-files.ts';

/** Fields that are copied from spec.pod unchanged. */
const GIVEN = [
  'tolerations',
  'nodeSelector',
  'priorityClassName',
  'initContainers',
  'serviceAccountName',
  'schedulerName',
  'runtimeClassName',
  'dnsPolicy',
  'dnsConfig',
  'hostAliases',
] as const;

export interface PodRequest {
  readonly place: MemberPlace;
  readonly role: MemberRole;
  /** Annotations of initial-cluster.ts. */
  readonly initialCluster: StringMap;
  /** Fingerprint of the trusted CAs; undefined without TLS. */
  readonly authorities?: string | undefined;
  /** Further annotations, which are not in the fingerprint. */
  readonly marks?: StringMap | undefined;
  /** Overrides the image of the spec. */
  readonly image?: string | undefined;
  /** Members that are about to be replaced: they do not count when this one is placed. */
  readonly outgoing?: readonly string[];
}

export function buildPod(context: ClusterContext, request: PodRequest): Pod {
  const { place, role, initialCluster, authorities, image = imageOf(context) } = request;
  const { pod } = context.spec;
  const spec = fitToImage(context, podSpec(context, place, image));
  const [etcd, ...sidecars] = spec.containers;
  // The end of the log tells of a full disk. This is not in the fingerprint, so it rolls no Pod.
  // Audit records share that log, and must not appear in a Pod's status.
  const isAudited = /audit.log.path/i.test(JSON.stringify([etcd.args, etcd.env]));
  const lastWords = isAudited
    ? {}
    : ({ terminationMessagePolicy: 'FallbackToLogsOnError' } as const);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: place.member,
      namespace: context.namespace,
      labels: {
        ...pod.labels,
        ...clusterLabels(context.name, 'member'),
        [LABEL_CLUSTER_UID]: context.uid,
        [LABEL_MEMBER]: place.member,
        [LABEL_ROLE]: role,
      },
      annotations: {
        ...pod.annotations,
        ...initialCluster,
        ...request.marks,
        ...(authorities === undefined ? {} : { [ANNOTATION_AUTHORITIES]: authorities }),
        // Without it, release 0.8.0 drops END_STREAMS_VARIABLE after a rollback.
        ...(!context.omitsEndStreams && { 'etcd-ts.io/end-revoked-streams': 'true' }),
        ...context.defaultMarks,
        [ANNOTATION_CONFIG_HASH]: configHash(context),
        [ANNOTATION_IMAGE]: image,
      },
      ownerReferences: ownerOf(context),
    },
    spec: {
      ...spec,
      containers: [{ ...etcd, ...lastWords }, ...sidecars],
      ...schedulingOf(context, request.outgoing ?? []),
    },
  };
}

/** Members log unknown variables, so these follow the image. They are not in the fingerprint. */
function fitToImage(context: ClusterContext, spec: PodSpec): PodSpec {
  const [etcd, ...sidecars] = spec.containers;
  if (!isOurImage(etcd.image)) return spec;
  const { env = [], volumes = [], mounts = [] } = etcdctlFiles(context);
  const known = etcd.env.filter(
    ({ name }) => !isCurrentImage(etcd.image) || name !== END_STREAMS_VARIABLE,
  );
  const fitted = {
    ...etcd,
    env: [...env, ...known],
    volumeMounts: [...etcd.volumeMounts, ...mounts],
  };
  return { ...spec, containers: [fitted, ...sidecars], volumes: [...spec.volumes, ...volumes] };
}

/**
 * Fingerprint of the configuration of all member Pods. Excludes the image, which rolls later as an
 * upgrade.
 */
export function configHash(context: ClusterContext): string {
  // While a port accepts both schemes, changing the advertised one needs no roll.
  const encrypted = context.encrypted.filter((surface) => !context.opened.includes(surface));
  const place = { ...placeOf(context, 'any'), encrypted };
  const { containers, ...spec } = podSpec(context, place, '');
  const { labels, annotations } = context.spec.pod;
  return fingerprint({ labels, annotations, spec, containers });
}

/** END_STREAMS_VARIABLE alone rolls only our older images, since no other image reads it. */
export function fitToPods(context: ClusterContext, pods: readonly Pod[]): ClusterContext {
  if (isOurImage(imageOf(context)) && !isCurrentImage(imageOf(context))) return context;
  const former = { ...context, omitsEndStreams: true };
  const hashes = pods.map(({ metadata }) => metadata.annotations?.[ANNOTATION_CONFIG_HASH]);
  return hashes.includes(configHash(former)) ? former : context;
}

/** Copies the given fields, omitting undefined ones, which the Pod's type does not allow. */
function pick<T extends object, K extends keyof T>(from: T, keys: readonly K[]): Pick<T, K> {
  const entries = keys.filter((key) => from[key] !== undefined).map((key) => [key, from[key]]);
  // Object.fromEntries loses the key types.
  return Object.fromEntries(entries) as Pick<T, K>;
}

function podSpec(context: ClusterContext, place: MemberPlace, etcdImage: string): PodSpec {
  const { spec } = context;
  const { pod, image } = spec;
  return {
    ...pick(pod, GIVEN),
    containers: [etcdContainer(context, place, etcdImage), ...(pod.sidecars ?? [])],
    volumes: [
      dataVolume(context, place),
      ...tlsVolumes(context),
      ...archiveVolumes(context),
      ...(pod.volumes ?? []),
    ],
    hostname: place.member,
    subdomain: headlessServiceName(context.name),
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: pod.terminationGracePeriodSeconds ?? TERMINATION_GRACE_SECONDS,
    automountServiceAccountToken: pod.automountServiceAccountToken ?? false,
    // Service links add variables for every Service, and etcd would read those that begin with
    // ETCD_ as flags.
    enableServiceLinks: false,
    securityContext: { ...POD_SECURITY, ...pod.securityContext },
    ...(image.pullSecrets?.length ? { imagePullSecrets: image.pullSecrets } : {}),
    ...hashedSchedulingOf(context),
  };
}

function etcdContainer(context: ClusterContext, place: MemberPlace, image: string): Container {
  const { spec } = context;
  const { pod } = spec;
  return {
    name: 'etcd',
    image,
    imagePullPolicy: spec.image.pullPolicy,
    command: ['etcd'],
    args: etcdArgs(context, place),
    env: [
      fromAnnotation('ETCD_INITIAL_CLUSTER', ANNOTATION_INITIAL_CLUSTER),
      fromAnnotation('ETCD_INITIAL_CLUSTER_STATE', ANNOTATION_INITIAL_CLUSTER_STATE),
      ...archiveEnv(context),
      ...tenancyEnv(context),
      ...quotaModeEnv(context),
      ...takeoverEnv(context),
      ...(pod.env ?? []),
    ],
    ports: [
      { name: 'client', containerPort: PORTS.client },
      { name: 'peer', containerPort: PORTS.peer },
      { name: 'metrics', containerPort: PORTS.metrics },
    ],
    ...(spec.resources === undefined ? {} : { resources: spec.resources }),
    volumeMounts: [
      { name: 'data', mountPath: DATA_MOUNT },
      ...tlsMounts(context),
      ...archiveMounts(context),
      ...(pod.volumeMounts ?? []),
    ],
    startupProbe: { ...STARTUP_PROBE, ...pod.probes?.startup },
    readinessProbe: { ...READINESS_PROBE, ...pod.probes?.readiness },
    livenessProbe: { ...LIVENESS_PROBE, ...pod.probes?.liveness },
    securityContext: { ...CONTAINER_SECURITY, ...pod.containerSecurityContext },
  };
}

function fromAnnotation(name: string, annotation: string): EnvVar {
  return { name, valueFrom: { fieldRef: { fieldPath: `metadata.annotations['${annotation}']` } } };
}

function dataVolume({ spec: { storage } }: ClusterContext, place: MemberPlace): PassedOn {
  switch (storage.medium) {
    case 'Disk':
      return { name: 'data', persistentVolumeClaim: { claimName: claimName(place.member) } };
    case 'EmptyDir':
      return { name: 'data', emptyDir: { sizeLimit: storage.size } };
    case 'Memory':
      return { name: 'data', emptyDir: { medium: 'Memory', sizeLimit: storage.size } };
  }
}
