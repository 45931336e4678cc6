/** Runs reads on a thread of their own, one at a time. It starts on demand, and ends when it is idle or fails. */
import { Worker } from 'node:worker_threads'
import { errorText, fail, t, TextError } from '#core/base'
import { HISTORY_LIMITS } from '../limits'
import { cannotRead, type HistoryLog } from '../writer'
import type { ReadReply, ReadRequest } from './serve'

interface Job<Request> {
  readonly request: Request
  readonly signal: AbortSignal | undefined
  readonly resolve: (reply: ReadReply) => void
}

interface Settings {
  /** A read that takes longer ends the worker. */
  readonly timeoutMs: number
  readonly idleMs: number
  /** Returns the reply to the read during which the worker has failed. */
  readonly explain: (error: unknown) => ReadReply
  readonly workerData?: unknown
}

const OF_HISTORY: Settings = {
  timeoutMs: HISTORY_LIMITS.readMsMax,
  idleMs: HISTORY_LIMITS.workerIdleMs,
  explain: (error) => fail('unavailable', t`The history could not be read: ${errorText(error)}`),
}

export class ReadWorker<Request = ReadRequest> {
  readonly #entry: string
  readonly #log: HistoryLog
  readonly #settings: Settings
  readonly #waiting: Job<Request>[] = []
  #running: Job<Request> | undefined
  #worker: Worker | undefined
  #isReady = false
  /** The deadline of the running read, or else the end of the idle time. */
  #timer: NodeJS.Timeout | undefined

  constructor(entry: string, log: HistoryLog, settings = OF_HISTORY) {
    this.#entry = entry
    this.#log = log
    this.#settings = settings
  }

  /** Resolves to null if the worker cannot start, or cannot read the file. */
  read(request: Request, signal?: AbortSignal): Promise<ReadReply> {
    return new Promise((resolve) => {
      if (this.#waiting.length >= HISTORY_LIMITS.readsWaitingMax)
        return resolve(fail('unavailable', t`Too many history queries are waiting.`, t`Try again in a moment.`))
      this.#waiting.push({ request, signal, resolve })
      if (this.#running === undefined) this.#advance()
    })
  }

  close(): void {
    this.#stop()
    for (const job of this.#waiting.splice(0)) job.resolve(cannotRead())
    this.#finish(cannotRead())
  }

  #finish(reply: ReadReply): void {
    this.#running?.resolve(reply)
    this.#advance()
  }

  #advance(): void {
    clearTimeout(this.#timer)
    while (this.#waiting[0]?.signal?.aborted) this.#waiting.shift()?.resolve(cannotRead())
    this.#running = this.#waiting.shift()
    if (this.#running === undefined) {
      this.#worker?.unref()
      this.#timer = this.#worker && setTimeout(() => this.#stop(), this.#settings.idleMs).unref()
      return
    }
    this.#timer = setTimeout(() => this.#fail(new TextError(t`timed out`)), this.#settings.timeoutMs)
    try {
      this.#worker ??= this.#start()
      this.#worker.postMessage(this.#running.request)
    } catch (error) {
      this.#fail(error)
    }
  }

  #start(): Worker {
    const worker = new Worker(this.#entry, { workerData: this.#settings.workerData, execArgv: [] })
    const onFailure = (error: unknown): void => {
      if (worker === this.#worker) this.#fail(error)
    }
    return worker
      .on('message', (reply: ReadReply | 'ready') => {
        if (worker !== this.#worker) return
        if (reply === 'ready') this.#isReady = true
        else this.#finish(reply)
      })
      .on('error', onFailure)
      .on('messageerror', onFailure)
      .on('exit', () => onFailure(new TextError(t`its worker has exited`)))
  }

  /** A read that has ended its worker is not repeated: on the main thread, it could end the console. */
  #fail(error: unknown): void {
    this.#log.error(`history: its worker failed: ${String(error)}`)
    const reply = this.#isReady ? this.#settings.explain(error) : null
    this.#stop()
    this.#finish(reply)
  }

  #stop(): void {
    void this.#worker?.terminate()
    this.#worker = undefined
    this.#isReady = false
  }
}
