/** Runs the sides of a scenario one after the other, and has their records judged. */
import type { TheoryRun } from '../../../contract/theory'
import { fail, ok, present, type Result } from '../../../core/base'
import { judgeRecords, procedureOf, stagesOf, type Inquiry, type RunRecord, type Verdict } from '../../../theory'
import { Halt, type Bench } from './bench'
import { SideRun } from './steps'

export { Bench } from './bench'

/**
 * The scenario must be able to run on processes. `onProgress` is called at each step, and whenever the members have
 * answered.
 */
export async function concludeOnProcesses(
  bench: Bench,
  inquiry: Inquiry,
  signal: AbortSignal,
  onProgress: (run: TheoryRun) => void = () => undefined,
): Promise<Result<Verdict>> {
  const procedure = present(procedureOf(inquiry.scenario, inquiry.settings), 'the scenario runs on processes')
  const stages = stagesOf(procedure.sides)
  let [at, sinceMs] = [-1, 0]
  const tell = (): void => {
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
  const next = (): void => {
    at += 1
    sinceMs = performance.now()
    tell()
  }
  bench.attend(signal, tell)
  try {
    const records: RunRecord[] = []
    for (const side of procedure.sides) {
      next()
      records.push(await new SideRun(bench, side, await bench.prepare(side.cluster)).run(next))
    }
    next()
    return ok(inquiry.add(judgeRecords(inquiry.scenario, procedure, records, inquiry.seed)))
  } catch (error) {
    if (signal.aborted) return fail('cancelled', 'The run was cancelled.')
    if (!(error instanceof Halt)) throw error
    return fail(
      'start-failed',
      `The step “${stages[at]?.text.en}” failed: ${error.message}`,
      'Run it again. The machine may be overloaded, or its disk may be full.',
    )
  } finally {
    bench.attend(signal, () => undefined)
  }
}
