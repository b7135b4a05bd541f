# The operator in its own namespace. Generated from charts/etcd-ts-operator by `npm run gen:charts`; edits are
# overwritten. The CustomResourceDefinitions come first:
#   kubectl apply --server-side -f manifests/crds -f manifests/operator.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: etcd-ts-system
  labels:
    app.kubernetes.io/part-of: etcd-ts
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-ts-operator
  namespace: etcd-ts-system
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ts-operator
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdclusters
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdclusters/status
      - etcdmembers/status
      - etcdbackups/status
      - etcdbackupschedules/status
      - etcdusers/status
    verbs:
      - update
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdbackups
    verbs:
      - get
      - list
      - watch
      - create
      - delete
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdbackupschedules
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdusers
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdclusters/finalizers
      - etcdusers/finalizers
    verbs:
      - update
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdmembers
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - pods
      - persistentvolumeclaims
      - services
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - policy
    resources:
      - poddisruptionbudgets
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - secrets
    verbs:
      - get
      - create
      - patch
      - delete
  - apiGroups:
      - cert-manager.io
    resources:
      - certificates
    verbs:
      - get
      - create
      - patch
  - apiGroups:
      - ''
    resources:
      - events
    verbs:
      - create
      - patch
  - apiGroups:
      - ''
    resources:
      - nodes
    verbs:
      - get
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ts-operator-editor
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
rules:
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdclusters
      - etcdbackups
      - etcdbackupschedules
      - etcdusers
    verbs:
      - get
      - list
      - watch
      - create
      - update
      - patch
      - delete
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdclusters/scale
    verbs:
      - get
      - update
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ts-operator-viewer
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups:
      - etcd-ts.io
    resources:
      - etcdclusters
      - etcdclusters/status
      - etcdmembers
      - etcdmembers/status
      - etcdbackups
      - etcdbackups/status
      - etcdbackupschedules
      - etcdbackupschedules/status
      - etcdusers
      - etcdusers/status
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: etcd-ts-operator
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: etcd-ts-operator
subjects:
  - kind: ServiceAccount
    name: etcd-ts-operator
    namespace: etcd-ts-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd-ts-operator-leader-election
  namespace: etcd-ts-system
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - create
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    resourceNames:
      - etcd-ts-operator
    verbs:
      - get
      - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd-ts-operator-leader-election
  namespace: etcd-ts-system
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: etcd-ts-operator-leader-election
subjects:
  - kind: ServiceAccount
    name: etcd-ts-operator
    namespace: etcd-ts-system
---
apiVersion: v1
kind: Service
metadata:
  name: etcd-ts-operator-metrics
  namespace: etcd-ts-system
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: etcd-ts-operator
  namespace: etcd-ts-system
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
  selector:
    matchLabels:
      app.kubernetes.io/name: etcd-ts-operator
      app.kubernetes.io/instance: etcd-ts-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: etcd-ts-operator
        app.kubernetes.io/instance: etcd-ts-operator
        app.kubernetes.io/component: operator
        app.kubernetes.io/part-of: etcd-ts
        app.kubernetes.io/version: 0.8.0
        app.kubernetes.io/managed-by: kubectl
    spec:
      serviceAccountName: etcd-ts-operator
      securityContext:
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      containers:
        - name: operator
          image: ghcr.io/etcd-ts/etcd-ts:v0.8.0
          imagePullPolicy: IfNotPresent
          command:
            - etcd-ts-operator
          args:
            - --leader-elect=true
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8080
            - --workers=8
            - --max-concurrent-rolls=1
            - --log-level=info
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: AGENT_IMAGE
              value: ghcr.io/etcd-ts/etcd-ts:v0.8.0
          ports:
            - name: metrics
              containerPort: 8080
            - name: probes
              containerPort: 8081
          startupProbe:
            httpGet:
              path: /healthz
              port: probes
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
            periodSeconds: 20
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: probes
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 160Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 30
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 30
