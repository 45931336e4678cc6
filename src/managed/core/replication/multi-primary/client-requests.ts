/**
 * Serves client requests from the local replica. For the session guarantees, a request waits until the replica has
 * applied the session's position (a version vector), for at most one election timeout.
 *
 * A position also carries the session's highest timestamp, under the key `POSITION_STAMP`. A request fails with
 * `not-yet` if the wait times out, and with `other-lineage` if its position can never be reached. The _roster_ is the
 * membership list, in which each id has a stage: `member`, `leaving` or `removed`. A peer's `caughtUpTo` is a recent
 * heartbeat of that peer whose updates are all applied here. A _run_ is a random id of one process start, which peers'
 * heartbeats echo as `yourRun`.
 */
import { coversAll, EMPTY_VECTOR, memberOf, numberOf, vectorOf, type Vector } from '../../clock'
import { POSITION_STAMP, type LeaderlessOutcome, type LeaderlessRequest } from '../../machine'
import { BARE_REPLIES, encodeReply } from '../../statemachine'
import { changeOf, observeSessionStamp, nameOfOperation, readRequest, replyToChange, type Write } from '../keys'
import type { Member } from './member'
import type { Heartbeat } from './messages'
import { stageOf } from './roster'

/** Estimated memory of one vector entry. */
const WRITER_BYTES = 64

interface WaitingRequest {
  readonly token: number
  readonly untilTick: number
  readonly bytes: number
  /** Returns null if the request must keep waiting. */
  readonly attempt: () => LeaderlessOutcome | null
}

export class ClientRequests {
  readonly #member: Member
  #waiting: WaitingRequest[] = []
  #bytes = 0

  constructor(member: Member) {
    this.#member = member
  }

  request({ token, kind, bytes, level, after: position }: LeaderlessRequest): void {
    const member = this.#member
    const {
      out,
      replica,
      config: { limits, timing },
    } = member
    const request = readRequest(kind, bytes)
    if (request.kind === 'reply') return out.respond(token, this.#response(request.reply))
    if (level === 'strong') return out.respond(token, { kind: 'level-refused' })
    const required = new Map(position)
    required.delete(POSITION_STAMP)
    const attempt = (): LeaderlessOutcome | null => {
      if (!member.isServing) return null
      if (!coversAll(replica.applied, required)) return this.#isLost(required) ? { kind: 'other-lineage' } : null
      return request.kind === 'write'
        ? this.#write(request, numberOf(position, POSITION_STAMP))
        : this.#response(encodeReply(replica.keys.answer(request.query)), replica.applied, this.#stalenessMs())
    }
    const outcome = attempt()
    if (outcome) return out.respond(token, outcome)
    if (this.#waiting.length >= limits.readsWaitingMax || this.#bytes >= limits.uncommittedBytesMax)
      return out.respond(token, { kind: 'busy' })
    const waiting = {
      token,
      attempt,
      untilTick: member.ticks + timing.electionTicks,
      bytes: bytes.length + required.size * WRITER_BYTES,
    }
    this.#waiting.push(waiting)
    this.#bytes += waiting.bytes
  }

  /** Retries the waiting requests, and responds to those that succeed or have timed out. */
  recheck(): void {
    if (this.#waiting.length === 0) return
    this.#waiting = this.#waiting.filter(({ token, attempt, untilTick, bytes }) => {
      const outcome = attempt()
      if (outcome === null && this.#member.ticks < untilTick) return true
      this.#member.out.respond(token, outcome ?? { kind: 'not-yet' })
      this.#bytes -= bytes
      return false
    })
  }

  /** True if the session's position includes an update that was lost with a removed member. */
  #isLost(required: Vector): boolean {
    const {
      replica: { applied, roster },
      peers,
    } = this.#member
    return [...required].some(([writer, number]) => {
      const lacks = (report: Pick<Heartbeat, 'vector' | 'roster'> | null): boolean =>
        report !== null &&
        numberOf(report.vector, writer) < number &&
        stageOf(report.roster, memberOf(writer)) === 'removed'
      return (
        lacks({ vector: applied, roster }) && [...peers.values()].every(({ lastHeartbeat }) => lacks(lastHeartbeat))
      )
    })
  }

  /** Performs a write for the client `by`. Returns null if it must wait. */
  #write({ operation, by }: Write, seenStamp: number): LeaderlessOutcome | null {
    const member = this.#member
    if (!member.prepareToWrite()) return null
    const { keys, applied, writer } = member.replica
    const name = nameOfOperation(operation)
    const before = keys.get(name)
    const change = changeOf(before, operation, writer, keys.rules)
    if (typeof change === 'string') return this.#response(BARE_REPLIES[change])
    // The versions that a write replaces are causal dependencies, so they must be applied first.
    if (change.kind === 'write' && change.seen && !coversAll(applied, change.seen)) return null
    if (!observeSessionStamp(member, seenStamp)) return null
    return this.#response(
      encodeReply(replyToChange(before, change, keys.rules)),
      vectorOf([member.write(name, change, by)]),
    )
  }

  #response(reply: Uint8Array, vector: Vector = EMPTY_VECTOR, ageMs: number | null = null): LeaderlessOutcome {
    return {
      kind: 'answered',
      reply,
      vector: new Map(vector).set(POSITION_STAMP, this.#member.replica.clock.last),
      ageMs,
    }
  }

  /**
   * Returns an upper bound on the replica's staleness, or null if unknown. Heartbeats echo this member's wall time, and
   * all that a peer had at that time is applied here. So only one clock is involved.
   */
  #stalenessMs(): number | null {
    const { peers, run, config } = this.#member
    const nowMs = config.wallMs()
    let ageMs = 0
    for (const { caughtUpTo } of peers.values()) {
      if (caughtUpTo?.yourRun !== run || caughtUpTo.yourWallMs > nowMs) return null
      ageMs = Math.max(ageMs, nowMs - caughtUpTo.yourWallMs)
    }
    return ageMs
  }
}
