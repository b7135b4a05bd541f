{{- define "etcd-ts-cluster.name" -}}
{{ default .Release.Name .Values.fullnameOverride | trunc 50 | trimSuffix "-" }}
{{- end }}

{{- /*
The section tls.client that the cluster will have, as YAML. Without one, a new cluster has auto, and an existing one
keeps its scheme.
*/}}
{{- define "etcd-ts-cluster.client" -}}
{{- $tls := .Values.tls | default dict }}
{{- $live := lookup "etcd-ts.io/v1alpha1" "EtcdCluster" .Release.Namespace (include "etcd-ts-cluster.name" .) }}
{{- $isPlain := or $live (eq ($tls.default | default "") "PlainText") (.Values.bootstrap).takeover }}
{{- if has "client" (dig "status" "encrypted" list $live) }}{{ $isPlain = false }}{{ end }}
{{- $running := dig "spec" "tls" "client" (dict "enabled" (not $isPlain)) $live }}
{{- toYaml (ternary $tls.client $running (hasKey $tls "client")) }}
{{- end }}

{{- /* Where the certificates of the client port come from: "issued", "supplied", or empty without TLS. */}}
{{- define "etcd-ts-cluster.clientTls" -}}
{{- $client := include "etcd-ts-cluster.client" . | fromYaml }}
{{- if dig "enabled" true $client }}{{ if $client.secretRef }}supplied{{ else }}issued{{ end }}{{ end }}
{{- end }}

{{- /* The Secret with the password of root; empty if there are no users, or the issued certificate is root. */}}
{{- define "etcd-ts-cluster.rootSecret" -}}
{{- $client := include "etcd-ts-cluster.client" . | fromYaml }}
{{- $isRoot := and (eq (include "etcd-ts-cluster.clientTls" .) "issued") (dig "clientCertAuth" true $client) (not $client.ignoreCommonName) }}
{{- if and (.Values.auth).enabled (not $isRoot) }}{{ dig "rootSecretRef" "name" "" .Values.auth }}{{ end }}
{{- end }}

{{- /* The image of the members if that is one of etcd-ts, since another may lack the programs of the test. */}}
{{- define "etcd-ts-cluster.testImage" -}}
{{- $image := .Values.image | default dict }}
{{- $ours := "ghcr.io/etcd-ts/etcd-ts" }}
{{- if .Values.tests.image }}{{ .Values.tests.image }}
{{- else if eq (base ($image.repository | default $ours)) (base $ours) }}
{{- $image.repository | default $ours }}:{{ $image.tag | default (print "v" .Chart.AppVersion) }}{{ with $image.digest }}@{{ . }}{{ end }}
{{- else }}{{ $ours }}:v{{ .Chart.AppVersion }}
{{- end }}
{{- end }}
