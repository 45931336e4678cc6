/** What new values would do to a server in its present state. Pure. */
import { t } from '#core/base'
import { formatBytes } from '#core/observe'
import { isLowered, WEAKER, whyNotLower, whyTooFew } from '#console/operations/set/bounds'
import type { Move, Objection, SettingState } from '#console/operations/set/hook'
import { numericField, type Fields } from '../../fields'
import { maxmemoryUsedBytes } from '../../info'

/** Of maxmemory. Buffers come and go, and the data grows while the plan runs. */
const USED_SHARE_MAX = 0.9
/** The settings that `whyHarmful` compares with. */
export const RELATED = ['repl-ping-replica-period']

export interface Server {
  readonly name: string
  readonly info: Fields
  readonly related: ReadonlyMap<string, string>
}

/** The keys that a policy may evict. */
const victimsOf = (policy: string): string => policy.replace(/-.*/, '')

/** `changed` holds only values that differ. A server that is at its limit already may still get more room. */
export function whyFull(
  { name: member, info }: Pick<Server, 'name' | 'info'>,
  changed: readonly SettingState[],
  usedShareMax = USED_SHARE_MAX,
): Objection | null {
  const find = (name: string): SettingState | undefined => changed.find((each) => each.name === name)
  const [maxmemory, policy, backlog] = [find('maxmemory'), find('maxmemory-policy'), find('repl-backlog-size')]
  const before = numericField(info, 'maxmemory') || Infinity
  const limit = maxmemory ? Number(maxmemory.wanted) || Infinity : before
  const growth = backlog ? Math.max(0, Number(backlog.wanted) - Number(backlog.running)) : 0
  const cause =
    (limit < before && maxmemory) ||
    (policy && victimsOf(policy.running) !== victimsOf(policy.wanted) && policy) ||
    (growth > limit - before && backlog)
  const used = maxmemoryUsedBytes(info) + growth
  if (!cause || limit === Infinity || used <= usedShareMax * limit) return null
  return {
    name: cause.name,
    kind: 'irreversible',
    detail: t`${member} needs ${formatBytes(used)}, and maxmemory would be ${formatBytes(limit)}. It would evict keys or reject writes, and a revert would not bring them back.`,
    advice: t`Choose a maxmemory of at least ${formatBytes(used / USED_SHARE_MAX)}, or delete keys first.`,
  }
}

export function whyNotDirection(move: Move): Objection | null {
  const { name, running } = move
  switch (name) {
    case 'proto-max-bulk-len':
    case 'client-query-buffer-limit':
      return whyNotLower(move)
    case 'appendfsync':
      return running === 'always' ? { name, ...WEAKER } : null
    case 'min-replicas-to-write':
      return isLowered(move) ? { name, ...WEAKER } : null
    default:
      return null
  }
}

function whyNotOne(server: Server, setting: SettingState): Objection | null {
  const [{ info, related }, { name, wanted }] = [server, setting]
  switch (name) {
    case 'maxclients': {
      const counts = ['connected_clients', 'connected_slaves', 'cluster_connections']
      const connected = counts.reduce((sum, field) => sum + numericField(info, field, 0), 0)
      return whyTooFew(server.name, setting, connected)
    }
    case 'repl-timeout':
      return isLowered(setting) && Number(wanted) < 2 * Number(related.get('repl-ping-replica-period'))
        ? { name, kind: 'cuts-off', detail: t`It must be at least twice repl-ping-replica-period.` }
        : null
    default:
      return null
  }
}

export function whyHarmful(server: Server, settings: readonly SettingState[]): Objection | null {
  const changed = settings.filter(({ running, wanted }) => running !== wanted)
  return whyFull(server, changed) ?? changed.map((each) => whyNotOne(server, each)).find(Boolean) ?? null
}
