/** Client of the simulator's worker. Of several seeks requested while the worker is busy, only the latest is sent. */
import workerUrl from './worker?worker&url'
import type { FromSimulator, ToSimulator } from './messages'

interface UrlPolicy {
  createScriptURL(url: string): unknown
}
interface PolicyFactory {
  createPolicy(name: string, rules: { createScriptURL(url: string): string }): UrlPolicy
}
let policy: UrlPolicy | undefined

/** Returns the only script URL that may run as a worker; the page's Trusted Types policy forbids all others. */
function trustedWorkerUrl(): string {
  const factory = (window as { trustedTypes?: PolicyFactory }).trustedTypes
  if (!factory) return workerUrl
  policy ??= factory.createPolicy('quorate-simulator', {
    createScriptURL: (url) => {
      if (url !== workerUrl) throw new TypeError('Only the simulator runs as a worker.')
      return url
    },
  })
  return policy.createScriptURL(workerUrl) as string
}

export const startWorker = (): Worker => new Worker(trustedWorkerUrl(), { type: 'module', name: 'simulator' })

export class SimulatorClient {
  readonly #receive: (message: FromSimulator) => void
  #worker: Worker | null = null
  /** Number of requests that await a response. */
  #pendingRequests = 0
  #nextMs: number | null = null

  constructor(receive: (message: FromSimulator) => void) {
    this.#receive = receive
  }

  get isIdle(): boolean {
    return this.#pendingRequests === 0
  }

  /** Starts a new worker, aborting the previous one. */
  start(): void {
    this.stop()
    const worker = startWorker()
    worker.onmessage = (event: MessageEvent<FromSimulator>) => {
      this.#onMessage(event.data)
    }
    worker.onerror = (event) => {
      this.#onMessage({ kind: 'failed', message: event.message })
    }
    this.#worker = worker
  }

  stop(): void {
    this.#worker?.terminate()
    this.#worker = null
    this.#pendingRequests = 0
    this.#nextMs = null
  }

  send(message: ToSimulator): void {
    if (message.kind !== 'explain') this.#pendingRequests++
    // The plan may come from reactive state, and only plain data can be posted.
    this.#worker?.postMessage(JSON.parse(JSON.stringify(message)))
  }

  goTo(atMs: number): void {
    if (this.isIdle) this.send({ kind: 'go-to', atMs })
    else this.#nextMs = atMs
  }

  cancelSeek(): void {
    this.#nextMs = null
    if (this.#worker) this.send({ kind: 'stay' })
  }

  #onMessage(message: FromSimulator): void {
    if (message.kind === 'failed' || (message.kind === 'frame' && message.isAnswer))
      this.#pendingRequests = Math.max(0, this.#pendingRequests - 1)
    if (this.#nextMs !== null && this.isIdle && message.kind === 'frame') {
      this.send({ kind: 'go-to', atMs: this.#nextMs })
      this.#nextMs = null
    }
    this.#receive(message)
  }
}
