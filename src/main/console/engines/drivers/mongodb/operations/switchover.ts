/**
 * The verb `switchover`: the primary steps down once a majority holds all its writes, and a chosen secondary is
 * elected.
 */
import { listedNames, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { knownOr } from '#core/observation'
import { leaderOf } from '#core/observe'
import { stalledLast } from '#console/operations/stalled-members'
import { memberName, type ClusterSnapshot, type Condition, type Procedure, type Verb } from '#console/operations/verb'
import { lagMsOf } from '../replication'
import { STATE } from '../responses'
import { SET_LOGIN, type MongoControl } from './control'
import { FROZEN_SECONDS, stepsOf, type Member, type MongoContext, type Roles } from './steps'
import { readTransactions, transactionWarning, type OpenTransactions } from './transactions'

const EXPECTED_PAUSE_MS = 1_000
/** Above the 10 s between the writes of an idle primary. */
const LAG_MS_MAX = 12_000
const ACTION = 'replSetStateChange'

const noCandidate = (message: Translations, advice: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

/** Returns the responding members that may be primary: the highest priority first, then the least lag. */
function electableMembers({ moment, derivation }: ClusterSnapshot): Member[] {
  const lagOf = (id: string): number =>
    knownOr(derivation.lag.find(({ nodeId }) => nodeId === id)?.seconds ?? 0, Number.MAX_SAFE_INTEGER)
  return moment.observations
    .filter(({ groups }) => groups.some(({ role }) => role === 'leader' || role === 'follower'))
    .map(({ nodeId, name, extras }) => ({ id: nodeId, name, priority: Number(extras['priority']) }))
    .filter(({ priority }) => priority > 0)
    .sort((one, other) => other.priority - one.priority || lagOf(one.id) - lagOf(other.id))
}

function chooseRoles(cluster: ClusterSnapshot, to: string | undefined): Roles | Refusal {
  const members = electableMembers(cluster)
  const primary = members.find(({ id }) => id === leaderOf(cluster.derivation))
  if (primary === undefined)
    return noCandidate(t`No primary is responding.`, t`Wait for the election, or bring a majority of the voters back.`)
  const candidate = stalledLast(cluster.moment, members).find(({ id }) => id !== primary.id && id === (to ?? id))
  if (candidate !== undefined)
    return { primary, candidate, rivals: members.filter((each) => each !== primary && each !== candidate) }
  const name = memberName(cluster, to ?? '')
  return noCandidate(
    to === undefined
      ? t`No secondary can become primary.`
      : to === primary.id
        ? t`${name} is already the primary.`
        : t`${name} cannot become primary.`,
    t`The candidate must be a responding secondary with a priority above 0. That rules out arbiters, hidden members and delayed members.`,
  )
}

async function whyNotReady(context: MongoContext, { primary, candidate }: Roles): Promise<Explanation | null> {
  const [status, own] = await Promise.all([
    context.control(primary.id).status(),
    context.control(candidate.id).status(),
  ])
  if (status.myState !== STATE.primary)
    return { message: t`${primary.name} is no longer the primary.`, advice: t`Check the cluster, and make a new plan.` }
  const seen = status.members.find(({ name, health }) => name === candidate.name && health === 1)
  const lagMs = seen?.state === STATE.secondary ? lagMsOf(status, seen) : undefined
  if (own.myState === STATE.secondary && own.term === status.term && (lagMs ?? Infinity) <= LAG_MS_MAX) return null
  return {
    message: t`${candidate.name} is not following ${primary.name}, or is too far behind.`,
    advice: t`Wait until the secondary has caught up, or choose another with ${remedy.flag('--to')}.`,
  }
}

const conditionsOf = (roles: Roles): Condition<MongoControl>[] => [
  {
    code: 'candidate-ready',
    text: t`${roles.candidate.name} is a secondary, and is keeping up`,
    check: (context) => whyNotReady(context, roles),
  },
  {
    code: 'permitted',
    text: t`The login for changes has the ${ACTION} action`,
    async check(context) {
      const members = [roles.primary, roles.candidate, ...roles.rivals]
      const answers = await Promise.all(members.map(({ id }) => context.control(id).mayPerform(ACTION)))
      if (answers.every(Boolean)) return null
      return { message: t`The user lacks the ${ACTION} action.`, advice: SET_LOGIN }
    },
  },
]

function warningsOf({ primary, candidate, rivals }: Roles): Translations[] {
  const preferred = [primary, ...rivals].filter(({ priority }) => priority > candidate.priority)
  const names = preferred.map(({ name }) => name).join(', ')
  return [
    t`Writes in progress will fail, and clients must retry them. Once the primary has stepped down, the pause will last until the election ends, regardless of ${remedy.flag('--max-pause')}.`,
    ...(preferred.length === 0
      ? []
      : [
          t`${candidate.name} has a lower priority than ${listedNames(names)}, so it will be replaced after about ${FROZEN_SECONDS} s. To keep it as primary, raise its priority with rs.reconfig().`,
        ]),
  ]
}

export const SWITCHOVER: Verb<MongoControl, OpenTransactions | undefined> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Makes a secondary the primary, without losing an acknowledged write.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) => (moment.expected.length > 1 ? null : { message: t`There is only one member.` }),
  async inspect(context, cluster, { to }) {
    const roles = chooseRoles(cluster, to)
    return 'code' in roles ? null : readTransactions(context.control(roles.primary.id))
  },
  plan(cluster, { to }, open = null): Procedure<MongoControl> | Refusal {
    const roles = chooseRoles(cluster, to)
    if ('code' in roles) return roles
    const [{ primary, candidate }, { canLose }] = [roles, cluster.derivation.margin]
    const why = t`Of the secondaries with the highest priority, ${candidate.name} has the least lag.`
    return {
      summary: t`${candidate.name} becomes the primary, and ${primary.name} a secondary.`,
      candidate: { memberId: candidate.id, why: to === undefined ? why : null },
      tolerates: { during: canLose, after: canLose },
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: t`Switch back to ${primary.name}.`,
      warnings: [transactionWarning(primary.name, open) ?? [], warningsOf(roles)].flat(),
      conditions: conditionsOf(roles),
      steps: stepsOf(roles),
      guard: async (context, { id }) => (id === 'step-down' ? whyNotReady(context, roles) : null),
    }
  },
}
