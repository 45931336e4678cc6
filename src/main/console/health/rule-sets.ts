/**
 * Ready sets of limits, by how far apart the members are. Distance changes nothing for a rule that is not named here.
 */
import type { RuleSetName } from '../../../contract/health'

type Tuning = Readonly<Partial<Record<'limit' | 'pendingForMs' | 'resolveAfterMs', number>>>
const row = (local: Tuning, sameSite: Tuning, wan: Tuning): Readonly<Record<RuleSetName, Tuning>> => ({
  local,
  'same-site': sameSite,
  wan,
})
const waits = (local: number, sameSite: number, wan: number) =>
  row({ pendingForMs: local }, { pendingForMs: sameSite }, { pendingForMs: wan, resolveAfterMs: wan })
const limits = (local: number, sameSite: number, wan: number) =>
  row({ limit: local }, { limit: sameSite }, { limit: wan })

export const RULE_SETS: Readonly<Record<string, ReturnType<typeof row>>> = {
  // Election timeouts grow with the round trip, and a long way loses packets now and then.
  'quorum-lost': waits(1_000, 2_000, 5_000),
  'no-leader': waits(2_000, 3_000, 10_000),
  'members-disagree': waits(3_000, 5_000, 15_000),
  'node-failed': waits(2_000, 3_000, 10_000),
  'not-observed': waits(2_000, 3_000, 10_000),
  'quorum-at-risk': waits(2_000, 3_000, 10_000),
  'low-availability': waits(2_000, 3_000, 10_000),
  'link-failed': waits(3_000, 5_000, 15_000),
  'host-away': waits(5_000, 10_000, 30_000),
  'high-latency': row(
    { limit: 50, pendingForMs: 5_000 },
    { limit: 150, pendingForMs: 10_000 },
    { limit: 500, pendingForMs: 30_000 },
  ),
  'replication-lag': limits(1_000, 2_000, 10_000),
  'host-clock': limits(250, 500, 1_000),
  'clock-offset': limits(500, 1_000, 2_000),
  'leader-changes': limits(5, 4, 8),
  // Beside a long round trip, a slow flush weighs less.
  'slow-disk': row({ limit: 100 }, { limit: 100, pendingForMs: 5_000 }, { limit: 250, pendingForMs: 15_000 }),
  // Work on distant members takes longer to arrange.
  quota: limits(0.9, 0.8, 0.75),
  'certificate-expiry': limits(7, 14, 30),
}
