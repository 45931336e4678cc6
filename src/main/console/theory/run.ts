/** Runs the sides of a scenario in sequence, and passes their records to the checkers. */
import type { TheoryRun } from '../../../contract/theory'
import { fail, ok, present, type Result } from '../../../core/base'
import { judgeRecords, procedureOf, stagesOf, type Inquiry, type RunRecord, type Verdict } from '../../../theory'
import { RunAbortedError, type TestCluster } from './test-cluster'
import { SideRun } from './steps'

export { TestCluster } from './test-cluster'

/**
 * Runs a scenario, which must support real processes. `onProgress` is called at each step and after each view update.
 */
export async function runOnProcesses(
  bench: TestCluster,
  inquiry: Inquiry,
  signal: AbortSignal,
  onProgress: (run: TheoryRun) => void = () => undefined,
): Promise<Result<Verdict>> {
  const procedure = present(procedureOf(inquiry.scenario, inquiry.settings), 'the scenario runs on processes')
  const stages = stagesOf(procedure.sides)
  let [at, sinceMs] = [-1, 0]
  const reportProgress = (): void => {
    const leftMs = stages
      .slice(at)
      .reduce(
        (sum, { takesMs }, i) => sum + (i === 0 ? Math.max(0, takesMs - (performance.now() - sinceMs)) : takesMs),
        0,
      )
    const steps = stages.map(
      ({ text }, i) => ({ text, state: i < at ? 'done' : i === at ? 'running' : 'waiting' }) as const,
    )
    onProgress({ steps, leftMs: Math.round(leftMs), moment: bench.moment, verdict: null, failure: null })
  }
  const nextStage = (): void => {
    at += 1
    sinceMs = performance.now()
    reportProgress()
  }
  bench.bindRun(signal, reportProgress)
  try {
    const records: RunRecord[] = []
    for (const side of procedure.sides) {
      nextStage()
      records.push(await new SideRun(bench, side, await bench.prepare(side.cluster)).run(nextStage))
    }
    nextStage()
    return ok(inquiry.add(judgeRecords(inquiry.scenario, procedure, records, inquiry.seed)))
  } catch (error) {
    if (signal.aborted) return fail('cancelled', 'The run was cancelled.')
    if (!(error instanceof RunAbortedError)) throw error
    return fail(
      'start-failed',
      `The step “${stages[at]?.text.en}” failed: ${error.message}`,
      'Run it again. The machine may be overloaded, or its disk may be full.',
    )
  } finally {
    bench.bindRun(signal, () => undefined)
  }
}
