/**
 * A scenario of the theory on real processes. They belong to a scratch console, so they are in no list, history or
 * alert of this one.
 */
import * as v from 'valibot'
import type { Failure } from '../core/base'
import type { ClusterMoment } from '../core/observation'
import { stream } from './define'

const word = v.pipe(v.string(), v.maxLength(64))

const wanted = v.object({
  id: word,
  half: v.picklist(['holds', 'breaks']),
  seed: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 32 - 1)),
  /** In place of those of the half. */
  settings: v.record(word, v.union([v.boolean(), v.number(), word])),
})
export type TheoryWanted = v.InferOutput<typeof wanted>

/**
 * `Verdict` is that of src/theory. The last state has a verdict or a failure, and comes when the processes and their
 * folder are gone.
 */
export interface TheoryRun<Verdict = unknown> {
  readonly steps: readonly {
    readonly text: { readonly en: string; readonly zh: string }
    readonly state: 'waiting' | 'running' | 'done'
  }[]
  /** An estimate; null after the end. */
  readonly leftMs: number | null
  /** What the members of the scratch cluster say; null before it exists. */
  readonly moment: ClusterMoment | null
  readonly verdict: Verdict | null
  readonly failure: Failure | null
}

export const theoryContract = {
  /**
   * Opening it starts the run, and closing it cancels the run. One runs at a time. Close it after the last state: a
   * stream is opened again after a lost connection.
   */
  'theory.run': stream<TheoryRun>()(wanted, { policy: 'coalesce', itemsMax: 1 }),
} as const
