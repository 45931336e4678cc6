/**
 * Fires the scheduled items of a sharded plan, each at its time or after the protocol step that it waits for. Also
 * tracks which group had which role in the latest steps.
 */
import { CONFIGURATION_GROUP } from '../../core/shards'
import type { GroupName, Step, Timed } from './plan'

export type GroupRoles = Partial<Record<Exclude<GroupName, number>, number>>

export class StepTriggers {
  readonly #call: (atMs: number, run: () => void) => void
  #waiting: { readonly step: Step; left: number; readonly run: () => void }[] = []
  #roles: GroupRoles = { configuration: CONFIGURATION_GROUP }
  #due = 0
  #isStopped = false

  /** `call` must treat a time in the past as now. */
  constructor(call: (atMs: number, run: () => void) => void) {
    this.#call = call
  }

  /** True if a step has triggered an item, which fires as soon as the current turn ends. */
  get hasPendingTrigger(): boolean {
    return this.#due > 0
  }

  schedule({ atMs, after }: Timed, run: () => void): void {
    this.#call(atMs, () => {
      if (this.#isStopped) return
      if (after === undefined) run()
      else this.#waiting.push({ step: after.step, left: after.nth ?? 1, run })
    })
  }

  happened(step: Step, roles: GroupRoles): void {
    this.#roles = { ...this.#roles, ...roles }
    for (const each of this.#waiting) {
      if (each.step !== step || --each.left > 0) continue
      this.#due++
      this.#call(0, () => {
        this.#due--
        if (!this.#isStopped) each.run()
      })
    }
    this.#waiting = this.#waiting.filter(({ left }) => left > 0)
  }

  /** Null if no group has had that role yet. */
  groupOf(name: GroupName): number | null {
    return typeof name === 'number' ? name : (this.#roles[name] ?? null)
  }

  stop(): void {
    this.#isStopped = true
  }
}
