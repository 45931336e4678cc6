/** Advice on which member should lead. */
import type { TuningAdvice } from '#contract/tuning'
import { t } from '#core/base'
import { bestLeader, commitLatencyMs, delayOf, type Voter } from '#core/foresight'
import type { TopologyNode } from '#core/observe'
import { ms, type Measurements } from './measurements'
import { TOO_EARLY } from './timeout'

const topic = 'leader'

export function leaderAdvice(
  nodes: readonly Pick<TopologyNode, 'id' | 'name' | 'role' | 'reachability'>[],
  leaderId: string | null,
  measured: Measurements,
): TuningAdvice {
  const hasLinks = measured.has('link-rtt-ms')
  // Disks are compared only if all were measured: an unmeasured one must not look fast.
  const hasFlushes = nodes.every(({ id }) => measured.flush(id) !== null)
  const linkMs = (one: string, other: string): number =>
    hasLinks && one !== other ? (delayOf(measured.link(one, other))?.typicalMs ?? NaN) : 0
  const voters = nodes.map((node) => ({
    ...node,
    flushMs: hasFlushes ? (measured.flush(node.id)?.typicalMs ?? 0) : 0,
    roundTripsMs: new Map(nodes.map(({ id }) => [id, linkMs(node.id, id)])),
  }))
  if (!hasLinks && !hasFlushes)
    return {
      topic,
      verdict: 'too-early',
      text: t`Too early to tell: members are compared by their flush times, which are measured only during writes.`,
    }
  if (voters.some(({ roundTripsMs }) => [...roundTripsMs.values()].some(Number.isNaN)))
    return { topic, verdict: 'too-early', text: TOO_EARLY }
  const leader = voters.find(({ id }) => id === leaderId)
  if (leader === undefined) return { topic, verdict: 'unknown', text: t`There is no leader to compare with.` }
  const candidates = voters.filter(({ role, reachability }) => reachability === 'ok' && role !== 'witness')
  const best = bestLeader(leader, candidates, voters)
  const latency = (voter: Voter): string => ms(commitLatencyMs(voter, voters))
  const name = voters.find(({ id }) => id === best.id)?.name ?? best.id
  const basis = hasLinks ? '' : t` (based on flush times alone)`
  return best === leader
    ? {
        topic,
        verdict: 'fine',
        text: t`${name} is fine as the leader: a commit takes about ${latency(leader)}${basis}, and no other member would be clearly faster.`,
      }
    : {
        topic,
        verdict: 'change',
        text: t`Make ${name} the leader: a commit would take about ${latency(best)}${basis}, compared with ${latency(leader)} while ${leader.name} is the leader.`,
        action: { kind: 'switchover', to: best.id },
      }
}
