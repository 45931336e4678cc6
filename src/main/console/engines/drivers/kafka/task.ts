import { t, TextError } from '#core/base'
import { failureText } from '../../polling/requests'
import type { KafkaClient } from './client'

const ABORT_AFTER_MS = 30_000
/** Later polls no longer wait for a run that has taken this long. */
export const HANGS_AFTER_MS = 1_000
const RETRY_MS = 5_000
/** Brokers log every denied request. */
export const DENIED_RETRY_MS = 60_000

/** A recurring read beside the polls. It may be slow or hang without failing them, and never overlaps itself. */
export class Task {
  /** Never rejects. */
  running: Promise<void> | null = null
  readonly #name: string | null
  readonly #client: KafkaClient
  #startedAtMs = -Infinity
  #hasFailed = false

  /** Outcomes are reported under `name`. */
  constructor(name: string | null, client: KafkaClient) {
    this.#name = name
    this.#client = client
  }

  get isHanging(): boolean {
    return this.running !== null && performance.now() - this.#startedAtMs > HANGS_AFTER_MS
  }

  /** Starts `read` if it is due. Resolves when it has ended, or at once if it hangs. */
  async run(everyMs: number, read: () => Promise<void>): Promise<void> {
    const nowMs = performance.now()
    if (this.running === null && nowMs - this.#startedAtMs >= (this.#hasFailed ? RETRY_MS : everyMs)) {
      this.#startedAtMs = nowMs
      const timer = setTimeout(() => this.#client.disconnect(new TextError(t`timed out`)), ABORT_AFTER_MS).unref()
      this.running = read()
        .then(() => null, failureText)
        .then((error) => {
          clearTimeout(timer)
          this.running = null
          this.#hasFailed = error !== null
          if (this.#name !== null) this.#client.connection.requests.record({ name: this.#name, error })
        })
    }
    if (!this.isHanging) await this.running
  }
}
