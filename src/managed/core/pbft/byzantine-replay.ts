/**
 * Part of the Byzantine `replay` behaviour: resubmits old client commands in their original order, as if the clients
 * had retried. They are validly signed, so only the state machine's sessions prevent a second execution.
 *
 * A `repeat` is the kind of batch item that carries a client's retry. A status message is PBFT's heartbeat.
 */
import type { Frame } from '../machine'
import { decodeBatch, encodeBatch, makeItem } from './batch'
import { decodeFrame } from './codec'
import { signBody, type ByzantineTools } from './byzantine-tools'
import type { Item, SignedMessage } from './types'

/** How many observed commands are retained. */
const REMEMBERED = 512
const REPLAY_BATCH_MAX = 16
const REPLAY_PROBABILITY = 0.1

/** The items of a request or pre-prepare message. */
export function itemsIn(tools: ByzantineTools, decoded: SignedMessage | null): readonly Item[] {
  const message = decoded?.message
  const batch = message?.kind === 'request' ? message.items : message?.kind === 'pre-prepare' ? message.batch : null
  return batch === null ? [] : (decodeBatch(tools.group, batch) ?? [])
}

export class CommandReplayer {
  readonly #seen = new Map<string, Uint8Array>()

  observe(tools: ByzantineTools, frame: Uint8Array): void {
    for (const { kind, id, data } of itemsIn(tools, decodeFrame(frame)))
      if (kind === 'command' && !this.#seen.has(id)) this.#seen.set(id, data.slice())
    for (const oldest of this.#seen.keys()) {
      if (this.#seen.size <= REMEMBERED) return
      this.#seen.delete(oldest)
    }
  }

  /** Occasionally returns a request with old commands, to send along with a status message. */
  replay(tools: ByzantineTools, frame: Frame): Frame[] {
    if (frame.kind !== 'status' || this.#seen.size === 0 || tools.random.next() >= REPLAY_PROBABILITY) return []
    const from = tools.random.integer(0, this.#seen.size)
    const items = [...this.#seen.values()]
      .slice(from, from + REPLAY_BATCH_MAX)
      .map((command) => makeItem(tools.group, 'repeat', command))
    return [{ to: frame.to, kind: 'request', bytes: signBody(tools, { kind: 'request', items: encodeBatch(items) }) }]
  }
}
