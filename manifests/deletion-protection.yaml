# Refuses to delete members and their volumes, for everyone except the operator and Kubernetes. For Kubernetes 1.30 and later.
# Generated from charts/etcd-ts-operator by `npm run gen:charts`; edits are overwritten.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: etcd-ts-operator-deletion
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups:
          - etcd-ts.io
        apiVersions:
          - v1alpha1
        operations:
          - DELETE
        resources:
          - etcdmembers
      - apiGroups:
          - ''
        apiVersions:
          - v1
        operations:
          - DELETE
        resources:
          - persistentvolumeclaims
    objectSelector:
      matchExpressions:
        - key: etcd-ts.io/cluster
          operator: Exists
        - key: etcd-ts.io/released
          operator: DoesNotExist
  matchConditions:
    - name: not-by-the-operator
      expression: request.userInfo.username != "system:serviceaccount:etcd-ts-system:etcd-ts-operator"
    - name: not-by-kubernetes
      expression: >-
        !(request.userInfo.username in ["system:kube-controller-manager",
        "system:serviceaccount:kube-system:generic-garbage-collector",
        "system:serviceaccount:kube-system:namespace-controller"])
  validations:
    - expression: >-
        has(oldObject.metadata.annotations) && "etcd-ts.io/allow-deletion" in
        oldObject.metadata.annotations
      message: >-
        it holds the data of an etcd member. To delete it all the same, annotate it with
        etcd-ts.io/allow-deletion=true first
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: etcd-ts-operator-deletion
  labels:
    app.kubernetes.io/name: etcd-ts-operator
    app.kubernetes.io/instance: etcd-ts-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: etcd-ts
    app.kubernetes.io/version: 0.8.0
    app.kubernetes.io/managed-by: kubectl
spec:
  policyName: etcd-ts-operator-deletion
  validationActions:
    - Deny
