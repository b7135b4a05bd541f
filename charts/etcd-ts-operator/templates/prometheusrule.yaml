{{- /* Generated from scripts/charts by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.metrics.alerts.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "etcd-ts-operator.monitoringName" . }}-alerts
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.alerts.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
spec:
  groups:
    - name: etcd
      rules:
        - alert: EtcdClusterNotAvailable
          expr: |
            etcd_ts_cluster_condition{type="Available"} == 0 and on (namespace, name) etcd_ts_cluster_desired_replicas > 0
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: An EtcdCluster has no quorum, or none that the operator can reach.
            description: kubectl describe etcdcluster shows which, in the condition Available.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdclusternotavailable
        - alert: EtcdClusterDegraded
          expr: |
            etcd_ts_cluster_condition{type="Degraded"} == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A member of an EtcdCluster is degraded, and the operator has not repaired it.
            description: The condition Degraded names the member and the reason; docs/operator/conditions.md has what to do.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdclusterdegraded
        - alert: EtcdClusterNotAsWanted
          expr: |
            etcd_ts_cluster_ready_replicas < etcd_ts_cluster_desired_replicas
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: An EtcdCluster has fewer healthy members than it should.
            description: The condition Progressing says what the operator waits for.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdclusternotaswanted
        - alert: EtcdMemberStranded
          expr: |
            etcd_ts_cluster_condition{type="MemberStranded"} == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A voter of an EtcdCluster waits for its node, and no other node is free.
            description: End the maintenance or add a node. The condition MemberStranded has the command that replaces the member; see docs/operator/node-maintenance.md.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdmemberstranded
        - alert: EtcdLearnersFail
          expr: |
            etcd_ts_cluster_join_failures >= 3
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: New members of an EtcdCluster do not come up.
            description: 'Look at their Pods: image, scheduling, volume.'
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdlearnersfail
        - alert: EtcdArchiveBehind
          expr: |
            etcd_ts_cluster_condition{type="Archived"} == 0 and on (namespace, name) etcd_ts_cluster_desired_replicas > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The log of an EtcdCluster is not archived.
            description: What is written now could not be restored. The condition Archived says why, or which member to ask.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdarchivebehind
        - alert: EtcdBackupsFail
          expr: |
            etcd_ts_backup_failures > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The last backup of an EtcdCluster failed.
            description: kubectl get etcdbackups finds it; its condition Complete and the log of its Pod tell why.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdbackupsfail
        - alert: EtcdBackupTooOld
          expr: |
            time() - (etcd_ts_backup_last_success_timestamp_seconds or etcd_ts_backup_schedule_created_timestamp_seconds) > etcd_ts_backup_max_age_seconds
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The last stored backup of an EtcdCluster is older than its schedule allows.
            description: kubectl get etcdbackupschedules,etcdbackups shows whether backups are skipped, waiting or failing.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdbackuptooold
        - alert: EtcdOperatorFails
          expr: |
            increase(controller_runtime_reconcile_errors_total[15m]) > 10 and on (job, instance, namespace, pod) leader_election_master_status{name="etcd-ts-operator"}
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The etcd operator keeps failing to reconcile.
            description: 'Its log has the cause: permissions, admission, or an unreachable API server.'
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdoperatorfails
        - alert: EtcdOperatorDown
          expr: |
            absent(leader_election_master_status{name="etcd-ts-operator"{{ if .Values.metrics.serviceMonitor.enabled }},namespace="{{ .Release.Namespace }}"{{ end }}}){{ if not .Values.metrics.serviceMonitor.enabled }} and on () count_over_time(leader_election_master_status{name="etcd-ts-operator"}[7d]){{ end }}
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: No etcd operator answers Prometheus.
            description: Nothing is repaired or backed up, and the alerts on clusters and backups cannot fire. Look at its Pods.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdoperatordown
        - alert: EtcdOperatorHasNoLeader
          expr: |
            max(leader_election_master_status{name="etcd-ts-operator"{{ if .Values.metrics.serviceMonitor.enabled }},namespace="{{ .Release.Namespace }}"{{ end }}}) == 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: No etcd operator is the leader.
            description: None holds the Lease etcd-ts-operator. Look at the logs of the operators.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdoperatorhasnoleader
{{- end }}
