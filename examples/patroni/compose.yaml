# Three PostgreSQL servers under Patroni, three etcd members, and a client that inserts a row each second.
# For trying Quorate on your own machine only: the passwords are public.
name: patroni-demo

x-etcd: &etcd
  image: quay.io/coreos/etcd:v3.7.1
x-etcd-environment: &etcd-environment
  ETCD_DATA_DIR: /var/lib/etcd
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

x-patroni: &patroni
  build: .
  # So pg1 is the first leader.
  depends_on: { pg1: { condition: service_healthy } }
  healthcheck: { test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 2m }
x-patroni-environment: &patroni-environment
  PATRONI_SUPERUSER_USERNAME: postgres
  PATRONI_SUPERUSER_PASSWORD: &password demo-superuser
  PATRONI_REPLICATION_USERNAME: replicator
  PATRONI_REPLICATION_PASSWORD: demo-replication

services:
  etcd1:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd1
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
    volumes: ['etcd1:/var/lib/etcd']
  etcd2:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd2
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
    volumes: ['etcd2:/var/lib/etcd']
  etcd3:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd3
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd3:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
    volumes: ['etcd3:/var/lib/etcd']

  pg1:
    <<: *patroni
    depends_on: [etcd1, etcd2, etcd3]
    environment:
      <<: *patroni-environment
      PATRONI_NAME: pg1
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg1:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg1:5432
    ports: ['127.0.0.1:15431:5432']
    volumes: ['pg1:/var/lib/postgresql/data']
  pg2:
    <<: *patroni
    environment:
      <<: *patroni-environment
      PATRONI_NAME: pg2
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg2:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg2:5432
    ports: ['127.0.0.1:15432:5432']
    volumes: ['pg2:/var/lib/postgresql/data']
  pg3:
    <<: *patroni
    environment:
      <<: *patroni-environment
      PATRONI_NAME: pg3
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg3:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg3:5432
    ports: ['127.0.0.1:15433:5432']
    volumes: ['pg3:/var/lib/postgresql/data']

  writer:
    image: postgres:17.11-bookworm
    user: postgres
    stop_signal: SIGKILL
    environment:
      PGHOST: pg1,pg2,pg3
      PGTARGETSESSIONATTRS: read-write
      PGCONNECT_TIMEOUT: 2
      PGPASSWORD: *password
    command:
      - sh
      - -c
      - |
        until psql -qc 'CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY)'; do sleep 1; done
        while sleep 1; do psql -qAtc "INSERT INTO orders DEFAULT VALUES RETURNING 'wrote ' || id"; done

volumes:
  etcd1:
  etcd2:
  etcd3:
  pg1:
  pg2:
  pg3:
