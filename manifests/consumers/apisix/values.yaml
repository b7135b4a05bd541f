# Values for APISIX's chart: see docs/operator/apisix.md.
etcd:
  enabled: false
externalEtcd:
  host:
    - http://apisix-etcd-client:2379
  user: apisix
  existingSecret: apisix-etcd
  secretPasswordKey: password
