# A cluster that starts from the backup before-upgrade (backup-to-volume.yaml). Release the volumes of an earlier one first.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: main
spec:
  replicas: 3
  bootstrap:
    restore:
      backupName: before-upgrade
