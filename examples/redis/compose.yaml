# A Redis primary with two replicas, three sentinels, and a client that increments a counter each second.
# For trying Quorate on your own machine only: the password is public.
name: redis-demo

x-shared: &shared
  image: redis:7.4.11-bookworm
  environment:
    REDIS_PASSWORD: &password demo-password
  # Docker's DNS forgets a stopped container. Looking up its name can then block Sentinel for seconds, which suspends
  # failovers (TILT). So the addresses are fixed, and in /etc/hosts.
  extra_hosts:
    redis1: &redis1 10.213.79.11
    redis2: &redis2 10.213.79.12
    redis3: &redis3 10.213.79.13
    sentinel1: &sentinel1 10.213.79.21
    sentinel2: &sentinel2 10.213.79.22
    sentinel3: &sentinel3 10.213.79.23

# Servers and sentinels record each failover in their configuration files. So those are on the volumes, and are written
# only at the first start.
x-redis: &redis
  <<: *shared
  command:
    - sh
    - -ec
    - |
      if [ ! -f redis.conf ]; then
        cat >redis.conf <<END
      appendonly yes
      requirepass $$REDIS_PASSWORD
      masterauth $$REDIS_PASSWORD
      replica-announce-ip $$(hostname)
      END
        [ "$$(hostname)" = redis1 ] || echo 'replicaof redis1 6379' >>redis.conf
      fi
      exec docker-entrypoint.sh redis-server /data/redis.conf

x-sentinel: &sentinel
  <<: *shared
  depends_on: [redis1, redis2, redis3]
  command:
    - sh
    - -ec
    - |
      [ -f sentinel.conf ] || cat >sentinel.conf <<END
      requirepass $$REDIS_PASSWORD
      sentinel resolve-hostnames yes
      sentinel announce-hostnames yes
      sentinel announce-ip $$(hostname)
      sentinel monitor demo redis1 6379 2
      sentinel auth-pass demo $$REDIS_PASSWORD
      sentinel down-after-milliseconds demo 5000
      sentinel failover-timeout demo 15000
      END
      exec docker-entrypoint.sh redis-server /data/sentinel.conf --sentinel

services:
  redis1:
    <<: *redis
    hostname: redis1
    networks: { default: { ipv4_address: *redis1 } }
    ports: ['127.0.0.1:16371:6379']
    volumes: ['redis1:/data']
  redis2:
    <<: *redis
    hostname: redis2
    networks: { default: { ipv4_address: *redis2 } }
    ports: ['127.0.0.1:16372:6379']
    volumes: ['redis2:/data']
  redis3:
    <<: *redis
    hostname: redis3
    networks: { default: { ipv4_address: *redis3 } }
    ports: ['127.0.0.1:16373:6379']
    volumes: ['redis3:/data']

  sentinel1:
    <<: *sentinel
    hostname: sentinel1
    networks: { default: { ipv4_address: *sentinel1 } }
    volumes: ['sentinel1:/data']
  sentinel2:
    <<: *sentinel
    hostname: sentinel2
    networks: { default: { ipv4_address: *sentinel2 } }
    volumes: ['sentinel2:/data']
  sentinel3:
    <<: *sentinel
    hostname: sentinel3
    networks: { default: { ipv4_address: *sentinel3 } }
    volumes: ['sentinel3:/data']

  writer:
    <<: *shared
    user: redis
    stop_signal: SIGKILL
    environment:
      REDISCLI_AUTH: *password
    command:
      - sh
      - -c
      - |
        while sleep 1; do
          for sentinel in sentinel1 sentinel2 sentinel3; do
            primary=$$(timeout 2 redis-cli -h $$sentinel -p 26379 sentinel get-master-addr-by-name demo | head -1)
            [ -z "$$primary" ] || break
          done
          count=$$(timeout 2 redis-cli -e -h "$$primary" incr orders) && echo "wrote $$count"
        done

networks:
  default:
    # Other containers get addresses from ip_range, so none takes that of a stopped member.
    ipam: { config: [{ subnet: 10.213.79.0/24, gateway: 10.213.79.1, ip_range: 10.213.79.128/25 }] }

volumes:
  redis1:
  redis2:
  redis3:
  sentinel1:
  sentinel2:
  sentinel3:
