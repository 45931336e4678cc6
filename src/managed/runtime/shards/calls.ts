/**
 * How a procedure of this member asks any group. A call is a client's request, sent over the connections between
 * members:
 *
 *     frame: kind u8 | request or reply of core/wire
 */
import { nextBackoff, ByteWriter } from '#core/base'
import type { Answer, Ask, Reach } from '../../core/shards'
import { decodeReply, decodeRequest, encodeReply, encodeRequest, type ClientReply } from '../../core/wire'
import type { ProposalOutcome, ReadOutcome } from '../driver'
import type { MemberLimits } from './limits'
import type { MemberOptions } from './types'

/** In place of a group's id: the frame belongs to no group. */
export const CALLS = 0x7fff_ffff

/** The first byte of such a frame. These numbers are the format. */
export const CALL_KINDS = { request: 0, reply: 1, spaceQuestion: 2, space: 3 } as const

export type Outcome = ProposalOutcome | ReadOutcome

export interface CallHost extends Pick<MemberOptions, 'nodeId' | 'random' | 'nowMs' | 'after' | 'send'> {
  readonly limits: MemberLimits
  /** Carries a request out on this member. */
  readonly serve: (ask: Ask, done: (outcome: Outcome) => void) => void
  /** Null if this member does not run the group, or knows no leader. */
  readonly leaderOf: (group: number) => string | null
  /** The members that may lead the group. */
  readonly candidatesOf: (group: number) => readonly string[]
}

interface Call {
  readonly ask: Ask
  readonly untilMs: number
  readonly done: (answer: Answer) => void
  /** The ids of the copies that have no reply yet. */
  readonly copies: Set<number>
  /** How many copies may have taken effect. */
  doubts: number
  /** The copy that the call waits for; null during a pause. */
  awaited: number | null
  repeatMs: number
  /** Counts through the candidates. */
  turn: number
  /** The last refusal was followed without a pause. */
  wasRedirected: boolean
  isOver: boolean
}

const FINAL: Readonly<Partial<Record<ClientReply['code'], string>>> = {
  'too-large': 'The request is too large for one entry of the log.',
  malformed: 'The member cannot read the request.',
  'other-lineage': 'The group was recovered by force after this position.',
  'level-refused': 'The group does not offer this consistency level.',
}

export class Calls implements Reach {
  readonly random: Reach['random']
  readonly #host: CallHost
  readonly #copies = new Map<number, { readonly call: Call; readonly to: string }>()
  /** Who answered last for each group, or was named as its leader. */
  readonly #leaders = new Map<number, string>()
  readonly #goneAtMs = new Map<string, number>()
  #nextId: number

  constructor(host: CallHost) {
    this.#host = host
    this.random = host.random
    // A reply to an earlier process of this member must match no call of this one.
    this.#nextId = host.random.integer(0, 2 ** 31) * 2 ** 20
  }

  nowMs(): number {
    return this.#host.nowMs()
  }

  after(ms: number, run: () => void): void {
    this.#host.after(ms, run)
  }

  ask(ask: Ask, withinMs: number, done: (answer: Answer) => void): void {
    const untilMs = this.nowMs() + withinMs
    this.#sendCopy({
      ask,
      untilMs,
      done,
      copies: new Set(),
      doubts: 0,
      awaited: null,
      repeatMs: this.#host.limits.callRepeatMs,
      turn: 0,
      wasRedirected: false,
      isOver: false,
    })
  }

  /** Drops a frame that cannot be read. */
  receive(from: string, frame: Uint8Array): void {
    const body = frame.subarray(1)
    const reply = frame[0] === CALL_KINDS.reply ? decodeReply(body) : undefined
    if (reply) return this.#replied(from, reply)
    const request = frame[0] === CALL_KINDS.request ? decodeRequest(body) : undefined
    if (request === undefined || request.kind === 'who-leads') return
    const { id, group = 0, payload } = request
    const kind = request.kind === 'propose-at' ? 'propose' : request.kind === 'read-at' ? 'read' : request.kind
    this.#host.serve({ group, kind, payload, ...('demand' in request && { demand: request.demand }) }, (outcome) => {
      this.#send(from, CALL_KINDS.reply, encodeReply(replyOf(id, outcome)), 'call-reply')
    })
  }

  /** The process of a member has probably ended: calls that wait for it go to another member now. */
  gone(memberId: string): void {
    this.#goneAtMs.set(memberId, this.nowMs())
    for (const [id, { call, to }] of [...this.#copies]) if (to === memberId && call.awaited === id) this.#pause(call)
  }

  #send(to: string, kind: number, body: Uint8Array, name: string): void {
    this.#host.send(to, CALLS, new ByteWriter().byte(kind).raw(body).bytes, name)
  }

  #isGone(memberId: string): boolean {
    return this.nowMs() - (this.#goneAtMs.get(memberId) ?? -Infinity) < this.#host.limits.goneForMs
  }

  #targetOf(call: Call): string {
    const { group, member, kind } = call.ask
    const { nodeId, leaderOf, candidatesOf } = this.#host
    if (member !== undefined) return member
    const leader = leaderOf(group)
    if (leader !== null && kind === 'look') return nodeId
    const known = this.#leaders.get(group) ?? null
    const best = [leader, known].find((each) => each !== null && !this.#isGone(each))
    if (typeof best === 'string') return best
    const left = candidatesOf(group).filter((each) => !this.#isGone(each))
    return left[call.turn++ % left.length] ?? nodeId
  }

  #sendCopy(call: Call): void {
    const { ask } = call
    const { group, kind, payload, demand } = ask
    const [id, to] = [this.#nextId++, this.#targetOf(call)]
    this.#copies.set(id, { call, to })
    call.copies.add(id)
    call.awaited = id
    call.doubts++
    this.after(Math.max(0, Math.min(call.repeatMs, call.untilMs - this.nowMs())), () => {
      if (call.awaited !== id) return
      call.repeatMs = nextBackoff(call.repeatMs, this.#host.limits.callRepeatMsMax)
      this.#leaders.delete(group)
      this.#repeat(call)
    })
    // The procedure goes on in a turn of its own, not in the middle of the driver's.
    if (to === this.#host.nodeId)
      return this.#host.serve(ask, (outcome) => {
        this.after(0, () => {
          this.#replied(to, replyOf(id, outcome))
        })
      })
    const request = demand && kind !== 'look' ? { kind: `${kind}-at` as const, demand } : { kind }
    this.#send(to, CALL_KINDS.request, encodeRequest({ ...request, id, group, payload }), 'call')
  }

  #replied(from: string, reply: ClientReply): void {
    const copy = this.#copies.get(reply.id)
    if (copy?.to !== from) return
    const { call } = copy
    const { group, kind, member } = call.ask
    this.#copies.delete(reply.id)
    call.copies.delete(reply.id)
    this.#goneAtMs.delete(from)
    if (reply.code === 'ok' || reply.code === 'ok-at') {
      if (kind !== 'look' && member === undefined) this.#leaders.set(group, from)
      return this.#end(call, {
        kind: 'answered',
        reply: reply.payload,
        repeated: call.doubts > 1,
        by: from,
        ...(reply.code === 'ok-at' && { standing: reply.standing }),
      })
    }
    if (reply.code !== 'unknown') call.doubts--
    const message = FINAL[reply.code]
    if (message !== undefined) return this.#giveUp(call, reply.code, message)
    if (call.awaited !== reply.id) return
    const named =
      reply.code === 'not-leader' && reply.leaderId !== '' && !this.#isGone(reply.leaderId) ? reply.leaderId : null
    if (named === null) this.#leaders.delete(group)
    else this.#leaders.set(group, named)
    // Two members that name each other are not asked in a tight loop.
    call.wasRedirected = named !== null && !call.wasRedirected
    if (call.wasRedirected) this.#repeat(call)
    else this.#pause(call)
  }

  #pause(call: Call): void {
    call.awaited = null
    this.after(this.#host.limits.callPauseMs, () => {
      this.#repeat(call)
    })
  }

  #repeat(call: Call): void {
    if (call.isOver) return
    if (this.nowMs() < call.untilMs) this.#sendCopy(call)
    else this.#giveUp(call, 'no-leader', `Group ${call.ask.group} did not answer in time.`)
  }

  #giveUp(call: Call, code: string, message: string): void {
    this.#end(
      call,
      call.ask.kind === 'propose' && call.doubts > 0 ? { kind: 'unknown', message } : { kind: 'failed', code, message },
    )
  }

  #end(call: Call, answer: Answer): void {
    call.isOver = true
    call.awaited = null
    for (const id of call.copies) this.#copies.delete(id)
    call.done(answer)
  }
}

/** What a client is told of an outcome. */
export function replyOf(id: number, outcome: Outcome | { readonly kind: 'malformed' }): ClientReply {
  switch (outcome.kind) {
    case 'applied':
    case 'answered':
      return outcome.standing
        ? { code: 'ok-at', id, standing: outcome.standing, payload: outcome.reply }
        : { code: 'ok', id, payload: outcome.reply }
    case 'not-leader':
      return { code: 'not-leader', id, leaderId: outcome.leaderId ?? '', host: '', port: 0 }
    case 'unmet':
      return { code: outcome.why, id }
    case 'dropped':
      return { code: 'unknown', id }
    default:
      return { code: outcome.kind, id }
  }
}
