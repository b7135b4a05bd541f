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
        - alert: EtcdMemberDown
          expr: |
            up == 0 and on (job, instance, namespace, pod) (last_over_time(etcd_server_has_leader[1d]) or up{container="etcd",endpoint="metrics"}){{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: An etcd member does not answer Prometheus.
            description: It has stopped, is unreachable, or is blocked by its disk. Read its log.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdmemberdown
        - alert: EtcdShortOfProcessor
          expr: |
            rate(etcd_server_event_loop_busy_seconds_total[5m]) > 0.8{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: An etcd member is short of processor time.
            description: Requests wait for its main thread. Find the load with etcdctl top clients, or raise its CPU limit.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdshortofprocessor
        - alert: EtcdNoLeader
          expr: |
            etcd_server_has_leader == 0{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: An etcd member has no leader.
            description: It is cut off, or there is no quorum. See the condition Available of its EtcdCluster.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdnoleader
        - alert: EtcdLeaderChanges
          expr: |
            increase(etcd_server_leader_changes_seen_total[15m]) >= 4{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: etcd changes its leader frequently.
            description: Look at disk sync times, at the round trips between members, and at CPU limits.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdleaderchanges
        - alert: EtcdSlowSync
          expr: |
            histogram_quantile(0.99, sum by (job, instance, namespace, pod, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The disk of an etcd member is slow.
            description: Syncing the log takes more than half a second. Give members disks of their own.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdslowsync
        - alert: EtcdDiskStalled
          expr: |
            (max_over_time(etcd_disk_stalled_seconds[5m]) > 5 or increase(etcd_disk_stall_seconds_total[10m]) > 0){{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: The disk of an etcd member does not respond.
            description: Check the volume and the node. The member exits after --disk-stall-timeout.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcddiskstalled
        - alert: EtcdDiskNearlyFull
          expr: |
            etcd_disk_nearly_full > 0{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The disk of an etcd member is nearly full.
            description: The member will soon stop serving, or refuse writes. Raise spec.storage.size, or delete keys and compact.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcddisknearlyfull
        - alert: EtcdDiskSpaceLow
          expr: |
            etcd_disk_free_bytes < 0.1 * etcd_disk_size_bytes unless etcd_disk_free_bytes > 2 * (etcd_server_quota_backend_bytes > 0) unless etcd_disk_nearly_full > 0{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The file system of an etcd member has less than a tenth free.
            description: Raise spec.storage.size, or compact and defragment.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcddiskspacelow
        - alert: EtcdDiskDamaged
          expr: |
            etcd_disk_damaged > 0{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: An etcd member has damaged data that is not repaired.
            description: The DisksHealthy condition of its EtcdCluster says what to do.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcddiskdamaged
        - alert: EtcdDiskRepaired
          expr: |
            time() - etcd_disk_last_repair_timestamp_seconds < 3600{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: An etcd member has repaired damaged data.
            description: Its disk returned wrong bytes. Replace the disk if it happens again.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcddiskrepaired
        - alert: EtcdScrubOverdue
          expr: |
            time() - (etcd_disk_last_scrub_timestamp_seconds > 0 or process_start_time_seconds) > 3 * (etcd_disk_scrub_interval_seconds > 0){{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: An etcd member has not verified its files for three scrub intervals.
            description: Damage could go unnoticed. Run etcdctl scrub, and read the log of the member.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdscruboverdue
        - alert: EtcdProposalsFail
          expr: |
            increase(etcd_server_proposals_failed_total[15m]) > 5{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: etcd proposals are failing.
            description: 'Writes time out: there is no leader, or a disk or the network is slow.'
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdproposalsfail
        - alert: EtcdDatabaseNearlyFull
          expr: |
            etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.9{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The database is about to reach its quota.
            description: At the quota all writes are refused. Compact, defragment, raise spec.options.quotaBackendBytes, or set spec.storage.autoGrow.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcddatabasenearlyfull
        - alert: EtcdManyOpenFiles
          expr: |
            process_open_fds / (process_max_fds > 0) > 0.8 and on (job, instance, namespace, pod) etcd_server_has_leader{{ with .Values.metrics.alerts.selector }} and on (job, instance, namespace, pod) up{ {{- trim . -}} }{{ end }}
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: An etcd member is running out of file descriptors.
            description: Count the connections of its clients.
            runbook_url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md#etcdmanyopenfiles
{{- end }}
