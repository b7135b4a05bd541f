# Clients outside of the cluster, through a load balancer with addresses of both families where the network has them.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: exposed
spec:
  replicas: 3
  tls:
    client:
      # The names under which those clients reach the load balancer.
      names:
        - etcd.example.com
  service:
    type: LoadBalancer
    loadBalancerSourceRanges:
      - 10.0.0.0/8
      - fd00::/8
    externalTrafficPolicy: Local
    ipFamilyPolicy: PreferDualStack
