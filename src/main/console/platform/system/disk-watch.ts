/** Reports a data directory that cannot be written, and holds what pages depend on in memory until it can. */
import { messageWithHint } from '#contract/failure'
import { ok, type Result } from '#core/base'
import { createTopic } from '#wire/topic'
import type { DataDirectory, OpenDocument } from '../data-directory'
import type { Notices } from './notices'

const NOTICE = 'disk-unwritable'
const RETRY_MS = 3_000
/** Losing these in a restart costs at most a further page. Any other change is refused unless it is durable. */
const HELD = ['silences.json', 'acknowledgements.json', 'notifications.json', 'outboxes.json', 'declared.json']

export class DiskWatch {
  readonly recovered = createTopic<void>()
  readonly #directory: DataDirectory
  readonly #notices: Notices
  /** The writes to repeat, by file name. */
  readonly #unsaved = new Map<string, () => Result<null>>()
  #retry: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(directory: DataDirectory, notices: Notices) {
    this.#directory = directory
    this.#notices = notices
    this.#check()
  }

  isUnsaved(name: `${string}.json`): boolean {
    return this.#unsaved.has(name)
  }

  /** Returns an opener whose documents are watched. */
  watching(open: OpenDocument): OpenDocument {
    return (name, schema, fallback) => {
      const [document, holdsInMemory] = [open(name, schema, fallback), HELD.includes(name)]
      let content = document.get()
      return {
        ...document,
        holdsInMemory,
        get: () => content,
        set: (next) => {
          const written = document.set(next)
          if (written.ok) this.#unsaved.delete(name)
          else if (holdsInMemory) this.#unsaved.set(name, () => document.set(next))
          if (!written.ok && this.#retry === undefined) this.#checkIn(0)
          if (!written.ok && !holdsInMemory) return written
          content = next
          return ok(null)
        },
      }
    }
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#retry)
    for (const save of this.#unsaved.values()) save()
  }

  #checkIn(delayMs: number): void {
    if (!this.#isClosed) this.#retry = setTimeout(() => this.#check(), delayMs).unref()
  }

  #check(): void {
    let outcome: Result<null> = this.#directory.probe()
    for (const [name, save] of this.#unsaved) {
      const written = save()
      if (written.ok) this.#unsaved.delete(name)
      else if (outcome.ok) outcome = written
    }
    if (outcome.ok) {
      this.#retry = undefined
      this.#notices.withdraw(NOTICE)
      return this.recovered.publish()
    }
    this.#checkIn(RETRY_MS)
    this.#notices.raise(NOTICE, 'critical', 'notice.disk-unwritable', { reason: messageWithHint(outcome.error) }, false)
  }
}
