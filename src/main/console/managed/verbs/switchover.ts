/** Transfers leadership. The protocol stops writes, brings the candidate level, and gives up by itself. */
import { t, type Text, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { NodeObservation } from '#core/observation'
import { CONFIGURATION_GROUP } from '#managed/core/shards'
import { rangesOf } from '#core/observation/slots'
import { stalledLast } from '../../operations/stalled-members'
import type { ClusterSnapshot, Condition, Procedure } from '../../operations/verb'
import type { DirectPlan } from '../../operations/planner'
import type { Cluster } from '../cluster'
import { mostUpToDateFirst } from '../leadership'
import { transferLeadership } from '../membership'
import { preferredLeadersOf } from '../preferred-leader'
import { hasCaughtUp, highestCommitted } from '../rollout-rules'
import { groupIn, groupsIn } from '../shards/groups'
import { orThrow } from './failures'
import { CONDITION_TIMEOUT_MS, currentLeader, electionTimeoutMs, holdsSoon } from './observed'
import { begin, runOn } from './steps'
import { locking, whyUnavailable, type ManagedVerb, type RunLock, type Target } from './target'

export const TRANSFER_PAUSE_MS = 100

interface Group {
  readonly leaderId: string | null
  /** The voters that hold data. */
  readonly electable: readonly string[]
  /** Of the members that respond. */
  readonly observations: readonly NodeObservation[]
}

/** `id` is undefined for a cluster with one group. */
function groupOf(cluster: Cluster, id: number | undefined): Group {
  const { observations } = cluster.moment()
  if (id !== undefined) {
    const group = groupIn(observations, id)
    return { ...group, electable: group.voters }
  }
  return {
    leaderId: currentLeader(cluster),
    electable: cluster.file.nodes.flatMap(({ nodeId, member }) => (member === 'voter' ? nodeId : [])),
    observations: observations.filter(({ reachability }) => reachability === 'ok'),
  }
}

interface Facts {
  /** Empty for a cluster with one group. */
  readonly groupIds: readonly number[]
  readonly leaderId: string | null
  /** Best first. */
  readonly candidates: readonly string[]
  readonly preferred: readonly string[]
  readonly electionTimeoutMs: number
  readonly isDirect?: true
}

/** Observations call group 0 `configuration`. */
const parseGroup = (group = 'configuration'): number =>
  group === 'configuration' ? CONFIGURATION_GROUP : /^\d+$/.test(group) ? Number(group) : NaN

function inspect(cluster: Cluster, id: number | undefined): Facts {
  const { leaderId, electable, observations } = groupOf(cluster, id)
  const preferred = preferredLeadersOf(cluster)
  const following = observations.filter(
    ({ nodeId, groups }) =>
      nodeId !== leaderId &&
      electable.includes(nodeId) &&
      groups[0]?.leaderId === leaderId &&
      cluster.divergence.lackedBy(nodeId) === undefined,
  )
  const byLog = mostUpToDateFirst(following).map(({ nodeId }) => nodeId)
  return {
    groupIds: id === undefined ? [] : groupsIn(cluster.moment().observations).map((each) => each.id),
    leaderId,
    candidates: [...new Set([...preferred.filter((each) => byLog.includes(each)), ...byLog])],
    preferred,
    electionTimeoutMs: electionTimeoutMs(cluster),
  }
}

function candidateReady(target: Target, id: number | undefined, to: string): Condition<RunLock> {
  const because = (message: Translations) => ({
    message,
    advice: t`Check the member and its network links, or choose another member.`,
  })
  return {
    code: 'candidate-ready',
    text: t`${to} is eligible to lead, is responding and has caught up`,
    timeoutMs: CONDITION_TIMEOUT_MS,
    check: async () => {
      const cluster = target.cluster()
      await cluster.refresh()
      const { electable, observations } = groupOf(cluster, id)
      const candidateIn = (all: readonly NodeObservation[]) => all.find(({ nodeId }) => nodeId === to)
      if (!electable.includes(to)) return because(t`${to} is not a data-bearing voter.`)
      if (candidateIn(observations) === undefined) return because(t`${to} is not responding.`)
      if (cluster.divergence.lackedBy(to) !== undefined)
        return because(t`${to} holds writes that the others have lost.`)
      const committed = highestCommitted(observations)
      const isLevel = await holdsSoon(cluster, () => {
        const now = groupOf(cluster, id)
        return hasCaughtUp(candidateIn(now.observations), now.leaderId, committed)
      })
      return isLevel ? null : because(t`${to} is lagging, or is cut off from the leader.`)
    },
  }
}

const TRANSFER = {
  id: 'transfer',
  pausesWrites: true,
  resumesWrites: true,
  isPointOfNoReturn: true,
  isSafePoint: true,
} as const

const ofGroup = (id: number | undefined): Text => (id === undefined ? '' : t` of group ${id}`)

const noCandidate = (message: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice: t`Bring back the members that are not responding.`,
})

export function directTransfer(cluster: Cluster, to: string | null, group: number | undefined): DirectPlan<Facts> {
  const id = cluster.file.shards === undefined ? undefined : (group ?? CONFIGURATION_GROUP)
  return {
    verb: 'switchover',
    input: { ...(to !== null && { to }), ...(group !== undefined && { group: String(group) }) },
    facts: { ...inspect(cluster, id), isDirect: true },
  }
}

/** For a direct call, the group checks the candidate, or chooses one, and reports the outcome. */
function leftToGroup(
  target: Target,
  snapshot: ClusterSnapshot,
  {
    leaderId,
    to,
    id,
  }: { readonly leaderId: string | null; readonly to: string | null; readonly id: number | undefined },
): Procedure<RunLock> {
  const [{ canLose }, group] = [snapshot.derivation.margin, ofGroup(id)]
  const successor = to === null ? t`the most up-to-date voter` : to
  return {
    summary: t`Transfers leadership${group} to ${successor}.`,
    ...(to !== null && { candidate: { memberId: to, why: null } }),
    tolerates: { during: canLose, after: canLose },
    pause: { expectedMs: TRANSFER_PAUSE_MS },
    undo: t`Transfer leadership again.`,
    conditions: [],
    guard: locking(snapshot),
    steps: [
      {
        ...TRANSFER,
        memberId: leaderId,
        title: t`Transfer leadership`,
        command: `transfer-leadership ${to ?? ''}`.trim(),
        timeoutMs: 60_000,
        send: async () => begin(runOn(target), await transferLeadership(target.cluster(), to, id)),
      },
    ],
  }
}

export function switchover(target: Target): ManagedVerb<Facts> {
  const isSharded = target.cluster().file.shards !== undefined
  const groupIdOf = (group: string | undefined): number | undefined => (isSharded ? parseGroup(group) : undefined)
  return {
    id: 'switchover',
    title: t`Switch over`,
    description: t`Transfers leadership to another member.`,
    risk: 'pauses-writes',
    inputs: { to: 'optional', ...(isSharded && { group: 'optional' }), maxPauseMs: 'optional' },
    whyNot: () => whyUnavailable(target.cluster(), 'transfer-leadership'),
    inspect: (_context, _snapshot, { group }) => Promise.resolve(inspect(target.cluster(), groupIdOf(group))),
    plan: (
      snapshot,
      request,
      { groupIds, leaderId, candidates, preferred, electionTimeoutMs: timeoutMs, isDirect },
    ) => {
      const id = groupIdOf(request.group)
      if (isDirect) return leftToGroup(target, snapshot, { leaderId, to: request.to ?? null, id })
      if (id !== undefined && !groupIds.includes(id))
        return {
          code: 'bad-argument',
          message: t`There is no group ${String(request.group)}.`,
          advice: t`Available groups: ${rangesOf(groupIds)}.`,
        }
      if (leaderId === null) return noCandidate(t`There is no leader to switch over from.`)
      const to =
        request.to ??
        stalledLast(
          snapshot.moment,
          candidates.map((each) => ({ id: each })),
        )[0]?.id
      if (to === undefined) return noCandidate(t`No other voter can take over.`)
      if (to === leaderId)
        return { code: 'no-candidate', message: t`${to} is already the leader.`, advice: t`Choose another member.` }
      const why = preferred.includes(to)
        ? t`Of the preferred leaders that can take over, this member is listed first.`
        : t`No other voter has a more recent log.`
      const group = ofGroup(id)
      const { canLose } = snapshot.derivation.margin
      return {
        summary: t`Transfers leadership${group} from ${leaderId} to ${to}.`,
        candidate: { memberId: to, why: request.to === undefined ? why : null },
        tolerates: { during: canLose, after: canLose },
        pause: { expectedMs: TRANSFER_PAUSE_MS },
        undo: t`Switch over to ${leaderId}.`,
        warnings: [
          (preferred[0] ?? to) !== to &&
            t`${String(preferred[0])} is the preferred leader, so it will become the leader again after a start or a rolling restart.`,
          (request.maxPauseMs ?? Infinity) < timeoutMs &&
            t`A leadership transfer cannot be cancelled once it has started. If it stalls, writes will pause for one election timeout, about ${timeoutMs} ms.`,
        ].filter((each) => each !== false),
        conditions: [candidateReady(target, id, to)],
        guard: locking(snapshot),
        steps: [
          {
            ...TRANSFER,
            memberId: leaderId,
            title: t`Transfer leadership to ${to}`,
            command: `transfer-leadership ${to}`,
            timeoutMs: 20_000,
            advice: t`Check which member is the leader, then make a new plan.`,
            // Members report a change of their role by themselves, so no poll waits for a bystander.
            isDone: () => Promise.resolve(groupOf(target.cluster(), id).leaderId === to),
            send: async () => void orThrow(await transferLeadership(target.cluster(), to, id)),
          },
        ],
      }
    },
  }
}
