{{- if .Values.rbac.create }}
{{- if .Values.watchNamespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "etcd-ts-operator.fullname" . }}
  namespace: {{ .Values.watchNamespace }}
  labels:
    {{- include "etcd-ts-operator.labels" . | nindent 4 }}
rules:
  {{- include "etcd-ts-operator.rules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "etcd-ts-operator.fullname" . }}
  namespace: {{ .Values.watchNamespace }}
  labels:
    {{- include "etcd-ts-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "etcd-ts-operator.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "etcd-ts-operator.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- else }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "etcd-ts-operator.fullname" . }}
  labels:
    {{- include "etcd-ts-operator.labels" . | nindent 4 }}
rules:
  {{- include "etcd-ts-operator.rules" . | nindent 2 }}
  {{- if .Values.rbac.nodes }}
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "etcd-ts-operator.fullname" . }}
  labels:
    {{- include "etcd-ts-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "etcd-ts-operator.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "etcd-ts-operator.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
