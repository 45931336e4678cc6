/** Predicts the next failover from the live state and the last check. Pure. */
import type { Translations } from '#contract/engines'
import type { Candidate, Failover, Finding } from '#contract/readiness'
import { knownOr } from '#core/observation'
import { isWritableKind, type FollowerLag, type GroupProspect, type MemberProspect } from '#core/observe'
import { text } from '../operations/verb'
import { namesOf } from './members'

export interface Evidence {
  readonly findings: readonly Finding[]
  /** The names of the members whose settings are unknown. */
  readonly unread: readonly string[]
  /** By leader. */
  readonly durations: ReadonlyMap<string, Failover['duration']>
  readonly lag: readonly FollowerLag[]
  /** What the engine's elections lose, if anything. */
  readonly loss: Translations | undefined
}

const WORST_FIRST: readonly Failover['outcome'][] = ['fails', 'unsafe', 'unknown', 'manual', 'works']
const OBSTACLES: Readonly<Partial<Record<GroupProspect['effect'], Translations>>> = {
  ineligible: text('No member is eligible for an automatic promotion', '没有成员可被自动提升'),
  watchers: text('Too few watchers can agree on a failover', '能就故障转移达成一致的监视者不足'),
  quorum: text('The others cannot elect a leader', '其余成员无法选出领导者'),
  'min-isr': text('Too few in-sync replicas would be left', '剩余的同步副本将不足'),
  'isr-frozen': text('No quorum would be left to elect new leaders', '将没有法定人数来选举新的领导者'),
  'fixed-roles': text('The manager of the cluster promotes nobody', '集群的管理程序不会提升任何成员'),
  standbys: text('The successor would lack synchronous standbys', '继任者将缺少同步备库'),
  'elects-stalled': text('A stalled member would be elected', '已停滞的成员将会当选'),
  'no-successor': text('No member could take over', '没有成员能够接管'),
  primaries: text('Too few primaries would be left to vote', '剩余可投票的主节点不足'),
  dependency: text('The store of the leader key is down', '保存领导者键的存储已不可用'),
  'already-stopped': text('Writes have already stopped', '写入已经停止'),
}

const isPaused = ({ members }: GroupProspect): boolean => members.some(({ group }) => group?.failover === 'paused')

export const whyNoFailover = (group: GroupProspect): Translations =>
  OBSTACLES[group.effect] ??
  (isPaused(group)
    ? text('Automatic failover is paused', '自动故障转移已暂停')
    : text('Every other member is excluded from a promotion', '其他成员均被排除在提升之外'))

export function outcomeOf(group: GroupProspect): Failover['outcome'] {
  const { effect, members } = group
  if (effect in OBSTACLES) return 'fails'
  if (effect === 'manual') return !isPaused(group) && members.some(({ canSucceed }) => canSucceed) ? 'manual' : 'fails'
  return ['election', 'manager', 'continues'].includes(effect) ? 'works' : 'unknown'
}

function lossOf({ rule, members, leaderId }: GroupProspect, id: string, evidence: Evidence): Translations {
  const nothing = text('No acknowledged write', '不丢失已确认的写入')
  if (rule !== 'primary') return evidence.loss ?? nothing
  const lag = evidence.lag.find(({ nodeId }) => nodeId === id)
  const { among = [], count = 0, refusesBy } = members.find((each) => each.id === leaderId)?.group?.waitsFor ?? {}
  if (refusesBy === undefined && among.includes(id) && lag?.sync !== 'potential')
    return lag?.sync === 'sync' || among.length <= count
      ? nothing
      : text('No acknowledged write, if it is the furthest', '若其进度最新，则不丢失已确认的写入')
  const bytes = lag && knownOr(lag.bytes, null) !== null ? knownOr(lag.behind?.flushed ?? lag.bytes, null) : null
  const entries = lag ? knownOr(lag.entries, null) : null
  if (bytes) {
    const size = bytes < 2 ** 20 ? `${Math.ceil(Number(bytes) / 1_024)} KiB` : `${bytes >> 20n} MiB`
    return text(`About ${size} of log`, `约 ${size} 日志`)
  }
  if (entries) return text(`Up to ${entries} transactions`, `至多 ${entries} 个事务`)
  return (bytes ?? entries) === null
    ? text('Unknown: its lag is not measured', '未知：未测得其延迟')
    : text('Writes in flight; no lag now', '传输中的写入；当前无延迟')
}

/** Returns the findings that bear on the promotion of a member. */
export const bearingOn = (findings: readonly Finding[], name: string): Finding[] =>
  findings.filter(
    ({ members, onPromotion, severity }) =>
      onPromotion && severity !== 'info' && (onPromotion === 'any' || members.includes(name)),
  )

function candidateOf(group: GroupProspect, member: MemberProspect, evidence: Evidence): Candidate {
  const { id, name, location, ineligible } = member
  const leader = group.members.find((each) => each.id === group.leaderId)?.name ?? ''
  // A fault that the leader shares is no effect of the promotion.
  const findings = bearingOn(evidence.findings, name).filter(
    ({ onPromotion, members }) => onPromotion !== 'differs' || !members.includes(leader),
  )
  // The engine does not know that this member would reject writes.
  const isTrap = ineligible?.reason === 'unhealthy' && findings.some(({ onPromotion }) => onPromotion === 'fails')
  const [canSucceed, mayBeChosen] = [member.canSucceed || isTrap, member.mayBeChosen || isTrap]
  const wouldRefuseWrites = group.effect === 'min-isr' || group.effect === 'standbys'
  const isUnsafe =
    wouldRefuseWrites ||
    ineligible?.isStalled === true ||
    findings.some(
      (each) =>
        each.onPromotion === 'fails' ||
        each.onPromotion === 'destroys' ||
        (each.severity === 'critical' && !each.accepted),
    )
  return {
    nodeId: id,
    name,
    place: [location.host, location.zone].filter((each) => each && !name.includes(each)).join(' · '),
    verdict: !canSucceed ? 'excluded' : isUnsafe ? 'unsafe' : evidence.unread.includes(name) ? 'unknown' : 'works',
    excludedBy: canSucceed ? null : (ineligible?.setting ?? null),
    mayBeChosen,
    loss: findings.some(({ onPromotion }) => onPromotion === 'destroys')
      ? text('Part of the stored data', '部分已存储的数据')
      : lossOf(group, id, evidence),
    differences: canSucceed ? findings.map(({ code }) => code) : [],
  }
}

function failoverOf(group: GroupProspect, leader: MemberProspect, evidence: Evidence): Failover {
  const candidates = group.members
    .filter((each) => each !== leader && each.group?.role !== 'witness')
    .map((each) => candidateOf(group, each, evidence))
    .sort((one, other) => Number(other.mayBeChosen) - Number(one.mayBeChosen))
  const chosen = candidates.filter(({ mayBeChosen }) => mayBeChosen)
  const unsafe = namesOf(chosen.filter(({ verdict }) => verdict === 'unsafe'))
  const outcome = outcomeOf(group)
  const headlines = {
    fails: whyNoFailover(group),
    unknown: text('It is unknown whether a member would take over', '无法确定是否有成员会接管'),
    manual:
      unsafe && chosen.every(({ verdict }) => verdict === 'unsafe')
        ? text('An operator must promote a member, and none is safe', '需要人工提升成员，但没有安全的候选者')
        : unsafe
          ? text(`An operator must promote a member, and not ${unsafe}`, `需要人工提升成员，且不应提升 ${unsafe}`)
          : text('An operator must promote a member', '需要人工提升一个成员'),
    unsafe: text(`Failover may make an unsafe choice: ${unsafe}`, `故障转移可能选中不安全的成员：${unsafe}`),
    works: chosen.some(({ verdict }) => verdict === 'unknown')
      ? text('A member would take over, but its settings are unchecked', '会有成员接管，但其设置未经检查')
      : chosen.some(({ differences }) => differences.length > 0)
        ? text('Failover would work, with differences', '故障转移可以完成，但之后会有差异')
        : text('Failover would work', '故障转移可以完成'),
  }
  const judged = outcome === 'works' && unsafe ? 'unsafe' : outcome
  return {
    leader: leader.name,
    outcome: judged,
    headline: headlines[judged],
    duration: group.effect === 'election' ? (evidence.durations.get(leader.id) ?? null) : null,
    candidates,
  }
}

/** One for each leader, the worst first. */
export function predict(groups: readonly GroupProspect[], evidence: Evidence): Failover[] {
  const writable = groups.filter(({ kind }) => isWritableKind(kind))
  return [...Map.groupBy(writable.length > 0 ? writable : groups, ({ leaderId }) => leaderId)]
    .flatMap(([id, [group]]) => {
      const leader = group?.members.find((each) => each.id === id)
      return group && leader ? failoverOf(group, leader, evidence) : []
    })
    .sort((one, other) => WORST_FIRST.indexOf(one.outcome) - WORST_FIRST.indexOf(other.outcome))
}
