{{- /* Generated from scripts/charts by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.metrics.dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "etcd-ts-operator.monitoringName" . }}-dashboard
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
  etcd-operator.json: |
    {
      "uid": "etcd-ts-operator",
      "title": "etcd operator",
      "tags": [
        "etcd",
        "operator"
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
            "query": "label_values(etcd_ts_cluster_desired_replicas, namespace)",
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
            "name": "name",
            "label": "EtcdCluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(etcd_ts_cluster_desired_replicas{namespace=~\"$namespace\"}, name)",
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
          "title": "Clusters",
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
          "title": "Clusters",
          "description": "EtcdClusters that the operator knows.",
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
              "expr": "count(etcd_ts_cluster_desired_replicas{namespace=~\"$namespace\",name=~\"$name\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Ready",
          "description": "As their specifications ask.",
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
              "expr": "sum(etcd_ts_cluster_condition{namespace=~\"$namespace\",name=~\"$name\",type=\"Ready\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 4,
          "type": "stat",
          "title": "Available",
          "description": "With a quorum that answers.",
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
              "expr": "sum(etcd_ts_cluster_condition{namespace=~\"$namespace\",name=~\"$name\",type=\"Available\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Degraded",
          "description": "With a member in trouble.",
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
              "expr": "sum(etcd_ts_cluster_condition{namespace=~\"$namespace\",name=~\"$name\",type=\"Degraded\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Desired and healthy members",
          "description": "A persistent gap is explained by the conditions of the EtcdCluster.",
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
              "expr": "etcd_ts_cluster_desired_replicas{namespace=~\"$namespace\",name=~\"$name\"}",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_ts_cluster_ready_replicas{namespace=~\"$namespace\",name=~\"$name\"}",
              "legendFormat": "__auto"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_ts_cluster_members{namespace=~\"$namespace\",name=~\"$name\"}",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Database size",
          "description": "By member, in steps of 16 MiB.",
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
              "expr": "etcd_ts_cluster_member_db_size_bytes{namespace=~\"$namespace\",name=~\"$name\"}",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Consecutive learner failures",
          "description": "New members do not come up: look at their Pods.",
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
              "expr": "etcd_ts_cluster_join_failures{namespace=~\"$namespace\",name=~\"$name\"}",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 9,
          "type": "row",
          "title": "Operator",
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
          "title": "Reconciles",
          "description": "By result.",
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
              "expr": "sum by (result) (rate(controller_runtime_reconcile_total[$__rate_interval]) and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Reconcile duration, p99",
          "description": "Rounds wait for members and the API server: seconds mean that one of them is slow.",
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
              "expr": "histogram_quantile(0.99, sum by (le) (rate(controller_runtime_reconcile_time_seconds_bucket[$__rate_interval]) and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"}))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Failed reconciles",
          "description": "The log of the operator says why.",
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
              "expr": "sum(rate(controller_runtime_reconcile_errors_total[$__rate_interval]) and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Queue",
          "description": "Clusters that wait, and rounds under way. Raise --workers where clusters wait for long.",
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
              "expr": "sum(workqueue_depth and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(controller_runtime_active_workers and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Longest running reconcile",
          "description": "More than 20 s: something hangs.",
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
              "expr": "max(workqueue_longest_running_processor_seconds and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Requests to the API server",
          "description": "By status code. 403: permissions are missing; 409: write conflict; 429: the server is busy.",
          "gridPos": {
            "x": 16,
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
              "expr": "sum by (code) (rate(rest_client_requests_total[$__rate_interval]) and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Events",
          "description": "What the operator did, by reason.",
          "gridPos": {
            "x": 0,
            "y": 30,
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
              "expr": "sum by (reason) (rate(etcd_ts_operator_events_total[$__rate_interval]))",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Leader",
          "description": "Exactly one operator should be the leader.",
          "gridPos": {
            "x": 8,
            "y": 30,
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
              "expr": "sum(leader_election_master_status{name=\"etcd-ts-operator\"})",
              "legendFormat": "__auto"
            }
          ]
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Memory",
          "description": "Resident.",
          "gridPos": {
            "x": 16,
            "y": 30,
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
              "expr": "process_resident_memory_bytes and on (job, instance, namespace, pod) leader_election_master_status{name=\"etcd-ts-operator\"}",
              "legendFormat": "__auto"
            }
          ]
        }
      ]
    }
{{- end }}
