/** A leader that cannot be polled may hang, although it still sends heartbeats. Only a log that moves refutes that. */
import { knownOr, type GroupObservation, type NodeObservation } from '../observation'
import { entryOf, PATIENCE_MS } from './sample'

const positionsOf = ({ log }: GroupObservation): string =>
  [log.last, log.persisted, log.committed, log.applied].map((each) => knownOr(each, null)?.value).join()

/** A member whose polls fail. */
interface Silence {
  /** When any group that it leads last moved. That shows that it runs, so its other groups may be idle. */
  movedAtMs: number
  /** By follower and group. */
  readonly positions: Map<string, string>
}

export class UnobservedWatch {
  /** By member. */
  readonly #silences = new Map<string, Silence>()

  forget(nodeId: string): void {
    this.#silences.delete(nodeId)
  }

  recordFailure({ nodeId, atMs }: NodeObservation): void {
    entryOf(this.#silences, nodeId, () => ({ movedAtMs: atMs, positions: new Map<string, string>() }))
  }

  /** Puts writes in doubt in the groups whose leader has not responded, while nothing that it leads has moved. */
  judge(observation: NodeObservation, committedAtMsOf: (groupId: string) => number): NodeObservation {
    const { nodeId, atMs, groups } = observation
    this.forget(nodeId)
    if (this.#silences.size === 0) return observation
    const silenceOf = ({ leaderId }: GroupObservation): Silence | undefined =>
      this.#silences.get(knownOr(leaderId, null) ?? '')
    for (const group of groups) {
      const silence = silenceOf(group)
      if (silence === undefined) continue
      const [key, positions] = [`${nodeId} ${group.groupId}`, positionsOf(group)]
      const hasMoved = positions !== (silence.positions.get(key) ?? positions)
      silence.positions.set(key, positions)
      silence.movedAtMs = Math.max(silence.movedAtMs, hasMoved ? atMs : committedAtMsOf(group.groupId))
    }
    const isInDoubt = (group: GroupObservation): boolean =>
      atMs - (silenceOf(group)?.movedAtMs ?? atMs) >= PATIENCE_MS.unobserved
    if (!groups.some(isInDoubt)) return observation
    return {
      ...observation,
      groups: groups.map((group) => (isInDoubt(group) ? { writesInDoubt: 'leader-unobserved', ...group } : group)),
    }
  }
}
