import { isUnknown, knownOr, type ClusterMoment, type GroupObservation, type Position } from '../observation'
import { isReplica } from './isr'
import { applyTargetOf } from './lag-readings'
import { isFault } from './promotion'
import type { ClusterDerivation } from './types'

/** An archive lacks the WAL segment that is being written, and the one being copied: 16 MiB each by default. */
export const UNARCHIVED_BYTES_MAX = 32n * 1024n * 1024n

/** Decides whether a restarted member holds what its leaders had committed when it came back. */
export class CatchUp {
  readonly #memberId: string
  /** By group id: the first position seen in its leader's current lineage. */
  readonly #targets = new Map<string, Position>()

  constructor(memberId: string) {
    this.#memberId = memberId
  }

  isComplete({
    moment,
    derivation,
  }: {
    readonly moment: ClusterMoment
    readonly derivation: ClusterDerivation
  }): boolean {
    const memberId = this.#memberId
    const own = moment.observations.find(({ nodeId }) => nodeId === memberId)
    const reports = moment.observations.flatMap(({ nodeId, groups }) => (nodeId === memberId ? [] : groups))
    for (const { groupId, role, log } of reports) {
      const position = knownOr(applyTargetOf(log), knownOr(log.applied, knownOr(log.last, null)))
      if (position === null || (role !== 'leader' && role !== 'primary')) continue
      if (this.#targets.get(groupId)?.lineage !== position.lineage) this.#targets.set(groupId, position)
    }
    const isFaulty = [...reports, ...(own?.groups ?? [])].some(
      (report) =>
        report.ineligible?.some((each) => each.memberId === memberId && isFault(each)) ||
        (report.isr?.ids.includes(memberId) === false && isReplica(report, memberId)),
    )
    const isAstray = derivation.issues.some(
      ({ code, nodeId, nodeIds = [nodeId] }) =>
        ['two-primaries', 'standby-astray', 'members-disagree'].includes(code) && nodeIds.includes(memberId),
    )
    return own?.reachability === 'ok' && !isFaulty && !isAstray && own.groups.every((each) => this.#holdsTarget(each))
  }

  #holdsTarget({ groupId, role, isFedFromArchive, isr, log: { applied } }: GroupObservation): boolean {
    const target = this.#targets.get(groupId)
    if (isr) return role === 'observer' || isr.ids.includes(this.#memberId)
    if (role === 'candidate') return false
    if (target === undefined || isUnknown(applied) || applied.unit !== target.unit) return true
    if (isFedFromArchive) return applied.value + UNARCHIVED_BYTES_MAX >= target.value
    // A follower enters a new lineage with its first entry.
    return target.value === 0n || (applied.lineage === target.lineage && applied.value >= target.value)
  }
}
