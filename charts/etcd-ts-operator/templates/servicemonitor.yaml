{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "etcd-ts-operator.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "etcd-ts-operator.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "etcd-ts-operator.selectorLabels" . | nindent 6 }}
  endpoints:
    - port: metrics
      # Figures of a cluster say its namespace, which is not the operator's.
      honorLabels: true
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      {{- with .Values.metrics.serviceMonitor.job }}
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ . | replace "$" "$$" | quote }}
      {{- end }}
{{- end }}
