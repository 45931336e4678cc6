# What all members share. Their names, addresses and passwords are in compose.yaml.
scope: demo
etcd3:
  hosts: [etcd1:2379, etcd2:2379, etcd3:2379]
restapi:
  listen: 0.0.0.0:8008
bootstrap:
  initdb: [data-checksums]
  dcs:
    # Shorter than the defaults, so that a failover takes about 20 s.
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    postgresql:
      use_pg_rewind: true
postgresql:
  listen: 0.0.0.0:5432
  # A folder within the volume, since Patroni may have to rename it.
  data_dir: /var/lib/postgresql/data/pgdata
  basebackup:
    checkpoint: fast
  pg_hba:
    - local all all trust
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
