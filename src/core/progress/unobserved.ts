/** A leader that cannot be polled may hang, although it still sends heartbeats. Only a log that moves refutes that. */
import { knownOr, type GroupObservation, type NodeObservation } from '../observation'
import { PATIENCE_MS } from './sample'

const positionsOf = ({ log }: GroupObservation): string =>
  [log.last, log.persisted, log.committed, log.applied].map((each) => knownOr(each, null)?.value).join()

export class UnobservedWatch {
  /** By member: since when its polls have failed. */
  readonly #failingSinceMs = new Map<string, number>()
  /** By member, while the polls of another fail. */
  readonly #positions = new Map<string, string>()
  #movedAtMs = -Infinity

  forget(nodeId: string): void {
    this.#failingSinceMs.delete(nodeId)
    if (this.#failingSinceMs.size === 0) this.#positions.clear()
  }

  recordFailure({ nodeId, atMs }: NodeObservation): void {
    if (!this.#failingSinceMs.has(nodeId)) this.#failingSinceMs.set(nodeId, atMs)
  }

  /** Puts writes in doubt in the groups whose leader has not responded, while nothing has moved. */
  judge(observation: NodeObservation): NodeObservation {
    const { nodeId, atMs, groups, progress } = observation
    this.forget(nodeId)
    if (this.#failingSinceMs.size === 0) return observation
    const sinceMsOf = ({ leaderId }: GroupObservation): number =>
      this.#failingSinceMs.get(knownOr(leaderId, null) ?? '') ?? Infinity
    const followed = groups.filter((group) => sinceMsOf(group) < Infinity)
    const positions = followed.map(positionsOf).join()
    const hasMoved = positions !== (this.#positions.get(nodeId) ?? positions)
    this.#positions.set(nodeId, positions)
    this.#movedAtMs = Math.max(this.#movedAtMs, hasMoved ? atMs : (progress?.committedAtMs ?? -Infinity))
    const isInDoubt = (group: GroupObservation): boolean =>
      atMs - Math.max(sinceMsOf(group), this.#movedAtMs) >= PATIENCE_MS.unobserved
    if (!followed.some(isInDoubt)) return observation
    return {
      ...observation,
      groups: groups.map((group) => (isInDoubt(group) ? { writesInDoubt: 'leader-unobserved', ...group } : group)),
    }
  }
}
