/**
 * State transfer, for a member that lacks updates which all peers have purged. It pulls one peer's keys chunk by chunk,
 * and merges them into its own once it has all chunks.
 */
import { ByteWriter } from '#core/base'
import { covers, coversAll, numberOf } from '../../clock'
import type { Member } from './member'
import { writeEntry, type Part, type Want } from './messages'
import type { Peer } from './peer'

/** Either side abandons a transfer after this many election timeouts without a chunk. */
const PATIENCE_TIMEOUTS = 8

/** The state as of the peer's first request. Key states are immutable, so they are shared with the replica. */
type Image = Pick<Part, 'transfer' | 'vector' | 'stamp' | 'entries'> & { idle: number }

interface Incoming {
  readonly peer: Peer
  readonly transfer: number
  readonly parts: Part[]
  from: number
  bytes: number
  idle: number
}

export class Transfers {
  readonly #member: Member
  readonly #images = new Map<Peer, Image>()
  #incoming: Incoming | null = null

  constructor(member: Member) {
    this.#member = member
  }

  /** Called once in each election timeout. */
  retry(): void {
    for (const [peer, image] of this.#images) if (++image.idle > PATIENCE_TIMEOUTS) this.#images.delete(peer)
    const incoming = this.#incoming
    if (incoming && ++incoming.idle <= PATIENCE_TIMEOUTS) {
      if (incoming.idle > 1) this.#ask(incoming)
      return
    }
    const { random } = this.#member.config
    const sources = this.#sources()
    const peer = sources.length > 0 ? sources[random.integer(0, sources.length)] : undefined
    this.#incoming = peer ? { peer, transfer: random.integer(0, 2 ** 32), parts: [], from: 0, bytes: 0, idle: 1 } : null
    if (this.#incoming) this.#ask(this.#incoming)
  }

  /** Returns the peers whose state includes an update that this member needs next and that is in no backlog. */
  #sources(): Peer[] {
    const { heard, replica } = this.#member
    return heard.filter(({ said }) =>
      [...(said?.forgotten ?? [])].some(([writer, forgotten]) => {
        const next = { writer, number: numberOf(replica.applied, writer) + 1 }
        return (
          forgotten >= next.number &&
          !heard.some((other) => other.said && covers(other.vector, next) && !covers(other.said.forgotten, next))
        )
      }),
    )
  }

  #ask({ peer, transfer, from }: Incoming): void {
    this.#member.send(peer, { kind: 'want', transfer, from })
  }

  serve(peer: Peer, { transfer, from }: Want): void {
    const {
      replica: { keys, applied, clock },
      config,
    } = this.#member
    const earlier = this.#images.get(peer)
    // A snapshot visits every key, so each peer gets at most one per election timeout.
    if (from === 0 && earlier?.transfer !== transfer && earlier?.idle !== 0) {
      this.#images.set(peer, {
        transfer,
        vector: applied,
        stamp: clock.last,
        entries: Array.from(keys.names(), (name) => ({ name, state: keys.get(name) })),
        idle: 0,
      })
    }
    const image = this.#images.get(peer)
    if (image?.transfer !== transfer) return
    image.idle = 0
    const { vector, stamp, entries } = image
    const size = new ByteWriter()
    let to = from
    for (let entry; size.at < config.limits.snapshotChunkBytes && (entry = entries[to]); to++) writeEntry(size, entry)
    this.#member.send(peer, {
      kind: 'state',
      transfer,
      from,
      isLast: to >= entries.length,
      vector,
      stamp,
      entries: entries.slice(from, to),
    })
  }

  /** Returns true if this chunk completed the transfer, and the state is now merged. */
  take(peer: Peer, part: Part, bytes: number): boolean {
    const { replica, config } = this.#member
    const incoming = this.#incoming
    if (incoming?.peer !== peer || incoming.transfer !== part.transfer || incoming.from !== part.from) return false
    const [first = part] = incoming.parts
    // A very late request for the first chunk creates a second snapshot with the same transfer id. Do not mix them.
    if (first.stamp !== part.stamp || !coversAll(first.vector, part.vector) || !coversAll(part.vector, first.vector))
      return false
    incoming.parts.push(part)
    incoming.from += part.entries.length
    incoming.bytes += bytes
    incoming.idle = 0
    if (part.isLast || incoming.bytes > config.limits.snapshotBytesMax) this.#incoming = null
    else this.#ask(incoming)
    if (part.isLast) replica.merge(incoming.parts)
    return part.isLast
  }
}
