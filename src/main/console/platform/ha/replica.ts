/** The local copy of the keys in etcd, which a watch keeps current. It outlasts connections. */
import { t, TextError } from '#core/base'
import { createTopic } from '#wire/topic'
import { withTimeoutOr } from '../time/with-timeout'
import type { KeyValue, Store, Transaction } from './ports'

const CATCH_UP_TIMEOUT_MS = 3_000

export class Replica {
  /** The keys that have changed. */
  readonly changes = createTopic<readonly string[]>()
  /** All keys were read on a new connection. Their changes follow. */
  readonly attached = createTopic<void>()
  #entries = new Map<string, KeyValue>()
  #revision = 0
  /** `fail` ends the connection. Null unless the copy is current. */
  #connection: { readonly store: Store; readonly fail: (error: unknown) => void } | null = null

  get isCurrent(): boolean {
    return this.#connection !== null
  }

  get(key: string): KeyValue | undefined {
    return this.#entries.get(key)
  }

  /** Oldest change first. */
  under(prefix: string): KeyValue[] {
    return [...this.#entries.values()]
      .filter(({ key }) => key.startsWith(prefix))
      .sort((one, other) => one.revision - other.revision)
  }

  /** Reads all keys, and then follows them until `detach`. A failure of the watch or of a write calls `fail`. */
  async attach(store: Store, fail: (error: unknown) => void): Promise<void> {
    const { revision, entries } = await store.read()
    const before = this.#entries
    const connection = {
      store,
      fail: (error: unknown): void => {
        if (this.#connection !== connection) return
        this.detach()
        fail(error)
      },
    }
    this.#entries = new Map(entries.map((each) => [each.key, each]))
    this.#revision = revision
    this.#connection = connection
    const follow = async (): Promise<never> => {
      for await (const events of store.watch(revision)) if (this.#connection === connection) this.#apply(events)
      throw new TextError(t`The watch on the shared store has ended.`)
    }
    follow().catch(connection.fail)
    this.attached.publish()
    const keys = new Set([...before.keys(), ...this.#entries.keys()])
    this.changes.publish([...keys].filter((key) => !isSame(before.get(key), this.get(key))))
  }

  detach(): void {
    this.#connection = null
  }

  /**
   * Returns whether the comparisons held, once the copy has the effect. Throws if the outcome is unknown. A branch that
   * writes must change a key.
   */
  async transact(transaction: Transaction): Promise<boolean> {
    const connection = this.#connection
    if (connection === null) throw new TextError(t`There is no connection.`)
    try {
      const { succeeded, revision } = await connection.store.transact(transaction)
      if (succeeded || transaction.otherwise !== undefined) await this.#reach(revision)
      return succeeded
    } catch (error) {
      connection.fail(error)
      throw error
    }
  }

  async #reach(revision: number): Promise<void> {
    if (this.#revision >= revision) return
    let unsubscribe = (): void => undefined
    const reached = new Promise<boolean>((resolve) => {
      unsubscribe = this.changes.subscribe(() => void (this.#revision >= revision && resolve(true)))
    })
    const isReached = await withTimeoutOr(reached, CATCH_UP_TIMEOUT_MS, false).finally(unsubscribe)
    if (!isReached) throw new TextError(t`The watch on the shared store has stalled.`)
  }

  #apply(events: readonly KeyValue[]): void {
    for (const event of events) {
      if (event.value === null) this.#entries.delete(event.key)
      else this.#entries.set(event.key, event)
      this.#revision = event.revision
    }
    if (events.length > 0) this.changes.publish(events.map(({ key }) => key))
  }
}

/** An etcd that was restored from a backup uses revisions again. */
const isSame = (one: KeyValue | undefined, other: KeyValue | undefined): boolean =>
  one?.revision === other?.revision && !!one?.value && !!other?.value && one.value.equals(other.value)
