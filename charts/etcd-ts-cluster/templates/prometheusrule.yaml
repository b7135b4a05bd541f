{{- /* Generated from scripts/charts by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.metrics.alerts.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "etcd-ts-cluster.name" . }}-alerts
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
        - alert: EtcdNoLeader
          expr: etcd_server_has_leader == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: An etcd member has no leader.
            description: It is cut off, or there is no quorum. See the condition Available of its EtcdCluster.
        - alert: EtcdLeaderChanges
          expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: etcd changes its leader frequently.
            description: Look at disk sync times, at the round trips between members, and at CPU limits.
        - alert: EtcdSlowSync
          expr: >-
            histogram_quantile(0.99, sum by (namespace, pod, le)
            (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The disk of an etcd member is slow.
            description: Syncing the log takes more than half a second. Give members disks of their own.
        - alert: EtcdDiskStalled
          expr: max_over_time(etcd_disk_stalled_seconds[5m]) > 5
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: The disk of an etcd member does not respond.
            description: Check the volume and the node. The member exits after --disk-stall-timeout.
        - alert: EtcdDiskNearlyFull
          expr: etcd_disk_nearly_full > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The disk of an etcd member is nearly full.
            description: >-
              The member will soon stop serving, or refuse writes. Raise spec.storage.size, or delete
              keys and compact.
        - alert: EtcdDiskDamaged
          expr: etcd_disk_damaged > 0
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: An etcd member has damaged data that is not repaired.
            description: The DisksHealthy condition of its EtcdCluster says what to do.
        - alert: EtcdDiskRepaired
          expr: time() - etcd_disk_last_repair_timestamp_seconds < 3600
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: An etcd member has repaired damaged data.
            description: Its disk returned wrong bytes. Replace the disk if it happens again.
        - alert: EtcdScrubOverdue
          expr: >-
            time() - (etcd_disk_last_scrub_timestamp_seconds > 0 or process_start_time_seconds) > 3 *
            (etcd_disk_scrub_interval_seconds > 0)
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: An etcd member has not verified its files for three scrub intervals.
            description: Damage could go unnoticed. Run etcdctl scrub, and read the log of the member.
        - alert: EtcdProposalsFail
          expr: increase(etcd_server_proposals_failed_total[15m]) > 5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: etcd proposals are failing.
            description: Writes fail, usually because there is no leader.
        - alert: EtcdDatabaseNearlyFull
          expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.9
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The database is about to reach its quota.
            description: >-
              At the quota all writes are refused. Compact, defragment, raise
              spec.options.quotaBackendBytes, or set spec.storage.autoGrow.
        - alert: EtcdManyOpenFiles
          expr: process_open_fds / process_max_fds > 0.8 and on (namespace, pod) etcd_server_has_leader
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: An etcd member is running out of file descriptors.
            description: Count the connections of its clients.
{{- end }}
