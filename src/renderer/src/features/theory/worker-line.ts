/**
 * The line to a worker that runs scenarios. The worker starts with the first call, and answers calls in their order.
 */
import type { Question, Scenario, Verdict } from '../../../../theory'
import { startWorker } from '../../composables/simulation/link'
import type { Trials, TrialsAnswer, TrialsCall } from '../../composables/simulation/trials'

export class WorkerLine {
  #worker: Worker | null = null
  #waiting: ((answer: TrialsAnswer) => void)[] = []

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

  /** Yields the verdict so far, up to the last one. The runs stop when the caller leaves the loop. */
  async *inquire(scenario: Scenario, question: Question): AsyncGenerator<Verdict> {
    let verdict = await this.call('begin', scenario, question)
    for (; !verdict.isDone; verdict = await this.call('goOn')) yield verdict
    yield verdict
  }

  /** Calls that are under way are never answered. */
  end(): void {
    this.#worker?.terminate()
    this.#worker = null
    this.#waiting = []
  }

  #start(): Worker {
    const worker = startWorker()
    worker.onmessage = ({ data }: MessageEvent<TrialsAnswer>) => {
      this.#waiting.shift()?.(data)
    }
    worker.onerror = ({ message = 'The worker did not start.' }) => {
      const waiting = this.#waiting
      this.end()
      for (const answer of waiting) answer({ failure: message })
    }
    return worker
  }
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
