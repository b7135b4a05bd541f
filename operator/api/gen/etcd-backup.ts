// Generated from operator/api by "npm run gen:crd"; edits are overwritten.
import type { PassedOn } from '../kube-objects.ts';
import type { StringMap } from '../meta.ts';

export interface EtcdBackupSpec {
  /** Name of the EtcdCluster, in the same namespace. */
  readonly clusterName: string;
  /** Where backups are stored. */
  readonly bucket: {
    /** Amazon S3 or an S3-compatible server. */
    readonly s3?: {
      /** Name of the bucket. */
      readonly bucket: string;
      /** Path in the bucket. */
      readonly prefix?: string;
      /** URL of a server other than Amazon S3. */
      readonly endpoint?: string;
      /** Region. */
      readonly region?: string;
      /** Whether to use path-style requests (default: with endpoint). */
      readonly pathStyle?: boolean;
      /** Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default: those of the ServiceAccount or the node). */
      readonly credentialsSecretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** Secret with ca.crt: additional CA certificates that verify the server. */
      readonly caSecretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** Server-side encryption. */
      readonly encryption?: 'AES256' | 'aws:kms';
      /** Key for aws:kms. */
      readonly kmsKeyID?: string;
    };
    /** Azure Blob Storage. */
    readonly azure?: {
      /** Name of the storage account. */
      readonly account: string;
      /** Name of the container. */
      readonly container: string;
      /** Path in the container. */
      readonly prefix?: string;
      /** URL of the account (default: that in the public cloud). */
      readonly endpoint?: string;
      /** Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN (default: workload identity). */
      readonly credentialsSecretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** Secret with ca.crt: additional CA certificates that verify the server. */
      readonly caSecretRef?: {
        /** Name. */
        readonly name: string;
      };
    };
    /** A PersistentVolumeClaim. */
    readonly volume?: {
      /** Name of the PersistentVolumeClaim. */
      readonly claimName: string;
      /** Directory in the volume. */
      readonly path?: string;
    };
  };
  /** Compresses the backup with gzip, before any encryption. A restore recognises it. */
  readonly compress?: boolean;
  /** Encrypts the backup with age. A restore needs spec.backupPods.identitySecretRef of its EtcdCluster. */
  readonly encryption?: {
    /** Public keys from age-keygen. The private key of any one of them decrypts. */
    readonly recipients: readonly string[];
  };
  /** ServiceAccount of the Pod that stores the backup, for access to the bucket without a Secret. */
  readonly serviceAccountName?: string;
  /** Resource requests and limits (default: the CPU and memory of the members). */
  readonly resources?: PassedOn;
  /** Settings of the Pod (default: those of the members). Labels, annotations and security contexts are merged with the inherited ones; any other field replaces the inherited one. */
  readonly pod?: {
    /** Labels; those of the operator take precedence. */
    readonly labels?: StringMap;
    /** Annotations; those of the operator take precedence. */
    readonly annotations?: StringMap;
    /** Tolerations. */
    readonly tolerations?: readonly PassedOn[];
    /** Labels that a node must have. */
    readonly nodeSelector?: StringMap;
    /** Priority class. */
    readonly priorityClassName?: string;
    /** Scheduler (default: default-scheduler). */
    readonly schedulerName?: string;
    /** Runtime class. */
    readonly runtimeClassName?: string;
    /** Pod security context; its fields take precedence over those of the operator, and null removes one of these. */
    readonly securityContext?: PassedOn;
    /** ServiceAccount of the Pods (default: default). */
    readonly serviceAccountName?: string;
    /** DNS policy (default: ClusterFirst). */
    readonly dnsPolicy?: 'ClusterFirst' | 'ClusterFirstWithHostNet' | 'Default' | 'None';
    /** Name servers, search domains and options in addition to dnsPolicy. Members must still resolve the names of Services. */
    readonly dnsConfig?: PassedOn;
    /** Entries of /etc/hosts. */
    readonly hostAliases?: readonly PassedOn[];
    /** Affinity (default: the node affinity of the members). */
    readonly affinity?: PassedOn;
    /** Security context of the container. */
    readonly containerSecurityContext?: PassedOn;
    /** Environment variables, like HTTPS_PROXY for the bucket. Members are reached directly. */
    readonly env?: readonly PassedOn[];
  };
  /** Number of attempts. */
  readonly attempts?: number;
  /** Timeout of the whole backup, from its creation: all waiting and all attempts. */
  readonly timeout?: string;
}

export interface EtcdBackupStatus {
  /** Phase. */
  readonly phase?: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Deleting';
  /** Number of attempts so far. */
  readonly attempts?: number;
  /** Start of the last attempt. */
  readonly startTime?: string;
  /** Time when the backup was stored, or the last attempt failed. */
  readonly completionTime?: string;
  /** Name of the file in the bucket. */
  readonly file?: string;
  /** Size of the file. */
  readonly sizeBytes?: number;
  /** SHA-256 of the file. */
  readonly sha256?: string;
  /** Public keys that the file is encrypted to. */
  readonly recipients?: readonly string[];
  /** Revision of the keys in it. */
  readonly revision?: number;
  /** Index of the last log entry in it. */
  readonly raftIndex?: number;
  /** Hash of the keys and their history (HashKV). */
  readonly hash?: number;
  /** Cluster ID, hexadecimal. */
  readonly clusterID?: string;
  /** Member that the snapshot was taken from. */
  readonly member?: string;
  /** Version of that member. */
  readonly version?: string;
  /** Complete, Ready, Stalled. */
  readonly conditions?: readonly {
    /** Kind of condition. */
    readonly type: string;
    /** Status of the condition. */
    readonly status: 'True' | 'False' | 'Unknown';
    /** Generation that the condition is based on. */
    readonly observedGeneration?: number;
    /** When status changed. */
    readonly lastTransitionTime: string;
    /** Machine-readable reason, from the documented table. */
    readonly reason: string;
    /** Human-readable message. */
    readonly message: string;
  }[];
}

export interface EtcdBackupScheduleSpec {
  /** Cron expression with five fields, like "0 * * * *", or @daily. */
  readonly schedule: string;
  /** Time zone, like Europe/Berlin. */
  readonly timeZone?: string;
  /** Suspends the schedule. */
  readonly suspend?: boolean;
  /** Time after which a missed backup is skipped. */
  readonly startingDeadline?: string;
  /** Backups to keep: any that match at least one of these rules. Others are deleted, with their files. Default: all. */
  readonly retention?: {
    /** Number of latest backups. */
    readonly latest?: number;
    /** Number of hours whose last backup is kept. */
    readonly hourly?: number;
    /** Number of days whose last backup is kept. */
    readonly daily?: number;
    /** Number of weeks whose last backup is kept. */
    readonly weekly?: number;
    /** Number of months whose last backup is kept. */
    readonly monthly?: number;
  };
  /** Number of failed backups to keep. */
  readonly failedHistoryLimit?: number;
  /** What to save, and where. */
  readonly backup: {
    /** Name of the EtcdCluster, in the same namespace. */
    readonly clusterName: string;
    /** Where backups are stored. */
    readonly bucket: {
      /** Amazon S3 or an S3-compatible server. */
      readonly s3?: {
        /** Name of the bucket. */
        readonly bucket: string;
        /** Path in the bucket. */
        readonly prefix?: string;
        /** URL of a server other than Amazon S3. */
        readonly endpoint?: string;
        /** Region. */
        readonly region?: string;
        /** Whether to use path-style requests (default: with endpoint). */
        readonly pathStyle?: boolean;
        /** Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default: those of the ServiceAccount or the node). */
        readonly credentialsSecretRef?: {
          /** Name. */
          readonly name: string;
        };
        /** Secret with ca.crt: additional CA certificates that verify the server. */
        readonly caSecretRef?: {
          /** Name. */
          readonly name: string;
        };
        /** Server-side encryption. */
        readonly encryption?: 'AES256' | 'aws:kms';
        /** Key for aws:kms. */
        readonly kmsKeyID?: string;
      };
      /** Azure Blob Storage. */
      readonly azure?: {
        /** Name of the storage account. */
        readonly account: string;
        /** Name of the container. */
        readonly container: string;
        /** Path in the container. */
        readonly prefix?: string;
        /** URL of the account (default: that in the public cloud). */
        readonly endpoint?: string;
        /** Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN (default: workload identity). */
        readonly credentialsSecretRef?: {
          /** Name. */
          readonly name: string;
        };
        /** Secret with ca.crt: additional CA certificates that verify the server. */
        readonly caSecretRef?: {
          /** Name. */
          readonly name: string;
        };
      };
      /** A PersistentVolumeClaim. */
      readonly volume?: {
        /** Name of the PersistentVolumeClaim. */
        readonly claimName: string;
        /** Directory in the volume. */
        readonly path?: string;
      };
    };
    /** Compresses the backup with gzip, before any encryption. A restore recognises it. */
    readonly compress?: boolean;
    /** Encrypts the backup with age. A restore needs spec.backupPods.identitySecretRef of its EtcdCluster. */
    readonly encryption?: {
      /** Public keys from age-keygen. The private key of any one of them decrypts. */
      readonly recipients: readonly string[];
    };
    /** ServiceAccount of the Pod that stores the backup, for access to the bucket without a Secret. */
    readonly serviceAccountName?: string;
    /** Resource requests and limits (default: the CPU and memory of the members). */
    readonly resources?: PassedOn;
    /** Settings of the Pod (default: those of the members). Labels, annotations and security contexts are merged with the inherited ones; any other field replaces the inherited one. */
    readonly pod?: {
      /** Labels; those of the operator take precedence. */
      readonly labels?: StringMap;
      /** Annotations; those of the operator take precedence. */
      readonly annotations?: StringMap;
      /** Tolerations. */
      readonly tolerations?: readonly PassedOn[];
      /** Labels that a node must have. */
      readonly nodeSelector?: StringMap;
      /** Priority class. */
      readonly priorityClassName?: string;
      /** Scheduler (default: default-scheduler). */
      readonly schedulerName?: string;
      /** Runtime class. */
      readonly runtimeClassName?: string;
      /** Pod security context; its fields take precedence over those of the operator, and null removes one of these. */
      readonly securityContext?: PassedOn;
      /** ServiceAccount of the Pods (default: default). */
      readonly serviceAccountName?: string;
      /** DNS policy (default: ClusterFirst). */
      readonly dnsPolicy?: 'ClusterFirst' | 'ClusterFirstWithHostNet' | 'Default' | 'None';
      /** Name servers, search domains and options in addition to dnsPolicy. Members must still resolve the names of Services. */
      readonly dnsConfig?: PassedOn;
      /** Entries of /etc/hosts. */
      readonly hostAliases?: readonly PassedOn[];
      /** Affinity (default: the node affinity of the members). */
      readonly affinity?: PassedOn;
      /** Security context of the container. */
      readonly containerSecurityContext?: PassedOn;
      /** Environment variables, like HTTPS_PROXY for the bucket. Members are reached directly. */
      readonly env?: readonly PassedOn[];
    };
    /** Number of attempts. */
    readonly attempts?: number;
    /** Timeout of the whole backup, from its creation: all waiting and all attempts. */
    readonly timeout?: string;
  };
}

export interface EtcdBackupScheduleStatus {
  /** Time of the last backup that was due and started, or skipped. */
  readonly lastScheduleTime?: string;
  /** Time when the last backup was stored. */
  readonly lastSuccessTime?: string;
  /** Time of the next backup. */
  readonly nextScheduleTime?: string;
  /** Scheduled. */
  readonly conditions?: readonly {
    /** Kind of condition. */
    readonly type: string;
    /** Status of the condition. */
    readonly status: 'True' | 'False' | 'Unknown';
    /** Generation that the condition is based on. */
    readonly observedGeneration?: number;
    /** When status changed. */
    readonly lastTransitionTime: string;
    /** Machine-readable reason, from the documented table. */
    readonly reason: string;
    /** Human-readable message. */
    readonly message: string;
  }[];
}
