{{- $name := include "etcd-ts-cluster.name" . }}
{{- $tls := include "etcd-ts-cluster.clientTls" . }}
# helm test: the cluster answers a linearizable read. Writes nothing.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "etcd-ts-cluster.name" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ include "etcd-ts-cluster.name" . }}-test
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    {{- $security := dict "runAsNonRoot" true "runAsUser" 65532 "runAsGroup" 65532 "seccompProfile" (dict "type" "RuntimeDefault") }}
    {{- range $key, $value := pick ((.Values.pod).securityContext | default dict) "runAsNonRoot" "runAsUser" "runAsGroup" "fsGroup" }}{{ $_ := set $security $key $value }}{{ end }}
    {{- toYaml $security | nindent 4 }}
  {{- with (.Values.image).pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with (.Values.pod).tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if eq $tls "issued" }}
  volumes:
    - name: tls
      secret:
        secretName: {{ $name }}-client-tls
  {{- end }}
  containers:
    - name: test
      image: {{ include "etcd-ts-cluster.testImage" . | quote }}
      {{- with (.Values.image).pullPolicy }}
      imagePullPolicy: {{ . }}
      {{- end }}
      {{- if eq $tls "supplied" }}
      # A supplied certificate need not name the Service, so a member makes the read for the test.
      command:
        - etcd-ts-healthcheck
      env:
        - name: ETCD_TS_HEALTH_URL
          value: http://{{ $name }}-peers.{{ .Release.Namespace }}.svc:2381/health
      {{- else }}
      command:
        - etcdctl
      args:
        - --endpoints=http{{ if $tls }}s{{ end }}://{{ $name }}-client:2379
        {{- if $tls }}
        - --cacert=/tls/ca.crt
        - --cert=/tls/tls.crt
        - --key=/tls/tls.key
        {{- end }}
        # With a tenth of a processor, the first call can take seconds.
        - --dial-timeout=15s
        - --command-timeout=15s
        - endpoint
        - health
      {{- with include "etcd-ts-cluster.rootSecret" . }}
      env:
        - name: ETCDCTL_USER
          value: root
        - name: ETCDCTL_PASSWORD
          valueFrom:
            secretKeyRef:
              name: {{ quote . }}
              key: password
      {{- end }}
      {{- if $tls }}
      volumeMounts:
        - name: tls
          mountPath: /tls
          readOnly: true
      {{- end }}
      {{- end }}
      {{- if .Values.tests.resources }}
      resources:
        {{- toYaml .Values.tests.resources | nindent 8 }}
      {{- else if .Values.resources }}
      # A ResourceQuota refuses a Pod that does not state what it counts. These are small and equal, so that they need little
      # of a quota, and pass the maximum and the ratio of a LimitRange.
      resources:
        requests: { cpu: 100m, memory: 128Mi }
        limits: { cpu: 100m, memory: 128Mi }
      {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
