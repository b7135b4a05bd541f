apiVersion: v2
name: etcd-ts-cluster
description: An etcd cluster, run by the etcd-ts operator
type: application
version: 0.8.0
# The version of the operator whose EtcdCluster this chart writes.
appVersion: 0.8.0
kubeVersion: ">=1.29.0-0"
home: https://github.com/etcd-ts/etcd-ts
sources:
  - https://github.com/etcd-ts/etcd-ts
keywords:
  - etcd
  - database
  - consensus
maintainers:
  - name: etcd-ts maintainers
    url: https://github.com/etcd-ts/etcd-ts
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
  artifacthub.io/images: |
    - name: etcd-ts
      image: ghcr.io/etcd-ts/etcd-ts:v0.8.0
      platforms:
        - linux/amd64
        - linux/arm64
  artifacthub.io/recommendations: |
    - url: https://artifacthub.io/packages/helm/etcd-ts/etcd-ts-operator
  artifacthub.io/links: |
    - name: Changes
      url: https://github.com/etcd-ts/etcd-ts/blob/main/CHANGELOG.md
    - name: The operator's chart, which has to be installed first
      url: https://github.com/etcd-ts/etcd-ts/tree/main/charts/etcd-ts-operator
    - name: Scaling, settings, upgrades
      url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/operator/changing.md
    - name: Coming from other charts and operators
      url: https://github.com/etcd-ts/etcd-ts/blob/main/docs/operator/migration.md
