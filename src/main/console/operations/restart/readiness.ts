/** Reads from observations which members lead, which can be stopped, and which have caught up. Pure. */
import type { ClusterView } from '../../../../contract/clusters'
import {
  FAULT_REASONS,
  isUnknown,
  knownOr,
  unreachableObservation,
  type ClusterMoment,
  type GroupObservation,
  type NodeObservation,
  type Position,
} from '../../../../core/observation'
import { derive, type ClusterDerivation } from '../../../../core/observe'

/** An archive lacks the WAL segment that is being written, and the one being copied: 16 MiB each by default. */
export const UNARCHIVED_BYTES_MAX = 32n * 1024n * 1024n

type View = Pick<ClusterView, 'moment' | 'derivation'>

export const observationOf = ({ observations }: ClusterMoment, memberId: string): NodeObservation | undefined =>
  observations.find(({ nodeId }) => nodeId === memberId)

export const responds = (moment: ClusterMoment, memberId: string): boolean =>
  observationOf(moment, memberId)?.reachability === 'ok'

/** Where every member accepts writes, none leads. */
export const groupsLedBy = (moment: ClusterMoment, memberId: string): GroupObservation[] =>
  observationOf(moment, memberId)?.groups.filter(
    ({ role, rule, leaderId }) =>
      (role === 'leader' || role === 'primary') && rule !== 'last-view' && leaderId !== null,
  ) ?? []

const hasQuorum = (state: string | undefined): boolean => state === 'quorate' || state === 'at-risk'

const groupsOf = (derivation: ClusterDerivation) =>
  derivation.groups.length > 0 ? derivation.groups : [{ ...derivation, groupId: '', members: undefined }]

function withoutMember(moment: ClusterMoment, memberId: string): ClusterMoment {
  const observations = moment.observations.map(({ peerStatus: _peerStatus, ...each }) => {
    const current = { ...each, atMs: moment.atMs }
    return each.nodeId === memberId ? unreachableObservation(current, 'refused', '') : current
  })
  return { ...moment, observations }
}

/**
 * What stopping a member costs.
 * - `pause`: writes wait for it although its groups are healthy, because they have no member to spare.
 * - `outage`: a group needs it because others have failed.
 */
export function costOfStopping(
  { moment, derivation }: View,
  memberId: string,
): 'none' | 'pause' | 'outage' | 'unknown' {
  if (!responds(moment, memberId)) return derivation.state === 'unknown' ? 'unknown' : 'none'
  const confirmsCommits = moment.observations.some(({ groups }) =>
    groups.some(({ waitsFor }) => waitsFor?.among.includes(memberId) && waitsFor.among.length <= waitsFor.count),
  )
  const without = groupsOf(derive(withoutMember(moment, memberId), moment.atMs))
  const needing = groupsOf(derivation).filter(
    ({ groupId, members, margin }) =>
      (members?.some(({ nodeId }) => nodeId === memberId) ?? true) &&
      (margin.canLose ?? 0) < 1 &&
      (confirmsCommits || !hasQuorum(without.find((each) => each.groupId === groupId)?.state)),
  )
  if (needing.length === 0) return 'none'
  if (needing.every(({ state }) => state === 'quorate')) return 'pause'
  return needing.some(({ margin }) => margin.canLose === null) ? 'unknown' : 'outage'
}

/** Decides whether a restarted member holds what its leaders had committed when it came back. */
export class CatchUp {
  readonly #memberId: string
  /** By group id: the first position seen in its leader's current lineage. */
  readonly #targets = new Map<string, Position>()

  constructor(memberId: string) {
    this.#memberId = memberId
  }

  isComplete({ moment, derivation }: View): boolean {
    const memberId = this.#memberId
    const own = observationOf(moment, memberId)
    const reports = moment.observations.flatMap(({ nodeId, groups }) => (nodeId === memberId ? [] : groups))
    for (const { groupId, role, log } of reports) {
      const position = knownOr(log.committed, knownOr(log.applied, knownOr(log.last, null)))
      if (position === null || (role !== 'leader' && role !== 'primary')) continue
      if (this.#targets.get(groupId)?.lineage !== position.lineage) this.#targets.set(groupId, position)
    }
    const isFaulty = [...reports, ...(own?.groups ?? [])].some(({ ineligible = [] }) =>
      ineligible.some((each) => each.memberId === memberId && FAULT_REASONS.some((reason) => reason === each.reason)),
    )
    const isAstray = derivation.issues.some(
      ({ code, nodeId, nodeIds = [nodeId] }) =>
        ['two-primaries', 'standby-astray', 'members-disagree'].includes(code) && nodeIds.includes(memberId),
    )
    return own?.reachability === 'ok' && !isFaulty && !isAstray && own.groups.every((each) => this.#holdsTarget(each))
  }

  #holdsTarget({ groupId, role, isFedFromArchive, log: { applied } }: GroupObservation): boolean {
    const target = this.#targets.get(groupId)
    if (role === 'candidate') return false
    if (target === undefined || isUnknown(applied) || applied.unit !== target.unit) return true
    if (isFedFromArchive) return applied.value + UNARCHIVED_BYTES_MAX >= target.value
    // A follower enters a new lineage with its first entry.
    return target.value === 0n || (applied.lineage === target.lineage && applied.value >= target.value)
  }
}
