/** What must hold before a leader steps down. NATS may elect any replica in its reach, so all of them must be fit. */
import type { Explanation } from '#contract/plans'
import { listed, listedNames, remedy, t } from '#core/base'
import { bystandersCondition } from '#console/operations/members'
import { OperationError, type Condition, type Context } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { memberIdFromName } from '#console/engines/polling/membership'
import { inactiveMsOf, type ReportedGroup } from '../raft-groups'
import type { NatsControl, Reply } from './control'
import type { GroupName } from './group-name'
import { ACCOUNT_SUBJECT, isDenied, readLogin } from './login'

export type NatsContext = Context<NatsControl>

export interface Group extends GroupName {
  /** The names of servers. */
  readonly leader: string
  readonly followers: readonly string[]
  /** The follower that NATS is asked to elect. */
  readonly preferred?: string
  /** Followers that cannot lead although they replicate, each with the reason. */
  readonly unfit: readonly string[]
  /** Another account has a group of the same name, which the same request would reach. */
  readonly hasNamesake: boolean
}

/** A leader hands over to no replica that it has not heard for three heartbeats. */
const OUT_OF_REACH_MS = 3_000
const CATCHING_UP = { timeoutMs: 2_000, intervalMs: 50 }
const CHECK_TIMEOUT_MS = 10_000

export const controlOf = (context: NatsContext, server: string): NatsControl =>
  context.control(memberIdFromName(server))
export const viewOf = async (
  context: NatsContext,
  server: string,
  group: GroupName,
): Promise<ReportedGroup | undefined> => controlOf(context, server).group(server, group)

/** `away`: the leader does not hear it. `silent`: the leader does, and the console does not. */
type State = 'current' | 'behind' | 'silent' | 'away'

/** Returns the names of the followers, by their state. Throws if the leader has changed. */
async function survey(context: NatsContext, group: Group): Promise<Record<State, string[]>> {
  const { leader, followers } = group
  const leaderView = async (): Promise<ReportedGroup> => {
    const view = await viewOf(context, leader, group)
    if (view?.leader === leader) return view
    throw new OperationError({
      message: t`${leader} is no longer the leader of ${group.id}.`,
      advice: t`Check the cluster, and make a new plan.`,
    })
  }
  const { lastSequence } = await leaderView()
  async function stateOf(name: string): Promise<State> {
    const own = await viewOf(context, name, group).catch(() => null)
    const replica = (await leaderView()).replicas.find((each) => each.name === name)
    if (!replica || replica.offline || replica.active === 0n || inactiveMsOf(replica) > OUT_OF_REACH_MS) return 'away'
    if (own === null) return 'silent'
    // Under load a healthy replica is often not `current`, so a stream is judged by its last message.
    const isCurrent = lastSequence === undefined ? replica.current : (own?.lastSequence ?? -1n) >= lastSequence
    return own?.leader === leader && isCurrent ? 'current' : 'behind'
  }
  const states = await Promise.all(
    followers.map((name) =>
      retry(
        () => stateOf(name),
        (state) => state === 'behind' || state === 'silent',
        CATCHING_UP,
      ),
    ),
  )
  const those = (state: State): string[] => followers.filter((_, i) => states[i] === state)
  return { current: those('current'), behind: those('behind'), silent: those('silent'), away: those('away') }
}

/** Returns why the leader must not step down now, or null. */
export async function whyNotReady(context: NatsContext, group: Group): Promise<Explanation | null> {
  if (group.unfit.length > 0)
    return {
      message: t`NATS may choose a replica that cannot lead: ${listed(group.unfit)}.`,
      advice: t`Repair or stop that replica first.`,
    }
  const { current, behind, silent, away } = await survey(context, group)
  const doubtful = [...behind, ...silent].join(', ')
  if (doubtful !== '')
    return {
      message: t`NATS may choose a replica that is behind or is not responding: ${listedNames(doubtful)}.`,
      advice: t`Check the replica’s network links and disk, and try again once it has caught up.`,
    }
  if (group.preferred !== undefined && away.includes(group.preferred))
    return {
      message: t`${group.leader} is not in contact with ${group.preferred}.`,
      advice: t`Bring that replica back first, or choose another with ${remedy.flag('--to')}.`,
    }
  if (current.length + 1 > away.length) return null
  return { message: t`There is no majority without ${listed(away)}.`, advice: t`Bring those servers back first.` }
}

export function explainRejection(
  { id, account, subject }: GroupName,
  user: string | null,
  reply: Reply | null,
): Explanation {
  const [who, reason] = [user ?? 'anonymous', reply?.error?.description]
  if (reason !== undefined && !/not found|not enabled/.test(reason))
    return {
      message: t`NATS rejected the request: ${reason}.`,
      advice: t`Check the servers and their logs, and make a new plan.`,
    }
  const grant = `permissions: { publish: ["${subject}"], subscribe: ["_INBOX.>"] }`
  return {
    message: t`The user ${who} is not allowed to make the leader of ${id} step down.`,
    advice: t`The operation needs a user of ${account === null ? t`the system account` : t`the account ${account}`} with ${grant}. Set that login ${remedy.with('cluster operator')}`,
  }
}

/** A permission that cannot be read shows in the first step, whose rejection changes nothing. */
async function whyDenied(context: NatsContext, group: Group): Promise<Explanation | null> {
  const control = controlOf(context, group.leader)
  const { system_account: systemAccount } = await control.varz()
  const login = await readLogin(control, systemAccount)
  if (login !== null) {
    const needed = group.account ?? systemAccount
    const isElsewhere = needed !== undefined && !login.account.includes(needed)
    return isElsewhere || isDenied(login, group.subject) ? explainRejection(group, control.user, null) : null
  }
  if (!group.hasNamesake) return null
  throw new OperationError({
    message: t`Several accounts have a group with this name, and Quorate cannot tell which account the login for changes belongs to.`,
    advice: t`Allow the login to publish to ${ACCOUNT_SUBJECT}.`,
  })
}

export const conditionsOf = (group: Group): Condition<NatsControl>[] => [
  {
    code: 'candidate-ready',
    text: t`Every replica that NATS may choose is caught up`,
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyNotReady(context, group),
  },
  {
    code: 'privileges',
    text: t`The login for changes has the required permissions, as far as can be checked`,
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyDenied(context, group),
  },
  bystandersCondition(async (context) => (await survey(context, group)).away.map((name) => ({ name })), {
    text: t`The leader is in contact with all replicas`,
    timeoutMs: CHECK_TIMEOUT_MS,
  }),
]
