# Values of etcd-ts-operator. Every one is described here; values.schema.json refuses what is not here.

# -- Overrides the chart name in object names.
nameOverride: ""
# -- Overrides the release and chart name in object names.
fullnameOverride: ""

crds:
  # -- Install the CustomResourceDefinitions and upgrade them with the chart. Disable if they are managed elsewhere.
  enabled: true
  # -- Keep them, and with them every EtcdCluster, when the release is uninstalled.
  keep: true

deletionProtection:
  # -- Refuse to delete members and their volumes, for everyone except the operator and Kubernetes itself. Needs Kubernetes 1.30, and
  # no watchNamespace.
  enabled: false

# -- Number of operator replicas. One is the leader; a standby takes over in less than 20 seconds.
replicaCount: 1

image:
  # -- Repository. The same image holds the server and the operator.
  repository: ghcr.io/etcd-ts/etcd-ts
  # -- Tag; "v" and the chart's appVersion when empty.
  tag: ""
  # -- Digest, like sha256:0123...; takes precedence over the tag.
  digest: ""
  # -- Image pull policy.
  pullPolicy: IfNotPresent

# -- Secrets to pull the image with: a list of {name}.
imagePullSecrets: []

# -- Namespace whose EtcdClusters the operator manages (default: all namespaces). With a namespace, a Role in it takes
# the place of the ClusterRole.
watchNamespace: ""

leaderElection:
  # -- Act only while holding the Lease etcd-ts-operator in the release's namespace. Needed with more than one replica.
  enabled: true

# -- debug, info, warn or error.
logLevel: info

# -- Clusters to reconcile concurrently.
workers: 8

# -- Clusters that roll at a time when a new version of the operator builds Pods differently; 0 pauses these rolls.
maxConcurrentRolls: 1

# -- Additional arguments of the operator.
extraArgs: []
# -- Additional environment variables, as in a container's env.
extraEnv: []

serviceAccount:
  # -- Create a ServiceAccount.
  create: true
  # -- Its name; the full name of the release when empty.
  name: ""
  # -- Its annotations.
  annotations: {}

rbac:
  # -- Create the roles and their bindings. Without them the operator can do nothing until someone else creates them.
  create: true
  # -- Aggregate permissions on EtcdClusters into the built-in roles admin, edit and view.
  aggregate: true
  # -- Let the operator read and write Secrets whose names it knows, and ask cert-manager for certificates. It never lists them. Without this, every new cluster needs tls.default: PlainText.
  secrets: true
  # -- Let the operator read Nodes, for the health, zone and cordon of those of members, and to find a free one. Not with watchNamespace.
  nodes: true

# -- Labels of the operator's Pods.
podLabels: {}
# -- Annotations of the operator's Pods.
podAnnotations: {}

# -- Requests and limits. The limit of memory is for 250 idle clusters (docs/operator/fleet.md); without a CPU limit bursts are not throttled.
resources:
  requests:
    cpu: 50m
    memory: 160Mi
  limits:
    memory: 256Mi

# -- Labels a node must have.
nodeSelector: {}
# -- Tolerations. With these another operator is started 30 s after its node was lost; Kubernetes waits for five minutes.
tolerations:
  - key: node.kubernetes.io/unreachable
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 30
  - key: node.kubernetes.io/not-ready
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 30
# -- Affinity.
affinity: {}
# -- Topology spread constraints.
topologySpreadConstraints: []
# -- Priority class.
priorityClassName: ""
# -- Seconds to finish running reconciles and release the Lease.
terminationGracePeriodSeconds: 30

# -- Security context of the Pod: Pod Security Standard "restricted".
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault

# -- Security context of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL

podDisruptionBudget:
  # -- Create a PodDisruptionBudget (policy/v1, from Kubernetes 1.21 on). For two replicas and more.
  enabled: false
  # -- Maximum number of Pods that a drain may evict at a time.
  maxUnavailable: 1

metrics:
  # -- Create a Service for the metrics on port 8080.
  service: true
  serviceMonitor:
    # -- Create a ServiceMonitor of the Prometheus operator.
    enabled: false
    # -- Scrape interval.
    interval: 30s
    # -- Labels that Prometheus selects it by.
    labels: {}
    # -- The label job of its series (default: the Service's name). A name without "etcd" keeps the alerts of etcd's mixin off the operator.
    job: ""
  dashboards:
    # -- Create a ConfigMap with a dashboard of clusters and operator for Grafana's sidecar (docs/dashboards has it as a file).
    enabled: false
    # -- Labels that the sidecar selects it by.
    labels:
      grafana_dashboard: "1"
    # -- Annotations, like the sidecar's grafana_folder.
    annotations: {}
  alerts:
    # -- Create a PrometheusRule of the Prometheus operator.
    enabled: false
    # -- Labels that Prometheus selects it by.
    labels: {}
