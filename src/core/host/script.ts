/**
 * Returns a script of the POSIX shell that prints a frame for each line of its input, and ends with its input. The
 * frame begins with the mark, that line and the time, and ends with the mark alone. `df` comes last: the disk is what
 * may hang.
 */
export const hostScript = (mark: string): string => `
export LC_ALL=C
exec 2>/dev/null
cores=$(grep -c '^cpu[0-9]' /proc/stat)
while read -r asked; do
  printf '%s %s ' ${mark} "$asked"
  date +%s%N
  read -r line </proc/stat && echo "$line"
  echo "cores $cores"
  cat /proc/loadavg /proc/uptime /proc/meminfo /proc/net/dev
  df -kP "$HOME"
  echo ${mark}
done`
