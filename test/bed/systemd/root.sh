# Installs Debian into a new folder: root.sh FOLDER. Run it in mount and PID namespaces of its own.
set -e
[ $$ = 1 ]
debootstrap --variant=minbase bookworm "$1"
cp /etc/hosts "$1/etc/hosts"
mount -t proc proc "$1/proc"
mount --bind -o ro "$1/proc/sys" "$1/proc/sys"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$1/usr/sbin/policy-rc.d"
mkdir -p "$1/etc/postgresql-common/createcluster.d"
echo 'create_main_cluster = false' >"$1/etc/postgresql-common/createcluster.d/bed.conf"
DEBIAN_FRONTEND=noninteractive LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin chroot "$1" sh -ec '
  apt-get update
  apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    systemd systemd-sysv libpam-systemd dbus openssh-server sudo procps iproute2 \
    postgresql mariadb-server mariadb-backup redis-server redis-sentinel patroni python3-etcd etcd-server
  apt-get clean
  systemctl disable mariadb redis-server redis-sentinel patroni etcd
  # These would act on the kernel or the disks, which are not its own.
  systemctl mask systemd-sysctl systemd-binfmt systemd-modules-load systemd-pstore console-getty getty-static \
    e2scrub_reap e2scrub_all.timer fstrim.timer apt-daily.timer apt-daily-upgrade.timer
  useradd --create-home --password "*" --groups adm,systemd-journal ops
  rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/* /var/lib/mysql/* /etc/ssh/ssh_host_*'
