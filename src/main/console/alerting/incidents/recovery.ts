/** Keeps a failure and its recovery in one incident, until the failed members have caught up. Pure. */
import { CatchUp } from '#core/observe'
import type { TrackedIncident } from './correlation'
import type { IncidentRecord } from './incident-record'
import { isOutage } from './write-stops'
import { INCIDENT_LIMITS } from './limits'
import { findOutageSymptom, type IncidentSnapshot } from './symptoms'

const responds = ({ derivation }: IncidentSnapshot, nodeId: string): boolean =>
  derivation.topology.nodes.some(({ id, reachability }) => id === nodeId && reachability === 'ok')

export const hasMemberDown = ({ recovery }: IncidentRecord): boolean => recovery?.areBack === false

interface Return {
  readonly progress: CatchUp
  /** When the member came back, or last had a symptom. */
  troubledAtMs: number
}

export class RecoveryTracker {
  /** By member id. */
  readonly #returns = new WeakMap<IncidentRecord, Map<string, Return>>()

  step({ record, symptoms }: TrackedIncident, snapshot: IncidentSnapshot): void {
    const { atMs, topology, store } = snapshot.derivation
    // Without a leader there is no position to reach.
    if (record.faultIds.length > 0 || store !== undefined) return
    const present = symptoms.filter(({ isPresent }) => isPresent)
    const failed = present.flatMap(({ family, nodeIds }) => (family === 'member' ? nodeIds : []))
    const returns = this.#returns.get(record) ?? new Map<string, Return>()
    this.#returns.set(record, returns)
    const isAwaited = (id: string): boolean => {
      if (failed.includes(id)) return (returns.delete(id), true)
      const node = topology.nodes.find((each) => each.id === id)
      if (record.isDraft || node === undefined || node.reachability === 'stopped' || node.plannedStop) return false
      const state = returns.get(id) ?? { progress: new CatchUp(id), troubledAtMs: atMs }
      returns.set(id, state)
      if (present.some(({ nodeIds }) => nodeIds.includes(id))) state.troubledAtMs = atMs
      if (isOutage(record) || findOutageSymptom(symptoms) !== undefined) return true
      return (
        !state.progress.isComplete(snapshot) &&
        !isDelayed(snapshot, id) &&
        atMs - state.troubledAtMs < INCIDENT_LIMITS.recoveryMs
      )
    }
    const nodeIds = [...new Set([...(record.recovery?.nodeIds ?? []), ...failed])].filter(isAwaited)
    record.recovery =
      nodeIds.length === 0
        ? undefined
        : { nodeIds, areBack: failed.length === 0 && nodeIds.every((id) => responds(snapshot, id)) }
  }
}

const isDelayed = ({ moment }: IncidentSnapshot, id: string): boolean =>
  moment.observations.some(({ groups: [group] }) =>
    group?.ineligible?.some(({ memberId, reason }) => memberId === id && reason === 'delayed'),
  )
