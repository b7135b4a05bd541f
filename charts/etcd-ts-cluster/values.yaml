# Values of etcd-ts-cluster: the fields of EtcdCluster's specification by the same names (`kubectl explain etcdcluster.spec`).
# Empty values are omitted, and the API server fills in their defaults. values.schema.json is generated from the
# API's own schema.

# -- Name of the EtcdCluster; the release's name when empty. At most 50 characters.
fullnameOverride: ""
# -- Labels of the EtcdCluster.
labels: {}
# -- Annotations of the EtcdCluster.
annotations: {}
# -- Keep the EtcdCluster, and so the running members, when the release is uninstalled.
keep: false

# -- Voting members, 0 to 9. `helm upgrade` keeps the result of a `kubectl scale` until this value changes.
replicas: 3
# -- Version of etcd, like 3.7.1; the operator's default when empty. At most one minor version from the running one.
version: ""
# -- Image: repository, tag, digest, pullPolicy, pullSecrets. Any image whose PATH has an etcd.
image: {}
# -- Volumes: size (8Gi), storageClassName, medium (Disk, EmptyDir or Memory), labels, annotations, retention.whenScaled
# (Delete), retention.whenDeleted (Retain).
storage: {}
# -- Settings of etcd: quotaBackendBytes, quotaMode, autoCompactionMode, autoCompactionRetention, snapshotCount,
# heartbeatInterval, electionTimeout, maxRequestBytes, logLevel, extraArgs.
options: {}
# -- Requests and limits of members.
resources: {}
# -- Given once to a new cluster, or when resources becomes empty. Pods without requests are evicted first.
defaultResources:
  requests: { cpu: 100m, memory: 256Mi }
# -- Pods of members: labels, annotations, affinity, tolerations, nodeSelector, topologySpreadConstraints,
# priorityClassName, schedulerName, runtimeClassName, securityContext, containerSecurityContext, serviceAccountName,
# automountServiceAccountToken, env, volumes, volumeMounts, sidecars, initContainers, probes,
# terminationGracePeriodSeconds, dnsPolicy, dnsConfig, hostAliases.
pod: {}
# -- TLS: client and peer, each with auto (the default of a new cluster), secretRef, certManager, or enabled: false for plain text.
tls: {}
# -- Authentication: enabled (the default of a new cluster with auto certificates), rootSecretRef.
auth: {}
# -- Audit log on the standard output of each member: enabled, rules.
audit: {}
# -- Continuous archive of the log, for restoring any moment: s3 or azure, encryption, interval (default: 5s), retention (default: 168h),
# verify (default: true).
archive: {}

# -- Resources and Pod settings of the Pods that save and restore backups (default: those of the members).
backupPods: {}
# -- Service for clients: type, labels, annotations, nodePort, loadBalancerClass, loadBalancerSourceRanges,
# externalTrafficPolicy, trafficDistribution, ports, ipFamilyPolicy, ipFamilies.
service: {}
# -- A Service for each member: type (LoadBalancer), labels, annotations, loadBalancerClass, loadBalancerSourceRanges,
# externalTrafficPolicy, advertisedHost, advertisedPort. None when empty; type alone is enough.
memberServices: {}
# -- Protection from drains: podDisruptionBudget (Enabled or Disabled), singleMember (Evictable or Protected).
disruption: {}
# -- When an unhealthy member is replaced: unhealthyAfter (default: 5m), maxPerHour (default: 3).
replacement: {}
# -- Where the leader should run: preferredZones, moveAfter.
leadership: {}
# -- Database maintenance: noSpaceRemedy, defrag.
maintenance: {}
# -- Initial data: takeover (from a running etcd) or restore (from a backup). Otherwise kept volumes are adopted.
bootstrap: {}
# -- Pause reconciliation: the operator only updates the status.
paused: false

metrics:
  podMonitor:
    # -- Create a PodMonitor of the Prometheus operator for the members.
    enabled: false
    # -- Scrape interval.
    interval: 30s
    # -- Labels that Prometheus selects it by.
    labels: {}
  dashboards:
    # -- Create a ConfigMap with the dashboard of members for Grafana's sidecar (docs/dashboards has it as a file). It shows the
    # members of all clusters: one release with it is enough.
    enabled: false
    # -- Labels that the sidecar selects it by.
    labels:
      grafana_dashboard: "1"
    # -- Annotations, like the sidecar's grafana_folder.
    annotations: {}
  alerts:
    # -- Create a PrometheusRule of the Prometheus operator, for the members of all clusters: one release with it is enough.
    enabled: false
    # -- Labels that Prometheus selects it by.
    labels: {}
    # -- PromQL label matchers that limit the alerts to some members, like `job!="kube-etcd"`.
    selector: ""

tests:
  # -- Image of `helm test`; that of the members when empty, if it is one of etcd-ts. It needs etcdctl in its PATH, or
  # etcd-ts-healthcheck with tls.client.secretRef.
  image: ""
  # -- Requests and limits of its Pod. When empty: 100m and 128Mi if the members have resources, otherwise none.
  resources: {}
