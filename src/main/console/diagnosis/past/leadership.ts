/** Finds the claims of logs and engines on who led one replication group in an unobserved period. Pure. */
import { dataGroupOf, EMPTY_HISTORY, withEvidence, type Claim, type Term } from '#core/leadership'
import { knownOr, type Epoch } from '#core/observation'
import { isLeaderRole } from '#core/observe/group-state'
import { TIMING } from '../causes/capture'
import { between, byTime } from '../causes/finding'
import { startsOf } from '../runs'
import { correctedMs, groupOf, signsOf, type Period, type Witness } from './evidence'

const { slackMs, togetherMs, faultMs } = TIMING

/** Other epochs also rise with a change of members. */
const TERM_KINDS: readonly Epoch['kind'][] = ['raft-term', 'pg-timeline', 'zab-epoch']

export interface Promotion {
  readonly member: Witness
  /** If the promotion is not dated, this is the end of the period. */
  readonly atMs: number
  readonly source: 'log' | 'engine' | 'comparison'
  /** The member accepted writes by this time. */
  readonly writableAtMs: number
}

/** Of two primaries, the one that reports a fork point was promoted. Members of a ring have no leader. */
export function polledLeader(members: readonly Witness[], side: 'before' | 'after'): Witness | undefined {
  const claimants = members.filter((member) => {
    const group = groupOf(member[side])
    return group !== undefined && group.rule !== 'last-view' && !group.sources?.length && isLeaderRole(group)
  })
  const [leader, rival] = claimants.length > 1 ? claimants.filter((each) => groupOf(each[side])?.forkedAt) : claimants
  return rival === undefined ? leader : undefined
}

function loggedPromotions(member: Witness, members: readonly Witness[]): Promotion[] {
  const starts = new Set(startsOf(member))
  const turns = member.lines.filter(
    (line) => starts.has(line) || (!line.isDetail && ['promoted', 'quorum-lost', 'demoted'].includes(line.kind ?? '')),
  )
  const leads = signsOf(member, 'leads')
  const rivals = members.flatMap((each) =>
    each === member ? [] : each.lines.filter(({ kind }) => kind === 'promoted'),
  )
  // One promotion logs several lines.
  const firsts = turns.filter(({ kind, atMs }, at) => {
    const previous = turns[at - 1]
    if (kind !== 'promoted' || previous?.kind !== 'promoted') return kind === 'promoted'
    return atMs - previous.atMs > togetherMs || between(rivals, previous.atMs + 1, atMs - 1).length > 0
  })
  return firsts.map(({ atMs }) => ({
    member,
    atMs,
    source: 'log',
    writableAtMs: leads.find((each) => each.atMs >= atMs)?.atMs ?? atMs,
  }))
}

function rememberedPromotions(members: readonly Witness[]): Promotion[] {
  const { after } = polledLeader(members, 'after') ?? {}
  if (after === undefined) return []
  return (after.promotions ?? []).flatMap(({ memberId, atMs: reportedMs }) => {
    const member = members.find(({ nodeId }) => nodeId === memberId)
    const atMs = correctedMs(after, reportedMs)
    return member ? { member, atMs, source: 'engine', writableAtMs: atMs } : []
  })
}

export function hasLaterTerm({ before, after }: Pick<Witness, 'before' | 'after'>): boolean {
  const [earlier, later] = [before, after].map((each) => knownOr(groupOf(each)?.fence, undefined))
  return earlier !== undefined && later !== undefined && TERM_KINDS.includes(later.kind) && later.value > earlier.value
}

/** Only a sentinel's own failover raises the configuration epoch, which belongs to the primary that it has promoted. */
export function wasPromotedBySentinel({ nodeId }: Witness, witnesses: readonly Witness[]): boolean {
  const viewsAt = (side: 'before' | 'after') =>
    witnesses.flatMap((each) => {
      const group = groupOf(each[side])
      const epoch = knownOr(group?.fence, undefined)
      return group?.kind === 'watchers' && epoch?.kind === 'redis-epoch' ? { ...epoch, leaderId: group.leaderId } : []
    })
  const earlier = viewsAt('before')
  return (
    earlier.length > 0 &&
    viewsAt('after').some(({ leaderId, value }) => leaderId === nodeId && earlier.every((each) => each.value < value))
  )
}

/** Oldest first. The engine's own history adds what no log shows, and overrules a log that names another member. */
function datedPromotions(members: readonly Witness[]): Promotion[] {
  const history = rememberedPromotions(members)
  const logged = members
    .flatMap((member) => loggedPromotions(member, members))
    .filter(({ member, atMs }) => {
      const isConfirmed = between(history, atMs - togetherMs, atMs + faultMs).some((each) => each.member === member)
      return isConfirmed || between(history, atMs - slackMs, atMs + slackMs).length === 0
    })
  const remembered = history.filter(
    ({ member, atMs }) => !between(logged, atMs - faultMs, atMs + togetherMs).some((each) => each.member === member),
  )
  return [...logged, ...remembered].sort(byTime)
}

/** Returns those within the period, oldest first. */
export function promotionsIn(members: readonly Witness[], { fromMs, toMs }: Period): Promotion[] {
  const dated = between(datedPromotions(members), fromMs, toMs)
  const last = polledLeader(members, 'after')
  if (last === undefined) return dated
  const latest = dated.at(-1)?.member ?? polledLeader(members, 'before')
  const earlier = groupOf(last.before)
  const hasFollowed = earlier ? !isLeaderRole(earlier) : between(signsOf(last, 'follows'), fromMs, toMs).length > 0
  const isReelected = dated.length === 0 && hasLaterTerm(last)
  const isNew = latest ? latest !== last || isReelected : hasFollowed
  return isNew ? [...dated, { member: last, atMs: toMs, source: 'comparison', writableAtMs: toMs }] : dated
}

/** Returns the promotions that the stored history may lack. Only a poll can name their group. */
export function claimsOf(members: readonly Witness[], period: Period): Claim[] {
  const groupId = members.map(({ after }) => dataGroupOf(after)).find(Boolean)?.groupId
  return promotionsIn(members, period).flatMap(({ member, atMs, source }) =>
    groupId === undefined || source === 'comparison' ? [] : { groupId, leaderId: member.nodeId, atMs, source },
  )
}

/** Builds a history of the period alone. No step rests on it, so its claims are ordered by time, like a log's. */
export function termsIn(members: readonly Witness[], { fromMs }: Period): readonly Term[] {
  const first = polledLeader(members, 'before')
  return [
    ...datedPromotions(members),
    ...(first ? [{ member: first, atMs: fromMs }] : []),
    ...members.flatMap((member) => signsOf(member, 'leads').map(({ atMs }) => ({ member, atMs }))),
  ]
    .sort(byTime)
    .map(({ member, atMs }): Claim => ({ groupId: '', leaderId: member.nodeId, atMs, source: 'log' }))
    .reduce((history, claim) => withEvidence(history, { kind: 'claim', claim }), EMPTY_HISTORY).terms
}
