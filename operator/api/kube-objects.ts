// Types of the Kubernetes objects that the operator creates, limited to the fields that it sets or
// reads. User values that are passed through (affinity, tolerations, resources) stay untyped, and
// Kubernetes validates them.
import type { Condition, ObjectMeta, StringMap } from './meta.ts';

/** JSON that is passed through unchanged. */
export type PassedOn = Readonly<Record<string, unknown>>;

export interface EnvVar {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string | number };
  readonly initialDelaySeconds?: number;
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly imagePullPolicy?: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly (EnvVar | PassedOn)[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly resources?: PassedOn;
  /** The first mount is the data volume. */
  readonly volumeMounts: readonly (
    | { readonly name: string; readonly mountPath: string }
    | PassedOn
  )[];
  readonly startupProbe: Probe;
  readonly readinessProbe: Probe;
  readonly livenessProbe: Probe;
  readonly securityContext: PassedOn;
  readonly terminationMessagePolicy?: 'FallbackToLogsOnError';
}

export interface PodSpec {
  readonly initContainers?: readonly PassedOn[];
  /** etcd, followed by the user's sidecars. */
  readonly containers: readonly [Container, ...PassedOn[]];
  readonly volumes: readonly PassedOn[];
  /** Set by the scheduler. */
  readonly nodeName?: string;
  /** Set by the API server from the RuntimeClass. */
  readonly overhead?: PassedOn;
  readonly hostname: string;
  readonly subdomain: string;
  readonly restartPolicy: 'Always' | 'Never';
  readonly terminationGracePeriodSeconds: number;
  readonly serviceAccountName?: string;
  readonly automountServiceAccountToken: boolean;
  readonly enableServiceLinks: false;
  readonly securityContext: PassedOn;
  readonly imagePullSecrets?: readonly { readonly name: string }[];
  readonly affinity?: PassedOn;
  readonly tolerations?: readonly PassedOn[];
  readonly nodeSelector?: StringMap;
  readonly topologySpreadConstraints?: readonly PassedOn[];
  readonly priorityClassName?: string;
  readonly schedulerName?: string;
  readonly runtimeClassName?: string;
  readonly dnsPolicy?: string;
  readonly dnsConfig?: PassedOn;
  readonly hostAliases?: readonly PassedOn[];
}

export interface ContainerStatus {
  readonly restartCount: number;
  readonly ready: boolean;
  /** Why the container does not run: CrashLoopBackOff, ImagePullBackOff, ... */
  readonly waitingReason?: string;
  /** The reason for its last exit: OOMKilled, Error, ... */
  readonly lastTerminationReason?: string;
  /** The end of its log before its last exit names a full disk. */
  readonly wasDiskFull?: true;
  /** The time of its last exit, by its node's clock. */
  readonly endedAt?: string;
  /** The start time of a container that has not passed its startup probe yet. */
  readonly startingSince?: string;
}

/** What the operator reads of a Pod's status, flattened by operator/kube. */
export interface PodStatus {
  readonly phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';
  readonly ready: boolean;
  readonly unschedulable?: boolean;
  /** Why the Pod is not running, as Kubernetes reports it: "ErrImagePull: manifest unknown". */
  readonly problem?: string;
  readonly container?: ContainerStatus;
  /** The termination message of etcd-ts-backup. */
  readonly report?: string;
  /** The exit code of etcd-ts-backup. An injected sidecar may keep the Pod running afterwards. */
  readonly agentExitCode?: number;
  readonly podIP?: string;
}

export interface Pod {
  readonly apiVersion: 'v1';
  readonly kind: 'Pod';
  readonly metadata: ObjectMeta;
  readonly spec: PodSpec;
  readonly status?: PodStatus;
}

export interface PersistentVolumeClaim {
  readonly apiVersion: 'v1';
  readonly kind: 'PersistentVolumeClaim';
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly accessModes: readonly string[];
    readonly resources: { readonly requests: { readonly storage: string } };
    readonly storageClassName?: string;
    /** Set by Kubernetes when it binds the claim. */
    readonly volumeName?: string;
  };
  readonly status?: {
    readonly phase?: string;
    /** The actual size, which lags behind the request during an expansion. */
    readonly capacity?: { readonly storage?: string };
    /** The steps and errors of an expansion. */
    readonly conditions?: readonly Partial<Condition>[];
  };
}

export interface ServicePort {
  readonly name: string;
  readonly port: number;
  readonly targetPort: string | number;
  readonly protocol: string;
  readonly nodePort?: number;
}

export interface Service {
  readonly apiVersion: 'v1';
  readonly kind: 'Service';
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly type: string;
    readonly clusterIP?: string;
    readonly publishNotReadyAddresses?: boolean;
    readonly selector: StringMap;
    readonly ports: readonly ServicePort[];
    readonly ipFamilyPolicy?: string;
    readonly ipFamilies?: readonly string[];
    readonly loadBalancerClass?: string;
    readonly loadBalancerSourceRanges?: readonly string[];
    readonly externalTrafficPolicy?: string;
    readonly trafficDistribution?: string;
  };
}

/** Whether drains may evict unready Pods at any time, or only while enough others are ready. */
export type EvictionPolicy = 'AlwaysAllow' | 'IfHealthyBudget';

export interface PodDisruptionBudget {
  readonly apiVersion: 'policy/v1';
  readonly kind: 'PodDisruptionBudget';
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly minAvailable: number;
    readonly selector: { readonly matchLabels: StringMap };
    readonly unhealthyPodEvictionPolicy?: EvictionPolicy;
  };
}
