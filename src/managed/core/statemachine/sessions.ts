/**
 * Client sessions (Ongaro's thesis, section 6.3). The reply to every operation that a client may still retry is cached,
 * so that a duplicate is not applied again. Sessions are replicated state: they are opened and closed through the log,
 * and evicted in LRU order.
 *
 * The ids of ended sessions are remembered, so that late duplicates cannot reopen a session and execute in it. That
 * list is bounded. A logical "session clock" counts uses and ends, and the "floor" is its value when the most recently
 * evicted id ended. A client stamps its first request with a reading of that clock, and a timestamp below the floor is
 * rejected: the request could be a duplicate from an evicted id.
 *
 * A client with a single operation needs no session. It sends `once`, and its id is remembered as ended, together with
 * the reply. A retry gets that reply at first, then `already-answered` once the reply is evicted, and is finally
 * rejected by the floor once the id is evicted.
 */
import type { ByteReader } from '#core/base'
import { CLIENT_ID_BYTES, readPackedClientId, unpackClientId } from './client-id'
import { FingerprintSum, type Digest } from './fingerprint-sum'
import { Fingerprint } from './hash'
import { BARE_REPLIES, retainReply, type Reply, type SessionUse } from './replies'
import type { SnapshotWriter } from './snapshot'

export interface SessionLimits {
  readonly sessionsMax: number
  /** The maximum number of cached replies per session. */
  readonly outstandingMax: number
  /** Bytes of those replies, and of all replies to single operations; one reply always fits. */
  readonly replyBytesMax: number
  /** How many ids of ended sessions and single operations are remembered. */
  readonly endedMax: number
}

export const SESSION_LIMITS: SessionLimits = {
  sessionsMax: 4096,
  outstandingMax: 256,
  replyBytesMax: 4 * 1024 * 1024,
  endedMax: 16_384,
}

class Session {
  /** The client no longer awaits replies below this sequence number. */
  lowest = 1
  lastUse = 0
  readonly replies = new Map<number, Uint8Array>()
  replyBytes = 0
  /** This session's current contribution to the state hash. */
  digest: Digest = { a: 0, b: 0 }
  /** Whether `digest` is out of date. */
  isChanged = false

  cacheReply(sequence: number, reply: Uint8Array): void {
    this.replies.set(sequence, reply)
    this.replyBytes += reply.length
  }

  discardBelow(lowest: number): void {
    if (lowest <= this.lowest) return
    this.lowest = lowest
    for (const [sequence, reply] of this.replies) {
      if (sequence >= lowest) continue
      this.replies.delete(sequence)
      this.replyBytes -= reply.length
    }
  }

  computeDigest(clientId: string): Digest {
    const digest = new Fingerprint().text(clientId).number(this.lowest).number(this.lastUse)
    // Use a sum, because the insertion order of replies must not affect the hash.
    const replies = new FingerprintSum()
    for (const [sequence, reply] of this.replies) replies.add(new Fingerprint().number(sequence).bytes(reply).finish())
    replies.addTo(digest)
    return digest.finish()
  }
}

export type Admission =
  | { readonly kind: 'fresh'; readonly session: Session }
  | { readonly kind: 'answered'; readonly reply: Uint8Array }
  | { readonly kind: 'session-expired' | 'already-answered' | 'too-many-outstanding' }

const EXPIRED = { kind: 'session-expired' } as const
const ALREADY = { kind: 'already-answered' } as const
const TOO_MANY = { kind: 'too-many-outstanding' } as const

export class Sessions {
  readonly #limits: SessionLimits
  readonly #onEnded: (clientId: string) => void
  /** By packed client id, in order of last use, the oldest first. */
  readonly #sessions = new Map<string, Session>()
  /** The session clock at which each id ended, oldest first. */
  readonly #ended = new Map<string, number>()
  /**
   * The session clock at which the most recently evicted id ended. Null until a client sends a timestamp, because logs
   * of earlier versions have no floor.
   */
  #floor: number | null = null
  /** Replies to single operations by client id, the oldest first. Each id is in `#ended` as well. */
  readonly #onceReplies = new Map<string, Uint8Array>()
  #onceReplyBytes = 0
  /** The session clock, which counts uses and ends of sessions. */
  #clock = 0
  readonly #sum = new FingerprintSum()
  readonly #changed = new Map<string, Session>()

  constructor(limits: SessionLimits, onEnded: (clientId: string) => void) {
    this.#limits = limits
    this.#onEnded = onEnded
  }

  /**
   * Opens or renews a session. Renewals and clients of earlier versions pass no `timestamp`. The reply `open-after`
   * carries, in `place`, a valid timestamp to retry with.
   */
  open(
    clientId: string,
    timestamp: number | null,
  ): 'done' | 'session-expired' | Extract<Reply, { kind: 'open-after' }> {
    if (this.#ended.has(clientId)) return 'session-expired'
    if (timestamp !== null) this.#floor ??= this.#lowestFloor()
    // A request without a timestamp counts as the oldest possible.
    const stamp = timestamp ?? 0
    const isRefused =
      this.#floor !== null && (stamp < this.#floor || stamp > this.#clock) && !this.#sessions.has(clientId)
    if (isRefused) return timestamp === null ? 'session-expired' : { kind: 'open-after', place: this.#floor as number }
    this.#touch(clientId, this.#sessions.get(clientId) ?? new Session())
    if (this.#sessions.size <= this.#limits.sessionsMax) return 'done'
    for (const oldest of this.#sessions.keys()) {
      this.close(oldest)
      break
    }
    return 'done'
  }

  /** With `lastUse`, closes the session only if it was not used since. */
  close(clientId: string, lastUse: number | null = null): 'done' | 'not-found' | 'mismatch' {
    const session = this.#sessions.get(clientId)
    if (!session) return 'not-found'
    if (lastUse !== null && session.lastUse !== lastUse) return 'mismatch'
    this.#sum.subtract(session.digest)
    this.#sessions.delete(clientId)
    this.#changed.delete(clientId)
    this.#end(clientId)
    this.#onEnded(clientId)
    return 'done'
  }

  /** Records an id as ended, and evicts the oldest beyond the limit. */
  #end(clientId: string): void {
    this.#rememberEnded(clientId, ++this.#clock)
    for (const [oldest, at] of this.#ended) {
      if (this.#ended.size <= this.#limits.endedMax) break
      this.#evictReply(oldest)
      this.#sum.subtract(endedDigest(oldest, at))
      this.#ended.delete(oldest)
      if (this.#floor !== null) this.#floor = at
    }
  }

  /** The session clock, rounded down so that members a few commands apart agree. It stays far above the floor. */
  currentTimestamp(): number {
    return this.#clock - (this.#clock % Math.ceil(this.#limits.endedMax / 64))
  }

  /** Returns the reply to a duplicate or expired `once` command, or null if it must be applied now. */
  replyToOnce(clientId: string, timestamp: number): Uint8Array | null {
    const reply = this.#onceReplies.get(clientId)
    if (reply) return reply
    if (this.#ended.has(clientId)) return BARE_REPLIES['already-answered']
    this.#floor ??= this.#lowestFloor()
    return timestamp < this.#floor || timestamp > this.#clock || this.#sessions.has(clientId)
      ? BARE_REPLIES['session-expired']
      : null
  }

  cacheOnceReply(clientId: string, reply: Uint8Array): void {
    this.#end(clientId)
    this.#rememberReply(clientId, reply)
    for (const oldest of this.#onceReplies.keys()) {
      if (this.#onceReplyBytes <= this.#limits.replyBytesMax || this.#onceReplies.size === 1) break
      this.#evictReply(oldest)
    }
  }

  #rememberReply(clientId: string, reply: Uint8Array): void {
    this.#onceReplies.set(clientId, reply)
    this.#onceReplyBytes += reply.length
    this.#sum.add(replyDigest(clientId, reply))
  }

  #evictReply(clientId: string): void {
    const reply = this.#onceReplies.get(clientId)
    if (!reply) return
    this.#onceReplies.delete(clientId)
    this.#onceReplyBytes -= reply.length
    this.#sum.subtract(replyDigest(clientId, reply))
  }

  /**
   * Derives a floor for a state that has none yet. If the list is not full, no id was evicted. Otherwise all evicted
   * ids ended before the oldest one in it.
   */
  #lowestFloor(): number {
    const [oldest = 0] = this.#ended.values()
    return this.#ended.size < this.#limits.endedMax ? 0 : oldest
  }

  #rememberEnded(clientId: string, at: number): void {
    this.#ended.set(clientId, at)
    this.#sum.add(endedDigest(clientId, at))
  }

  #touch(clientId: string, session: Session): void {
    this.#sessions.delete(clientId)
    this.#sessions.set(clientId, session)
    session.lastUse = ++this.#clock
    if (session.isChanged) return
    session.isChanged = true
    this.#changed.set(clientId, session)
  }

  /** The duplicate check. For a `fresh` operation, the caller applies it and caches the reply in the session. */
  admit(clientId: string, sequence: number, lowestOutstanding: number): Admission {
    const session = this.#sessions.get(clientId)
    if (!session) return EXPIRED
    this.#touch(clientId, session)
    session.discardBelow(lowestOutstanding)
    if (sequence < session.lowest) return ALREADY
    const reply = session.replies.get(sequence)
    if (reply) return { kind: 'answered', reply }
    const isFull =
      session.replies.size >= this.#limits.outstandingMax || session.replyBytes >= this.#limits.replyBytesMax
    return isFull ? TOO_MANY : { kind: 'fresh', session }
  }

  uses(): SessionUse[] {
    return Array.from(this.#sessions, ([clientId, { lastUse }]) => ({ clientId: unpackClientId(clientId), lastUse }))
  }

  /** Adds the sessions to the state hash, rehashing only those used since the last call. */
  addTo(digest: Fingerprint): void {
    for (const [clientId, session] of this.#changed) {
      session.isChanged = false
      this.#sum.subtract(session.digest)
      session.digest = session.computeDigest(clientId)
      this.#sum.add(session.digest)
    }
    this.#changed.clear()
    this.#sum.addTo(digest)
    digest.number(this.#sessions.size)
    digest.number(this.#ended.size)
    digest.number(this.#clock)
    if (this.#floor !== null) digest.number(this.#floor)
  }

  save(out: SnapshotWriter): void {
    out.varint(this.#clock)
    out.varint(this.#sessions.size)
    for (const [clientId, { lowest, lastUse, replies }] of this.#sessions) {
      out.clientId(clientId).varint(lowest).varint(lastUse)
      out.varint(replies.size)
      for (const sequence of [...replies.keys()].sort((one, other) => one - other))
        out.varint(sequence).sized(replies.get(sequence) as Uint8Array)
    }
    out.varint(this.#ended.size)
    for (const [clientId, at] of this.#ended) out.clientId(clientId).varint(at)
  }

  /**
   * Writes the fields that earlier versions lack. They come last and only if present, so a state from an earlier
   * version has the same bytes in every version.
   */
  saveTrailer(out: SnapshotWriter): void {
    if (this.#floor !== null) out.varint(this.#floor)
    if (this.#onceReplies.size === 0) return
    out.varint(this.#onceReplies.size)
    for (const [clientId, reply] of this.#onceReplies) out.clientId(clientId).sized(reply)
  }

  loadTrailer(reader: ByteReader): void {
    if (reader.left === 0) return
    this.#floor = reader.varint()
    if (this.#floor > this.#clock) reader.fail()
    if (reader.left === 0) return
    const count = reader.varint()
    if (count === 0) reader.fail()
    for (let i = 0; i < count && !reader.failed; i++) {
      const clientId = readPackedClientId(reader)
      const reply = retainReply(reader.sized())
      if (reply.length === 0 || !this.#ended.has(clientId) || this.#onceReplies.has(clientId)) reader.fail()
      this.#rememberReply(clientId, reply)
    }
  }

  load(reader: ByteReader): void {
    const clock = reader.varint()
    const count = reader.varint()
    if (count > this.#limits.sessionsMax) reader.fail()
    for (let i = 0, last = 0; i < count && !reader.failed; i++) {
      const clientId = readPackedClientId(reader)
      const session = readSession(reader)
      if (session.lastUse <= last || session.lastUse > clock || this.#sessions.has(clientId)) reader.fail()
      last = session.lastUse
      session.isChanged = true
      this.#sessions.set(clientId, session)
      this.#changed.set(clientId, session)
    }
    this.#loadEnded(reader, clock)
    this.#clock = clock
  }

  #loadEnded(reader: ByteReader, clock: number): void {
    const count = reader.varint()
    if (count > this.#limits.endedMax || count * (CLIENT_ID_BYTES + 1) > reader.left) reader.fail()
    for (let i = 0, last = 0; i < count && !reader.failed; i++) {
      const clientId = readPackedClientId(reader)
      const at = reader.varint()
      if (at <= last || at > clock || this.#sessions.has(clientId) || this.#ended.has(clientId)) reader.fail()
      last = at
      this.#rememberEnded(clientId, at)
    }
  }
}

function readSession(reader: ByteReader): Session {
  const session = new Session()
  session.lowest = reader.varint()
  session.lastUse = reader.varint()
  const count = reader.varint()
  if (session.lowest === 0) reader.fail()
  for (let i = 0, last = session.lowest - 1; i < count && !reader.failed; i++) {
    const sequence = reader.varint()
    const reply = retainReply(reader.sized())
    if (sequence <= last || reply.length === 0) reader.fail()
    last = sequence
    session.replies.set(sequence, reply)
    session.replyBytes += reply.length
  }
  return session
}

const endedDigest = (clientId: string, at: number): Fingerprint =>
  new Fingerprint().byte(0xff).text(clientId).number(at).finish()
const replyDigest = (clientId: string, reply: Uint8Array): Fingerprint =>
  new Fingerprint().byte(0xfe).text(clientId).bytes(reply).finish()
