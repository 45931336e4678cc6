/**
 * Coordinates a client request, as in Dynamo, in up to two rounds: read from R members, then write to W. The
 * coordinator merges every response into its own replica. It counts itself in both rounds, which is safe because none
 * of its messages is sent before its own records are durable.
 */
import { coversAll, EMPTY_VECTOR, join, numberOf, type Vector } from '../../clock'
import { POSITION_STAMP, type StoreOutcome, type StoreRequest } from '../../machine'
import { BARE, encodeReply, type Query, type Reply } from '../../statemachine'
import {
  changed,
  changeOf,
  followSession,
  keyOf,
  nameAsked,
  nameChanged,
  nameOf,
  openContext,
  readRequest,
  replyTo,
  type Write,
} from '../keys'
import { needsMeeting, setsMeet } from './description'
import type { Hints } from './hints'
import type { Member } from './member'
import type { Entry, Message, Range } from './messages'
import { bytesOf, printOf } from './replica'

/**
 * A round times out once both `ms` and `timeouts` election timeouts have passed. A write waits longer, since it cannot
 * be retried.
 */
const PATIENCE = { read: { ms: 1_000, timeouts: 2 }, store: { ms: 3_000, timeouts: 3 } } as const
/** The memory limit for rounds in flight. */
const ROUNDS_BYTES_MAX = 64 * 1024 * 1024

type Scan = Extract<Query, { kind: 'scan' }>
type Answers = ReadonlyMap<string, Message<'has'>>

interface Round {
  readonly request: StoreRequest
  readonly question: Message<'read' | 'store'>
  /** The peers that count towards the quorum. */
  readonly heard: Set<string>
  readonly answers: Map<string, Message<'has'>>
  readonly isEnough: (members: number) => boolean
  readonly done: () => void
  readonly expired: StoreOutcome
}

const only = (name: string): Range => ({ prefix: '', from: name, limit: 0 })
const answered = (reply: Uint8Array, vector = EMPTY_VECTOR, ageMs: number | null = null): StoreOutcome => ({
  kind: 'answered',
  reply,
  vector,
  ageMs,
})

export class Coordinator {
  readonly #member: Member
  readonly #hints: Hints
  readonly #setsMeet: boolean
  readonly #rounds = new Map<number, Round & { readonly sinceTick: number; readonly bytes: number }>()
  #bytes = 0

  constructor(member: Member, hints: Hints) {
    this.#member = member
    this.#hints = hints
    this.#setsMeet = setsMeet(member.quorums, member.config.members.length)
  }

  request(stamped: StoreRequest): void {
    const member = this.#member
    const stamp = numberOf(stamped.after, POSITION_STAMP)
    const request = { ...stamped, after: new Map(stamped.after) }
    request.after.delete(POSITION_STAMP)
    const asked = readRequest(request.kind, request.bytes)
    if (asked.kind === 'reply') return this.#end(request, answered(asked.reply))
    if (needsMeeting(request.level) && !this.#setsMeet) return this.#end(request, { kind: 'level-refused' })
    if (![...request.after.keys()].every((id) => member.isMember(id)))
      return this.#end(request, { kind: 'other-lineage' })
    if (!member.isServing) return this.#end(request, { kind: 'not-yet' })
    if (this.#bytes > ROUNDS_BYTES_MAX) return this.#end(request, { kind: 'busy' })
    if (asked.kind === 'query') this.#query(request, asked.query)
    else if (followSession(member, stamp)) this.#prepare(request, asked)
    else this.#end(request, { kind: 'not-yet' })
  }

  /** Counts a response towards its round. The caller has already merged its entries. */
  heard(from: string, answer: Message<'has' | 'stored'>): void {
    const round = this.#rounds.get(answer.request)
    if (round?.question.kind !== (answer.kind === 'has' ? 'read' : 'store')) return
    round.heard.add(from)
    if (answer.kind === 'has') round.answers.set(from, answer)
    this.#count(round)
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
      const { ms, timeouts } = PATIENCE[round.question.kind]
      if (!isServing || (age * timing.tickMs >= ms && age >= timeouts * timing.electionTicks)) {
        this.#close(round)
        this.#end(round.request, round.expired)
      } else if (age % retryTicks === 0) this.#send(round)
    }
  }

  #query(request: StoreRequest, query: Query): void {
    const { keys } = this.#member.replica
    switch (query.kind) {
      case 'get':
      case 'versions':
      case 'count':
      case 'elements': {
        const range = only(nameAsked(query))
        return this.#ask(request, range, EMPTY_VECTOR, (answers) => {
          this.#show(request, this.#own(range).entries, answers, keys.answer(query))
        })
      }
      case 'list':
        return this.#scan(request, { ...query, kind: 'scan', prefix: '', to: null })
      case 'scan':
        return this.#scan(request, query)
      default:
        return this.#end(request, answered(encodeReply(keys.answer(query))))
    }
  }

  /**
   * Returns keys only as far as every responder's page reaches. Each key is read as by `get`, but the result is not a
   * snapshot.
   */
  #scan(request: StoreRequest, scan: Scan, limit = Math.min(scan.limit, 2 ** 20) + 1): void {
    const range = {
      prefix: nameOf('register', scan.prefix),
      from: nameOf('register', scan.from < scan.prefix ? scan.prefix : scan.from),
      limit,
    }
    this.#ask(request, range, EMPTY_VECTOR, (answers) => {
      const own = this.#own(range)
      const [cut] = [own, ...answers.values()]
        .filter(({ next }) => next > range.from)
        .map(({ next }) => keyOf(next))
        .filter((key) => scan.to === null || key < scan.to)
        .sort()
      const reply = this.#member.replica.keys.answer({ ...scan, to: cut ?? scan.to })
      if (cut === undefined || reply.kind !== 'pairs') this.#show(request, own.entries, answers, reply)
      else if (reply.pairs.length > 0 || reply.more) this.#show(request, own.entries, answers, { ...reply, more: true })
      // The page held only tombstones, so continue with a larger one.
      else
        this.#repair(request, own.entries, answers, () => {
          this.#scan(request, { ...scan, from: cut }, Math.min(2 * limit, 2 ** 20))
        })
    })
  }

  #own(range: Range) {
    return this.#member.replica.read(range, this.#member.config.limits.appendBytesMax)
  }

  #show(request: StoreRequest, entries: readonly Entry[], answers: Answers, reply: Reply): void {
    const position = entries.reduce((vector, { state }) => join(vector, state.context), EMPTY_VECTOR)
    this.#repair(request, entries, answers, () => {
      this.#end(request, answered(encodeReply(reply), position, needsMeeting(request.level) ? 0 : null))
    })
  }

  /**
   * Read repair. At `causal` and `strong` it writes the result back to W members before `done`. At weaker levels it
   * updates the stale responders without waiting.
   */
  #repair(request: StoreRequest, entries: readonly Entry[], answers: Answers, done: () => void): void {
    if (entries.length === 0) return done()
    const prints = (of: readonly Entry[]): string => of.map(({ name, state }) => printOf(name, state)).join()
    const own = prints(entries)
    const holders = new Set([...answers].filter(([, answer]) => prints(answer.entries) === own).map(([id]) => id))
    const store = { kind: 'store', request: 0, entries, after: 0, upTo: 0 } as const
    if (needsMeeting(request.level)) return this.#store(request, store, holders, 'not-yet', done)
    this.#member.send(
      [...answers.keys()].filter((id) => !holders.has(id)),
      store,
      'repair',
    )
    done()
  }

  /**
   * Runs a read round before the write where needed: to order the write after those that its consistency level
   * requires, and because the client's context is trusted only once members know the writes in it.
   */
  #prepare(request: StoreRequest, write: Write): void {
    const { operation } = write
    const member = this.#member
    const name = nameChanged(operation)
    const seen =
      operation.kind === 'replace' && operation.context !== null
        ? openContext(operation.context, operation.key, member.config.groupId)
        : EMPTY_VECTOR
    if (seen === null || ![...seen.keys()].every((id) => member.isMember(id)))
      return this.#end(request, answered(BARE['bad-context']))
    const asksNobody = request.level === 'eventual' && coversAll(this.#known(only(name), new Map()), seen)
    if (asksNobody) this.#write(request, name, write)
    else
      this.#ask(request, only(name), seen, () => {
        this.#write(request, name, write)
      })
  }

  #write(request: StoreRequest, name: string, { operation, by }: Write): void {
    const { id, replica, config, number: after } = this.#member
    const before = replica.base(name)
    const change = changeOf(before, operation, id, replica.keys.rules)
    if (typeof change === 'string') return this.#end(request, answered(BARE[change]))
    const [number, atMs] = [after + 1, config.wallMs()]
    const position = new Map([[id, number]])
    const entry = {
      name,
      state: changed(before, change, { dot: { writer: id, number }, stamp: replica.clock.next(atMs), atMs, by }),
    }
    // Persist the sequence number first: a crash between the two records then skips a number, and never reuses one.
    replica.hold(position)
    replica.put(entry, atMs)
    this.#hints.add(number, name)
    const outcome = answered(encodeReply(replyTo(before, change, replica.keys.rules)), position)
    this.#store(
      request,
      { kind: 'store', request: 0, entries: [entry], after, upTo: number },
      new Set<string>(),
      'unknown',
      () => {
        this.#end(request, outcome)
      },
    )
  }

  /** Returns the vector of writes that the local keys in the range reflect, after merging these responses. */
  #known({ from, limit }: Range, answers: Answers): Vector {
    const { holds, keys } = this.#member.replica
    return [...answers.values()].reduce(
      (vector, answer) => join(vector, answer.holds),
      limit === 0 ? join(holds, keys.get(from).context) : holds,
    )
  }

  /**
   * Reads from R members, and from more until the range reflects `seen` and the session's position. If R + W > N, any R
   * members already have all of the session's writes.
   */
  #ask(request: StoreRequest, range: Range, seen: Vector, done: (answers: Answers) => void): void {
    const needed = this.#setsMeet ? seen : join(seen, request.after)
    const answers = new Map<string, Message<'has'>>()
    this.#open({
      request,
      question: { kind: 'read', request: this.#member.nextRequest(), ...range },
      heard: new Set(),
      answers,
      expired: { kind: 'not-yet' },
      isEnough: (members) =>
        members >= this.#member.quorums.read && (needed.size === 0 || coversAll(this.#known(range, answers), needed)),
      done: () => {
        done(answers)
      },
    })
  }

  #store(
    request: StoreRequest,
    store: Message<'store'>,
    heard: Set<string>,
    expired: 'not-yet' | 'unknown',
    done: () => void,
  ): void {
    this.#open({
      request,
      question: { ...store, request: this.#member.nextRequest() },
      heard,
      answers: new Map(),
      expired: { kind: expired },
      done,
      isEnough: (members) => members >= this.#member.quorums.write,
    })
  }

  #open(round: Round): void {
    const { question } = round
    const isEnough = round.isEnough(1 + round.heard.size)
    // A new write is sent to all members, however small W is.
    if (!isEnough || (question.kind === 'store' && question.upTo > 0)) this.#send(round)
    if (isEnough) return round.done()
    const bytes = (question.kind === 'store' ? question.entries : []).reduce(
      (sum, entry) => sum + bytesOf(entry),
      round.request.bytes.length,
    )
    this.#bytes += bytes
    this.#rounds.set(question.request, { ...round, sinceTick: this.#member.ticks, bytes })
  }

  /** A read is resent even to members that have responded, since they may have caught up with the session. */
  #send({ question, heard }: Round): void {
    this.#member.send(
      [...this.#member.peers.keys()].filter((id) => question.kind === 'read' || !heard.has(id)),
      question,
    )
  }

  #count(round: Round): void {
    if (!round.isEnough(1 + round.heard.size)) return
    this.#close(round)
    round.done()
  }

  #close({ question }: Round): void {
    this.#bytes -= this.#rounds.get(question.request)?.bytes ?? 0
    this.#rounds.delete(question.request)
  }

  #end({ token }: StoreRequest, outcome: StoreOutcome): void {
    const { out, replica } = this.#member
    out.answer(
      token,
      outcome.kind === 'answered'
        ? { ...outcome, vector: new Map(outcome.vector).set(POSITION_STAMP, replica.clock.last) }
        : outcome,
    )
  }
}
