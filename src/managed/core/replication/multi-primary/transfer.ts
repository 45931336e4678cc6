/**
 * State transfer, for a member that lacks updates which all peers have purged. It pulls one peer's keys chunk by chunk,
 * and merges them into its own once it has all chunks.
 *
 * A `want` message requests the chunk at key index `from`, and `state` carries it. `transfer` is a random id, and
 * `idle` counts election timeouts without progress. The _backlog_ holds the applied updates that some peer may still
 * lack. A heartbeat's `purged` is the version vector of those that have left it. A _stamp_ is a hybrid logical clock
 * timestamp.
 */
import { ByteWriter } from '#core/base'
import { covers, coversAll, numberOf } from '../../clock'
import type { Member } from './member'
import { writeEntry, type StateChunk, type StateRequest } from './messages'
import type { Peer } from './peer'

/** Either side abandons a transfer after this many election timeouts without a chunk. */
const TRANSFER_TIMEOUTS = 8

/** The state as of the peer's first request. Key states are immutable, so they are shared with the replica. */
type Snapshot = Pick<StateChunk, 'transfer' | 'vector' | 'stamp' | 'entries'> & { idle: number }

interface Incoming {
  readonly peer: Peer
  readonly transfer: number
  readonly chunks: StateChunk[]
  from: number
  bytes: number
  idle: number
}

export class Transfers {
  readonly #member: Member
  readonly #snapshots = new Map<Peer, Snapshot>()
  #incoming: Incoming | null = null

  constructor(member: Member) {
    this.#member = member
  }

  /**
   * Once per election timeout: expires idle transfers, repeats an unanswered request, or starts a transfer if needed.
   */
  retry(): void {
    for (const [peer, snapshot] of this.#snapshots)
      if (++snapshot.idle > TRANSFER_TIMEOUTS) this.#snapshots.delete(peer)
    const incoming = this.#incoming
    if (incoming && ++incoming.idle <= TRANSFER_TIMEOUTS) {
      if (incoming.idle > 1) this.#requestChunk(incoming)
      return
    }
    const { random } = this.#member.config
    const sources = this.#sources()
    const peer = sources.length > 0 ? sources[random.integer(0, sources.length)] : undefined
    this.#incoming = peer
      ? { peer, transfer: random.integer(0, 2 ** 32), chunks: [], from: 0, bytes: 0, idle: 1 }
      : null
    if (this.#incoming) this.#requestChunk(this.#incoming)
  }

  /** Returns the peers whose state includes an update that this member needs next and that is in no backlog. */
  #sources(): Peer[] {
    const { livePeers, replica } = this.#member
    return livePeers.filter(({ lastHeartbeat }) =>
      [...(lastHeartbeat?.purged ?? [])].some(([writer, purged]) => {
        const next = { writer, number: numberOf(replica.applied, writer) + 1 }
        return (
          purged >= next.number &&
          !livePeers.some(
            (other) => other.lastHeartbeat && covers(other.vector, next) && !covers(other.lastHeartbeat.purged, next),
          )
        )
      }),
    )
  }

  #requestChunk({ peer, transfer, from }: Incoming): void {
    this.#member.send(peer, { kind: 'want', transfer, from })
  }

  /** Sends the requested chunk, first taking a snapshot if the transfer is new. */
  serve(peer: Peer, { transfer, from }: StateRequest): void {
    const {
      replica: { keys, applied, clock },
      config,
    } = this.#member
    const previousSnapshot = this.#snapshots.get(peer)
    // A snapshot visits every key, so each peer gets at most one per election timeout.
    if (from === 0 && previousSnapshot?.transfer !== transfer && previousSnapshot?.idle !== 0) {
      this.#snapshots.set(peer, {
        transfer,
        vector: applied,
        stamp: clock.last,
        entries: Array.from(keys.names(), (name) => ({ name, state: keys.get(name) })),
        idle: 0,
      })
    }
    const snapshot = this.#snapshots.get(peer)
    if (snapshot?.transfer !== transfer) return
    snapshot.idle = 0
    const { vector, stamp, entries } = snapshot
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
  receive(peer: Peer, chunk: StateChunk, bytes: number): boolean {
    const { replica, config } = this.#member
    const incoming = this.#incoming
    if (incoming?.peer !== peer || incoming.transfer !== chunk.transfer || incoming.from !== chunk.from) return false
    const [first = chunk] = incoming.chunks
    // A very late request for the first chunk creates a second snapshot with the same transfer id. Do not mix them.
    if (first.stamp !== chunk.stamp || !coversAll(first.vector, chunk.vector) || !coversAll(chunk.vector, first.vector))
      return false
    incoming.chunks.push(chunk)
    incoming.from += chunk.entries.length
    incoming.bytes += bytes
    incoming.idle = 0
    if (chunk.isLast || incoming.bytes > config.limits.snapshotBytesMax) this.#incoming = null
    else this.#requestChunk(incoming)
    if (chunk.isLast) replica.merge(incoming.chunks)
    return chunk.isLast
  }
}
