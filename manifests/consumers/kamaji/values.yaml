# Values for Kamaji's chart: see docs/operator/kamaji.md.
defaultDatastoreName: etcd-ts
kamaji-etcd:
  deploy: false
