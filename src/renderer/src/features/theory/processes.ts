/** A run on real processes, which the console makes. Only a press of the reader begins one. */
import type { TheoryRun, TheoryWanted } from '../../../../contract/theory'
import type { Failure } from '../../../../core/base'
import type { Verdict } from '../../../../theory'
import type { useConsole } from '../../composables'

export type RealRun = TheoryRun<Verdict>
export const NOT_BEGUN: RealRun = { steps: [], leftMs: null, moment: null, verdict: null, failure: null }
const LOST: Failure = {
  code: 'disconnected',
  message: 'The connection to the console was lost.',
  hint: 'Run the scenario again.',
}

/**
 * Reports each state, and returns the last one, which has a verdict or a failure. After `signal` has cancelled the run,
 * it never returns.
 */
export function runOnProcesses(
  client: ReturnType<typeof useConsole>,
  wanted: TheoryWanted,
  signal: AbortSignal,
  report: (state: RealRun) => void,
): Promise<RealRun> {
  return new Promise((resolve) => {
    let latest = NOT_BEGUN
    function hear(state: RealRun): void {
      report((latest = state))
      if (state.verdict === null && state.failure === null) return
      stop()
      resolve(state)
    }
    const close = client.open(
      'theory.run',
      wanted,
      (state) => hear(state as RealRun),
      (failure) => hear({ ...latest, failure: failure ?? LOST }),
    )
    // The client would open the stream again, and with it start processes that nobody asked for.
    const unlisten = client.onState((state) => {
      if (state !== 'connected') hear({ ...latest, failure: LOST })
    })
    function stop(): void {
      close()
      unlisten()
      signal.removeEventListener('abort', stop)
    }
    signal.addEventListener('abort', stop)
  })
}
