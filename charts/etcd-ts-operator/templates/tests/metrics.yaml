{{- if .Values.metrics.service }}
# helm test: the operator's metrics are reachable and say that its reconciler is there. Only reads.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "etcd-ts-operator.fullname" . | trunc 58 | trimSuffix "-" }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ include "etcd-ts-operator.name" . }}-test
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  containers:
    - name: test
      image: {{ include "etcd-ts-operator.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- with .Values.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      command:
        - etcd-ts-healthcheck
      env:
        - name: ETCD_TS_HEALTH_URL
          value: http://{{ include "etcd-ts-operator.metricsName" . }}.{{ .Release.Namespace }}.svc:8080/metrics
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
{{- end }}
