/** Preset limits by the network distance between members. Rules that are not listed do not depend on distance. */
import type { RuleSetName } from '../../../../contract/health'

type Tuning = Readonly<Partial<Record<'limit' | 'pendingForMs' | 'resolveAfterMs', number>>>
const row = (local: Tuning, sameSite: Tuning, wan: Tuning): Readonly<Record<RuleSetName, Tuning>> => ({
  local,
  'same-site': sameSite,
  wan,
})
const pendingTimes = (local: number, sameSite: number, wan: number) =>
  row({ pendingForMs: local }, { pendingForMs: sameSite }, { pendingForMs: wan, resolveAfterMs: wan })
const limits = (local: number, sameSite: number, wan: number) =>
  row({ limit: local }, { limit: sameSite }, { limit: wan })

export const RULE_SETS: Readonly<Record<string, ReturnType<typeof row>>> = {
  // Election timeouts grow with the RTT, and long routes occasionally lose packets.
  'quorum-lost': pendingTimes(1_000, 2_000, 5_000),
  'no-leader': pendingTimes(2_000, 3_000, 10_000),
  'members-disagree': pendingTimes(3_000, 5_000, 15_000),
  'node-failed': pendingTimes(2_000, 3_000, 10_000),
  'not-observed': pendingTimes(2_000, 3_000, 10_000),
  'quorum-at-risk': pendingTimes(2_000, 3_000, 10_000),
  'low-availability': pendingTimes(2_000, 3_000, 10_000),
  'link-failed': pendingTimes(3_000, 5_000, 15_000),
  'host-away': pendingTimes(5_000, 10_000, 30_000),
  'high-latency': row(
    { limit: 50, pendingForMs: 5_000 },
    { limit: 150, pendingForMs: 10_000 },
    { limit: 500, pendingForMs: 30_000 },
  ),
  'replication-lag': limits(1_000, 2_000, 10_000),
  'host-clock': limits(250, 500, 1_000),
  'clock-offset': limits(500, 1_000, 2_000),
  'leader-changes': limits(5, 4, 8),
  // With a high RTT, a slow flush matters less.
  'slow-disk': row({ limit: 100 }, { limit: 100, pendingForMs: 5_000 }, { limit: 250, pendingForMs: 15_000 }),
  // Maintenance on distant members takes longer to arrange.
  quota: limits(0.9, 0.8, 0.75),
  'certificate-expiry': limits(7, 14, 30),
}
