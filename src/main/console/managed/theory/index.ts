/** Runs theory scenarios on real processes for the window. Each run gets a scratch console in its own folder. */
import { rm } from 'node:fs/promises'
import type { theoryContract, TheoryRun, TheoryRunInput } from '#contract/theory'
import { fail, ok, t, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import type { Handlers } from '#wire/handlers'

export type OpenScratch = () => Promise<
  Result<{ readonly client: ConsoleClient; readonly release: () => Promise<void> }>
>

const INITIAL_RUN: TheoryRun = { steps: [], leftMs: null, moment: null, verdict: null, failure: null }

export class TheoryRuns {
  readonly handlers: Handlers<typeof theoryContract> = {
    'theory.run': (request, sink) => ok(this.start(request, sink.push)),
  }
  private readonly folder: string
  private readonly open: OpenScratch
  /** Null once the run has finished or was cancelled. */
  private running: AbortController | null = null
  /** Resolves when the last run has been cleaned up. */
  private cleanedUp: Promise<void>

  constructor(folder: string, open: OpenScratch, onlyReads = false) {
    this.folder = folder
    this.open = open
    // A crashed console leaves the folder behind.
    this.cleanedUp = onlyReads ? Promise.resolve() : this.removeScratchFolder()
  }

  close(): Promise<void> {
    this.running?.abort()
    return this.cleanedUp
  }

  /** Returns the function that cancels the run. */
  private start(request: TheoryRunInput, push: (run: TheoryRun) => void): () => void {
    if (this.running?.signal.aborted === false) {
      push({
        ...INITIAL_RUN,
        failure: fail(
          'wrong-state',
          t`Another scenario is running on real processes.`,
          t`Wait for it to finish, or cancel it.`,
        ).error,
      })
      return () => undefined
    }
    const running = new AbortController()
    let latest = INITIAL_RUN
    this.running = running
    this.cleanedUp = this.cleanedUp.then(async () => {
      const result = await this.run(request, running.signal, (run) => {
        push((latest = run))
      }).catch((error: unknown) => fail('internal', t`The run failed: ${String(error)}`))
      await this.removeScratchFolder()
      if (this.running === running) this.running = null
      push({ ...latest, leftMs: null, ...(result.ok ? { verdict: result.value } : { failure: result.error }) })
    })
    return () => {
      running.abort()
    }
  }

  private async run(
    { id, ...question }: TheoryRunInput,
    signal: AbortSignal,
    onProgress: (run: TheoryRun) => void,
  ): Promise<Result<unknown>> {
    // Loaded lazily, because most consoles never need the scenarios and their checkers.
    const [{ canRunOnProcesses, Evaluation, scenarioOf }, { TestCluster: Bench, runOnProcesses: concludeOnProcesses }] =
      await Promise.all([import('#managed/theory'), import('./run'), import('#managed/theory/chinese')])
    const scenario = scenarioOf(id)
    if (scenario === null) return fail('not-found', t`There is no such scenario.`)
    const inquiry = new Evaluation(scenario, question, 'processes')
    if (!canRunOnProcesses(scenario, inquiry.settings, inquiry.half))
      return fail(
        'invalid-input',
        t`With these settings, this scenario cannot run on real processes.`,
        t`Use the simulator.`,
      )
    if (signal.aborted) return fail('cancelled', t`The run was cancelled.`)
    const scratch = await this.open()
    if (!scratch.ok) return scratch
    const bench = new Bench(scratch.value.client)
    return concludeOnProcesses(bench, inquiry, signal, onProgress)
      .finally(scratch.value.release)
      .finally(() => {
        bench.removeSockets()
      })
  }

  private removeScratchFolder(): Promise<void> {
    return rm(this.folder, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined)
  }
}
