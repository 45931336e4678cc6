/** The volumes that hold given paths of a host. */
import type { Volume } from './member-state'

/**
 * Defines the shell function `volumes PATH…`, which prints a line for each path. For one that the user cannot see, the
 * nearest visible ancestor stands in, unless a mount point lies between them.
 */
export const VOLUMES_FUNCTION = String.raw`limit=; command -v timeout >/dev/null && limit='timeout 2'
volumes() {
  at=0
  for path; do
    seen=$path; until [ -e "$seen/" ]; do seen=${'$'}{seen%/*}; done
    { $limit df -kP "$seen/" && $limit df -iP "$seen/"; } | path=$path/ seen=$seen/ awk -v at=$at '
      match($0, / [0-9]+ +[0-9]+ +-?[0-9]+ +[-0-9]+%? +\//) {
        split(substr($0, RSTART), f); used[++n] = f[2]; free[n] = f[3]; mount = substr($0, RSTART + RLENGTH - 1)
      }
      END {
        while ((getline <"/proc/self/mountinfo") > 0) {
          gsub(/\\040/, " ", $5)
          if ($5 == mount) device = $3
          if (index(ENVIRON["path"], $5 "/") == 1 && length($5) > length(ENVIRON["seen"])) exit
        }
        while ((getline <"/proc/diskstats") > 0) if ($1 ":" $2 == device) { requests = $4 + $8; ms = $7 + $11 }
        if (n) printf "volume %d %.0f %.0f %.0f %.0f %.0f %.0f %s\n",
          at, used[1], (free[1] < 0 ? 0 : free[1]), used[2], free[2], requests, ms, mount
      }'
    at=$((at + 1))
  done 2>/dev/null
}`

export interface MeasuredVolume extends Volume {
  readonly paths: readonly string[]
  /** The mean time of its device's requests since the previous reading; null without a device or a request. */
  readonly latencyMs: number | null
}

/** `volumes` takes no others. */
export const isHostPath = (path: string | undefined): path is string => /^\/\P{Cc}{0,4095}$/u.test(path ?? '')

const readingsIn = (lines: readonly string[]) =>
  lines.flatMap((line) => {
    const [, numbers = '', mount] = /^volume ((?:\d{1,15} ){7})(\/\P{Cc}{0,255})$/u.exec(line) ?? []
    const [at = 0, used = 0, free = 0, inodes = 0, freeInodes = 0, requests = 0, ms = 0] = numbers
      .split(' ')
      .map(Number)
    return mount === undefined || used + free === 0 ? [] : { mount, at, used, free, inodes, freeInodes, requests, ms }
  })

/** `before` is the previous output, for the latency. */
export function volumesOf(
  lines: readonly string[],
  paths: readonly string[],
  before: readonly string[] = [],
): MeasuredVolume[] {
  const [volumes, earlier] = [new Map<string, MeasuredVolume>(), readingsIn(before)]
  for (const { mount, at, used, free, inodes, freeInodes, requests, ms } of readingsIn(lines).slice(0, paths.length)) {
    const then = earlier.find((each) => each.mount === mount)
    volumes.set(mount, {
      mount,
      paths: [...(volumes.get(mount)?.paths ?? []), ...paths.slice(at, at + 1)],
      usedBytes: used * 1024,
      totalBytes: (used + free) * 1024,
      inodes: inodes + freeInodes > 0 ? { used: inodes, total: inodes + freeInodes } : null,
      latencyMs: then && requests > then.requests && ms >= then.ms ? (ms - then.ms) / (requests - then.requests) : null,
    })
  }
  return [...volumes.values()]
}
