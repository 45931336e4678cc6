import type { ReportedValue, Epoch, GroupObservation, LogObservation, Measured, Position } from '../observation'
import { isUnknown, knownOr, positionLabel, unknown } from '../observation'
import { applyTargetOf, distanceBetween, leadingMember } from './lag-readings'
import type { GroupState, MemberState } from './group-state'
import { compareEpochs, epochLabel, dataMembers, mainGroup, nameOf } from './group-state'
import type { DisagreementMatrix, MatrixCell, MatrixColumn } from './types'

export const MATRIX_COLUMNS: readonly MatrixColumn[] = [
  'leader',
  'fence',
  'members',
  'last',
  'committed',
  'applied',
  'age',
]
/** A primary and its standbys have no member list and no commit position to agree on. */
const PRIMARY_COLUMNS: readonly MatrixColumn[] = ['leader', 'fence', 'last', 'applied', 'age']
/**
 * The distance from which a byte position counts as behind. A busy primary writes less than this between two responses.
 */
const BEHIND_BYTES_MIN = 16n * 1024n * 1024n
const LEADERLESS_COLUMNS: readonly MatrixColumn[] = ['members', 'age']
const ISR_COLUMNS = MATRIX_COLUMNS.filter((column) => column !== 'applied')
const VIEW_COLUMNS: readonly MatrixColumn[] = ['fence', 'committed', 'age']

/** The text of a leader cell if the member reports no leader. */
export const NO_LEADER = 'none'

/**
 * Formats a membership as comparable text: sorted names, with marks for non-voters and for voters in only one half of a
 * joint configuration.
 */
export function membersText(groupState: GroupState, group: GroupObservation): Measured<string> {
  if (isUnknown(group.members)) return group.members
  // With a route the order matters, and only its sender knows of a joining member.
  if (group.route !== undefined)
    return group.members
      .flatMap(({ id, voter, witness }) => (voter && witness !== true ? [nameOf(groupState, id)] : []))
      .join(', ')
  const { isr } = group
  if (isr)
    return group.members
      .map(({ id }) => nameOf(groupState, id) + (isr.ids.includes(id) ? '' : ' (out of sync)'))
      .join(', ')
  const memberList = groupState.rosterOf(group.members)
  const known = groupState.rosterTexts.get(memberList)
  if (known !== undefined) return known
  const values = group.members.map(({ id, voter, half }) =>
    voter
      ? half === undefined
        ? nameOf(groupState, id)
        : `${nameOf(groupState, id)} (${half})`
      : `${nameOf(groupState, id)} (non-voter)`,
  )
  const text = values.sort().join(', ')
  groupState.rosterTexts.set(memberList, text)
  return text
}

export function leaderText(groupState: GroupState, group: Pick<GroupObservation, 'leaderId'>): Measured<string> {
  if (typeof group.leaderId === 'string') return nameOf(groupState, group.leaderId)
  return group.leaderId === null ? NO_LEADER : group.leaderId
}

function reportedValueOf(member: MemberState, value: Measured<string>): ReportedValue<string> {
  const atMs = member.observation?.atMs ?? 0
  return isUnknown(value) ? { unknown: value.unknown, by: member.id, atMs } : { value, by: member.id, atMs }
}

/** Returns the value that more than half of the reporters give; null if there is none, or only one reporter. */
function majorityValue(values: readonly Measured<string>[]): string | null {
  const counts = new Map<string, number>()
  let reporters = 0
  for (const value of values) {
    if (isUnknown(value)) continue
    reporters += 1
    counts.set(value, (counts.get(value) ?? 0) + 1)
  }
  if (reporters < 2) return null
  for (const [value, count] of counts) if (count * 2 > reporters) return value
  return null
}

interface Reference {
  readonly leader: string | null
  readonly members: string | null
  readonly fence: Epoch | null
  readonly reporters: number
  readonly committed: Measured<Position>
  readonly log: LogObservation | undefined
  readonly lagEntries: bigint
}

function referenceOf(groupState: GroupState): Reference {
  const reports = groupState.voters.flatMap(({ group }) => (group === null ? [] : [group]))
  const epochs = reports.flatMap(({ fence: epoch }) => (isUnknown(epoch) ? [] : [epoch]))
  const agreed =
    groupState.quorum && groupState.leaderTerm !== null && !isUnknown(groupState.leaderTerm.fence)
      ? groupState.leaderTerm.fence
      : null
  const highest = epochs.reduce<Epoch | null>(
    (best, epoch) => (best === null || (compareEpochs(epoch, best) ?? 0) > 0 ? epoch : best),
    null,
  )
  return {
    leader:
      groupState.quorum && groupState.leaderTerm !== null
        ? knownOr(leaderText(groupState, groupState.leaderTerm), null)
        : majorityValue(reports.map((group) => leaderText(groupState, group))),
    members: majorityValue(reports.map((group) => membersText(groupState, group))),
    fence: agreed ?? highest,
    reporters: reports.length,
    log: leadingMember(groupState)?.group.log,
    committed: leadingMember(groupState)?.group.log.committed ?? unknown('not-measured'),
    lagEntries: BigInt(Math.max(0, Math.floor(groupState.thresholds.lagEntries))),
  }
}

function epochVerdict(epoch: Measured<Epoch>, reference: Reference): MatrixCell['verdict'] {
  if (isUnknown(epoch) || reference.fence === null || reference.reporters < 2) return 'none'
  const order = compareEpochs(epoch, reference.fence)
  return order === null ? 'none' : order === 0 ? 'agrees' : order < 0 ? 'behind' : 'differs'
}

function valueVerdict(value: Measured<string>, reference: string | null, reporters: number): MatrixCell['verdict'] {
  if (isUnknown(value) || reporters < 2) return 'none'
  return value === reference ? 'agrees' : 'differs'
}

function positionVerdict(position: Measured<Position>, reference: Reference): MatrixCell['verdict'] {
  if (isUnknown(position) || isUnknown(reference.committed)) return 'none'
  const distance = distanceBetween(reference.committed, position)
  if (isUnknown(distance)) return 'differs'
  return distance.value > (distance.unit === 'bytes' ? BEHIND_BYTES_MIN : reference.lagEntries) ? 'behind' : 'agrees'
}

const positionText = (position: Measured<Position>): Measured<string> =>
  isUnknown(position) ? position : positionLabel(position)

function cellsOf(groupState: GroupState, member: MemberState, reference: Reference): MatrixCell[] {
  // A failed poll has a fresh timestamp, but is not a report from the member.
  const isUnreachable = member.observation !== null && member.observation.reachability !== 'ok'
  const age: MatrixCell = {
    column: 'age',
    claim: reportedValueOf(
      member,
      isUnreachable
        ? unknown('unreachable')
        : member.observation === null
          ? unknown('not-measured')
          : member.observation.atMs.toString(),
    ),
    verdict: member.stale && member.observation !== null ? 'behind' : 'none',
  }
  // A stale report is shown as the last known value, and is not compared.
  const group = member.group ?? (member.observation?.reachability === 'ok' ? mainGroup(member.observation) : null)
  if (group === null) {
    const none = unknown(
      member.observation === null ? 'not-measured' : member.answering ? 'not-reported' : 'unreachable',
    )
    return [
      ...MATRIX_COLUMNS.slice(0, -1).map((column): MatrixCell => ({
        column,
        claim: reportedValueOf(member, none),
        verdict: 'none',
      })),
      age,
    ]
  }
  const leader = leaderText(groupState, group)
  const members = membersText(groupState, group)
  const epoch = isUnknown(group.fence) ? group.fence : epochLabel(group.fence)
  const order = epochVerdict(group.fence, reference)
  const leaderVerdict = valueVerdict(leader, reference.leader, reference.reporters)
  const { last, committed, applied } = group.log
  const isAhead = group.ineligible?.some((why) => why.isAhead && why.memberId === member.id)
  const verdictOn = (position: Measured<Position>, against: Reference): MatrixCell['verdict'] =>
    isAhead && !isUnknown(position) ? 'differs' : positionVerdict(position, against)
  const cells: MatrixCell[] = [
    {
      column: 'leader',
      claim: reportedValueOf(member, leader),
      verdict: leaderVerdict === 'differs' && order === 'behind' ? 'behind' : leaderVerdict,
    },
    { column: 'fence', claim: reportedValueOf(member, epoch), verdict: order },
    {
      column: 'members',
      claim: reportedValueOf(member, members),
      verdict: valueVerdict(members, reference.members, reference.reporters),
    },
    { column: 'last', claim: reportedValueOf(member, positionText(last)), verdict: verdictOn(last, reference) },
    {
      column: 'committed',
      claim: reportedValueOf(member, positionText(committed)),
      verdict: verdictOn(committed, reference),
    },
    {
      column: 'applied',
      claim: reportedValueOf(member, positionText(applied)),
      verdict: verdictOn(
        applied,
        reference.log ? { ...reference, committed: applyTargetOf(reference.log) } : reference,
      ),
    },
  ]
  // Such a follower stays in the epoch of its last entry until the leader writes. After that it is behind, but still
  // does not differ.
  const isInEarlierEpoch = group.followsUnnamed === true && order === 'behind'
  const hasWritten = !isUnknown(reference.committed) && reference.committed.value > 0n
  const finalVerdict = ({ column, verdict }: MatrixCell): MatrixCell['verdict'] =>
    member.stale
      ? 'none'
      : !isInEarlierEpoch || column === 'members' || verdict === 'none'
        ? verdict
        : hasWritten
          ? 'behind'
          : 'none'
  return [...cells.map((cell) => ({ ...cell, verdict: finalVerdict(cell) })), age]
}

/**
 * Builds the disagreement matrix. Rows are members; columns are what they report about the leader, the epoch, the
 * membership and their own log.
 */
export function matrixOf(groupState: GroupState): DisagreementMatrix {
  const reference = referenceOf(groupState)
  const columns =
    typeof groupState.rule === 'object'
      ? LEADERLESS_COLUMNS
      : groupState.rule === 'last-view'
        ? VIEW_COLUMNS
        : groupState.rule === 'primary'
          ? PRIMARY_COLUMNS
          : groupState.isr
            ? ISR_COLUMNS
            : MATRIX_COLUMNS
  return {
    columns,
    rows: dataMembers(groupState).map((member) => ({
      nodeId: member.id,
      name: member.name,
      stale: member.stale,
      cells: cellsOf(groupState, member, reference).filter(({ column }) => columns.includes(column)),
    })),
  }
}
