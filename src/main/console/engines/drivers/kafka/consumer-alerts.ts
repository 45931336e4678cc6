/** The readings about a cluster's consumer groups. A group whose coordinator fails or moves has not recovered. Pure. */
import type { Reading } from '#core/observation'

export class ConsumerAlerts {
  readonly #byGroup = new Map<string, { readings: readonly Reading[]; atMs: number; forMs: number }>()

  /** They stand until the group is read again, or has not been listed for `forMs`. */
  set(group: string, readings: readonly Reading[], atMs: number, forMs: number): void {
    if (readings.length === 0) this.#byGroup.delete(group)
    else this.#byGroup.set(group, { readings, atMs, forMs })
  }

  has(group: string): boolean {
    return this.#byGroup.has(group)
  }

  /** While a coordinator is missing, a group that nobody lists may still exist. */
  at(nowMs: number, lacksCoordinator: boolean): Reading[] {
    for (const [group, entry] of this.#byGroup)
      if (lacksCoordinator) entry.atMs = nowMs
      else if (nowMs - entry.atMs > entry.forMs) this.#byGroup.delete(group)
    return [...this.#byGroup.values()].flatMap(({ readings }) => readings)
  }
}
