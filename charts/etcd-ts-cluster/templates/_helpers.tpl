{{- define "etcd-ts-cluster.name" -}}
{{ default .Release.Name .Values.fullnameOverride | trunc 50 | trimSuffix "-" }}
{{- end }}

{{- /* Where the certificates of the client port come from: "issued", "supplied", or empty without TLS. */}}
{{- define "etcd-ts-cluster.clientTls" -}}
{{- $client := (.Values.tls).client | default dict }}
{{- if and $client (dig "enabled" true $client) }}{{ if $client.secretRef }}supplied{{ else }}issued{{ end }}{{ end }}
{{- end }}

{{- /* The Secret with the password of root; empty if there are no users, or the issued certificate is root. */}}
{{- define "etcd-ts-cluster.rootSecret" -}}
{{- $client := (.Values.tls).client | default dict }}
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

{{/*
The resources of a member, which satisfy the namespace's LimitRange. They are capped above its usual minimum, so that a
ResourceQuota needs no room for another large member.
*/}}
{{- define "etcd-ts-cluster.testResources" -}}
{{- $requests := pick (default dict .requests) "cpu" "memory" }}
{{- $limits := pick (default dict .limits) "cpu" "memory" }}
{{- range $name, $cap := dict "cpu" "500m" "memory" "1Gi" }}
{{- range $amounts := list $requests $limits }}
{{- if gt (include "etcd-ts-cluster.amount" (get $amounts $name) | float64) (include "etcd-ts-cluster.amount" $cap | float64) }}
{{- $_ := set $amounts $name $cap }}
{{- $_ := set $limits $name $cap }}
{{- end }}
{{- end }}
{{- end }}
{{- toYaml (dict "requests" $requests "limits" $limits) }}
{{- end }}

{{/* A quantity as a number; 0 if it is empty. */}}
{{- define "etcd-ts-cluster.amount" -}}
{{- $units := dict "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- mulf (trimSuffix $unit (toString .) | float64) (get $units $unit | default 1) }}
{{- end }}
