/** The verb `defragment`. A member serves no request while it rewrites its database, so they take turns. */
import type { Refusal } from '#contract/operations'
import { listedNames, t } from '#core/base'
import { formatBytes } from '#core/observe'
import { namesOf } from '#console/operations/members'
import type { ClusterSnapshot, Procedure, Verb, VerbRequest } from '#console/operations/verb'
import type { EtcdContext, EtcdControl } from './control'
import {
  bestOf,
  bystandersRespond,
  catchUp,
  CHECK_TIMEOUT_MS,
  LEADERLESS,
  leaderOf,
  learnerRefusal,
  majorityOf,
  memberOf,
  permitted,
  rankVoters,
  toleratedBy,
  votersOf,
  whyBehind,
  whyLeading,
  whyTooFew,
  without,
  type EtcdCondition,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'
import { handOver } from './switchover'

export const REWRITE_TIMEOUT_MS = 30 * 60_000
/** A member applies what was committed while it was busy. */
const CATCH_UP_TIMEOUT_MS = 5 * 60_000
const EXPECTED_PAUSE_MS = 2_000

export const size = (bytes: bigint): string => formatBytes(Number(bytes))

/** No `isDone`: the size cannot tell a rewrite in progress from one that never began, so only the response counts. */
const defragment = ({ id, name }: Member, pausesWrites: boolean): EtcdStep => ({
  id: `defragment-${id}`,
  memberId: id,
  title: t`Defragment ${name}`,
  command: 'etcdctl defrag',
  blocksMember: true,
  ...(pausesWrites && { pausesWrites, resumesWrites: true }),
  isPointOfNoReturn: true,
  timeoutMs: REWRITE_TIMEOUT_MS,
  advice: t`${name} may still be defragmenting. Do not stop it: read its log, and continue once it responds.`,
  async send(context) {
    const control = context.control(id)
    const before = size((await control.status()).dbSize)
    await control.send('defragment', {}, REWRITE_TIMEOUT_MS)
    const after = size((await control.status()).dbSize)
    context.report(t`${name}’s database size went from ${before} to ${after}.`)
  },
})

interface Scope {
  readonly leader: Member
  readonly ranking: Ranking
  /** Omitted: all voters that are caught up. */
  readonly member?: Member
  /** An alarm has stopped writes already, so they need no majority. */
  readonly areWritesStopped?: boolean
}

export interface Defragmentation extends Omit<Procedure<EtcdControl>, 'undo'> {
  /** In their order. */
  readonly members: readonly Member[]
}

/** Plans the followers one at a time, and then the leader, after a hand-over. */
export function defragmentation(
  cluster: ClusterSnapshot,
  request: VerbRequest,
  { leader, ranking, member, areWritesStopped = false }: Scope,
): Defragmentation {
  const voters = votersOf(cluster)
  const followers = without(voters, leader)
  const members = member ? [member] : [...followers.filter(({ id }) => ranking.includes(id)), leader]
  // With one or two voters, none can be spared.
  const pausesWrites = voters.length < 3
  const successor = !pausesWrites && members.some(({ id }) => id === leader.id) ? bestOf(followers, ranking) : undefined
  const relief = successor && handOver(cluster, request, leader, successor)
  const whyNeeded = async (context: EtcdContext, each: Member) =>
    pausesWrites || areWritesStopped ? null : whyTooFew(context, without(voters, each), majorityOf(voters.length))
  const forAll =
    (check: typeof whyBehind): EtcdCondition['check'] =>
    async (context) =>
      (await Promise.all(members.map((each) => check(context, each)))).find((reason) => reason !== null) ?? null
  const [names, leftOut] = [namesOf(members), member ? '' : namesOf(without(cluster.moment.expected, ...members))]
  const after = toleratedBy(voters.length, ranking.length)
  return {
    members,
    ...(relief && { candidate: relief.candidate, pause: relief.pause }),
    ...(pausesWrites && { pause: { expectedMs: EXPECTED_PAUSE_MS } }),
    summary: successor
      ? t`Defragments ${listedNames(names)}. ${leader.name} hands over leadership to ${successor.name} before being defragmented.`
      : t`Defragments ${listedNames(names)}.`,
    risk: relief || pausesWrites ? 'pauses-writes' : 'none',
    tolerates: { during: after - 1, after },
    warnings: [
      pausesWrites
        ? t`Because the cluster has fewer than three voters, writes will pause during each defragmentation. The pause cannot be cut short.`
        : t`A member cannot serve clients while it is being defragmented.`,
      t`The member needs free disk space for a copy of its data, and must not be stopped during defragmentation.`,
      ...(relief?.warnings ?? []),
      ...(leftOut === ''
        ? []
        : [t`Members that are learners or have not caught up will be skipped: ${listedNames(leftOut)}.`]),
    ],
    conditions: [
      {
        code: 'member-ready',
        text: t`Each member to be defragmented is caught up`,
        timeoutMs: CHECK_TIMEOUT_MS,
        check: forAll(whyBehind),
      },
      {
        code: 'member-can-be-spared',
        text: t`No other failure has made this member essential to the quorum`,
        timeoutMs: CHECK_TIMEOUT_MS,
        check: forAll(whyNeeded),
      },
      ...(relief ? [relief.condition] : []),
      permitted(leader),
      bystandersRespond(without(followers, ...members)),
    ],
    steps: members.flatMap((each) => [
      ...(each.id === leader.id ? (relief?.steps ?? []) : []),
      defragment(each, pausesWrites),
      { ...catchUp(each, `catch-up-${each.id}`), timeoutMs: CATCH_UP_TIMEOUT_MS, isSafePoint: true },
    ]),
    async guard(context, step) {
      const next = members.find(({ id }) => step.id === `defragment-${id}`)
      if (next === undefined) return relief?.guard(context, step) ?? null
      return (pausesWrites ? null : await whyLeading(context, next)) ?? whyNeeded(context, next)
    },
  }
}

export const DEFRAGMENT: Verb<EtcdControl, Ranking> = {
  id: 'defragment',
  title: t`Defragment`,
  description: t`Reclaims unused database space on one member, or on all members one at a time.`,
  risk: 'pauses-writes',
  inputs: { member: 'optional', all: 'optional' },
  inspect: rankVoters,
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const [leader, member] = [
      leaderOf(cluster),
      request.member === undefined ? undefined : memberOf(cluster, request.member),
    ]
    if (member?.voter === false) return learnerRefusal(member)
    if (leader === undefined) return LEADERLESS
    return {
      ...defragmentation(cluster, request, { leader, ranking, ...(member && { member }) }),
      undo: t`No undo is needed: the data stays the same.`,
    }
  },
}
