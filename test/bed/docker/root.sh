# Builds the file system that all images share from this machine's programs. The arguments after its root are folders
# of programs. Like the official images, it has no ps, sudo, ssh or systemctl.
set -eu
root=$1 etcd=$2 patroni=$3 mongodb=$4 kafka=$5 mysqld=$6 mysql=$7
mkdir -p "$root" && cd "$root"
for folder in bin sbin lib lib64; do mkdir -p "usr/$folder" && ln -s "usr/$folder" "$folder"; done
mkdir -p etc root run usr/local/bin var/lib opt/kafka docker-entrypoint-initdb.d
ln -s ../run var/run
install -d -m 1777 tmp var/tmp

postgres=$(ls -d /usr/lib/postgresql/* | tail -1)
python=$(readlink -f /usr/bin/python3)
java=$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")
{
  dpkg -L bash dash coreutils diffutils findutils grep gzip hostname libc-bin mawk sed tar util-linux | grep 'bin/.'
  ls /usr/bin/redis-server /usr/bin/redis-sentinel /usr/bin/redis-cli "$python" "$mongodb/mongod" "$etcd/etcd"
  dpkg -L mariadb-server-core mariadb-client-core mariadb-backup socat | grep 'bin/.' | grep -v bin/mysql
  ls /usr/bin/mariadb-binlog /usr/bin/mariadb-dump "$mysqld/mysqld" "$mysql/mysql"
  find /usr/share/mysql "${mysqld%/bin}/share/mysql" "${mysqld%/bin}/lib/plugin" -type f
  find -L "$postgres" /usr/share/postgresql /usr/share/zoneinfo/UTC /usr/lib/locale/C.utf8 "/usr/lib/${python##*/}" \
    "$java/bin/java" "$java/lib" "$java/conf" -type f | grep -v -e bitcode -e llvmjit -e '/config-3' -e '/man/'
} | grep '^/' >tmp/files
grep -E 'bin/|\.so' tmp/files | xargs ldd 2>/dev/null | grep '^\s' | grep -o '/[^ ]*' | xargs realpath -s >tmp/libraries
# The loader finds a library outside its default folders only through this cache.
install -D -m 644 /etc/ld.so.cache etc/ld.so.cache
sort -u tmp/files tmp/libraries | xargs cp -L --parents --preserve=timestamps -t .
rm tmp/files tmp/libraries
cp -a --parents "${patroni%/bin}" .
cp -a "$kafka" opt/kafka/libs
ln -s "$python" usr/bin/python3
ln -s mawk usr/bin/awk
ln -s "$mongodb/mongod" "$etcd/etcd" "$patroni/patroni" "$patroni/patronictl" "$java/bin/java" usr/local/bin
ln -s "$mysqld/mysqld" "$mysql/mysql" usr/local/bin

echo 'hosts: files dns' >etc/nsswitch.conf
echo 'root:x:0:0::/root:/bin/bash' >etc/passwd
echo 'root:x:0:' >etc/group
add_user() {
  echo "$1:x:$2:$2::$3:/bin/bash" >>etc/passwd
  echo "$1:x:$2:" >>etc/group
  install -d -o "$2" -g "$2" ".$3"
}
add_user postgres 999 /var/lib/postgresql
add_user redis 998 /data
add_user mysql 996 /var/lib/mysql
install -d -o 996 -g 996 run/mysqld
add_user mongodb 997 /home/mongodb
install -d -o 999 -g 999 -m 700 var/lib/postgresql/data
install -d -o 999 -g 999 -m 3777 run/postgresql
