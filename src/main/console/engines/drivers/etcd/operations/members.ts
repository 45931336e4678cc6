/** The members as a plan sees them, the questions that all verbs ask them, and the conditions that they share. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { listedNames, present, t, TextError } from '#core/base'
import { isUnknown, type ExpectedMember } from '#core/observation'
import { bystandersCondition, mayBystandersHang, namesOf, noResponse } from '#console/operations/members'
import { stalledLast } from '#console/operations/stalled-members'
import {
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Step,
  type VerbRequest,
} from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { NO_LEADER, parseAlarm, type EtcdMember, type EtcdStatus, type RaisedAlarm } from '../protocol'
import { isRejection, Rejection, type EtcdContext, type EtcdControl } from './control'

export type Member = ExpectedMember
export type EtcdStep = Step<EtcdControl>
export type EtcdCondition = Condition<EtcdControl>

/** Allows for a login and two reads that each time out. */
export const CHECK_TIMEOUT_MS = 10_000
const UNTIL_ACCEPTED = { timeoutMs: 12_000, intervalMs: 250 }

export const without = (members: readonly Member[], ...excluded: readonly Member[]): Member[] =>
  members.filter(({ id }) => !excluded.some((each) => each.id === id))
export const votersOf = ({ moment }: ClusterSnapshot): Member[] => moment.expected.filter(({ voter }) => voter)
export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1
export const memberOf = ({ moment }: ClusterSnapshot, id: string | undefined): Member =>
  present(
    moment.expected.find((each) => each.id === id),
    'the runner has resolved the member',
  )
export const toleratedBy = (voters: number, healthy = voters): number => healthy - majorityOf(voters)
export const alarmsOf = ({ errors }: EtcdStatus): RaisedAlarm[] => errors.flatMap((error) => parseAlarm(error) ?? [])
export const noCandidate = (message: Explanation['message'], advice: Explanation['message']): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

export const LEADERLESS = noCandidate(
  t`No leader is responding.`,
  t`Wait for the election, or bring a majority of the members back.`,
)

export const learnerRefusal = ({ name }: Member): Refusal =>
  noCandidate(
    t`${name} is a learner, and etcd rejects this request on learners.`,
    t`Specify a voter, or promote the learner first.`,
  )

/** Of the members that claim to lead, returns the one with the latest term. */
export function leaderOf({ moment }: ClusterSnapshot): Member | undefined {
  const [claim] = moment.observations
    .flatMap(({ nodeId, groups }) =>
      groups.flatMap(({ role, fence }) =>
        role === 'leader' ? { nodeId, term: isUnknown(fence) ? 0n : fence.value } : [],
      ),
    )
    .sort((a, b) => Number(b.term - a.term))
  return moment.expected.find(({ id }) => id === claim?.nodeId)
}

/** Returns the connection to the voter that leads now, without waiting for any that hang. */
export const findLeader = (context: EtcdContext, voters: readonly Member[]): Promise<EtcdControl> =>
  Promise.any(
    voters.map(async ({ id }) => {
      const control = context.control(id)
      if ((await control.status()).leader !== id) throw new Error('not the leader')
      return control
    }),
  ).catch(({ errors }: AggregateError) => {
    throw errors.find((error): error is Rejection => error instanceof Rejection) ?? new TextError(LEADERLESS.message)
  })

/** Returns why a voter is not caught up, or null. Throws an OperationError if that is unknown. */
export async function whyBehind(context: EtcdContext, { id, name }: Member): Promise<Explanation | null> {
  const status = await (async () => context.control(id).status())().catch((error: unknown) => {
    if (error instanceof OperationError) throw error
    throw noResponse(name)
  })
  if (status.header.member_id !== id)
    return {
      message: t`A different member is responding at ${name}’s address.`,
      advice: t`Attach the cluster using its members’ own addresses, not a load balancer’s.`,
    }
  if (alarmsOf(status).some(({ code, memberId }) => code === 'CORRUPT' && memberId === id))
    return { message: t`${name} has the CORRUPT alarm.`, advice: t`Remove the corrupt member, and add a new one.` }
  const catchUp = () =>
    context
      .control(id)
      .catchUp()
      .then(
        () => true,
        () => false,
      )
  if (status.leader !== NO_LEADER && (await catchUp())) return null
  return {
    message: t`${name} is not catching up: it is lagging, or is cut off from the majority.`,
    advice: t`Check the member’s disk and its links to the other members.`,
  }
}

export const isCaughtUp = (context: EtcdContext, member: Member): Promise<boolean> =>
  whyBehind(context, member).then(
    (reason) => reason === null,
    () => false,
  )

/** Returns those of the voters that are caught up. */
export async function caughtUp(context: EtcdContext, voters: readonly Member[]): Promise<Member[]> {
  const results = await Promise.all(voters.map((each) => isCaughtUp(context, each)))
  return voters.filter((_, i) => results[i])
}

/** The voters that were caught up when the plan was made, the fastest first. */
export type Ranking = readonly string[]

export async function rankVoters(context: EtcdContext, cluster: ClusterSnapshot): Promise<Ranking> {
  const ranking: Member[] = []
  await Promise.all(votersOf(cluster).map(async (each) => (await isCaughtUp(context, each)) && ranking.push(each)))
  return stalledLast(cluster.moment, ranking).map(({ id }) => id)
}

/** If none is caught up, it returns the first, for the conditions to reject. */
export const bestOf = (members: readonly Member[], ranking: Ranking): Member | undefined =>
  ranking.flatMap((id) => members.filter((each) => each.id === id))[0] ?? members[0]

/** Returns why fewer than `needed` of the voters are caught up, or null. */
export async function whyTooFew(
  context: EtcdContext,
  voters: readonly Member[],
  needed: number,
): Promise<Explanation | null> {
  const ready = await caughtUp(context, voters)
  if (ready.length >= needed) return null
  const missing = namesOf(without(voters, ...ready))
  return {
    message: t`This operation needs ${needed} of ${listedNames(namesOf(voters))} to be available. Not responding or lagging: ${listedNames(missing)}.`,
    advice: t`Bring those members back, or remove them first.`,
  }
}

/** Returns the bystanders whose state a step must observe. */
export const awaited = (bystanders: readonly Member[], request: VerbRequest): readonly Member[] =>
  mayBystandersHang(request) ? [] : bystanders

/**
 * Sends a change of the membership to the leader. etcd declines it until the members have been connected for 5 s, and
 * declines a promotion while the learner is behind. A declined change had no effect, so it is sent again.
 */
export async function changeMembership(
  context: EtcdContext,
  voters: readonly Member[],
  ...command: Parameters<EtcdControl['send']>
): Promise<void> {
  const attempt = async (): Promise<Rejection | null> => {
    try {
      await (await findLeader(context, voters)).send(...command)
      return null
    } catch (error) {
      if (isRejection(error, /unhealthy cluster|in sync with leader/)) return error
      throw error
    }
  }
  const rejection = await retry(attempt, (each) => each !== null, { ...UNTIL_ACCEPTED, signal: context.signal })
  if (rejection !== null) throw rejection
}

/** Returns the leader's list of members. */
export const listMembers = async (context: EtcdContext, voters: readonly Member[]): Promise<readonly EtcdMember[]> =>
  (await findLeader(context, voters)).members()

export const catchUp = (member: Member, id = 'catch-up'): EtcdStep => ({
  id,
  memberId: member.id,
  title: t`Wait until ${member.name} has caught up`,
  command: '',
  advice: t`Check ${member.name}’s disk and network links.`,
  isDone: (context) => isCaughtUp(context, member),
})

/** Listing the roles needs root in every version, and changes nothing. */
export const permitted = (leader: Member): EtcdCondition => ({
  code: 'privileges',
  text: t`The login for changes has the root role, if one is needed`,
  check: (context) =>
    context
      .control(leader.id)
      .send('roleList')
      .then(
        () => null,
        (error: unknown) => {
          if (error instanceof Rejection) return error.explanation
          throw error
        },
      ),
})

export const bystandersRespond = (bystanders: readonly Member[]): EtcdCondition =>
  bystandersCondition(async (context) => without(bystanders, ...(await caughtUp(context, bystanders))), {
    text: t`The other voters are responding and caught up`,
    timeoutMs: CHECK_TIMEOUT_MS,
    describe: (names) => t`Not responding or lagging: ${listedNames(names)}.`,
  })

/** For a step that must not hit the leader. */
export async function whyLeading(context: EtcdContext, { id, name }: Member): Promise<Explanation | null> {
  if ((await context.control(id).status()).leader !== id) return null
  return {
    message: t`${name} has become the leader in the meantime.`,
    advice: t`Check the cluster, and make a new plan.`,
  }
}
