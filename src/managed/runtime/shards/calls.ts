/**
 * RPC from a member's background procedures (slot moves, transaction recovery) to any group, with leader discovery and
 * retries. A call is a client request that travels over the links between members:
 *
 *     frame: kind u8 | request or reply of core/wire
 *
 * `look` is a local, possibly stale read. Request kinds and reply codes that end in `-at` carry a request's consistency
 * requirement and a reply's freshness.
 */
import { nextBackoff, ByteWriter } from '#core/base'
import type { GroupResponse, GroupRequest, Environment } from '../../core/shards'
import { decodeReply, decodeRequest, encodeReply, encodeRequest, type ClientReply } from '../../core/wire'
import type { ProposalOutcome, ReadOutcome } from '../driver'
import type { MemberLimits } from './limits'
import type { MemberOptions } from './types'

/** A reserved group id for these frames. */
export const CALLS = 0x7fff_ffff

/** The first byte of such a frame. Part of the wire format. */
export const CALL_KINDS = { request: 0, reply: 1, spaceRequest: 2, space: 3 } as const

export type Outcome = ProposalOutcome | ReadOutcome

export interface CallHost extends Pick<MemberOptions, 'nodeId' | 'random' | 'nowMs' | 'after' | 'send'> {
  readonly limits: MemberLimits
  /** Executes a request on this member. */
  readonly serve: (request: GroupRequest, done: (outcome: Outcome) => void) => void
  /** Null if this member does not run the group, or knows no leader. */
  readonly leaderOf: (group: number) => string | null
  /** The members that may lead the group. */
  readonly candidatesOf: (group: number) => readonly string[]
}

interface Call {
  readonly request: GroupRequest
  readonly untilMs: number
  readonly done: (response: GroupResponse) => void
  /** The request ids of the attempts that have no reply yet. */
  readonly attempts: Set<number>
  /** How many attempts may have taken effect. */
  uncertainAttempts: number
  /** The attempt that the call waits for; null during a pause. */
  awaited: number | null
  retryMs: number
  /** The round-robin index into the candidates. */
  nextCandidate: number
  /** The last redirect was followed without a pause. */
  wasRedirected: boolean
  isDone: boolean
}

const FATAL_ERRORS: Readonly<Partial<Record<ClientReply['code'], string>>> = {
  'too-large': 'The request is too large for one entry of the log.',
  malformed: 'The member cannot read the request.',
  'other-lineage': 'The group was recovered by force after this position.',
  'level-refused': 'The group does not offer this consistency level.',
}

export class Calls implements Environment {
  readonly random: Environment['random']
  readonly #host: CallHost
  readonly #attempts = new Map<number, { readonly call: Call; readonly to: string }>()
  /** The presumed leader of each group: the member that replied last, or that a redirect named. */
  readonly #leaders = new Map<number, string>()
  /** When each member's process was reported to have exited. It is avoided for a while. */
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

  sendRequest(request: GroupRequest, withinMs: number, done: (response: GroupResponse) => void): void {
    const untilMs = this.nowMs() + withinMs
    this.#sendAttempt({
      request,
      untilMs,
      done,
      attempts: new Set(),
      uncertainAttempts: 0,
      awaited: null,
      retryMs: this.#host.limits.callRetryMs,
      nextCandidate: 0,
      wasRedirected: false,
      isDone: false,
    })
  }

  /** Drops a frame that cannot be read. */
  receive(from: string, frame: Uint8Array): void {
    const body = frame.subarray(1)
    const reply = frame[0] === CALL_KINDS.reply ? decodeReply(body) : undefined
    if (reply) return this.#handleReply(from, reply)
    const request = frame[0] === CALL_KINDS.request ? decodeRequest(body) : undefined
    if (request === undefined || request.kind === 'who-leads') return
    const { id, group = 0, payload } = request
    const kind = request.kind === 'propose-at' ? 'propose' : request.kind === 'read-at' ? 'read' : request.kind
    this.#host.serve(
      { group, kind, payload, ...('requirement' in request && { requirement: request.requirement }) },
      (outcome) => {
        this.#send(from, CALL_KINDS.reply, encodeReply(replyOf(id, outcome)), 'call-reply')
      },
    )
  }

  /** Handles a hint that a member's process has exited: calls that wait for it are retried elsewhere. */
  gone(memberId: string): void {
    this.#goneAtMs.set(memberId, this.nowMs())
    for (const [id, { call, to }] of [...this.#attempts]) if (to === memberId && call.awaited === id) this.#pause(call)
  }

  #send(to: string, kind: number, body: Uint8Array, name: string): void {
    this.#host.send(to, CALLS, new ByteWriter().byte(kind).raw(body).bytes, name)
  }

  #isGone(memberId: string): boolean {
    return this.nowMs() - (this.#goneAtMs.get(memberId) ?? -Infinity) < this.#host.limits.goneForMs
  }

  /** Picks the member for the next attempt: the pinned one, the presumed leader, or the next candidate. */
  #targetOf(call: Call): string {
    const { group, member, kind } = call.request
    const { nodeId, leaderOf, candidatesOf } = this.#host
    if (member !== undefined) return member
    const leader = leaderOf(group)
    if (leader !== null && kind === 'look') return nodeId
    const known = this.#leaders.get(group) ?? null
    const best = [leader, known].find((each) => each !== null && !this.#isGone(each))
    if (typeof best === 'string') return best
    const alive = candidatesOf(group).filter((each) => !this.#isGone(each))
    return alive[call.nextCandidate++ % alive.length] ?? nodeId
  }

  #sendAttempt(call: Call): void {
    const { request } = call
    const { group, kind, payload, requirement } = request
    const [id, to] = [this.#nextId++, this.#targetOf(call)]
    this.#attempts.set(id, { call, to })
    call.attempts.add(id)
    call.awaited = id
    call.uncertainAttempts++
    this.after(Math.max(0, Math.min(call.retryMs, call.untilMs - this.nowMs())), () => {
      if (call.awaited !== id) return
      call.retryMs = nextBackoff(call.retryMs, this.#host.limits.callRetryMsMax)
      this.#leaders.delete(group)
      this.#retry(call)
    })
    // Resume the procedure in its own turn, not inside the driver's flush.
    if (to === this.#host.nodeId)
      return this.#host.serve(request, (outcome) => {
        this.after(0, () => {
          this.#handleReply(to, replyOf(id, outcome))
        })
      })
    const header = requirement && kind !== 'look' ? { kind: `${kind}-at` as const, requirement } : { kind }
    this.#send(to, CALL_KINDS.request, encodeRequest({ ...header, id, group, payload }), 'call')
  }

  #handleReply(from: string, reply: ClientReply): void {
    const attempt = this.#attempts.get(reply.id)
    if (attempt?.to !== from) return
    const { call } = attempt
    const { group, kind, member } = call.request
    this.#attempts.delete(reply.id)
    call.attempts.delete(reply.id)
    this.#goneAtMs.delete(from)
    if (reply.code === 'ok' || reply.code === 'ok-at') {
      if (kind !== 'look' && member === undefined) this.#leaders.set(group, from)
      return this.#end(call, {
        kind: 'answered',
        reply: reply.payload,
        repeated: call.uncertainAttempts > 1,
        by: from,
        ...(reply.code === 'ok-at' && { freshness: reply.freshness }),
      })
    }
    if (reply.code !== 'unknown') call.uncertainAttempts--
    const message = FATAL_ERRORS[reply.code]
    if (message !== undefined) return this.#giveUp(call, reply.code, message)
    if (call.awaited !== reply.id) return
    const leaderHint =
      reply.code === 'not-leader' && reply.leaderId !== '' && !this.#isGone(reply.leaderId) ? reply.leaderId : null
    if (leaderHint === null) this.#leaders.delete(group)
    else this.#leaders.set(group, leaderHint)
    // Pause at every second redirect, so that two members that name each other cause no tight loop.
    call.wasRedirected = leaderHint !== null && !call.wasRedirected
    if (call.wasRedirected) this.#retry(call)
    else this.#pause(call)
  }

  #pause(call: Call): void {
    call.awaited = null
    this.after(this.#host.limits.callPauseMs, () => {
      this.#retry(call)
    })
  }

  #retry(call: Call): void {
    if (call.isDone) return
    if (this.nowMs() < call.untilMs) this.#sendAttempt(call)
    else this.#giveUp(call, 'no-leader', `Group ${call.request.group} did not answer in time.`)
  }

  #giveUp(call: Call, code: string, message: string): void {
    this.#end(
      call,
      call.request.kind === 'propose' && call.uncertainAttempts > 0
        ? { kind: 'unknown', message }
        : { kind: 'failed', code, message },
    )
  }

  #end(call: Call, response: GroupResponse): void {
    call.isDone = true
    call.awaited = null
    for (const id of call.attempts) this.#attempts.delete(id)
    call.done(response)
  }
}

/** Converts a driver's outcome to a wire reply. */
export function replyOf(id: number, outcome: Outcome | { readonly kind: 'malformed' }): ClientReply {
  switch (outcome.kind) {
    case 'applied':
    case 'answered':
      return outcome.freshness
        ? { code: 'ok-at', id, freshness: outcome.freshness, payload: outcome.reply }
        : { code: 'ok', id, payload: outcome.reply }
    case 'not-leader':
      return { code: 'not-leader', id, leaderId: outcome.leaderId ?? '', host: '', port: 0 }
    // The requested consistency could not be provided.
    case 'unmet':
      return { code: outcome.why, id }
    case 'dropped':
      return { code: 'unknown', id }
    default:
      return { code: outcome.kind, id }
  }
}
