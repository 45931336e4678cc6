/**
 * The scripts that let any console find and end a command on a host. A command and its cancellation race to create one
 * symbolic link, so a command that arrives after its cancellation does not start. Pure.
 */
import { shellQuote } from '#main/ssh/shell'

/** `born PID` prints the start time of a process, which tells it from a later one with its id. */
const common = (id: string): string => String.raw`dir=/tmp/quorate-commands-$(id -u); link=$dir/${shellQuote(id)}
mkdir -m 700 "$dir"; usable() { [ -O "$dir" ] && [ ! -L "$dir" ]; }
born() { if [ -r /proc/self/stat ]; then sed 's/.*) //' "/proc/$1/stat" | cut -d' ' -f20; else ps -o lstart= -p "$1"; fi; }`

/** Precedes a command. A full disk does not keep it from running, but then it is never seen gone. */
export const registration = (id: string): string => `(
${common(id)}
usable || exit 0
find "$dir" -type l -mtime +7 -exec rm -f {} +
ln -s "$$:$(born $$)" "$link" || [ ! -L "$link" ]
) 2>/dev/null || exit 125`

/** Programs that only wait. Any other may be the daemon itself, or a client whose request outlives it. */
const WAITERS = 'sh|bash|dash|ash|ksh|zsh|sleep|cat|tail|flock|pg_ctl'
/** Clients of service managers, which may be scripts or have children. */
const DELEGATORS = 'systemctl|service|rc-service|supervisorctl|sv|docker|podman|kubectl|ssh'

export const GONE = 'quorate: gone'

/**
 * Kills a command with its descendants, and prints GONE if there are none. They are frozen first, so that none forks or
 * goes on to its next line. A service's stop or start command is killed only while it merely waits; otherwise its own
 * end is the only sign that it is over.
 */
export const cancellation = (id: string, isOfService: boolean): string => String.raw`exec 2>/dev/null
${common(id)}
gone() { echo '${GONE}'; exit; }
usable || exit
ln -s cancelled "$link"; owner=$(readlink "$link") || exit
root=$(echo "$owner" | cut -d: -f1)
[ "$owner" = "$root:$(born "$root")" ] || gone
table() {
  if [ -r /proc/self/stat ]; then cat /proc/[0-9]*/stat | sed -n 's/^\([0-9]*\) (\(.*\)) \(.\) \([0-9]*\) .*/\1 \4 \3 \2/p'
  else ps -A -o pid= -o ppid= -o state= -o comm=; fi
}
tree() {
  table | awk -v root="$root" -v spare=${Number(isOfService)} '
    $3 !~ /^Z/ { pids[++n] = $1; parent[$1] = $2; forks[$2] = 1; sub(/.*\//, "", $4); name[$1] = $4 }
    END {
      for (i = 1; i <= n; i++) {
        p = pids[i]; depth = 0
        for (up = parent[p]; up != root && (up in parent) && depth++ < n; ) up = parent[up]
        if (up != root) continue
        if (spare && (name[p] ~ /^(${DELEGATORS})$/ || (!(p in forks) && name[p] !~ /^(${WAITERS})$/))) exit 1
        print p
      }
      if (n == 0) exit 1
    }'
}
pids=$(tree) || exit
[ -n "$pids" ] || gone
for pid in $pids; do kill -0 "$pid" || exit; done
kill -s STOP $pids
if frozen=$(tree) && [ "$frozen" = "$pids" ]; then kill -s KILL $pids; else kill -s CONT $pids; fi`
