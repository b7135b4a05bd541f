{{- /* Generated from scripts/charts by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.metrics.dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "etcd-ts-cluster.name" . }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
  {{- with .Values.metrics.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  etcd.json: |
    {
      "uid": "etcd-ts-members",
      "title": "etcd",
      "tags": [
        "etcd"
      ],
      "schemaVersion": 39,
      "version": 1,
      "editable": true,
      "refresh": "30s",
      "time": {
        "from": "now-1h",
        "to": "now"
      },
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus"
          },
          {
            "name": "namespace",
            "label": "Namespace",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(etcd_server_has_leader, namespace)",
            "refresh": 2,
            "includeAll": true,
            "multi": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          },
          {
            "name": "pod",
            "label": "Member",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(etcd_server_has_leader{namespace=~\"$namespace\"}, pod)",
            "refresh": 2,
            "includeAll": true,
            "multi": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Health",
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Members with a leader",
          "description": "If not all: the others are partitioned, or there is no quorum.",
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 6,
            "h": 4
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(etcd_server_has_leader{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Leaders",
          "description": "One for each selected cluster.",
          "gridPos": {
            "x": 6,
            "y": 1,
            "w": 6,
            "h": 4
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(etcd_server_is_leader{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 4,
          "type": "stat",
          "title": "Learners",
          "description": "Members that are catching up; normally zero.",
          "gridPos": {
            "x": 12,
            "y": 1,
            "w": 6,
            "h": 4
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(etcd_server_is_learner{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Up",
          "description": "Members that Prometheus reaches.",
          "gridPos": {
            "x": 18,
            "y": 1,
            "w": 6,
            "h": 4
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(up{namespace=~\"$namespace\",pod=~\"$pod\",container=\"etcd\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Leader changes",
          "description": "More than one or two in an hour: slow disks, a slow network, or too little CPU.",
          "gridPos": {
            "x": 0,
            "y": 5,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (changes(etcd_server_leader_changes_seen_total{namespace=~\"$namespace\",pod=~\"$pod\"}[1h]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Late heartbeats",
          "description": "The leader could not send in time: disk or CPU.",
          "gridPos": {
            "x": 8,
            "y": 5,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_heartbeat_send_failures_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Quota usage",
          "description": "At 1 the cluster refuses writes (NOSPACE).",
          "gridPos": {
            "x": 16,
            "y": 5,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_mvcc_db_total_size_in_bytes{namespace=~\"$namespace\",pod=~\"$pod\"} / etcd_server_quota_backend_bytes{namespace=~\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 9,
          "type": "row",
          "title": "Requests",
          "gridPos": {
            "x": 0,
            "y": 13,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "RPC rate",
          "description": "Started and failed unary calls.",
          "gridPos": {
            "x": 0,
            "y": 14,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(rate(grpc_server_started_total{namespace=~\"$namespace\",pod=~\"$pod\",grpc_type=\"unary\"}[$__rate_interval]) and on (job, instance, namespace, pod) etcd_server_has_leader)",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(rate(grpc_server_handled_total{namespace=~\"$namespace\",pod=~\"$pod\",grpc_type=\"unary\",grpc_code=~\"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded\"}[$__rate_interval]) and on (job, instance, namespace, pod) etcd_server_has_leader)",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Active streams",
          "description": "Watches and leases that are held open.",
          "gridPos": {
            "x": 8,
            "y": 14,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(grpc_server_started_total{namespace=~\"$namespace\",pod=~\"$pod\",grpc_service=\"etcdserverpb.Watch\",grpc_method=\"Watch\"}) - sum(grpc_server_handled_total{namespace=~\"$namespace\",pod=~\"$pod\",grpc_service=\"etcdserverpb.Watch\",grpc_method=\"Watch\"})",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(grpc_server_started_total{namespace=~\"$namespace\",pod=~\"$pod\",grpc_service=\"etcdserverpb.Lease\",grpc_method=\"LeaseKeepAlive\"}) - sum(grpc_server_handled_total{namespace=~\"$namespace\",pod=~\"$pod\",grpc_service=\"etcdserverpb.Lease\",grpc_method=\"LeaseKeepAlive\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Operations on keys",
          "description": "Puts, deletions, ranges and transactions that were applied.",
          "gridPos": {
            "x": 16,
            "y": 14,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(rate(etcd_mvcc_put_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(rate(etcd_mvcc_delete_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(rate(etcd_mvcc_range_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            },
            {
              "refId": "D",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(rate(etcd_mvcc_txn_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Slow: applies and read indexes",
          "description": "Requests that exceeded the warning threshold.",
          "gridPos": {
            "x": 0,
            "y": 22,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_slow_apply_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_slow_read_indexes_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Watchers",
          "description": "Slow watchers have fallen behind and are served from the store.",
          "gridPos": {
            "x": 8,
            "y": 22,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "none",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (etcd_debugging_mvcc_watcher_total{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (etcd_debugging_mvcc_slow_watcher_total{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 15,
          "type": "row",
          "title": "Raft",
          "gridPos": {
            "x": 0,
            "y": 30,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Proposals",
          "description": "Committed and applied go together; a gap that grows is a member that cannot keep up.",
          "gridPos": {
            "x": 0,
            "y": 31,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_proposals_committed_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_proposals_applied_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Pending and failed proposals",
          "description": "Waiting ones pile up where the disk is slow; they fail where there is no leader.",
          "gridPos": {
            "x": 8,
            "y": 31,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (etcd_server_proposals_pending{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_proposals_failed_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Round trip between members, p99",
          "description": "Check the network if this exceeds a tenth of the heartbeat interval.",
          "gridPos": {
            "x": 16,
            "y": 31,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (pod, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 19,
          "type": "row",
          "title": "Disk",
          "gridPos": {
            "x": 0,
            "y": 39,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 20,
          "type": "timeseries",
          "title": "Database size",
          "description": "On disk, and in use: the difference is what defragmentation frees.",
          "gridPos": {
            "x": 0,
            "y": 40,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_mvcc_db_total_size_in_bytes{namespace=~\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_mvcc_db_total_size_in_use_in_bytes{namespace=~\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 21,
          "type": "timeseries",
          "title": "Disk sync, p99: log and store",
          "description": "Above 10 ms for the log, or 25 ms for the store, the disk is too slow for etcd.",
          "gridPos": {
            "x": 8,
            "y": 40,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (pod, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (pod, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 22,
          "type": "timeseries",
          "title": "Keys",
          "description": "Current number of keys.",
          "gridPos": {
            "x": 16,
            "y": 40,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_debugging_mvcc_keys_total{namespace=~\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 23,
          "type": "row",
          "title": "Network and process",
          "gridPos": {
            "x": 0,
            "y": 48,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 24,
          "type": "timeseries",
          "title": "Client traffic in",
          "description": "Bytes of gRPC from clients.",
          "gridPos": {
            "x": 0,
            "y": 49,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_network_client_grpc_received_bytes_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 25,
          "type": "timeseries",
          "title": "Client traffic out",
          "description": "Bytes of gRPC to clients.",
          "gridPos": {
            "x": 8,
            "y": 49,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_network_client_grpc_sent_bytes_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 26,
          "type": "timeseries",
          "title": "Peer traffic in and out",
          "description": "Bytes between members.",
          "gridPos": {
            "x": 16,
            "y": 49,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_network_peer_received_bytes_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_network_peer_sent_bytes_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 27,
          "type": "timeseries",
          "title": "Memory",
          "description": "Resident.",
          "gridPos": {
            "x": 0,
            "y": 57,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "process_resident_memory_bytes{namespace=~\"$namespace\",pod=~\"$pod\"} and on (job, instance, namespace, pod) etcd_server_has_leader",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 28,
          "type": "timeseries",
          "title": "CPU",
          "description": "Cores in use.",
          "gridPos": {
            "x": 8,
            "y": 57,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(process_cpu_seconds_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]) and on (job, instance, namespace, pod) etcd_server_has_leader)",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 29,
          "type": "timeseries",
          "title": "Open files",
          "description": "Share of the file descriptor limit.",
          "gridPos": {
            "x": 16,
            "y": 57,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "process_open_fds{namespace=~\"$namespace\",pod=~\"$pod\"} / process_max_fds{namespace=~\"$namespace\",pod=~\"$pod\"} and on (job, instance, namespace, pod) etcd_server_has_leader",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 30,
          "type": "timeseries",
          "title": "Event loop: busy",
          "description": "Near 1, requests wait for processor time. etcd-ts only.",
          "gridPos": {
            "x": 0,
            "y": 65,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod) (rate(etcd_server_event_loop_busy_seconds_total{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 31,
          "type": "timeseries",
          "title": "Event loop: delay, p99",
          "description": "Every step of a request can wait this long. etcd-ts only.",
          "gridPos": {
            "x": 8,
            "y": 65,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (pod, le) (rate(etcd_server_event_loop_delay_seconds_bucket{namespace=~\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 32,
          "type": "timeseries",
          "title": "Memory by use",
          "description": "Estimates of the uses that grow with the load. etcd-ts only.",
          "gridPos": {
            "x": 16,
            "y": 65,
            "w": 8,
            "h": 8
          },
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (pod, use) (etcd_server_memory_used_bytes{namespace=~\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "__auto"
            }
          ]
        }
      ]
    }
{{- end }}
