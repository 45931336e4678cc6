/** What a judgement needs to know about each cluster beyond its present state. */
import type { Run } from '#contract/plans'
import { EMPTY_HISTORY, type LeadershipHistory } from '#core/leadership'
import type { Situation } from '#console/operations/gate/situation'
import type { IncidentSnapshot } from '../symptoms'
import type { ClusterContext } from './gather'

/** Host access and modes change during an incident. */
const VERBS_REFRESH_MS = 3_000

interface Entry {
  verbs: ClusterContext['verbs']
  controlledIds: readonly string[]
  hasResponded: boolean
  askedAtMs: number
}

export class ClusterContexts {
  /** Resolves to null if the verbs cannot be read now. */
  verbsOf: (clusterId: string) => Promise<ClusterContext['verbs'] | null> = () => Promise.resolve(null)
  controlledIdsOf: (clusterId: string) => readonly string[] = () => []
  isReadOnly: (clusterId: string) => boolean = () => false
  latestRunOf: (clusterId: string) => Run | null = () => null
  situationOf: (snapshot: IncidentSnapshot) => Situation | null = () => null
  isCatchingUp: (clusterId: string, seenAtMs: number) => boolean = () => false
  isReadingFiles: (clusterId: string) => boolean = () => false
  leadershipOf: (clusterId: string) => LeadershipHistory = () => EMPTY_HISTORY
  readonly #entries = new Map<string, Entry>()

  /** A driver loads its verbs on first use, so they are read only for a cluster in trouble, and known a step later. */
  step(snapshot: IncidentSnapshot, isInTrouble: boolean): ClusterContext {
    const { derivation } = snapshot
    const { clusterId, atMs, state, issues } = derivation
    const entry = this.#entries.get(clusterId) ?? {
      verbs: [],
      controlledIds: [],
      hasResponded: false,
      askedAtMs: -Infinity,
    }
    this.#entries.set(clusterId, entry)
    entry.hasResponded ||= snapshot.moment.observations.some(({ reachability }) => reachability === 'ok')
    // No step for a cluster that is out of sight is a verb, and a lost region makes hundreds so.
    const isOutOfSight = state === 'unknown' && issues.every(({ code }) => code === 'not-observed')
    const isNeeded = isInTrouble && state !== 'starting' && (entry.askedAtMs === -Infinity || !isOutOfSight)
    if (isNeeded && Math.abs(atMs - entry.askedAtMs) >= VERBS_REFRESH_MS) {
      entry.askedAtMs = atMs
      entry.controlledIds = this.controlledIdsOf(clusterId)
      void this.verbsOf(clusterId)
        .catch(() => null)
        .then((verbs) => (entry.verbs = verbs ?? entry.verbs))
    }
    const leadership = this.leadershipOf(clusterId)
    if (!isNeeded) return { ...entry, leadership }
    return {
      ...entry,
      leadership,
      isReadOnly: this.isReadOnly(clusterId),
      latestRun: this.latestRunOf(clusterId),
      situation: this.situationOf(snapshot),
      isCatchingUp: (seenAtMs) => this.isCatchingUp(clusterId, seenAtMs),
      isReadingFiles: this.isReadingFiles(clusterId),
    }
  }

  forget(clusterId: string): void {
    this.#entries.delete(clusterId)
  }
}
