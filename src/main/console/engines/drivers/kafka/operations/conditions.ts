/** What must hold before a node stops. They are asked for the plan, and again before each stop. */
import type { Explanation } from '#contract/plans'
import { joined, listedNames, listFirstNames, remedy, t } from '#core/base'
import { mergeConditions } from '#console/operations/restart/hand-over'
import { noSpareReason, SPARE_REPLICAS } from '#console/operations/spare-replicas'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Context,
} from '#console/operations/verb'
import { GRANT_ADVICE, type Control } from './control'
import { explained, idOf, Reader } from './state'
import { isReady, mayBeRecovering, partitionsNeeding, quorumNeeds, withoutSpare, type State } from './verdict'

export const READ_TIMEOUT_MS = 30_000
const BRING_BACK = t`Start the nodes that are down, and wait until they are in sync.`

interface Rule extends Pick<Condition<Control>, 'code' | 'text' | 'canWaive'> {
  whyNot(this: void, state: State, reader: Reader): Promise<Explanation | null> | Explanation | null
}

/** `named` are the topics without a spare that the plan has named. A waiver covers no others. */
function rulesFor(cluster: ClusterSnapshot, ids: readonly string[], named?: readonly string[]): Rule[] {
  const namesOf = (some: readonly string[]): string =>
    listFirstNames([...new Set(some)].map((id) => memberName(cluster, id)))
  /** The restart of a node that is not ready may be what lets the others stop. */
  const judged = (state: State): readonly string[] => (isReady(state, ids[0] ?? '') ? ids : ids.slice(0, 1))
  const missing = (some: readonly string[]) => t`Down or behind: ${listedNames(namesOf(some))}.`
  const allRun: Rule = {
    code: 'members-respond',
    text: t`All members are responding`,
    whyNot({ running }) {
      const names = namesOf(ids.filter((id) => !running.has(id)))
      return names ? { message: t`No response from ${listedNames(names)}.`, advice: BRING_BACK } : null
    },
  }
  return [
    ...(ids.length > 1 ? [allRun] : []),
    {
      code: 'quorum-holds',
      text: t`No other failure puts the controller quorum at risk`,
      whyNot(state) {
        const name = namesOf(judged(state).filter((id) => quorumNeeds(state, id)))
        if (name === '') return null
        const effect = t`The controllers would have no quorum without ${listedNames(name)}.`
        const others = state.voters.filter((id) => !state.current.has(id))
        return { message: joined(effect, missing(others)), advice: BRING_BACK }
      },
    },
    {
      code: 'member-can-be-spared',
      text: t`No other failure takes a partition below min.insync.replicas`,
      async whyNot(state, reader) {
        const stopping = judged(state)
        for (const id of stopping) {
          const needing = partitionsNeeding(state, id)
          if (needing.length === 0) continue
          const [name, list] = [namesOf([id]), listFirstNames(needing.map(idOf))]
          const others = needing.flatMap(({ replicas, inSync }) =>
            replicas.filter((each) => !inSync.includes(each) || !state.serving.has(each)),
          )
          const effect = t`Without ${listedNames(name)}, too few replicas of ${list} would be in sync.`
          return { message: joined(effect, missing(others)), advice: BRING_BACK }
        }
        const added = listFirstNames(
          withoutSpare(state, ids).flatMap((each) => (named?.includes(each.topic) === false ? idOf(each) : [])),
        )
        if (added !== '')
          return {
            message: t`There is no spare replica for ${added}. This was not known when the plan was made.`,
            advice: t`Check the cluster, and make a new plan.`,
          }
        const held = state.partitions.filter(
          ({ leader, inSync }) => state.serving.has(leader ?? '') && inSync.some((id) => stopping.includes(id)),
        )
        const stuck = listFirstNames((await reader.uncommitted(held)).map(idOf))
        if (stuck === '') return null
        return {
          message: t`Writes to ${stuck} are waiting for a replica that is listed as in sync.`,
          advice: t`Check the brokers’ disks, and the network between the brokers.`,
        }
      },
    },
    { ...SPARE_REPLICAS, whyNot: (state) => noSpareReason(withoutSpare(state, ids).map(idOf)) },
    {
      code: 'topics-visible',
      text: t`All topics and their settings can be read`,
      canWaive: true,
      async whyNot(state, reader) {
        const count = (await reader.hiddenTopics(state, ids)).length
        const message = t`ACLs hide ${count} of the topics, or their settings. Writes to those topics may stop.`
        return count === 0 ? null : { message, advice: GRANT_ADVICE }
      },
    },
    {
      code: 'not-recovering',
      text: t`No log recovery will be interrupted`,
      canWaive: true,
      whyNot(state) {
        const name = namesOf(ids.filter((id) => mayBeRecovering(state, id)))
        if (name === '') return null
        return {
          message: t`${listedNames(name)} is running but fenced, as happens during log recovery.`,
          advice: t`Stopping the broker will make log recovery start over. If the broker’s log shows no recovery in progress, skip this check: ${remedy.waive('not-recovering')}`,
        }
      },
    },
  ]
}

/** Conditions that are asked together share one reading. */
export function stopConditions(
  cluster: ClusterSnapshot,
  ids: readonly string[],
  named?: readonly string[],
): Condition<Control>[] {
  let reading: Promise<State> | undefined
  return rulesFor(cluster, ids, named).map(({ whyNot, ...rule }) => ({
    ...rule,
    timeoutMs: READ_TIMEOUT_MS,
    async check(context: Context<Control>) {
      const reader = new Reader(context, cluster)
      reading ??= reader.stateWithMinimums().finally(() => (reading = undefined))
      const reason = await whyNot(await reading.catch(explained), reader)
      // Only an unknown condition can be waived.
      if (reason !== null && rule.canWaive) throw new OperationError(reason)
      return reason
    },
  }))
}

/** The maintenance itself judges the host's members together, and names the partitions without a spare. */
export const maintenanceConditions = (cluster: ClusterSnapshot, ids: readonly string[]): Condition<Control>[] =>
  mergeConditions(ids.flatMap((id) => stopConditions(cluster, [id]))).filter(({ code }) => code !== SPARE_REPLICAS.code)
