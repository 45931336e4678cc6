/**
 * Begins what a plan schedules, at its time or at the step that it waits for, and knows which groups had a part in the
 * latest steps.
 */
import { CONFIGURATION_GROUP } from '../../core/shards'
import type { GroupName, Step, Timed } from './plan'

export type Parts = Partial<Record<Exclude<GroupName, number>, number>>

export class Steps {
  readonly #call: (atMs: number, run: () => void) => void
  #waiting: { readonly step: Step; left: number; readonly run: () => void }[] = []
  #parts: Parts = { configuration: CONFIGURATION_GROUP }
  #due = 0
  #isStopped = false

  /** `call` takes a time in the past for now. */
  constructor(call: (atMs: number, run: () => void) => void) {
    this.#call = call
  }

  /** A step has come, and what waited for it begins as soon as the present turn ends. */
  get isStriking(): boolean {
    return this.#due > 0
  }

  schedule({ atMs, after }: Timed, run: () => void): void {
    this.#call(atMs, () => {
      if (this.#isStopped) return
      if (after === undefined) run()
      else this.#waiting.push({ step: after.step, left: after.nth ?? 1, run })
    })
  }

  happened(step: Step, parts: Parts): void {
    this.#parts = { ...this.#parts, ...parts }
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

  /** Null if no group has had that part yet. */
  groupOf(name: GroupName): number | null {
    return typeof name === 'number' ? name : (this.#parts[name] ?? null)
  }

  stop(): void {
    this.#isStopped = true
  }
}
