/**
 * Redis Cluster spaces the elections of a shard: a replica stands once in four times cluster-node-timeout, and a
 * primary is voted out once in two. A manual failover before that pauses writes and moves nothing. Valkey 8.1 has
 * neither limit.
 */
import { t } from '#core/base'
import { askOrFail } from '#console/operations/members'
import type { ClusterSnapshot, Condition } from '#console/operations/verb'
import { numericField } from '../fields'
import { isVersionAtLeast } from '#console/engines/versions'
import type { Roles } from './candidate'
import type { RedisControl } from './control'

const NODE_TIMEOUT_MS = { default: 15_000, min: 1_000 }

export const electionAllowed = (
  { promotedAtMs = {} }: ClusterSnapshot,
  { candidate, bystanders }: Roles,
): Condition<RedisControl> => ({
  code: 'election-allowed',
  text: t`Enough time has passed since the shard’s last election`,
  async check(context) {
    const [info, setting] = await askOrFail(context, candidate, (control) =>
      Promise.all([control.info(), control.setting('cluster-node-timeout')]),
    )
    if (isVersionAtLeast(info.get('valkey_version') ?? '0', '8.1')) return null
    const timeoutMs = Math.max(NODE_TIMEOUT_MS.min, Number(setting) || NODE_TIMEOUT_MS.default)
    const agoMs = (id: string): number => Date.now() - (promotedAtMs[id] ?? 0)
    const hasRestarted = (numericField(info, 'uptime_in_seconds') + 1) * 1_000 < agoMs(candidate.id)
    const leftMs = Math.max(
      (hasRestarted ? 2 : 4) * timeoutMs - agoMs(candidate.id),
      ...bystanders.map(({ id }) => 2 * timeoutMs - agoMs(id)),
    )
    if (leftMs <= 0) return null
    const seconds = Math.ceil(leftMs / 1_000)
    return {
      message: t`Redis would not elect ${candidate.name} so soon after the previous election, because cluster-node-timeout is ${timeoutMs} ms.`,
      advice: t`Try again in ${seconds} s.`,
    }
  },
})
