/**
 * Leaderless groups: which member lacks whose updates, what a lost disk would cost, and which conflicts await a manual
 * merge.
 */
import { knownOr, unknown, type NodeObservation } from '../observation'
import { isCutBetween, partitionSides } from './link-issues'
import { agreeingVoters } from './margin'
import { membersMessage, message } from './message-builders'
import { mainGroup, type GroupState, type MemberState } from './group-state'
import type { PairLag, LocalizedMessage, LeaderlessDerivation } from './types'

type Rule = Pick<LeaderlessDerivation, 'read' | 'write'>

const unknownValueFor = ({ answering }: MemberState) => unknown(answering ? 'not-reported' : 'unreachable')

const canReach = (groupState: GroupState, id: string, other: string): boolean =>
  groupState.byId.get(other)?.answering === true && !isCutBetween(groupState, id, other)

function pairLagOf(groupState: GroupState, from: MemberState, to: MemberState): PairLag {
  const none = unknownValueFor(from)
  // The lag of a member that lost its disk has not been measured.
  const reported = to.group?.refill === undefined ? from.group?.peers.find(({ id }) => id === to.id)?.lag : undefined
  const { entries = none, bytes = none, seconds = none, silentForMs = none } = reported ?? {}
  return {
    from: from.id,
    to: to.id,
    entries,
    bytes,
    seconds,
    silentForMs,
    isHeard: canReach(groupState, from.id, to.id) && knownOr(silentForMs, 0) <= groupState.thresholds.staleAfterMs,
  }
}

/** Under load, some acknowledgement is always pending. That blocks nothing as long as the member is reachable. */
function blockedCleanupOf(groupState: GroupState): LeaderlessDerivation['heldUp'] {
  // Each side of a partition waits for the other, so use the largest side's reports.
  const waits = (partitionSides(groupState)[0] ?? groupState.voters).flatMap(({ id, group }) => {
    const { updates = 0, waitsFor = [] } = group?.store?.kept ?? {}
    return waitsFor
      .filter((other) => updates > 0 && !canReach(groupState, id, other))
      .map((other) => ({ other, updates }))
  })
  return waits.length === 0
    ? null
    : {
        by: [...new Set(waits.map(({ other }) => other))].sort(),
        updates: Math.max(...waits.map(({ updates }) => updates)),
      }
}

export const openConflictCount = ({ voters }: GroupState): number =>
  voters.reduce((most, { group }) => Math.max(most, group?.store?.conflicts.open ?? 0), 0)

export function deriveLeaderless(groupState: GroupState, { read, write }: Rule): LeaderlessDerivation {
  const { voters } = groupState
  // Members still count copies that were lost with a disk.
  const hasLostDisk = voters.some(
    ({ group, observation }) => group?.refill !== undefined || observation?.reachability === 'damaged',
  )
  return {
    read,
    write,
    conflicts: openConflictCount(groupState),
    heldUp: blockedCleanupOf(groupState),
    pairs: voters.flatMap((from) => voters.filter((to) => to !== from).map((to) => pairLagOf(groupState, from, to))),
    onOneDisk: voters.map((member) => ({
      nodeId: member.id,
      ...((hasLostDisk ? null : member.group?.store?.onlyHere) ?? {
        updates: unknownValueFor(member),
        oldestForMs: unknownValueFor(member),
      }),
    })),
  }
}

export function writersMessage(groupState: GroupState, rule: Rule): LocalizedMessage {
  const sides = partitionSides(groupState)
  const writing = sides.filter(({ length }) => length >= rule.write)
  if (writing.length > 1 && writing.length === sides.length) return message('leads.each-side')
  if (writing.length > 0) return membersMessage('leads.some-sides', writing.flat())
  return groupState.needed === 1
    ? message('leads.any')
    : message('leads.quorums', { ...rule, voters: groupState.voters.length })
}

export const quorumShortfallMessage = (groupState: GroupState, rule: Rule): LocalizedMessage =>
  message('waits.quorums', { ...rule, agreeing: agreeingVoters(groupState).size, voters: groupState.voters.length })

/** Describes the updates that only now unreachable members held, as of their last response. */
export function strandedUpdateMessages(
  { voters }: GroupState,
  lastResponses: ReadonlyMap<string, NodeObservation>,
): LocalizedMessage[] {
  const holders = voters.flatMap(({ id, name, answering }) => {
    const lastResponse = answering ? undefined : lastResponses.get(id)
    const updates = knownOr((lastResponse && mainGroup(lastResponse)?.store?.onlyHere.updates) ?? 0, 0)
    return updates > 0 ? [{ name, updates }] : []
  })
  return holders.length === 0
    ? []
    : [membersMessage('store.stranded', holders, { count: holders.reduce((sum, { updates }) => sum + updates, 0) })]
}

/** In a healthy cluster, updates are on a single disk only briefly, which is not worth a message. */
export function leaderlessMessages(groupState: GroupState, isHealthy: boolean): LocalizedMessage[] {
  const alone = isHealthy
    ? 0
    : groupState.voters.reduce((sum, { group }) => sum + knownOr(group?.store?.onlyHere.updates ?? 0, 0), 0)
  return Object.entries({ 'store.on-one-disk': alone, 'store.conflicts': openConflictCount(groupState) }).flatMap(
    ([key, count]) => (count > 0 ? [message(key, { count })] : []),
  )
}
