#!/bin/bash
# Behaves as the official images document: it starts as root, takes the data directory over, and drops to the
# engine's user. The SQL servers initialise a directory without a database. Any other command runs as it is.
set -e
case $1 in
postgres) user=postgres data=$PGDATA ;;
redis-server | redis-sentinel) user=redis data=/data ;;
mongod) user=mongodb data=/data/db ;;
mariadbd | mysqld) user=mysql data=/var/lib/mysql ;;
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
if [ $user = mysql ] && [ ! -d $data/mysql ]; then
  cat >/tmp/root.sql <<END
FLUSH PRIVILEGES;
CREATE USER root IDENTIFIED BY '$MYSQL_ROOT_PASSWORD';
GRANT ALL ON *.* TO root WITH GRANT OPTION;
END
  if [ "$1" = mysqld ]; then
    "$@" --initialize-insecure --skip-log-bin --init-file=/tmp/root.sql
  else
    mariadb-install-db "${@:2}" --skip-log-bin --skip-test-db --skip-name-resolve
    "$@" --skip-log-bin --bootstrap </tmp/root.sql
  fi
fi
exec "$@"
