/**
 * Coordinates a client request, as in Dynamo, in up to two rounds: read from R members, then write to W. The
 * coordinator merges every response into its own replica. It counts itself in both rounds, which is safe because none
 * of its messages is sent before its own records are durable.
 *
 * The message pairs are `read`/`has` and `store`/`stored`. A `store` of a new write covers the coordinator's sequence
 * numbers in (`after`, `upTo`]; both are 0 in a repair. `holds` is the version vector of the writes that a member has.
 * A _name_ is a key prefixed with its type: register, counter or set.
 *
 * A client request's `after` is its session's _position_: a version vector of the writes that it must see, plus a
 * timestamp under `POSITION_STAMP`. `not-yet` fails a request without effect, `unknown` means that a write may still
 * take effect, and `other-lineage` that the position is from another cluster.
 */
import { coversAll, EMPTY_VECTOR, join, numberOf, type Vector } from '../../clock'
import { POSITION_STAMP, type LeaderlessOutcome, type LeaderlessRequest } from '../../machine'
import { BARE_REPLIES, encodeReply, type Query, type Reply } from '../../statemachine'
import {
  applyChange,
  changeOf,
  observeSessionStamp,
  keyOf,
  nameOfQuery,
  nameOfOperation,
  nameOf,
  decodeContext,
  readRequest,
  replyToChange,
  type Write,
} from '../keys'
import { needsOverlap, quorumsOverlap } from './description'
import type { Hints } from './hints'
import type { Member } from './member'
import type { Entry, Message, Range } from './messages'
import { bytesOf, digestOf } from './replica'

/**
 * A round times out once both `ms` and `timeouts` election timeouts have passed. A write waits longer, since it cannot
 * be retried.
 */
const ROUND_TIMEOUTS = { read: { ms: 1_000, timeouts: 2 }, store: { ms: 3_000, timeouts: 3 } } as const
/** The memory limit for rounds in flight. */
const ROUNDS_BYTES_MAX = 64 * 1024 * 1024
/** Caps the page size that a scan requests from each member. */
const SCAN_KEYS_MAX = 2 ** 20

type Scan = Extract<Query, { kind: 'scan' }>
type Responses = ReadonlyMap<string, Message<'has'>>

interface Round {
  readonly request: LeaderlessRequest
  readonly message: Message<'read' | 'store'>
  /** The peers that count towards the quorum. */
  readonly responders: Set<string>
  readonly responses: Map<string, Message<'has'>>
  readonly hasQuorum: (members: number) => boolean
  readonly done: () => void
  /** The outcome if the round times out. */
  readonly expired: LeaderlessOutcome
}

/** A limit of 0 selects only the name `from`. */
const singleKey = (name: string): Range => ({ prefix: '', from: name, limit: 0 })
/** A successful outcome. `ageMs` bounds the reply's staleness; null if unknown. */
const answered = (reply: Uint8Array, vector = EMPTY_VECTOR, ageMs: number | null = null): LeaderlessOutcome => ({
  kind: 'answered',
  reply,
  vector,
  ageMs,
})

export class Coordinator {
  readonly #member: Member
  readonly #hints: Hints
  readonly #quorumsOverlap: boolean
  readonly #rounds = new Map<number, Round & { readonly sinceTick: number; readonly bytes: number }>()
  #bytes = 0

  constructor(member: Member, hints: Hints) {
    this.#member = member
    this.#hints = hints
    this.#quorumsOverlap = quorumsOverlap(member.quorums, member.config.members.length)
  }

  request(original: LeaderlessRequest): void {
    const member = this.#member
    const stamp = numberOf(original.after, POSITION_STAMP)
    const request = { ...original, after: new Map(original.after) }
    request.after.delete(POSITION_STAMP)
    const decoded = readRequest(request.kind, request.bytes)
    if (decoded.kind === 'reply') return this.#respond(request, answered(decoded.reply))
    if (needsOverlap(request.level) && !this.#quorumsOverlap) return this.#respond(request, { kind: 'level-refused' })
    if (![...request.after.keys()].every((id) => member.isMember(id)))
      return this.#respond(request, { kind: 'other-lineage' })
    if (!member.isServing) return this.#respond(request, { kind: 'not-yet' })
    if (this.#bytes > ROUNDS_BYTES_MAX) return this.#respond(request, { kind: 'busy' })
    if (decoded.kind === 'query') this.#query(request, decoded.query)
    else if (observeSessionStamp(member, stamp)) this.#prepare(request, decoded)
    else this.#respond(request, { kind: 'not-yet' })
  }

  /** Counts a response towards its round. The caller has already merged its entries. */
  handleResponse(from: string, response: Message<'has' | 'stored'>): void {
    const round = this.#rounds.get(response.request)
    if (round?.message.kind !== (response.kind === 'has' ? 'read' : 'store')) return
    round.responders.add(from)
    if (response.kind === 'has') round.responses.set(from, response)
    this.#checkQuorum(round)
  }

  tick(): void {
    const {
      ticks,
      retryTicks,
      isServing,
      config: { timing },
    } = this.#member
    for (const round of this.#rounds.values()) {
      const age = ticks - round.sinceTick
      const { ms, timeouts } = ROUND_TIMEOUTS[round.message.kind]
      if (!isServing || (age * timing.tickMs >= ms && age >= timeouts * timing.electionTicks)) {
        this.#close(round)
        this.#respond(round.request, round.expired)
      } else if (age % retryTicks === 0) this.#send(round)
    }
  }

  #query(request: LeaderlessRequest, query: Query): void {
    const { keys } = this.#member.replica
    switch (query.kind) {
      case 'get':
      case 'versions':
      case 'count':
      case 'elements': {
        const range = singleKey(nameOfQuery(query))
        return this.#readQuorum(request, range, EMPTY_VECTOR, (responses) => {
          this.#finishRead(request, this.#readLocal(range).entries, responses, keys.answer(query))
        })
      }
      case 'list':
        return this.#scan(request, { ...query, kind: 'scan', prefix: '', to: null })
      case 'scan':
        return this.#scan(request, query)
      default:
        return this.#respond(request, answered(encodeReply(keys.answer(query))))
    }
  }

  /**
   * Returns keys only as far as every responder's page reaches. Each key is read as by `get`, but the result is not a
   * snapshot.
   */
  #scan(request: LeaderlessRequest, scan: Scan, limit = Math.min(scan.limit, SCAN_KEYS_MAX) + 1): void {
    const range = {
      prefix: nameOf('register', scan.prefix),
      from: nameOf('register', scan.from < scan.prefix ? scan.prefix : scan.from),
      limit,
    }
    this.#readQuorum(request, range, EMPTY_VECTOR, (responses) => {
      const own = this.#readLocal(range)
      const [pageEnd] = [own, ...responses.values()]
        .filter(({ next }) => next > range.from)
        .map(({ next }) => keyOf(next))
        .filter((key) => scan.to === null || key < scan.to)
        .sort()
      const reply = this.#member.replica.keys.answer({ ...scan, to: pageEnd ?? scan.to })
      if (pageEnd === undefined || reply.kind !== 'pairs') this.#finishRead(request, own.entries, responses, reply)
      else if (reply.pairs.length > 0 || reply.more)
        this.#finishRead(request, own.entries, responses, { ...reply, more: true })
      // The page held only tombstones, so continue with a larger one.
      else
        this.#repair(request, own.entries, responses, () => {
          this.#scan(request, { ...scan, from: pageEnd }, Math.min(2 * limit, SCAN_KEYS_MAX))
        })
    })
  }

  #readLocal(range: Range) {
    return this.#member.replica.read(range, this.#member.config.limits.appendBytesMax)
  }

  #finishRead(request: LeaderlessRequest, entries: readonly Entry[], responses: Responses, reply: Reply): void {
    const position = entries.reduce((vector, { state }) => join(vector, state.context), EMPTY_VECTOR)
    this.#repair(request, entries, responses, () => {
      this.#respond(request, answered(encodeReply(reply), position, needsOverlap(request.level) ? 0 : null))
    })
  }

  /**
   * Read repair. At `causal` and `strong` it writes the result back to W members before `done`. At weaker levels it
   * updates the stale responders without waiting.
   */
  #repair(request: LeaderlessRequest, entries: readonly Entry[], responses: Responses, done: () => void): void {
    if (entries.length === 0) return done()
    const digests = (list: readonly Entry[]): string => list.map(({ name, state }) => digestOf(name, state)).join()
    const own = digests(entries)
    const holders = new Set(
      [...responses].filter(([, response]) => digests(response.entries) === own).map(([id]) => id),
    )
    const store = { kind: 'store', request: 0, entries, after: 0, upTo: 0 } as const
    if (needsOverlap(request.level)) return this.#writeQuorum(request, store, holders, 'not-yet', done)
    this.#member.send(
      [...responses.keys()].filter((id) => !holders.has(id)),
      store,
      'repair',
    )
    done()
  }

  /**
   * Runs a read round before the write where needed: to order the write after those that its consistency level
   * requires, and because the client's context is trusted only once members know the writes in it.
   */
  #prepare(request: LeaderlessRequest, write: Write): void {
    const { operation } = write
    const member = this.#member
    const name = nameOfOperation(operation)
    const seen =
      operation.kind === 'replace' && operation.context !== null
        ? decodeContext(operation.context, operation.key, member.config.groupId)
        : EMPTY_VECTOR
    if (seen === null || ![...seen.keys()].every((id) => member.isMember(id)))
      return this.#respond(request, answered(BARE_REPLIES['bad-context']))
    const skipsReadRound =
      request.level === 'eventual' && coversAll(this.#knownWrites(singleKey(name), new Map()), seen)
    if (skipsReadRound) this.#write(request, name, write)
    else
      this.#readQuorum(request, singleKey(name), seen, () => {
        this.#write(request, name, write)
      })
  }

  #write(request: LeaderlessRequest, name: string, { operation, by }: Write): void {
    const { id, replica, config, number: after } = this.#member
    const before = replica.base(name)
    const change = changeOf(before, operation, id, replica.keys.rules)
    if (typeof change === 'string') return this.#respond(request, answered(BARE_REPLIES[change]))
    const [number, atMs] = [after + 1, config.wallMs()]
    const position = new Map([[id, number]])
    const entry = {
      name,
      state: applyChange(before, change, { dot: { writer: id, number }, stamp: replica.clock.next(atMs), atMs, by }),
    }
    // Persist the sequence number first: a crash between the two records then skips a number, and never reuses one.
    replica.markHeld(position)
    replica.put(entry, atMs)
    this.#hints.add(number, name)
    const outcome = answered(encodeReply(replyToChange(before, change, replica.keys.rules)), position)
    this.#writeQuorum(
      request,
      { kind: 'store', request: 0, entries: [entry], after, upTo: number },
      new Set<string>(),
      'unknown',
      () => {
        this.#respond(request, outcome)
      },
    )
  }

  /** Returns the vector of writes that the local keys in the range reflect, after merging these responses. */
  #knownWrites({ from, limit }: Range, responses: Responses): Vector {
    const { holds, keys } = this.#member.replica
    return [...responses.values()].reduce(
      (vector, response) => join(vector, response.holds),
      limit === 0 ? join(holds, keys.get(from).context) : holds,
    )
  }

  /**
   * Reads from R members, and from more until the range reflects `seen` and the session's position. If R + W > N, any R
   * members already have all of the session's writes.
   */
  #readQuorum(request: LeaderlessRequest, range: Range, seen: Vector, done: (responses: Responses) => void): void {
    const needed = this.#quorumsOverlap ? seen : join(seen, request.after)
    const responses = new Map<string, Message<'has'>>()
    this.#open({
      request,
      message: { kind: 'read', request: this.#member.nextRequest(), ...range },
      responders: new Set(),
      responses,
      expired: { kind: 'not-yet' },
      hasQuorum: (members) =>
        members >= this.#member.quorums.read &&
        (needed.size === 0 || coversAll(this.#knownWrites(range, responses), needed)),
      done: () => {
        done(responses)
      },
    })
  }

  #writeQuorum(
    request: LeaderlessRequest,
    store: Message<'store'>,
    responders: Set<string>,
    expired: 'not-yet' | 'unknown',
    done: () => void,
  ): void {
    this.#open({
      request,
      message: { ...store, request: this.#member.nextRequest() },
      responders,
      responses: new Map(),
      expired: { kind: expired },
      done,
      hasQuorum: (members) => members >= this.#member.quorums.write,
    })
  }

  /** Starts a round, or completes it at once if it already has a quorum. */
  #open(round: Round): void {
    const { message } = round
    const hasQuorum = round.hasQuorum(1 + round.responders.size)
    // A new write is sent to all members, however small W is.
    if (!hasQuorum || (message.kind === 'store' && message.upTo > 0)) this.#send(round)
    if (hasQuorum) return round.done()
    const bytes = (message.kind === 'store' ? message.entries : []).reduce(
      (sum, entry) => sum + bytesOf(entry),
      round.request.bytes.length,
    )
    this.#bytes += bytes
    this.#rounds.set(message.request, { ...round, sinceTick: this.#member.ticks, bytes })
  }

  /** Sends a round's message. A read also goes to members that have responded, since they may have caught up. */
  #send({ message, responders }: Round): void {
    this.#member.send(
      [...this.#member.peers.keys()].filter((id) => message.kind === 'read' || !responders.has(id)),
      message,
    )
  }

  #checkQuorum(round: Round): void {
    if (!round.hasQuorum(1 + round.responders.size)) return
    this.#close(round)
    round.done()
  }

  #close({ message }: Round): void {
    this.#bytes -= this.#rounds.get(message.request)?.bytes ?? 0
    this.#rounds.delete(message.request)
  }

  #respond({ token }: LeaderlessRequest, outcome: LeaderlessOutcome): void {
    const { out, replica } = this.#member
    out.respond(
      token,
      outcome.kind === 'answered'
        ? { ...outcome, vector: new Map(outcome.vector).set(POSITION_STAMP, replica.clock.last) }
        : outcome,
    )
  }
}
