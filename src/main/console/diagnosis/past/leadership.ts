/** Works out who led one replication group at which time. Pure. */
import { knownOr, type Epoch } from '#core/observation'
import { isLeaderRole } from '#core/observe/group-state'
import { TIMING } from '../causes/capture'
import { between, byTime } from '../causes/finding'
import { correctedMs, groupOf, signsOf, type Period, type Witness } from './evidence'

const { togetherMs, faultMs } = TIMING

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

function loggedPromotions(member: Witness): Promotion[] {
  const turns = member.lines.filter(
    ({ kind, isDetail }) => !isDetail && ['promoted', 'starting', 'quorum-lost', 'demoted'].includes(kind ?? ''),
  )
  const leads = signsOf(member, 'leads')
  // One promotion logs several lines.
  const firsts = turns.filter(({ kind, atMs }, at) => {
    const previous = turns[at - 1]
    return kind === 'promoted' && (previous?.kind !== 'promoted' || atMs - previous.atMs > togetherMs)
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

export class Leadership {
  /** Those within the period, oldest first. */
  readonly promotions: Promotion[]
  /** The moments at which a member is known to have led, oldest first. */
  readonly #claims: { readonly member: Witness; readonly atMs: number }[]
  readonly #first: Witness | undefined
  readonly #last: Witness | undefined

  constructor(members: readonly Witness[], { fromMs, toMs }: Period) {
    const logged = members.flatMap(loggedPromotions)
    const remembered = rememberedPromotions(members).filter(
      ({ member, atMs }) => !between(logged, atMs - faultMs, atMs + togetherMs).some((each) => each.member === member),
    )
    const dated = [...logged, ...remembered].sort(byTime)
    const first = polledLeader(members, 'before')
    const last = polledLeader(members, 'after')
    this.promotions = between(dated, fromMs, toMs)
    this.#first = first
    this.#last = last
    this.#claims = [
      ...dated,
      ...(first ? [{ member: first, atMs: fromMs }] : []),
      ...members.flatMap((member) => signsOf(member, 'leads').map(({ atMs }) => ({ member, atMs }))),
    ].sort(byTime)
    if (last === undefined) return
    const latest = this.promotions.at(-1)?.member ?? first
    const earlier = groupOf(last.before)
    const hasFollowed = earlier ? !isLeaderRole(earlier) : between(signsOf(last, 'follows'), fromMs, toMs).length > 0
    const isReelected = this.promotions.length === 0 && hasLaterTerm(last)
    if (latest ? latest !== last || isReelected : hasFollowed)
      this.promotions.push({ member: last, atMs: toMs, source: 'comparison', writableAtMs: toMs })
  }

  /** Undefined if nothing tells. */
  leaderBefore(atMs: number): Witness | undefined {
    const claim = this.#claims.findLast((each) => each.atMs < atMs)
    return claim?.member ?? (this.promotions.length === 0 ? this.#last : undefined)
  }

  /** A successor whose promotion is not dated may have logged as the leader since. */
  predecessorOf({ member, atMs, source }: Promotion): Witness | undefined {
    return source === 'comparison'
      ? (this.#claims.findLast((each) => each.member !== member)?.member ?? this.#first)
      : this.leaderBefore(atMs)
  }
}
