/**
 * Sends a write to one group, where it takes effect at most once, and pools the sessions for that. An unanswered write
 * is retried at the same group until the deadline: only that group's own reply, which may be `moved`, can prove that it
 * did not apply the write.
 *
 * The query `place` reads a logical session clock. New sessions and sessionless writes are dated with it (`after`), so
 * that very late duplicates can be rejected. A `Procedure` is a coroutine that yields to wait for replies and timers.
 */
import type { ShardTable } from '#core/observation'
import { decodeReply, encodeCommand, encodeQuery, type SingleOperation } from '../../statemachine'
import { all, sendRequest, type GroupResponse, type GroupRequest, type Procedure, type Environment } from '../procedure'
import { groupOf, membersOf } from '../table'
import { requirementAt } from './positions'
import { failed, UNEXPECTED_REPLY, ROUTER_LIMITS, type Failed, type RoutedResult, type RequestOptions } from './types'

/** Where one attempt goes, and how long it may take. */
export interface Attempt extends Pick<GroupRequest, 'group' | 'requirement' | 'member'> {
  /** The timeout while the group has certainly not received the request. */
  readonly withinMs: number
  readonly untilMs: number
}

/** A pooled session. It has at most one write in flight. */
interface Session {
  readonly clientId: string
  sequence: number
  usedMs: number
}

const SESSION_CLOCK_QUERY = encodeQuery({ kind: 'place' })

/** Adds the request's options to an attempt. `isStrong` overrides the level with `strong`. */
export function attemptOf({ requirement, member }: RequestOptions, attempt: Attempt, isStrong: boolean): Attempt {
  if (requirement === undefined && member === undefined) return attempt
  return {
    ...attempt,
    ...(requirement && { requirement: requirementAt(requirement, attempt.group, isStrong) }),
    ...(member !== undefined && { member }),
  }
}

export function requestOf(
  { group, requirement, member }: Attempt,
  kind: GroupRequest['kind'],
  payload: Uint8Array,
): GroupRequest {
  return requirement === undefined && member === undefined
    ? { group, kind, payload }
    : { group, kind, payload, ...(requirement && { requirement }), ...(member !== undefined && { member }) }
}

/** Fails a request that is pinned to a member without a replica of the group. */
export function checkHasReplica(table: ShardTable, group: number, { member }: RequestOptions): Failed | null {
  const entry = member === undefined ? undefined : groupOf(table, group)
  if (member === undefined || entry === undefined || membersOf(entry).includes(member)) return null
  return failed('no-data', `${member} is no member of group ${group}. Its members are ${entry.members.join(', ')}.`)
}

/** Decodes the response to a request that changes no data, for which an unknown outcome is a plain failure. */
export function readOutcome(response: GroupResponse, group: number): Exclude<RoutedResult, { kind: 'unknown' }> {
  if (response.kind !== 'answered') return response.kind === 'failed' ? response : failed('no-leader', response.message)
  const reply = decodeReply(response.reply)
  return reply === null || reply.kind === 'malformed'
    ? UNEXPECTED_REPLY
    : { kind: 'answered', reply, group, by: [response.by], freshness: response.freshness }
}

/** Returns null once the session is open. */
export function* openSessionAt(group: number, clientId: string, withinMs: number): Procedure<Failed | null> {
  for (let opens = 0, after = 0; opens < ROUTER_LIMITS.opensMax; opens++) {
    const opened = readOutcome(
      yield* sendRequest(
        { group, kind: 'propose', payload: encodeCommand({ kind: 'open-session', clientId, after }) },
        withinMs,
      ),
      group,
    )
    if (opened.kind !== 'answered') return opened
    if (opened.reply.kind === 'done') return null
    if (opened.reply.kind !== 'open-after') break
    after = opened.reply.place
  }
  return failed('session-expired', 'The group opened no session.')
}

export class Writes {
  readonly #env: Environment
  /** The idle sessions of each group, most recently used last. */
  readonly #idle = new Map<number, Session[]>()
  #sweptMs = 0

  constructor(env: Environment) {
    this.#env = env
  }

  /** Writes in an idle session of the group, or in a new one. */
  *inSession(operation: SingleOperation, attempt: Attempt): Procedure<RoutedResult> {
    const session = this.#takeIdle(attempt.group) ?? (yield* this.#open(attempt))
    if ('kind' in session) return session
    const sequence = ++session.sequence
    const outcome = yield* this.#propose(
      encodeCommand({ kind: 'operate', clientId: session.clientId, sequence, lowestOutstanding: sequence, operation }),
      attempt,
    )
    // The other idle sessions are older, so they have expired too.
    if (outcome.kind === 'failed' && outcome.code === 'session-expired') this.#idle.delete(attempt.group)
    else this.#returnIdle(attempt.group, session, outcome.kind === 'answered')
    return outcome
  }

  /** Writes with one log entry, and leaves no session behind. */
  *once(operation: SingleOperation, attempt: Attempt): Procedure<RoutedResult> {
    const { group, withinMs } = attempt
    const clock = readOutcome(
      yield* sendRequest({ group, kind: 'read', payload: SESSION_CLOCK_QUERY }, withinMs),
      group,
    )
    if (clock.kind !== 'answered') return clock
    return clock.reply.kind === 'number'
      ? yield* this.#propose(
          encodeCommand({ kind: 'once', clientId: this.#newId(), after: clock.reply.value, operation }),
          attempt,
        )
      : UNEXPECTED_REPLY
  }

  /** Ends the idle sessions. Those of a group that does not answer expire by themselves. */
  *close(withinMs: number): Procedure<void> {
    const closing = [...this.#idle].flatMap(([group, sessions]) =>
      sessions.map(({ clientId }) =>
        sendRequest({ group, kind: 'propose', payload: encodeCommand({ kind: 'close-session', clientId }) }, withinMs),
      ),
    )
    this.#idle.clear()
    yield* all(closing)
  }

  /**
   * Proposes a command, and resends it if the outcome is unknown. After an unanswered copy, a rejection by the session
   * no longer proves that the write had no effect.
   */
  *#propose(payload: Uint8Array, attempt: Attempt): Procedure<RoutedResult> {
    const request = requestOf(attempt, 'propose', payload)
    const first = yield* sendRequest(request, attempt.withinMs)
    const leftMs = attempt.untilMs - this.#env.nowMs()
    const response = first.kind === 'unknown' && leftMs > 0 ? yield* sendRequest(request, leftMs) : first
    if (response.kind !== 'answered') return first.kind === 'unknown' ? first : response
    const outcome = readOutcome(response, attempt.group)
    const kind = outcome.kind === 'answered' ? outcome.reply.kind : null
    if (kind === 'already-answered') return { kind: 'unknown', message: 'The answer was given up before it came.' }
    if (kind !== 'session-expired' && kind !== 'too-many-outstanding') return outcome
    return first.kind === 'unknown' || response.repeated
      ? { kind: 'unknown', message: 'The session expired before the answer came.' }
      : failed('session-expired', 'The session has expired.')
  }

  *#open({ group, withinMs }: Attempt): Procedure<Session | Failed> {
    const clientId = this.#newId()
    return (yield* openSessionAt(group, clientId, withinMs)) ?? { clientId, sequence: 0, usedMs: this.#env.nowMs() }
  }

  #takeIdle(group: number): Session | undefined {
    const nowMs = this.#env.nowMs()
    const isFresh = ({ usedMs }: Session): boolean => nowMs - usedMs < ROUTER_LIMITS.sessionIdleMsMax
    if (nowMs - this.#sweptMs > ROUTER_LIMITS.tryMs) {
      this.#sweptMs = nowMs
      for (const [each, sessions] of this.#idle) {
        if (sessions.some(isFresh)) this.#idle.set(each, sessions.filter(isFresh))
        else this.#idle.delete(each)
      }
    }
    return this.#idle.get(group)?.pop()
  }

  #returnIdle(group: number, session: Session, wasUsed: boolean): void {
    if (wasUsed) session.usedMs = this.#env.nowMs()
    const sessions = this.#idle.get(group)
    if (sessions === undefined) this.#idle.set(group, [session])
    else sessions.push(session)
  }

  #newId(): string {
    const randomHex32 = (): string =>
      this.#env.random
        .integer(0, 2 ** 32)
        .toString(16)
        .padStart(8, '0')
    return randomHex32() + randomHex32()
  }
}
