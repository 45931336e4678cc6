/**
 * Client sessions (Ongaro's thesis, section 6.3): the reply to every operation that its client may still ask for again
 * is kept, so that an operation sent twice is applied once. Sessions are opened and ended through the log and evicted
 * oldest-used first, all part of the replicated state. The ids of those that ended are remembered for long, so that
 * commands of theirs that arrive late find no new session to be applied in. Behind those that are forgotten lies a
 * floor: what was opened before it is opened no more.
 *
 * A client with a single operation needs no session: the operation is sent with `once`, and its reply is kept with the
 * id as with an ended one. So a retry finds the reply, then (once newer replies took its room) only that there was one,
 * and finally, when the id is forgotten, is refused by the floor.
 */
import type { ByteReader } from '#core/base'
import { CLIENT_ID_BYTES, readPackedClientId, unpackClientId } from './client-id'
import { FingerprintSum, type Print } from './fingerprint-sum'
import { Fingerprint } from './hash'
import { BARE, keptReply, type Reply, type SessionUse } from './replies'
import type { SnapshotWriter } from './snapshot'

export interface SessionLimits {
  readonly sessionsMax: number
  /** Operations of one client whose replies may be wanted at the same time. */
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
  /** Replies below this sequence are no longer wanted. */
  lowest = 1
  lastUse = 0
  readonly replies = new Map<number, Uint8Array>()
  replyBytes = 0
  /** What the sum holds of it. */
  print: Print = { a: 0, b: 0 }
  /** Changed since its print was made. */
  isChanged = false

  keep(sequence: number, reply: Uint8Array): void {
    this.replies.set(sequence, reply)
    this.replyBytes += reply.length
  }

  forgetBelow(lowest: number): void {
    if (lowest <= this.lowest) return
    this.lowest = lowest
    for (const [sequence, reply] of this.replies) {
      if (sequence >= lowest) continue
      this.replies.delete(sequence)
      this.replyBytes -= reply.length
    }
  }

  printWith(clientId: string): Print {
    const print = new Fingerprint().text(clientId).number(this.lowest).number(this.lastUse)
    // Not in the order in which they were given, which means nothing.
    const replies = new FingerprintSum()
    for (const [sequence, reply] of this.replies) replies.add(new Fingerprint().number(sequence).bytes(reply).finish())
    replies.addTo(print)
    return print.finish()
  }
}

export type SessionAnswer =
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
  /** When each ended, in that order. */
  readonly #ended = new Map<string, number>()
  /**
   * When the last one ended whose id is forgotten; null until a client says after which end its session begins, for
   * logs of earlier versions know no floor.
   */
  #floor: number | null = null
  /** Replies to single operations by client id, the oldest first. Each id is in `#ended` as well. */
  readonly #single = new Map<string, Uint8Array>()
  #singleBytes = 0
  /** Counts uses and ends. */
  #clock = 0
  readonly #sum = new FingerprintSum()
  readonly #changed = new Map<string, Session>()

  constructor(limits: SessionLimits, onEnded: (clientId: string) => void) {
    this.#limits = limits
    this.#onEnded = onEnded
  }

  /** `after`: see the command. */
  open(clientId: string, after: number | null): 'done' | 'session-expired' | Extract<Reply, { kind: 'open-after' }> {
    if (this.#ended.has(clientId)) return 'session-expired'
    if (after !== null) this.#floor ??= this.#lowestFloor()
    const begins = after ?? 0
    const isRefused =
      this.#floor !== null && (begins < this.#floor || begins > this.#clock) && !this.#sessions.has(clientId)
    if (isRefused) return after === null ? 'session-expired' : { kind: 'open-after', place: this.#floor as number }
    this.#touch(clientId, this.#sessions.get(clientId) ?? new Session())
    if (this.#sessions.size <= this.#limits.sessionsMax) return 'done'
    for (const oldest of this.#sessions.keys()) {
      this.close(oldest)
      break
    }
    return 'done'
  }

  /** `lastUse` other than null: only if it was not used since. */
  close(clientId: string, lastUse: number | null = null): 'done' | 'not-found' | 'mismatch' {
    const session = this.#sessions.get(clientId)
    if (!session) return 'not-found'
    if (lastUse !== null && session.lastUse !== lastUse) return 'mismatch'
    this.#sum.subtract(session.print)
    this.#sessions.delete(clientId)
    this.#changed.delete(clientId)
    this.#end(clientId)
    this.#onEnded(clientId)
    return 'done'
  }

  /** Remembers an id that is used up, and forgets the oldest where there are too many. */
  #end(clientId: string): void {
    this.#rememberEnded(clientId, ++this.#clock)
    for (const [oldest, at] of this.#ended) {
      if (this.#ended.size <= this.#limits.endedMax) break
      this.#forgetReply(oldest)
      this.#sum.subtract(endedPrint(oldest, at))
      this.#ended.delete(oldest)
      if (this.#floor !== null) this.#floor = at
    }
  }

  /** Rounded, so that members that are a few commands apart give one answer, and far above the floor. */
  place(): number {
    return this.#clock - (this.#clock % Math.ceil(this.#limits.endedMax / 64))
  }

  /** Null if the single operation of this client is to be applied now. `after`: see the command. */
  replyToOnce(clientId: string, after: number): Uint8Array | null {
    const reply = this.#single.get(clientId)
    if (reply) return reply
    if (this.#ended.has(clientId)) return BARE['already-answered']
    this.#floor ??= this.#lowestFloor()
    return after < this.#floor || after > this.#clock || this.#sessions.has(clientId) ? BARE['session-expired'] : null
  }

  keepOnce(clientId: string, reply: Uint8Array): void {
    this.#end(clientId)
    this.#rememberReply(clientId, reply)
    for (const oldest of this.#single.keys()) {
      if (this.#singleBytes <= this.#limits.replyBytesMax || this.#single.size === 1) break
      this.#forgetReply(oldest)
    }
  }

  #rememberReply(clientId: string, reply: Uint8Array): void {
    this.#single.set(clientId, reply)
    this.#singleBytes += reply.length
    this.#sum.add(replyPrint(clientId, reply))
  }

  #forgetReply(clientId: string): void {
    const reply = this.#single.get(clientId)
    if (!reply) return
    this.#single.delete(clientId)
    this.#singleBytes -= reply.length
    this.#sum.subtract(replyPrint(clientId, reply))
  }

  /**
   * Where none was kept: while there is room none was forgotten, and what was forgotten ended before the oldest that is
   * remembered.
   */
  #lowestFloor(): number {
    const [oldest = 0] = this.#ended.values()
    return this.#ended.size < this.#limits.endedMax ? 0 : oldest
  }

  #rememberEnded(clientId: string, at: number): void {
    this.#ended.set(clientId, at)
    this.#sum.add(endedPrint(clientId, at))
  }

  #touch(clientId: string, session: Session): void {
    this.#sessions.delete(clientId)
    this.#sessions.set(clientId, session)
    session.lastUse = ++this.#clock
    if (session.isChanged) return
    session.isChanged = true
    this.#changed.set(clientId, session)
  }

  /**
   * Decides on an operation: to be applied, or the reply that it already has. The reply to a fresh one is to be kept in
   * the session.
   */
  admit(clientId: string, sequence: number, lowestOutstanding: number): SessionAnswer {
    const session = this.#sessions.get(clientId)
    if (!session) return EXPIRED
    this.#touch(clientId, session)
    session.forgetBelow(lowestOutstanding)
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

  /** Costs what was used since the last time. */
  addTo(print: Fingerprint): void {
    for (const [clientId, session] of this.#changed) {
      session.isChanged = false
      this.#sum.subtract(session.print)
      session.print = session.printWith(clientId)
      this.#sum.add(session.print)
    }
    this.#changed.clear()
    this.#sum.addTo(print)
    print.number(this.#sessions.size)
    print.number(this.#ended.size)
    print.number(this.#clock)
    if (this.#floor !== null) print.number(this.#floor)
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
   * What earlier versions do not know goes after all parts, and only where there is any: so a state of theirs has the
   * same bytes in every version.
   */
  saveRest(out: SnapshotWriter): void {
    if (this.#floor !== null) out.varint(this.#floor)
    if (this.#single.size === 0) return
    out.varint(this.#single.size)
    for (const [clientId, reply] of this.#single) out.clientId(clientId).sized(reply)
  }

  loadRest(reader: ByteReader): void {
    if (reader.left === 0) return
    this.#floor = reader.varint()
    if (this.#floor > this.#clock) reader.fail()
    if (reader.left === 0) return
    const count = reader.varint()
    if (count === 0) reader.fail()
    for (let i = 0; i < count && !reader.failed; i++) {
      const clientId = readPackedClientId(reader)
      const reply = keptReply(reader.sized())
      if (reply.length === 0 || !this.#ended.has(clientId) || this.#single.has(clientId)) reader.fail()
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
    const reply = keptReply(reader.sized())
    if (sequence <= last || reply.length === 0) reader.fail()
    last = sequence
    session.replies.set(sequence, reply)
    session.replyBytes += reply.length
  }
  return session
}

const endedPrint = (clientId: string, at: number): Fingerprint =>
  new Fingerprint().byte(0xff).text(clientId).number(at).finish()
const replyPrint = (clientId: string, reply: Uint8Array): Fingerprint =>
  new Fingerprint().byte(0xfe).text(clientId).bytes(reply).finish()
