/** Advice on which member should lead. */
import type { TuningAdvice } from '#contract/tuning'
import { bestLeader, commitLatencyMs, delayOf, type Voter } from '#core/foresight'
import type { TopologyNode } from '#core/observe'
import { ms, text, type Measurements } from './measurements'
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
      text: text(
        'Too early to tell: members are compared by their flush times, which are measured only during writes.',
        '数据不足，尚无法判断：成员按刷盘时间比较，而刷盘时间只在有写入时才能测得。',
      ),
    }
  if (voters.some(({ roundTripsMs }) => [...roundTripsMs.values()].some(Number.isNaN)))
    return { topic, verdict: 'too-early', text: TOO_EARLY }
  const leader = voters.find(({ id }) => id === leaderId)
  if (leader === undefined)
    return {
      topic,
      verdict: 'unknown',
      text: text('There is no leader to compare with.', '当前没有可供比较的领导者。'),
    }
  const candidates = voters.filter(({ role, reachability }) => reachability === 'ok' && role !== 'witness')
  const best = bestLeader(leader, candidates, voters)
  const latency = (voter: Voter): string => ms(commitLatencyMs(voter, voters))
  const name = voters.find(({ id }) => id === best.id)?.name ?? best.id
  const basis = hasLinks ? text('', '') : text(' by flush times alone', '仅按刷盘时间估计，')
  return best === leader
    ? {
        topic,
        verdict: 'fine',
        text: text(
          `${name} is fine as the leader: a commit takes about ${latency(leader)}${basis.en}, and no other member would be clearly faster.`,
          `${name} 适合担任领导者：${basis['zh-CN']}一次提交约需 ${latency(leader)}，其他成员不会明显更快。`,
        ),
      }
    : {
        topic,
        verdict: 'change',
        text: text(
          `Let ${name} lead: a commit would take about ${latency(best)}${basis.en}, instead of ${latency(leader)} under ${leader.name}.`,
          `建议由 ${name} 领导：${basis['zh-CN']}一次提交约需 ${latency(best)}，而由 ${leader.name} 领导时为 ${latency(leader)}。`,
        ),
        action: { kind: 'switchover', to: best.id },
      }
}
