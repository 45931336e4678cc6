/** Whether a member's host, and its control groups, have the memory that a setting claims. */
import { t } from '#core/base'
import { formatBytes } from '#core/observe'
import { besideServer } from '../deployment'
import { fieldsOf } from '../repair/host'
import { HOST_TIMEOUT_MS } from '../repair/steps'
import { OperationError, type ClusterSnapshot, type Condition } from '../verb'
import type { MemberChange } from './hook'

/** Connections and the kernel need the rest. */
const SHARE_MAX = 0.9

/** Prints KiB. It needs "$pid". */
const MEMORY = String.raw`awk '/^Mem(Total|Available):/ { sub(":", "=", $1); print $1 $2 }' /proc/meminfo
{ for path in /sys/fs/cgroup $(sed -n 's|^0::|/sys/fs/cgroup|p; s|^[0-9]*:memory:|/sys/fs/cgroup/memory|p' "/proc/$pid/cgroup"); do
  while [ "$path" != /sys/fs ]; do cat "$path/memory.max" "$path/memory.limit_in_bytes"; path=$(dirname "$path"); done
done; } 2>/dev/null | grep '^[0-9]' | sort -n | awk 'NR == 1 { printf "Limit=%.0f\n", $1 / 1024 }'`

export interface Claim {
  readonly bytes: number
  /** The part that must be free now. */
  readonly growthBytes: number
  /** Shell lines that set "$pid" to the server's process. */
  readonly findProcess: string
}

export const memoryCondition = <Control>(
  { services }: ClusterSnapshot,
  { memberId, name }: MemberChange<unknown>,
  { bytes, growthBytes, findProcess }: Claim,
): Condition<Control> => ({
  code: 'memory-fits',
  text: t`Every member has the memory for the new values`,
  canWaive: true,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const { output } = await context.shell(memberId, besideServer(services[memberId], `${findProcess}\n${MEMORY}`))
    const { MemTotal, MemAvailable, Limit = Infinity } = fieldsOf(output)
    const total = 1_024 * Math.min(Number(MemTotal), Number(Limit))
    const spare = Math.min(SHARE_MAX * total, bytes - growthBytes + 1_024 * Number(MemAvailable))
    if (Number.isNaN(spare)) throw new OperationError({ message: t`The memory of the host of ${name} cannot be read.` })
    if (bytes <= spare) return null
    return {
      message: t`${name} could take ${formatBytes(bytes)} of memory, and only ${formatBytes(spare)} can be spared.`,
      advice: t`Choose a lower value, or give the member more memory first.`,
    }
  },
})
