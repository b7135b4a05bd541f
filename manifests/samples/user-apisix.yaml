# A user for APISIX on the EtcdCluster main, which has spec.auth (see users.yaml). Name and password are in the Secret
# apisix-etcd; APISIX takes them as deployment.etcd.user and .password. The files for TLS are there too: see docs/operator/connect.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdUser
metadata:
  name: apisix
spec:
  clusterName: main
  permissions:
    - prefix: /apisix
  # The JSON gateway refuses a certificate with a common name.
  certificate:
    omitCommonName: true
