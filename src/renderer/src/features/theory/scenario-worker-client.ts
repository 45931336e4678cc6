/** The client of a worker that runs scenarios. The worker starts on the first call, and responds to calls in order. */
import type { EvaluationOptions, Scenario, Verdict } from '#managed/theory'
import { startWorker } from '../../composables/simulation/simulator-client'
import type { Trials, TrialsResponse, TrialsCall } from '../../composables/simulation/trials'

export class ScenarioWorkerClient {
  #worker: Worker | null = null
  #waiting: ((answer: TrialsResponse) => void)[] = []

  call<Method extends keyof Trials>(
    method: Method,
    ...values: Parameters<Trials[Method]>
  ): Promise<ReturnType<Trials[Method]>> {
    this.#worker ??= this.#start()
    this.#worker.postMessage({ method, values } satisfies TrialsCall)
    return new Promise((resolve, reject) => {
      this.#waiting.push((answer) =>
        'value' in answer ? resolve(answer.value as ReturnType<Trials[Method]>) : reject(new Error(answer.failure)),
      )
    })
  }

  /** Yields intermediate verdicts, then the final one. The runs stop when the caller exits the loop. */
  async *evaluate(scenario: Scenario, question: EvaluationOptions): AsyncGenerator<Verdict> {
    let verdict = await this.call('start', scenario, question)
    for (; !verdict.isDone; verdict = await this.call('resume')) yield verdict
    yield verdict
  }

  /** Terminates the worker. Pending calls never resolve. */
  terminate(): void {
    this.#worker?.terminate()
    this.#worker = null
    this.#waiting = []
  }

  #start(): Worker {
    const worker = startWorker()
    worker.onmessage = ({ data }: MessageEvent<TrialsResponse>) => {
      this.#waiting.shift()?.(data)
    }
    worker.onerror = ({ message = 'The worker did not start.' }) => {
      const waiting = this.#waiting
      this.terminate()
      for (const answer of waiting) answer({ failure: message })
    }
    return worker
  }
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
