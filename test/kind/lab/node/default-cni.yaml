# kind applies this file in place of kindnetd's. See agent.mjs.
apiVersion: v1
kind: ServiceAccount
metadata: { name: kindnet, namespace: kube-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: kindnet }
rules:
  - { apiGroups: [""], resources: [nodes, persistentvolumeclaims], verbs: [list] }
  - { apiGroups: [""], resources: [persistentvolumes], verbs: [list, create, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: kindnet }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kindnet }
subjects: [{ kind: ServiceAccount, name: kindnet, namespace: kube-system }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: kindnet, namespace: kube-system }
spec:
  selector: { matchLabels: { app: kindnet } }
  template:
    metadata: { labels: { app: kindnet } }
    spec:
      hostNetwork: true
      tolerations: [{ operator: Exists }]
      serviceAccountName: kindnet
      containers:
        - name: agent
          image: localhost/agent:1
          imagePullPolicy: Never
          env:
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: API, value: "10.96.0.1:443" }
            - {
                name: NODE_EXTRA_CA_CERTS,
                value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt,
              }
          securityContext: { capabilities: { add: [NET_ADMIN] } }
          volumeMounts:
            - { name: cni, mountPath: /etc/cni/net.d }
            - { name: volumes, mountPath: /var/local-path-provisioner }
      volumes:
        - { name: cni, hostPath: { path: /etc/cni/net.d, type: DirectoryOrCreate } }
        - {
            name: volumes,
            hostPath: { path: /var/local-path-provisioner, type: DirectoryOrCreate },
          }
