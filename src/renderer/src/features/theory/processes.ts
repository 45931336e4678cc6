/** A run on real processes, executed by the console. Only an explicit user action starts one. */
import type { TheoryRun, TheoryRunInput } from '#contract/theory'
import type { Failure } from '#core/base'
import type { Verdict } from '#managed/theory'
import type { useConsole } from '../../composables'

export type RealRun = TheoryRun<Verdict>
export const NOT_STARTED: RealRun = { steps: [], leftMs: null, moment: null, verdict: null, failure: null }
const CONNECTION_LOST: Failure = {
  code: 'disconnected',
  message: 'The connection to the console was lost.',
  hint: 'Run the scenario again.',
}

/**
 * Reports each state, and resolves with the last one, which has a verdict or a failure. Never resolves once `signal`
 * has cancelled the run.
 */
export function runOnProcesses(
  client: ReturnType<typeof useConsole>,
  request: TheoryRunInput,
  signal: AbortSignal,
  report: (state: RealRun) => void,
): Promise<RealRun> {
  return new Promise((resolve) => {
    let latest = NOT_STARTED
    function receive(state: RealRun): void {
      report((latest = state))
      if (state.verdict === null && state.failure === null) return
      stop()
      resolve(state)
    }
    const close = client.open(
      'theory.run',
      request,
      (state) => receive(state as RealRun),
      (failure) => receive({ ...latest, failure: failure ?? CONNECTION_LOST }),
    )
    // Fail on disconnect: the client would otherwise reopen the stream, and start processes that nobody requested.
    const unsubscribe = client.onState((state) => {
      if (state !== 'connected') receive({ ...latest, failure: CONNECTION_LOST })
    })
    function stop(): void {
      close()
      unsubscribe()
      signal.removeEventListener('abort', stop)
    }
    signal.addEventListener('abort', stop)
  })
}
