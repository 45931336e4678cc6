/** The window's runs on real processes. Each gets a scratch console in a folder of its own. */
import { rm } from 'node:fs/promises'
import type { theoryContract, TheoryRun, TheoryWanted } from '../../../contract/theory'
import { fail, ok, type Result } from '../../../core/base'
import type { ConsoleClient } from '../../../wire/client'
import type { Handlers } from '../../../wire/handlers'

export type OpenScratch = () => Promise<
  Result<{ readonly client: ConsoleClient; readonly release: () => Promise<void> }>
>

const NOTHING_YET: TheoryRun = { steps: [], leftMs: null, moment: null, verdict: null, failure: null }

export class TheoryRuns {
  readonly handlers: Handlers<typeof theoryContract> = {
    'theory.run': (wanted, sink) => ok(this.start(wanted, sink.push)),
  }
  private readonly folder: string
  private readonly open: OpenScratch
  /** Null once the run has its result or was cancelled. */
  private running: AbortController | null = null
  /** Resolves when the last run has left nothing. */
  private cleared: Promise<void>

  constructor(folder: string, open: OpenScratch) {
    this.folder = folder
    this.open = open
    // A console that crashed leaves the folder.
    this.cleared = this.clear()
  }

  close(): Promise<void> {
    this.running?.abort()
    return this.cleared
  }

  /** Returns the function that cancels the run. */
  private start(wanted: TheoryWanted, push: (run: TheoryRun) => void): () => void {
    if (this.running?.signal.aborted === false) {
      push({
        ...NOTHING_YET,
        failure: {
          code: 'wrong-state',
          message: 'Another scenario is running on real processes.',
          hint: 'Wait for its end, or cancel it.',
        },
      })
      return () => undefined
    }
    const running = new AbortController()
    let latest = NOTHING_YET
    this.running = running
    this.cleared = this.cleared.then(async () => {
      const ended = await this.run(wanted, running.signal, (run) => {
        push((latest = run))
      }).catch((error: unknown) => fail('internal', `The run failed: ${String(error)}`))
      await this.clear()
      if (this.running === running) this.running = null
      push({ ...latest, leftMs: null, ...(ended.ok ? { verdict: ended.value } : { failure: ended.error }) })
    })
    return () => {
      running.abort()
    }
  }

  private async run(
    { id, ...question }: TheoryWanted,
    signal: AbortSignal,
    onProgress: (run: TheoryRun) => void,
  ): Promise<Result<unknown>> {
    // Most consoles never need the scenarios and their checkers.
    const [{ canRunOnProcesses, Inquiry, scenarioOf }, { Bench, concludeOnProcesses }] = await Promise.all([
      import('../../../theory'),
      import('./run'),
    ])
    const scenario = scenarioOf(id)
    if (scenario === null) return fail('not-found', 'There is no such scenario.')
    const inquiry = new Inquiry(scenario, question, 'processes')
    if (!canRunOnProcesses(scenario, inquiry.settings, inquiry.half))
      return fail('invalid-input', 'Real processes cannot run this scenario with these settings.', 'Use the simulator.')
    if (signal.aborted) return fail('cancelled', 'The run was cancelled.')
    const scratch = await this.open()
    if (!scratch.ok) return scratch
    const bench = new Bench(scratch.value.client)
    return concludeOnProcesses(bench, inquiry, signal, onProgress)
      .finally(scratch.value.release)
      .finally(() => {
        bench.removeSockets()
      })
  }

  private clear(): Promise<void> {
    return rm(this.folder, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined)
  }
}
