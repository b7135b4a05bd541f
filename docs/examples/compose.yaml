# One member, for development and tests. See ../docker.md.
services:
  etcd:
    image: etcd-ts
    restart: unless-stopped
    read_only: true
    environment:
      ETCD_NAME: etcd
      ETCD_DATA_DIR: /var/lib/etcd
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd:2379
    ports:
      - 127.0.0.1:2379:2379
    volumes:
      - data:/var/lib/etcd

volumes:
  data:
