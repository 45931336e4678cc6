/**
 * The POSIX shell script that confines one run, on this machine or on an SSH host. It works outside the console, so it
 * also ends the run if the console dies.
 *
 * Its input is the event on one line, then the words TERM and KILL. At the end of its input it kills what is left, and
 * deletes the working folder. Its output is the function's, then one line: the marker, the exit code, user and system
 * time, peak memory in KiB, and `memory` if it enforced that limit.
 */
import { shellQuote } from '#main/ssh/shell'

export interface Supervision {
  /** Unique. It marks the function's processes, through their environment. */
  readonly runId: string
  readonly marker: string
  /** Shell words that start the function. */
  readonly words: string
  readonly environment: Readonly<Record<string, string>>
  readonly memoryBytes: number
  /** When it ends the run by itself, in case the console is frozen or cut off. */
  readonly deadlineMs: number
}

/** A process belongs to the run if it descends from the function, or has its id in the environment. */
const PROCESSES = `
walk() {
  case "$pids " in *" $1 "*) return;; esac
  pids="$pids $1"
  for file in /proc/$1/task/*/children; do
    children=; read -r children <"$file"
    for child in $children; do walk "$child"; done
  done
}
search() { marked=$(grep -ls "QUORATE_RUN_ID=$run" /proc/[0-9]*/environ); }
collect() {
  pids= root=; read -r root <"$dir/pid"
  for each in $root $marked; do each=\${each#/proc/}; walk "\${each%/environ}"; done
}
sweep() {
  for pass in 1 2 3 4 5; do
    search; collect
    [ -z "$pids" ] || kill -s KILL $pids
    [ -n "$marked" ] || break
  done
}
finish() {
  sweep
  rm -rf "$dir" || { chmod -R u+rwx "$dir"; rm -rf "$dir"; }
  kill -s KILL -- -$$
}`

/** Samples often at first, so that a short run is measured too. */
const WATCH = `
watch() {
  peak=0 slept=0
  while [ "$slept" -lt "$deadline" ]; do
    if [ "$slept" -lt 20 ]; then sleep 0.004; slept=$((slept + 4)); else sleep 0.05; slept=$((slept + 50)); fi
    [ $((slept % 1000)) -ne 520 ] || search
    collect
    sum=0 highest=$peak
    for pid in $pids; do
      while read -r key size rest; do
        case $key in
          VmHWM:) [ "$size" -le "$highest" ] || highest=$size;;
          VmRSS:) sum=$((sum + size)); break;;
        esac
      done <"/proc/$pid/status"
    done
    [ "$sum" -le "$highest" ] || highest=$sum
    [ "$highest" -le "$peak" ] || { peak=$highest; echo "$peak" >>"$dir/peak"; }
    [ "$sum" -le "$memory" ] || { echo memory >"$dir/limit"; sweep; }
  done
  finish
}
listen() {
  while read -r word; do
    if [ "$word" = KILL ]; then sweep; else search; collect; kill -s TERM $pids; fi
  done
  finish
}`

/**
 * The function runs in the foreground, because a background job would ignore SIGINT. It writes to a pipe, because
 * /dev/stdout cannot be opened on a socket. It shares the process group, so the rest survives its \`kill 0\`.
 */
const MAIN = `
trap : TERM INT HUP
IFS= read -r event
dir=$(mktemp -d "\${TMPDIR:-/tmp}/quorate-function.XXXXXX" 2>&1) && mkdir "$dir/work" &&
  printf '%s\\n' "$event" >"$dir/event" || { echo "No working folder could be made. $dir"; echo "$marker 126"; exit; }
exec 3<&0 2>/dev/null
(trap '' TERM HUP PIPE; listen) <&3 &
(trap '' TERM HUP PIPE; watch) >/dev/null &
{
  trap : TERM INT HUP
  (
    exec <"$dir/event" 2>&1 3<&-
    { read -r pid rest </proc/self/stat; } 2>/dev/null || pid=$(exec /bin/sh -c 'echo $PPID')
    echo "$pid" >"$dir/pid"
    cd "$dir/work" && start
  )
  code=$? peak=0 limit=
  : >"$dir/pid"
  times >"$dir/times"
  { read -r own; read -r used; } <"$dir/times"
  while read -r size; do peak=$size; done <"$dir/peak"
  read -r limit <"$dir/limit"
  echo "$marker $code $used $peak $limit"
} | (trap '' TERM INT HUP; exec cat)
wait`

export function supervisorScript({ runId, marker, words, environment, memoryBytes, deadlineMs }: Supervision): string {
  const variables = Object.entries(environment).map(([name, value]) => shellQuote(`${name}=${value}`))
  return `run=${runId} marker=${marker} memory=${Math.floor(memoryBytes / 1024)} deadline=${deadlineMs}
start() {
  set -- ${words}
  unset OLDPWD
  export HOME="$PWD" TMPDIR="$PWD" LANG=C.UTF-8 ${variables.join(' ')}
  case $1 in */*) [ -f "$1" ] && [ -x "$1" ];; *) command -v "$1" >/dev/null;; esac ||
    { printf '%s is missing, or is not executable.\\n' "$1"; exit 127; }
  exec "$@"
}${PROCESSES}${WATCH}${MAIN}`
}

export interface Report {
  readonly exitCode: number
  readonly cpuMs: number | null
  readonly peakMemoryBytes: number | null
  readonly isOverMemory: boolean
}

/** Parses what follows the marker. */
export function parseReport(line: string): Report {
  const [code, user = '', system = '', peak, limit] = line.trim().split(/\s+/)
  const seconds = (time: string): number => {
    const [, minutes, rest] = /^(\d+)m([\d.]+)s$/.exec(time) ?? []
    return Number(minutes) * 60 + Number(rest)
  }
  const cpuMs = Math.round((seconds(user) + seconds(system)) * 1_000)
  return {
    exitCode: Number(code),
    cpuMs: Number.isFinite(cpuMs) ? cpuMs : null,
    peakMemoryBytes: Number(peak) > 0 ? Number(peak) * 1024 : null,
    isOverMemory: limit === 'memory',
  }
}
