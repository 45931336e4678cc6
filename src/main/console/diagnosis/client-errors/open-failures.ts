/** Stores each member's failure of client writes, since a console that restarts has no earlier rates to find it by. */
import * as v from 'valibot'
import type { ClientFailure, NodeObservation } from '#core/observation'
import type { History } from '../../clusters/history'
import type { Documents } from '../../clusters/history/documents'

const REFRESH_MS = 60_000
/** An older one says nothing of the present. */
const AGE_MS_MAX = 300_000

const storedSchema = v.object({
  atMs: v.number(),
  failure: v.object({
    sinceMs: v.number(),
    code: v.exactOptional(v.string()),
    errorsPerSecond: v.number(),
    writesPerSecond: v.number(),
    earlierPerSecond: v.exactOptional(v.number()),
    hadCommits: v.exactOptional(v.literal(true)),
    isOfLogins: v.exactOptional(v.literal(true)),
    isOfWriter: v.exactOptional(v.literal(true)),
    isMisdirected: v.exactOptional(v.literal(true)),
  }),
})

type Poll = Pick<NodeObservation, 'clusterId' | 'nodeId' | 'atMs'>

const keyOf = ({ clusterId, nodeId }: Poll): string => `${clusterId}/${nodeId}`

export class OpenFailures {
  readonly #documents: Documents | undefined
  readonly #storedAtMs = new Map<string, number>()

  /** `history` is null if the console may not write. */
  constructor(history: History | null) {
    this.#documents = history?.documents('client-failures')
  }

  /** Returns what an earlier console has stored, and removes it. */
  take(poll: Poll): ClientFailure | undefined {
    const { success, output } = v.safeParse(storedSchema, this.#documents?.get(keyOf(poll)))
    if (!success) return undefined
    this.#documents?.remove(keyOf(poll))
    const isOwn = this.#storedAtMs.delete(keyOf(poll))
    return !isOwn && Math.abs(poll.atMs - output.atMs) < AGE_MS_MAX ? output.failure : undefined
  }

  /** Call it with the verdict after each poll. */
  note(poll: Poll, failure: ClientFailure | undefined): void {
    const { atMs } = poll
    const key = keyOf(poll)
    if (failure === undefined) {
      if (this.#storedAtMs.delete(key)) this.#documents?.remove(key)
    } else if (Math.abs(atMs - (this.#storedAtMs.get(key) ?? -Infinity)) >= REFRESH_MS) {
      this.#storedAtMs.set(key, atMs)
      this.#documents?.put(key, { atMs, failure })
    }
  }

  forget(clusterId: string): void {
    for (const key of this.#documents?.keys() ?? []) if (key.startsWith(`${clusterId}/`)) this.#documents?.remove(key)
  }
}
