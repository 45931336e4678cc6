import { VOLUMES_FUNCTION } from './volumes'

/**
 * Returns a script of the POSIX shell that prints a frame for each line of its input, and ends with its input. The
 * frame begins with the mark, that line and the time, and ends with the mark alone. `df` comes last: the disk is what
 * may hang. After tabs, the line may name paths, whose volumes are printed.
 */
export const hostScript = (mark: string): string => `
export LC_ALL=C
exec 2>/dev/null
cores=$(grep -c '^cpu[0-9]' /proc/stat)
${VOLUMES_FUNCTION}
set -f
while read -r asked paths; do
  printf '%s %s ' ${mark} "$asked"
  date +%s%N
  read -r line </proc/stat && echo "$line"
  echo "cores $cores"
  cat /proc/loadavg /proc/uptime /proc/meminfo /proc/net/dev
  df -kP "$HOME"
  [ -z "$paths" ] || (IFS='\t'; set -- $paths; unset IFS; volumes "$@")
  echo ${mark}
done`
