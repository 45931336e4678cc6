/**
 * Has commands of clients ordered again, long after they were answered, in the order in which they came: properly
 * signed, as if their clients had asked once more. Only the sessions of the state machine keep them from taking effect
 * twice.
 */
import type { Frame } from '../machine'
import { decodeBatch, encodeBatch, makeItem } from './batch'
import { decodeFrame } from './codec'
import { signBody, type LiarTools } from './liar-tools'
import type { Item, SignedMessage } from './types'

const REMEMBERED = 512
const AT_ONCE = 16
const SELDOM = 0.1

/** What a request, or the batch of a primary, asks for. */
export function itemsIn(tools: LiarTools, found: SignedMessage | null): readonly Item[] {
  const message = found?.message
  const batch = message?.kind === 'request' ? message.items : message?.kind === 'pre-prepare' ? message.batch : null
  return batch === null ? [] : (decodeBatch(tools.group, batch) ?? [])
}

export class OldCommands {
  readonly #heard = new Map<string, Uint8Array>()

  hear(tools: LiarTools, frame: Uint8Array): void {
    for (const { kind, id, data } of itemsIn(tools, decodeFrame(frame)))
      if (kind === 'command' && !this.#heard.has(id)) this.#heard.set(id, data.slice())
    for (const oldest of this.#heard.keys()) {
      if (this.#heard.size <= REMEMBERED) return
      this.#heard.delete(oldest)
    }
  }

  /** Now and then beside a status. */
  again(tools: LiarTools, frame: Frame): Frame[] {
    if (frame.kind !== 'status' || this.#heard.size === 0 || tools.random.next() >= SELDOM) return []
    const from = tools.random.integer(0, this.#heard.size)
    const items = [...this.#heard.values()]
      .slice(from, from + AT_ONCE)
      .map((command) => makeItem(tools.group, 'repeat', command))
    return [{ to: frame.to, kind: 'request', bytes: signBody(tools, { kind: 'request', items: encodeBatch(items) }) }]
  }
}
