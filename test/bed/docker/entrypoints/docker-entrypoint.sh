#!/bin/bash
# Behaves as the official images document: it starts as root, takes the data directory over, and drops to the
# engine's user. PostgreSQL initialises a directory without a database. Any other command runs as it is.
set -e
case $1 in
postgres) user=postgres data=$PGDATA ;;
redis-server | redis-sentinel) user=redis data=/data ;;
mongod) user=mongodb data=/data/db ;;
*) exec "$@" ;;
esac
if [ "$(id -u)" = 0 ]; then
  mkdir -p "$data"
  chown -R "$user" "$data"
  exec gosu "$user" "$0" "$@"
fi
if [ "$1" = postgres ]; then
  chmod 700 "$data"
  if [ ! -s "$data/PG_VERSION" ]; then
    initdb --username=postgres --pwfile=<(echo "$POSTGRES_PASSWORD") $POSTGRES_INITDB_ARGS
    echo "listen_addresses = '*'" >>"$data/postgresql.conf"
    echo 'host all all all scram-sha-256' >>"$data/pg_hba.conf"
    pg_ctl --wait -o "-c listen_addresses=''" start
    for script in /docker-entrypoint-initdb.d/*.sh; do [ ! -f "$script" ] || . "$script"; done
    pg_ctl --wait stop
  fi
fi
exec "$@"
