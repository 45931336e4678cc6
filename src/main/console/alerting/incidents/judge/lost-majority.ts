/** The step for a cluster whose majority cannot come back, because too many voters are damaged or cannot start. */
import type { CauseLink } from '#contract/diagnosis'
import { judgementMessage } from '#contract/judgement-messages'
import { joined, listed, t, type Text } from '#core/base'
import { mainGroup } from '#core/observe'
import { causeByKind, stepOfCause } from '#core/observe/causes'
import { engineOf } from '#console/engines/driver-table'
import { lastReports } from '#console/operations/repair/start-role'
import type { ClusterSnapshot } from '#console/operations/verb'
import type { Facts } from './facts'
import { open, step, type Case, type Choice } from './steps'

const IN_GENERAL = t`Then form a new cluster from that data, as the engine’s documentation describes for a lost quorum, and add the other members with empty data directories.`
const UNLISTED = t`No member has listed the voters. If the cluster has other members, check those first.`
const FROM_BACKUP = t`Alternatively, restore a snapshot or backup, which loses every write since it was taken.`
const NO_SURVIVOR = t`Copy every data directory, and then restore a snapshot or backup, which loses every write since it was taken.`

const namesOf = (members: readonly { readonly name: string }[]): string[] => members.map(({ name }) => name)

/** Returns the voters of a cluster that needs a majority, while it may have none. */
export function lostMajorityOf(cluster: ClusterSnapshot): Facts['majority'] {
  const { info, derivation } = cluster
  const voters = derivation.topology.nodes.filter(({ voter }) => voter).map(({ id, name }) => ({ nodeId: id, name }))
  // A survivor may serve no client until it has a quorum, which leaves the state unknown.
  const mayLackQuorum = derivation.state === 'no-quorum' || derivation.state === 'unknown'
  if (!mayLackQuorum || info.isManaged || voters.length < 2) return undefined
  const rules = lastReports(cluster).flatMap((report) => {
    const group = mainGroup(report)
    return group ? (group.rule ?? 'majority') : []
  })
  const needsMajority =
    rules.length > 0
      ? rules.every((rule) => rule === 'majority')
      : engineOf({ engine: info.kind })?.recovery?.fromSurvivor !== undefined
  if (!needsMajority) return undefined
  return { engine: info.kind, needed: derivation.margin.needed, voters, mayLackVoters: rules.length === 0 }
}

/** A member whose failed start has a known remedy is not lost. */
function lossOf(nodeId: string, { record, facts, causes, toRepair }: Case): 'damaged' | 'unexplained' | null {
  const concerns = ({ clusterId, nodeIds, isPresent }: CauseLink): boolean =>
    clusterId === record.clusterId && nodeIds.includes(nodeId) && isPresent !== false
  if (toRepair.some((each) => each.nodeId === nodeId && each.state === 'damaged')) return 'damaged'
  if (!facts.members.some((each) => each.nodeId === nodeId && each.state === 'down')) return null
  const failedStart = record.diagnosis?.chain.find((link) => link.kind === 'start-failed' && concerns(link))
  const hasRemedy = causes.some((cause) => concerns(cause) && !causeByKind(cause.kind)?.ending && stepOfCause(cause))
  return failedStart && !hasRemedy ? 'unexplained' : null
}

function recoveryOf(engine: string, survivors: readonly string[]): Text {
  if (survivors.length === 0) return NO_SURVIVOR
  const names = listed(survivors)
  return joined(
    t`Copy the data directory of every member first, above all that of ${names}.`,
    survivors.length > 1 ? t`Of those, continue with the member whose log is the most advanced.` : undefined,
    engineOf({ engine })?.recovery?.fromSurvivor ?? IN_GENERAL,
    t`Acknowledged writes that had not reached that member will be lost.`,
    FROM_BACKUP,
  )
}

/** A rebuild needs a leader, and a start needs intact files, so no other step leads out of this. */
export const recoverMajority: Choice = (found) => {
  const { record, facts } = found
  if (facts.majority === undefined) return []
  const { engine, needed, voters, mayLackVoters } = facts.majority
  const survivors = voters.filter(({ nodeId }) => lossOf(nodeId, found) === null)
  const lost = voters.filter((each) => !survivors.includes(each))
  if (lost.length === 0 || survivors.length >= needed) return []
  const unexplained = lost.filter(({ nodeId }) => lossOf(nodeId, found) === 'unexplained')
  const text = joined(
    t`No majority is possible without ${listed(namesOf(lost))}, whose data is damaged or whose start has failed.`,
    mayLackVoters ? UNLISTED : undefined,
    unexplained.length > 0
      ? t`Read the log of ${listed(namesOf(unexplained))}, and go on only if the cause cannot be fixed: a start with intact data loses nothing.`
      : undefined,
    recoveryOf(engine, namesOf(survivors)),
  )
  const [survivor, another] = survivors
  const member = survivor && !another ? { ...survivor, clusterId: record.clusterId } : null
  const sentence = judgementMessage('step.reworded', { text })
  return [{ ...step(record, 'reworded', open('topology'), member), code: 'recover-majority', sentence }]
}
