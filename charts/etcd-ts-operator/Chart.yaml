apiVersion: v2
name: etcd-ts-operator
description: Runs etcd clusters on Kubernetes, adds members as learners, replaces the unhealthy first
type: application
version: 0.8.0
# The version of the operator, which is also the tag of its image, after a "v".
appVersion: 0.8.0
kubeVersion: ">=1.29.0-0"
home: https://github.com/etcd-ts/etcd-ts
sources:
  - https://github.com/etcd-ts/etcd-ts
keywords:
  - etcd
  - operator
  - database
  - consensus
maintainers:
  - name: etcd-ts maintainers
    url: https://github.com/etcd-ts/etcd-ts
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Seamless Upgrades
  artifacthub.io/prerelease: "true"
  artifacthub.io/images: |
    - name: etcd-ts
      image: ghcr.io/etcd-ts/etcd-ts:v0.8.0
      platforms:
        - linux/amd64
        - linux/arm64
  artifacthub.io/crds: |
    - kind: EtcdCluster
      version: v1alpha1
      name: etcdclusters.etcd-ts.io
      displayName: etcd cluster
      description: An etcd cluster, its size, version, storage and settings
    - kind: EtcdMember
      version: v1alpha1
      name: etcdmembers.etcd-ts.io
      displayName: etcd member
      description: One member of a cluster, made by the operator
  artifacthub.io/crdsExamples: |
    - apiVersion: etcd-ts.io/v1alpha1
      kind: EtcdCluster
      metadata:
        name: main
      spec:
        replicas: 3
  artifacthub.io/links: |
    - name: Changes
      url: https://github.com/etcd-ts/etcd-ts/blob/main/CHANGELOG.md
    - name: Installation
      url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/operator/install.md
    - name: Conditions and what to do
      url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/operator/conditions.md
    - name: Troubleshooting
      url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/operator/troubleshooting.md
    - name: Metrics
      url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/operator/metrics.md
