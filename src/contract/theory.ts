/**
 * Runs a theory scenario on real processes. They belong to a temporary console, so they appear in no list, history or
 * alert of this one.
 */
import * as v from 'valibot'
import type { Failure, Translations } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { notForwarded, stream } from './define'
import { marked } from './marks'

const shortText = v.pipe(v.string(), v.maxLength(64))

const runInput = v.object({
  id: marked(shortText, 'audited'),
  half: v.picklist(['holds', 'breaks']),
  seed: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 32 - 1)),
  /** Overrides the settings of the chosen half. */
  settings: marked(v.record(shortText, v.union([v.boolean(), v.number(), shortText])), 'audited'),
})
export type TheoryRunInput = v.InferOutput<typeof runInput>

/**
 * `Verdict` is that of the theory. The final state has a verdict or a failure, and is published after the processes and
 * their folder are removed.
 */
export interface TheoryRun<Verdict = unknown> {
  readonly steps: readonly { readonly text: Translations; readonly state: 'waiting' | 'running' | 'done' }[]
  /** An estimate; null after the end. */
  readonly leftMs: number | null
  /** The observations of the temporary cluster; null before it exists. */
  readonly moment: ClusterMoment | null
  readonly verdict: Verdict | null
  readonly failure: Failure | null
}

export const theoryContract = notForwarded({
  /**
   * Opening the stream starts the run, and closing it cancels the run. Only one runs at a time. Close it after the
   * final state, because streams are reopened after a reconnect.
   */
  'theory.run': stream<TheoryRun>('operate', { scope: 'console' })(runInput, { policy: 'coalesce', itemsMax: 1 }),
})
