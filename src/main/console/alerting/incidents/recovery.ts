/** Keeps a failure and its recovery in one incident, until the failed members have caught up. Pure. */
import { CatchUp, isEngineRule, sharedRule } from '#core/observe'
import type { TrackedIncident } from './correlation'
import { isOutage, type IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { findOutageSymptom, type IncidentSnapshot, type Symptom } from './symptoms'

const responds = ({ derivation }: IncidentSnapshot, nodeId: string): boolean =>
  derivation.topology.nodes.some(({ id, reachability }) => id === nodeId && reachability === 'ok')

/** Under watchers, a former primary always starts as a primary, until they demote it. */
const awaitsDemotion = ({ cause, sinceMs }: Symptom, { derivation: { atMs, totals } }: IncidentSnapshot): boolean =>
  cause === 'two-primaries' &&
  atMs - sinceMs < INCIDENT_LIMITS.switchoverMs &&
  totals?.kinds.some(({ kind }) => kind === 'watchers') === true

/** Returns the incident whose recovery shows this symptom: on a member that is back, or while its outage lasts. */
export function findRecoveryFor(
  open: readonly TrackedIncident[],
  symptom: Symptom,
  snapshot: IncidentSnapshot,
): TrackedIncident | undefined {
  const { family, cause, nodeIds, alert, isPresent, sinceMs } = symptom
  const mayBeRejoin =
    family === 'other' || family === 'effect' || isEngineRule(cause) || alert?.code === 'members-disagree'
  const isDemotionDue = awaitsDemotion(symptom, snapshot)
  if (alert === undefined || !isPresent || !mayBeRejoin || (sharedRule(cause)?.isNewFailure && !isDemotionDue))
    return undefined
  return open.findLast(({ record }) => {
    const back = record.recovery?.nodeIds.filter((id) => responds(snapshot, id)) ?? []
    if (
      record.isDraft ||
      cause === record.head.cause ||
      back.length === 0 ||
      sinceMs < record.sinceMs - INCIDENT_LIMITS.togetherMs
    )
      return false
    if (isDemotionDue) return nodeIds.some((id) => back.includes(id))
    if (nodeIds.length > 0) return nodeIds.every((id) => back.includes(id))
    // Members are polled one by one, so an alert of the outage can outlast it.
    return hasOutageOf(record, snapshot) || (symptom.stopsWrites === true && record.alertIds.includes(alert.id))
  })
}

const hasOutageOf = ({ cost, keys }: IncidentRecord, { derivation }: IncidentSnapshot): boolean =>
  derivation.state === 'no-quorum' &&
  (cost.leaderlessSinceMs !== null || (cost.leaderlessMs === 0 && keys.some((key) => key.startsWith('quorum-lost'))))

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
      if (record.isDraft || node === undefined || node.reachability === 'stopped') return false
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
