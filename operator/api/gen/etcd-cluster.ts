// Generated from operator/api by "npm run gen:crd"; edits are overwritten.
import type { PassedOn } from '../kube-objects.ts';
import type { StringMap } from '../meta.ts';

export interface EtcdClusterSpec {
  /** Number of voting members, preferably odd. 0 deletes all Pods and keeps the volumes. */
  readonly replicas?: number;
  /** Version of etcd, at most one minor version above or below the running one. */
  readonly version?: string;
  /** Image of the members: any image with etcd in its PATH. */
  readonly image?: {
    /** Repository without a tag, like quay.io/coreos/etcd. */
    readonly repository?: string;
    /** Tag (default: "v" and the release of the operator for the etcd-ts image with a spec.version that is or was the default, else "v" and spec.version). */
    readonly tag?: string;
    /** Digest, like sha256:4f5a... It takes precedence over the tag: change it with spec.version. */
    readonly digest?: string;
    /** Image pull policy. */
    readonly pullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
    /** Secrets for pulling the image. */
    readonly pullSecrets?: readonly {
      /** Name. */
      readonly name: string;
    }[];
  };
  /** Storage of the members. */
  readonly storage?: {
    /** Size of each volume, or its limit with medium EmptyDir or Memory. Volumes grow in place; for smaller ones the members are replaced one at a time. */
    readonly size?: string;
    /** Raises the quota of the database, and with it the volumes, before the database is full. Each larger quota rolls the members one at a time, the leader last. */
    readonly autoGrow?: {
      /** Size up to which volumes may grow, like 100Gi. The quota grows up to half of it. */
      readonly limit: string;
    };
    /** Storage class (default: the default StorageClass). When it changes, the members are replaced one at a time. */
    readonly storageClassName?: string;
    /** Disk: a PersistentVolumeClaim for each member. EmptyDir and Memory: disk or memory of the node; a member whose Pod is deleted loses its data and is replaced. Immutable. */
    readonly medium?: 'Disk' | 'EmptyDir' | 'Memory';
    /** Labels of the PersistentVolumeClaims; those of the operator take precedence. Existing claims keep labels that are removed here. */
    readonly labels?: StringMap;
    /** Annotations of the PersistentVolumeClaims. Existing claims keep annotations that are removed here. */
    readonly annotations?: StringMap;
    /** Retention of unused volumes. */
    readonly retention?: {
      /** Volumes of removed members. */
      readonly whenScaled?: 'Retain' | 'Delete';
      /** Volumes of a deleted EtcdCluster. */
      readonly whenDeleted?: 'Retain' | 'Delete';
    };
  };
  /** Settings of etcd. A change rolls the members one at a time, the leader last. */
  readonly options?: {
    /** Maximum size of the database, like 2Gi; a larger one raises the NOSPACE alarm (default: status.defaultQuota, or 2Gi). */
    readonly quotaBackendBytes?: string;
    /** What counts toward the quota. With in-use, only data in use: no defragmentation is needed, and NOSPACE clears by itself and is also raised for a nearly full volume (default: status.defaultQuotaMode, or size). */
    readonly quotaMode?: 'size' | 'in-use';
    /** Unit of autoCompactionRetention: time (periodic, the default) or revisions. */
    readonly autoCompactionMode?: 'periodic' | 'revision';
    /** History to keep: a duration, or a number of revisions. "0" keeps all (default: status.defaultCompaction, or all). */
    readonly autoCompactionRetention?: string;
    /** Applied entries between two snapshots. */
    readonly snapshotCount?: number;
    /** Interval between heartbeats of the leader (default: 100ms). */
    readonly heartbeatInterval?: string;
    /** Time without a heartbeat before a member starts an election (default: 1s). */
    readonly electionTimeout?: string;
    /** Maximum size of a client request, in bytes. */
    readonly maxRequestBytes?: number;
    /** Log level. */
    readonly logLevel?: 'debug' | 'info' | 'warn' | 'error';
    /** Additional flags, as --name=value. Flags that the operator sets or that are fields here are refused, except --quota-mode, which overrides its field. */
    readonly extraArgs?: readonly string[];
  };
  /** Resource requests and limits of etcd. */
  readonly resources?: PassedOn;
  /** Additions to the Pods of members. A change rolls the members one at a time. */
  readonly pod?: {
    /** Labels; those of the operator take precedence. */
    readonly labels?: StringMap;
    /** Annotations; those of the operator take precedence. */
    readonly annotations?: StringMap;
    /** Affinity, in addition to that of antiAffinity. */
    readonly affinity?: PassedOn;
    /** Whether members keep off the nodes of other members (default: Preferred). Required needs a node for each member, and one more while members are replaced in a rollout. */
    readonly antiAffinity?: 'Preferred' | 'Required' | 'None';
    /** Tolerations. */
    readonly tolerations?: readonly PassedOn[];
    /** Labels that a node must have. */
    readonly nodeSelector?: StringMap;
    /** Topology spread constraints (default: spread members over zones if possible). */
    readonly topologySpreadConstraints?: readonly PassedOn[];
    /** Priority class. */
    readonly priorityClassName?: string;
    /** Scheduler (default: default-scheduler). */
    readonly schedulerName?: string;
    /** Runtime class. */
    readonly runtimeClassName?: string;
    /** Pod security context; its fields take precedence over those of the operator, and null removes one of these. */
    readonly securityContext?: PassedOn;
    /** Security context of etcd; its fields take precedence over those of the operator. */
    readonly containerSecurityContext?: PassedOn;
    /** ServiceAccount of the Pods (default: default). */
    readonly serviceAccountName?: string;
    /** Mounts the token of the ServiceAccount (default: false). Only sidecars need it. */
    readonly automountServiceAccountToken?: boolean;
    /** Environment variables of etcd. Names that begin with ETCD_ are refused: use options. */
    readonly env?: readonly PassedOn[];
    /** Additional volumes for etcd (volumeMounts), sidecars and initContainers. The data of the member is in the volume "data". */
    readonly volumes?: readonly PassedOn[];
    /** Mounts of these volumes in the etcd container. */
    readonly volumeMounts?: readonly PassedOn[];
    /** Additional containers. A Pod is ready when all its containers are. */
    readonly sidecars?: readonly PassedOn[];
    /** Containers that run to completion before etcd starts. */
    readonly initContainers?: readonly PassedOn[];
    /** Timing of the probes of etcd. */
    readonly probes?: {
      /** Startup probe (default: fails after 30 minutes). */
      readonly startup?: {
        /** Seconds between the start of the container and the first probe. */
        readonly initialDelaySeconds?: number;
        /** Seconds between probes. */
        readonly periodSeconds?: number;
        /** Seconds after which a probe times out. */
        readonly timeoutSeconds?: number;
        /** Consecutive failures after which the probe has failed. */
        readonly failureThreshold?: number;
      };
      /** Readiness probe (default: fails after 15 seconds). */
      readonly readiness?: {
        /** Seconds between the start of the container and the first probe. */
        readonly initialDelaySeconds?: number;
        /** Seconds between probes. */
        readonly periodSeconds?: number;
        /** Seconds after which a probe times out. */
        readonly timeoutSeconds?: number;
        /** Consecutive failures after which the probe has failed. */
        readonly failureThreshold?: number;
      };
      /** Liveness probe (default: fails after 2 minutes). */
      readonly liveness?: {
        /** Seconds between the start of the container and the first probe. */
        readonly initialDelaySeconds?: number;
        /** Seconds between probes. */
        readonly periodSeconds?: number;
        /** Seconds after which a probe times out. */
        readonly timeoutSeconds?: number;
        /** Consecutive failures after which the probe has failed. */
        readonly failureThreshold?: number;
      };
    };
    /** Seconds for a member to transfer leadership and stop (default: 30). */
    readonly terminationGracePeriodSeconds?: number;
    /** DNS policy (default: ClusterFirst). */
    readonly dnsPolicy?: 'ClusterFirst' | 'ClusterFirstWithHostNet' | 'Default' | 'None';
    /** Name servers, search domains and options in addition to dnsPolicy. Members must still resolve the names of Services. */
    readonly dnsConfig?: PassedOn;
    /** Entries of /etc/hosts. */
    readonly hostAliases?: readonly PassedOn[];
  };
  /** Encryption. A port without a section keeps its scheme, and uses TLS in a new cluster. */
  readonly tls?: {
    /** What a port without a section gets in a new cluster (default: Auto). It never turns TLS off. */
    readonly default?: 'Auto' | 'PlainText';
    /** The port for clients. */
    readonly client?: {
      /** Whether the port uses TLS (default: true). A running cluster is changed without a failed call. */
      readonly enabled?: boolean;
      /** The operator creates a certificate authority and certificates, and renews them. This is the default for a port without another source. */
      readonly auto?: boolean;
      /** A Secret in the same namespace with tls.crt, tls.key and ca.crt. Renewed files are read without a restart. */
      readonly secretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** A Secret in the same namespace with a certificate revocation list. Members refuse the certificates on it, and read a new list without a restart. */
      readonly crlSecretRef?: {
        /** Name. */
        readonly name: string;
        /** Key of the list, which is PEM or DER. Go etcd 3.6 and later read only DER. */
        readonly key: string;
      };
      /** Certificates of cert-manager. */
      readonly certManager?: {
        /** Who signs them. */
        readonly issuerRef: {
          /** Name. */
          readonly name: string;
          /** Issuer, ClusterIssuer, or a kind of another group. */
          readonly kind?: string;
          /** API group. */
          readonly group?: string;
        };
      };
      /** Whether clients need a certificate from the same CA (default: true). */
      readonly clientCertAuth?: boolean;
      /** With clientCertAuth: the certificate is required, but its common name is no user, so clients log in with a password. Clients of the JSON gateway need this. It is etcd's --trusted-ca-file without --client-cert-auth. */
      readonly ignoreCommonName?: boolean;
      /** Time that clients may take to reload renewed files (default: 5m). A CA rotation waits this long before the new CA signs, and again before the old CA is removed. With 0s it also ignores clients that are still connected. */
      readonly reloadWithin?: string;
      /** Additional DNS names and IP addresses for the certificate with auto: those under which clients outside of the cluster reach it. */
      readonly names?: readonly string[];
    };
    /** The peer port. It always uses mutual TLS. */
    readonly peer?: {
      /** Whether the port uses TLS (default: true). A running cluster is changed without a failed call. */
      readonly enabled?: boolean;
      /** The operator creates a certificate authority and certificates, and renews them. This is the default for a port without another source. */
      readonly auto?: boolean;
      /** A Secret in the same namespace with tls.crt, tls.key and ca.crt. Renewed files are read without a restart. */
      readonly secretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** A Secret in the same namespace with a certificate revocation list. Members refuse the certificates on it, and read a new list without a restart. */
      readonly crlSecretRef?: {
        /** Name. */
        readonly name: string;
        /** Key of the list, which is PEM or DER. Go etcd 3.6 and later read only DER. */
        readonly key: string;
      };
      /** Certificates of cert-manager. */
      readonly certManager?: {
        /** Who signs them. */
        readonly issuerRef: {
          /** Name. */
          readonly name: string;
          /** Issuer, ClusterIssuer, or a kind of another group. */
          readonly kind?: string;
          /** API group. */
          readonly group?: string;
        };
      };
    };
  };
  /** etcd's users and roles. Create users with EtcdUser objects, or with etcdctl. */
  readonly auth?: {
    /** Enables authentication. Only false disables it again, which keeps users and roles. Without this field it is on in a new cluster with auto certificates, and otherwise follows the data and status.closedByDefault. */
    readonly enabled?: boolean;
    /** A Secret in the same namespace with the password of root, under password. A new one takes effect within a minute. Without it root authenticates with a client certificate with that common name. */
    readonly rootSecretRef?: {
      /** Name. */
      readonly name: string;
    };
  };
  /** Continuous archive of the log, from which any moment can be restored. Needs the image of etcd-ts. A change rolls the members. */
  readonly archive?: {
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
    /** Encrypts the archive with age. */
    readonly encryption?: {
      /** Public keys from age-keygen. The private key of any one of them decrypts. */
      readonly recipients: readonly string[];
      /** Secret whose entries are private keys, for verification and restores. Without it the archive is not verified. */
      readonly identitySecretRef?: {
        /** Name. */
        readonly name: string;
      };
    };
    /** Interval at which the leader writes: the most data that losing all members can cost. */
    readonly interval?: string;
    /** How far back a moment can be restored; 0s deletes nothing. */
    readonly retention?: string;
    /** Compresses the archive with gzip, before any encryption. */
    readonly compress?: boolean;
    /** Verify each base, and every 6 hours the log after it, by restoring them in a separate process of the leader and comparing HashKV. */
    readonly verify?: boolean;
  };
  /** Audit log on the standard output of each member. Members must run etcd-ts. */
  readonly audit?: {
    /** Enables the audit log. A change restarts the members one by one. */
    readonly enabled?: boolean;
    /** The first matching rule decides (default: writes, administration and logins). */
    readonly rules?: readonly {
      /** Kinds of requests. */
      readonly kinds?: readonly ('read' | 'write' | 'admin' | 'login')[];
      /** Names of users. */
      readonly users?: readonly string[];
      /** Prefixes of keys. */
      readonly prefixes?: readonly string[];
      /** Whether they are logged (default: true). */
      readonly log?: boolean;
    }[];
    /** While the log cannot be written: drop lines (default) or refuse requests. */
    readonly whenFull?: 'drop' | 'refuse';
  };
  /** Settings of the Pods that save and restore backups. A change restarts no member. */
  readonly backupPods?: {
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
    /** Secret whose entries are age private keys. Only containers that restore mount it. */
    readonly identitySecretRef?: {
      /** Name. */
      readonly name: string;
    };
  };
  /** Service for clients. status.endpoints has one URL per voter. */
  readonly service?: {
    /** Type of the Service. */
    readonly type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
    /** Labels of the Service; those of the operator take precedence. */
    readonly labels?: StringMap;
    /** Annotations of the Service. */
    readonly annotations?: StringMap;
    /** Node port, with type NodePort or LoadBalancer (default: chosen by Kubernetes). */
    readonly nodePort?: number;
    /** Load balancer class, like service.k8s.aws/nlb. Immutable while type is LoadBalancer. */
    readonly loadBalancerClass?: string;
    /** Client addresses that the load balancer accepts, like 10.0.0.0/8 (default: all). */
    readonly loadBalancerSourceRanges?: readonly string[];
    /** Local preserves client addresses and only uses nodes with a member (default: Cluster). */
    readonly externalTrafficPolicy?: 'Cluster' | 'Local';
    /** Prefers members near the client. Needs Kubernetes 1.31. */
    readonly trafficDistribution?: 'PreferClose' | 'PreferSameZone' | 'PreferSameNode';
    /** Additional ports, like those of sidecars. The port client (2379) always exists. */
    readonly ports?: readonly {
      /** Name. */
      readonly name: string;
      /** Port of the Service. */
      readonly port: number;
      /** Number or name of the port of the Pods (default: port). */
      readonly targetPort?: string | number;
      /** Protocol (default: TCP). */
      readonly protocol?: 'TCP' | 'UDP' | 'SCTP';
      /** Node port, with type NodePort or LoadBalancer (default: chosen by Kubernetes). */
      readonly nodePort?: number;
    }[];
    /** Further Services in this namespace that lead to the voters, such as those that a takeover has switched. A missing one is created; one that leads elsewhere is left alone and reported. Before Kubernetes 1.36, a name must begin with a letter. */
    readonly aliases?: readonly string[];
    /** IP family policy of all Services of the cluster (default: SingleStack). */
    readonly ipFamilyPolicy?: 'SingleStack' | 'PreferDualStack' | 'RequireDualStack';
    /** IP families of all Services of the cluster, the primary one first. The primary one is immutable. */
    readonly ipFamilies?: readonly ('IPv4' | 'IPv6')[];
  };
  /** Creates a Service for each member, with its name, for clients outside Kubernetes. */
  readonly memberServices?: {
    /** Type of the Services. */
    readonly type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
    /** Labels of the Services; those of the operator take precedence. */
    readonly labels?: StringMap;
    /** Annotations of the Services. "{member}" is replaced by the name of the member. */
    readonly annotations?: StringMap;
    /** Load balancer class, like service.k8s.aws/nlb. Immutable while type is LoadBalancer. */
    readonly loadBalancerClass?: string;
    /** Client addresses that the load balancer accepts, like 10.0.0.0/8 (default: all). */
    readonly loadBalancerSourceRanges?: readonly string[];
    /** Local preserves client addresses and only uses nodes with a member (default: Cluster). */
    readonly externalTrafficPolicy?: 'Cluster' | 'Local';
    /** External host name of each member, like {member}.etcd.example.com, which members advertise to clients in addition to the internal one. */
    readonly advertisedHost?: string;
    /** Port of advertisedHost (default: 2379). */
    readonly advertisedPort?: number;
  };
  /** Protection from drains. */
  readonly disruption?: {
    /** Whether the operator creates a PodDisruptionBudget for the voters. */
    readonly podDisruptionBudget?: 'Enabled' | 'Disabled';
    /** With one replica: Evictable allows drains, with downtime; Protected blocks them. */
    readonly singleMember?: 'Evictable' | 'Protected';
  };
  /** Replacement of unhealthy members. */
  readonly replacement?: {
    /** Time after which an unhealthy member is replaced, unless it waits for a node under maintenance. Only while replacement is absent from the spec does a failed node get 15m if no other is free. */
    readonly unhealthyAfter?: string;
    /** Time like 2026-01-31T12:00:00Z: all members that were created before are replaced one at a time, with new volumes, once it has passed. For moving to other nodes, zones or disks. */
    readonly rolloutAfter?: string;
    /** Maximum number of replacements per hour; 0 disables replacement. */
    readonly maxPerHour?: number;
  };
  /** Where the leader should run. A change restarts no member. */
  readonly leadership?: {
    /** Zones for the leader, the best first. Members in other zones come last, but can still be elected. */
    readonly preferredZones?: readonly string[];
    /** Time for which a member in a better zone must be healthy under the same leader before leadership moves to it. */
    readonly moveAfter?: string;
  };
  /** Maintenance of the database and the members. */
  readonly maintenance?: {
    /** When healthy members may be restarted or replaced for a changed spec (default: any time). Repairs and scaling never wait for it. */
    readonly window?: {
      /** Days on which the window opens (default: every day). */
      readonly days?: readonly ('Mon' | 'Tue' | 'Wed' | 'Thu' | 'Fri' | 'Sat' | 'Sun')[];
      /** Time of day at which it opens, like 22:00. */
      readonly from: string;
      /** Time of day at which it closes; on the next day unless it is later than from. */
      readonly until: string;
      /** Time zone, like Europe/Berlin (default: UTC). */
      readonly timeZone?: string;
    };
    /** When the database is full (NOSPACE): compact the whole history, defragment the members one at a time, and disarm the alarm once less than 80 % of the quota is used. */
    readonly noSpaceRemedy?: boolean;
    /** Defragmentation of the members, one at a time and the leader last, when it frees enough space. A Go etcd does not answer meanwhile. */
    readonly defrag?: {
      /** Space that a defragmentation of a member has to free, like 200Mi. */
      readonly minFree?: string;
      /** Time of day in UTC from which it may start, like 02:00 (default: any time). */
      readonly from?: string;
      /** Time of day in UTC until which it may start. */
      readonly until?: string;
    };
  };
  /** Initial data, in place of the volumes that a deleted EtcdCluster of this name has left. Except for takeover, it is read only when the cluster is created. */
  readonly bootstrap?: {
    /** What to start from: backupName, or s3, azure or volume with file or toTime. */
    readonly restore?: {
      /** Name of an EtcdBackup in the same namespace. */
      readonly backupName?: string;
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
      /** Name of the file in s3, azure or volume. */
      readonly file?: string;
      /** Moment to restore from the archive in s3, azure or volume (spec.archive of the old cluster), like 2026-12-24T14:00:00Z, or latest. */
      readonly toTime?: string;
      /** 0 keeps the revision of the backup. Any other value raises it to one from the clock, above all that clients have seen, and compacts the older ones. */
      readonly bumpRevision?: number;
    };
    /** A running etcd, the source, that the members join and then replace. Its fields may be changed later. */
    readonly takeover?: {
      /** Client URLs of the source, one for each member, as the operator and the Pods reach them. */
      readonly endpoints: readonly string[];
      /** A Secret with the password of the source's root, under password (default: auth.rootSecretRef). */
      readonly rootSecretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** A Secret with tls.crt, tls.key and ca.crt for calls to the source (default: the certificate of tls.client). */
      readonly tlsSecretRef?: {
        /** Name. */
        readonly name: string;
      };
      /** How far to go. Check changes nothing. Join adds members while the source keeps its majority. HandOver removes the source's members. Abort removes the new ones. */
      readonly stage?: 'Check' | 'Join' | 'HandOver' | 'Abort';
      /** Services in this namespace that clients use. The handover points them at the new members, and the operator keeps them so. */
      readonly services?: readonly string[];
      /** Restrictions of the source that this spec lacks, as the draft found them. Each is an obstacle until accept names it. */
      readonly notCarried?: readonly string[];
      /** Differences from the source and costs that you accept, by the names that obstacles give them. */
      readonly accept?: readonly string[];
      /** Remove each member of the source only after you have stopped it. For members that add themselves again, like Bitnami's. */
      readonly removeWhenStopped?: boolean;
      /** Keep the source's cluster version, so that its etcd can run on the data again. false takes effect after the handover, and is final. */
      readonly pinVersion?: boolean;
    };
  };
  /** Pauses the operator for this cluster: it only updates the status. */
  readonly paused?: boolean;
}

export interface EtcdClusterStatus {
  /** Generation of spec that was observed. */
  readonly observedGeneration?: number;
  /** Number of members, including learners. */
  readonly replicas?: number;
  /** Number of healthy voters. */
  readonly readyReplicas?: number;
  /** Selector of the Pods, for the scale subresource. */
  readonly selector?: string;
  /** Ports that use TLS: client, peer. */
  readonly encrypted?: readonly ('client' | 'peer')[];
  /** Ports that accept both TLS and plain text while TLS is being enabled or disabled. */
  readonly opened?: {
    /** Ports that accept both TLS and plain text: client, peer. */
    readonly ports: readonly ('client' | 'peer')[];
    /** Time from which all members use the new URL scheme. */
    readonly since: string;
  };
  /** Certificates of the cluster. */
  readonly certificates?: readonly {
    /** Name of the Secret. */
    readonly secret: string;
    /** Time until which its certificate is valid. */
    readonly expires: string;
  }[];
  /** Whether the operator is enabling authentication, or has enabled it. */
  readonly authEnabled?: boolean;
  /** What has been on without a field in the spec. It is turned on again when an enabled: false is removed; auth also needs a login for root. */
  readonly closedByDefault?: readonly ('client' | 'peer' | 'auth')[];
  /** CA rotation in progress. */
  readonly caRotation?: {
    /** Step. */
    readonly phase: 'Overlap' | 'Reissue' | 'Retire';
    /** Start time. */
    readonly since: string;
  };
  /** Cluster ID, hexadecimal. */
  readonly clusterID?: string;
  /** Default of spec.options.quotaBackendBytes for a cluster that was created empty on volumes below 3Gi. It rises when the database needs it and the volumes have grown. */
  readonly defaultQuota?: string;
  /** Default of spec.options.quotaMode: in-use, unless the cluster or its adopted volumes had another default, or it was taken over. */
  readonly defaultQuotaMode?: string;
  /** Default of spec.options.autoCompactionRetention for a cluster that was created empty with auto certificates. */
  readonly defaultCompaction?: string;
  /** The --initial-cluster-token of adopted members. */
  readonly clusterToken?: string;
  /** The spec that the operator heals from while the current one is invalid. */
  readonly lastValidSpec?: PassedOn;
  /** Present while the operator waits for something, or retries it. */
  readonly waiting?: {
    /** Start time. */
    readonly since: string;
    /** Time of the last Event about it. */
    readonly reportedAt?: string;
    /** Fingerprint of the last Waiting Event. */
    readonly digest?: string;
  };
  /** Present while the quorum is away for a planned restart. */
  readonly plannedStop?: {
    /** Start time. */
    readonly since: string;
  };
  /** Name of the leader. */
  readonly leader?: string;
  /** State of spec.leadership. */
  readonly leadership?: {
    /** Why the leader is not in the first of the preferred zones. */
    readonly message?: string;
    /** Name of the member in a better zone that leadership will move to. */
    readonly successor?: string;
    /** Time since which it has been healthy under the current leader. */
    readonly since?: string;
    /** Number of recent transfers. Each doubles the wait before the next. */
    readonly recentMoves?: number;
    /** Time of the last transfer. */
    readonly lastMove?: string;
  };
  /** Lowest running version. */
  readonly version?: string;
  /** Version of etcd-ts that manages the cluster. */
  readonly operatorVersion?: string;
  /** Version being rolled out. */
  readonly targetVersion?: string;
  /** Client URLs, one for each voter. */
  readonly endpoints?: readonly string[];
  /** All members. */
  readonly members?: readonly {
    /** Name of its EtcdMember and its Pod. */
    readonly name: string;
    /** Member ID, hexadecimal. */
    readonly id?: string;
    /** Role in the member list. */
    readonly role: 'Leader' | 'Voter' | 'Learner' | 'None';
    /** Phase of its EtcdMember. */
    readonly phase: 'Pending' | 'Joining' | 'Syncing' | 'Voter' | 'Leaving' | 'Replacing' | 'Dormant';
    /** Whether it answers, has a leader and belongs to this cluster. */
    readonly healthy: boolean;
    /** Problem of a serving member: slow, short (of disk space) or damaged. */
    readonly fitness?: string;
    /** Running version. */
    readonly version?: string;
    /** Image that its Pod was created with. */
    readonly image?: string;
    /** Size of its database, updated in steps. */
    readonly dbSizeBytes?: number;
    /** Number of entries behind the leader, updated in steps. */
    readonly raftIndexLag?: number;
    /** Active alarms. */
    readonly alarms?: readonly string[];
  }[];
  /** Ready, Available, Progressing, Applied, Degraded, Protected, Secured, Authenticated, Archived, RotatingAuthorities, DisksHealthy, MemberStranded, NeverCompacted. */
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
  /** Times of recent replacements, for maxPerHour. */
  readonly recentReplacements?: readonly string[];
  /** Consecutive learners that failed to become voters. */
  readonly joinFailures?: number;
  /** Time of the last such failure. */
  readonly lastJoinFailure?: string;
  /** Restore in place that is in progress. */
  readonly restoring?: {
    /** Value of the annotation etcd-ts.io/restore. */
    readonly request?: string;
    /** Phase. Members serve during Fetching. */
    readonly phase?: 'Fetching' | 'Stopping' | 'Clearing' | 'Starting' | 'Returning';
    /** What the restore is doing, or waiting for. */
    readonly message?: string;
    /** Name of the EtcdBackup. */
    readonly backupName?: string;
    /** Where the data comes from. */
    readonly source?: {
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
      /** Name of the file. */
      readonly file?: string;
      /** SHA-256 of the file. */
      readonly sha256?: string;
      /** Moment of the archive. */
      readonly toTime?: string;
      /** ServiceAccount with access to the bucket. */
      readonly serviceAccountName?: string;
    };
    /** Name of the first member of the restored cluster. */
    readonly member?: string;
    /** Its peer URL, which is part of the restored data. */
    readonly peerURL?: string;
    /** UID of its volume, once the data in it is verified. */
    readonly volumeUID?: string;
    /** What the archive had of the replaced cluster. */
    readonly archived?: {
      /** Fingerprint of the endpoint, bucket and prefix. */
      readonly location: string;
      /** Keys that these times need. */
      readonly keys?: readonly {
        /** The private key of any one is enough. Empty: files without encryption. */
        readonly recipients: readonly string[];
        /** Last restorable time that needs this key. Absent while the key is in use. */
        readonly until?: string;
      }[];
      /** Time ranges, oldest first. */
      readonly restorable: readonly {
        /** First time. */
        readonly from: string;
        /** Last time. */
        readonly until: string;
      }[];
    };
    /** Whether the old members are to return. */
    readonly aborted?: boolean;
    /** The cluster that an abort returns to, once its members are removed. */
    readonly previous?: {
      /** Cluster ID, hexadecimal. */
      readonly clusterID?: string;
      /** Its voters. */
      readonly members: readonly string[];
      /** Its ports with TLS. */
      readonly encrypted?: readonly ('client' | 'peer')[];
    };
  };
  /** Answer to the last request for a restore in place. */
  readonly restoreRequest?: {
    /** Value of the annotation etcd-ts.io/restore. */
    readonly value: string;
    /** Why it was refused; absent if it was accepted. */
    readonly refusal?: string;
    /** Whether its annotation has yet to be removed. */
    readonly pending?: boolean;
  };
  /** Outcome of the last restore in place. */
  readonly lastRestore?: {
    /** Value of the annotation etcd-ts.io/restore. */
    readonly request: string;
    /** Outcome. */
    readonly result: 'Restored' | 'Failed' | 'Aborted';
    /** Details. */
    readonly message: string;
    /** Time when it ended. */
    readonly time: string;
  };
  /** IDs that the cluster had before restores in place, oldest first. The archive has a folder for each. */
  readonly earlierClusters?: readonly {
    /** Cluster ID, hexadecimal. */
    readonly clusterID: string;
    /** Time when it was replaced. */
    readonly until: string;
    /** What the archive had of the replaced cluster. */
    readonly archived?: {
      /** Fingerprint of the endpoint, bucket and prefix. */
      readonly location: string;
      /** Keys that these times need. */
      readonly keys?: readonly {
        /** The private key of any one is enough. Empty: files without encryption. */
        readonly recipients: readonly string[];
        /** Last restorable time that needs this key. Absent while the key is in use. */
        readonly until?: string;
      }[];
      /** Time ranges, oldest first. */
      readonly restorable: readonly {
        /** First time. */
        readonly from: string;
        /** Last time. */
        readonly until: string;
      }[];
    };
  }[];
  /** Progress of a running restore. */
  readonly restoreProgress?: {
    /** Current phase, like "fetching backup". */
    readonly phase: string;
    /** Bytes processed in this phase. */
    readonly bytes: number;
    /** Bytes to process in this phase; 0 if unknown. */
    readonly totalBytes: number;
    /** Average rate of this phase. */
    readonly bytesPerSecond: number;
    /** Time of this report. */
    readonly time: string;
  };
  /** What the archive of the log can restore, and its bases (snapshots). */
  readonly archive?: {
    /** Time ranges that can be restored, oldest first. Between two of them is a gap. */
    readonly restorable?: readonly {
      /** First time. */
      readonly from: string;
      /** Last time; absent while the range grows with every write. */
      readonly until?: string;
    }[];
    /** Keys that the restorable times need; absent if nothing is encrypted. */
    readonly keys?: readonly {
      /** The private key of any one is enough. Empty: files without encryption. */
      readonly recipients: readonly string[];
      /** Last restorable time that needs this key. Absent while the key is in use. */
      readonly until?: string;
    }[];
    /** When the newest base and the log after it were last restored as a test. */
    readonly lastVerifiedLogTime?: string;
    /** Since when no leader has reported on the archive. */
    readonly unreportedSince?: string;
    /** Time of the newest base. */
    readonly lastBaseTime?: string;
    /** Time of the newest base that was restored with the right HashKV. */
    readonly lastVerifiedBaseTime?: string;
  };
  /** Backup that the cluster started from. */
  readonly restored?: {
    /** Name of the file, or the moment of the archive. */
    readonly file?: string;
    /** Revision it started at. */
    readonly revision?: number;
    /** HashKV of the restored data at that revision. */
    readonly hash?: number;
  };
  /** Number of first members lost before the cluster ID was known. */
  readonly seedsLost?: number;
  /** Last recovery from a lost quorum. */
  readonly recovery?: {
    /** Name of the member whose data was kept. */
    readonly survivor: string;
    /** Phase of the recovery. */
    readonly phase: 'Fencing' | 'Forcing' | 'Restarting' | 'Done' | 'Failed';
    /** Whether the revision is left as it is, as was requested. */
    readonly keepsRevision?: boolean;
    /** Start time. */
    readonly started: string;
    /** Time of the last change of phase. */
    readonly phaseSince: string;
  };
  /** Progress of bootstrap.takeover. */
  readonly takeover?: {
    /** Phase. */
    readonly phase: 'Checking' | 'Joining' | 'Joined' | 'HandingOver' | 'Done' | 'Aborting' | 'Aborted';
    /** What happens next, or what you have to do. */
    readonly next?: string;
    /** In the phase Checking: whether the check is complete and has found no obstacle. */
    readonly checked?: boolean;
    /** What the check has found, or the comparison of access before the handover. */
    readonly obstacles?: readonly {
      /** What was checked, like Version or Quota. */
      readonly check: string;
      /** The problem and its remedy. */
      readonly message: string;
      /** Whether it was found from the position of a member. */
      readonly fromPod?: boolean;
    }[];
    /** Recorded members of the source. The handover removes no others. */
    readonly source?: readonly {
      /** Member ID, hexadecimal. */
      readonly id: string;
      /** Name in the member list. */
      readonly name: string;
      /** First peer URL. */
      readonly peerURL: string;
      /** Last observed state. */
      readonly state: 'Leader' | 'Healthy' | 'Silent' | 'Removed';
      /** Time at which it added itself again during the handover. */
      readonly returned?: string;
    }[];
    /** IDs that members of the source had before their removal. */
    readonly removedIDs?: readonly string[];
    /** Last spec.replicas above 0, which applies while hibernation waits. */
    readonly replicas?: number;
    /** Time at which something else last removed a new member. */
    readonly lastEviction?: string;
    /** Whether the operator logs in as root and has not added its own user, which would end every client's JWT. */
    readonly keepsTokens?: boolean;
    /** Highest cluster version that the members allow, like 3.5. */
    readonly pinnedVersion?: string;
  };
  /** State of database maintenance. */
  readonly space?: {
    /** Time since which a member has the alarm NOSPACE. */
    readonly fullSince?: string;
    /** Time of the last compaction for it. */
    readonly compacted?: string;
    /** Revision of that compaction. */
    readonly compactedRevision?: number;
    /** Name of the member whose defragmentation has not shown an effect yet. */
    readonly defragmenting?: string;
    /** Database size of the member before its defragmentation. */
    readonly defragmentingBytes?: number;
    /** Start of the last defragmentation. */
    readonly defragmentedAt?: string;
  };
  /** Sizes that storage.autoGrow has raised above spec. */
  readonly grown?: {
    /** Size of each volume. */
    readonly size?: string;
    /** Maximum size of the database. */
    readonly quotaBackendBytes?: string;
    /** Time of the last growth. */
    readonly since: string;
  };
  /** Largest size that volumes were requested with, while one still has it. */
  readonly volumeSize?: string;
  /** Last requested size of volumes, while one is smaller. */
  readonly growthSize?: string;
  /** Time of the last request to expand the volumes. */
  readonly lastGrowth?: string;
}
