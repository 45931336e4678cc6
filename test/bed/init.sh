# The first process of a host: init.sh NAME BED KEPT... It ends with its standard input, and the kernel then ends all
# that runs on the host. KEPT are folders that stay visible if they are in /tmp.
set -e
[ $$ = 1 ]
hostname "$1"
shift
mount -t tmpfs -o mode=755 none /run
mkdir /run/sshd /run/home /run/data /run/services /run/tmp
mount -t tmpfs -o "size=${VOLUME_MB}m,mode=755" none /run/data
mount -t tmpfs none /dev/shm
mount --rbind /tmp /run/tmp
mount -t tmpfs none /tmp
for kept; do
  case $kept in /tmp/*) mkdir -p "$kept" && mount --rbind "/run$kept" "$kept" ;; esac
done
mount --bind "$1/passwd" /etc/passwd
mount --bind "$1/hosts" /etc/hosts
cp -a "$1/ssh" /run/home/.ssh
install "${0%/*}/service.sh" /run/service
echo ready
# Bash reaps orphans meanwhile.
read -r
