{{- /*
Helm 4 applies on the server, which refuses to change a field that `kubectl scale` has set. So while
the value replicas stays what it was, the cluster keeps the number of members that it has.
*/}}
{{- $live := lookup "etcd-ts.io/v1alpha1" "EtcdCluster" .Release.Namespace (include "etcd-ts-cluster.name" .) }}
{{- $last := dig "metadata" "annotations" "etcd-ts.io/chart-replicas" "" $live }}
{{- /* A cluster from an earlier chart gets no defaultResources. One that has got them keeps the resources that it has. */}}
{{- $source := dig "metadata" "annotations" "etcd-ts.io/chart-resources" "" $live }}
{{- $hasDefault := or (not $live) $source }}
{{- $default := eq $source "default" | ternary (dig "spec" "resources" dict $live) .Values.defaultResources }}
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: {{ include "etcd-ts-cluster.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
  annotations:
    {{- with .Values.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- if .Values.keep }}
    helm.sh/resource-policy: keep
    {{- end }}
    etcd-ts.io/chart-replicas: {{ quote .Values.replicas }}
    {{- if $hasDefault }}
    etcd-ts.io/chart-resources: {{ empty .Values.resources | ternary "default" "given" }}
    {{- end }}
spec:
  {{- if eq (quote $last) (quote .Values.replicas) }}
  replicas: {{ $live.spec.replicas }}
  {{- else }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  {{- with .Values.version }}
  version: {{ quote . }}
  {{- end }}
  {{- with .Values.image }}
  image:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.storage }}
  storage:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.options }}
  options:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.resources | default (and $hasDefault $default) }}
  resources:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.pod }}
  pod:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.auth }}
  auth:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.service }}
  service:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.memberServices }}
  memberServices:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.backupPods }}
  backupPods:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.audit }}
  audit:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.archive }}
  archive:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.disruption }}
  disruption:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.replacement }}
  replacement:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.leadership }}
  leadership:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.maintenance }}
  maintenance:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.bootstrap }}
  bootstrap:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if .Values.paused }}
  paused: true
  {{- end }}
