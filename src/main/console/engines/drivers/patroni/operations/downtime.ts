/** What `restart` and `reinitialize` share: whether a standby can be spared, and the wait until it is back. */
import { listedNames, t, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { namesOf } from '#console/operations/members'
import type { Condition, Step } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { ask, type Member, type PatroniContext, type PatroniControl } from './control'
import { allOf, CHECK_TIMEOUT_MS, haveCaughtUp, keepsUp, leads, readStatuses } from './members'
import { without, type Standby, type Topology } from './members'

const DOWN_POLL_INTERVAL_MS = 250

/** Returns the members that lead, or that keep up with the leader now. */
export async function workingMembers(context: PatroniContext, topology: Topology, leader: Member): Promise<Member[]> {
  const members = allOf(topology)
  const statuses = await readStatuses(context, members)
  const leading = statuses.get(leader.id)
  if (leading === undefined || !leads(leading)) return []
  const works = await Promise.all(
    members.map(async (each) => each.id === leader.id || keepsUp(context, statuses, leading, each).catch(() => false)),
  )
  return members.filter((_, i) => works[i])
}

export const notWorking = (members: readonly Member[]): Explanation => ({
  message: t`The following members are not responding, are not streaming, or are lagging: ${listedNames(namesOf(members))}.`,
  advice: t`Repair, restart or reinitialize those members first.`,
})

/** A member can be spared if it does not work anyway, or if a majority works without it. Of two members, one must. */
export async function whyNotSpare(
  context: PatroniContext,
  topology: Topology,
  leader: Member,
  member: Member,
): Promise<Explanation | null> {
  const [members, working] = [allOf(topology), await workingMembers(context, topology, leader)]
  const [broken, left] = [members.filter((each) => !working.includes(each)), without(working, member).length]
  if (broken.length === 0 || (left > 0 && left === working.length) || 2 * left > members.length) return null
  const { message, advice } = notWorking(broken)
  return {
    message: t`Without ${member.name}, a majority of the members would no longer be working. ${message}`,
    ...(advice && { advice }),
  }
}

export const canBeSpared = (topology: Topology, member: Member): Condition<PatroniControl> => ({
  code: 'majority-remains',
  text: t`The cluster can tolerate losing ${member.name}`,
  timeoutMs: CHECK_TIMEOUT_MS,
  check: (context) => whyNotSpare(context, topology, topology.leader, member),
})

/** True if commits wait for as long as the standby is away. */
export const blocksCommits = ({ synchronousMode, standbys }: Topology, member: Member): boolean =>
  synchronousMode === 'strict' && !without(standbys, member).some((each) => each.isStreaming)

export function downtimeWarnings(topology: Topology, standby: Standby): Translations[] {
  const { name } = standby
  if (blocksCommits(topology, standby))
    return [
      t`Because synchronous_mode_strict is on and there is no other standby, commits will wait until ${name} is back.`,
    ]
  return standby.isSynchronous
    ? [t`${name} is a synchronous standby. Commits may wait until Patroni has replaced it.`]
    : []
}

/** `round` distinguishes a further restart of the member in one run. */
export type Restarted = Member & { readonly round?: string }
export const turnOf = ({ id, round = '' }: Restarted): string => round + id

const startKey = (member: Restarted): string => `started-${turnOf(member)}`

/** Journals when the member's PostgreSQL has started. A run that is continued keeps the first value. */
export async function rememberStart(context: PatroniContext, member: Restarted): Promise<void> {
  if (context.recall(startKey(member)) !== undefined) return
  const { postmaster_start_time } = await ask(member, () => context.control(member.id).status())
  context.remember(startKey(member), postmaster_start_time ?? '')
}

/** True if the member's PostgreSQL runs, and has started since `rememberStart`. */
export async function hasRestarted(context: PatroniContext, member: Restarted): Promise<boolean> {
  const before = context.recall(startKey(member))
  if (before === undefined) return false
  const { postmaster_start_time: started, state } = await context.control(member.id).status()
  if (state === 'running' && started && started !== before) return true
  await sleep(DOWN_POLL_INTERVAL_MS, context.signal)
  return false
}

export const rejoinStep = (
  topology: Topology,
  member: Restarted,
  leaderOf: (context: PatroniContext) => Member,
  timeoutMs: number,
): Step<PatroniControl> => ({
  id: `rejoin-${turnOf(member)}`,
  memberId: member.id,
  title: t`Wait until ${member.name} is replicating and has caught up`,
  command: '',
  isSafePoint: true,
  timeoutMs,
  advice: t`Read the Patroni and PostgreSQL logs on ${member.name}. If the member only needs more time, continue the operation.`,
  isDone: async (context) =>
    (await hasRestarted(context, member)) && haveCaughtUp(context, topology, leaderOf(context), [member]),
})
