/**
 * A client session with exactly-once writes. The state machine caches a session's replies, so an operation that is
 * retried after a lost reply is applied once (Ongaro's thesis, section 6.3).
 *
 * The cluster expires a session that is unused for its time to live (TTL), and releases its locks. So an idle session
 * renews itself, and considers itself lost after a TTL without a reply. That is conservative: the client counts from
 * when a request was sent, the cluster from when it was applied.
 */
import { fail, ok, t, type Result } from '#core/base'
import type { Failed } from '../shards'
import { decodeReply, encodeCommand, type Operation, type Reply } from '../statemachine'
import { CLIENT_LIMITS } from './limits'
import type { StartTimer } from './ports'
import type { FailureCode, OperationClient, Outcome } from './types'

/** The operation definitely had no effect. After `session-expired`, a new session is needed. */
interface NoEffect extends Failed {
  readonly code:
    | 'session-expired'
    | 'too-many-outstanding'
    | 'limit-reached'
    | Extract<Outcome, { kind: 'failed' }>['code']
}

/** It may or may not have taken effect, or still may. */
interface UnknownOutcome {
  readonly kind: 'unknown'
  readonly message: string
}

/** `answered` carries the state machine's reply, which may itself be negative. */
export type OperationOutcome = { readonly kind: 'answered'; readonly reply: Reply } | NoEffect | UnknownOutcome

export type WriteOutcome =
  | { readonly kind: 'done' }
  /** compare-and-swap: the key held something else; nothing was changed. */
  | { readonly kind: 'mismatch' }
  /** delete: the key did not exist. */
  | { readonly kind: 'not-found' }
  | NoEffect
  | UnknownOutcome

/** The operations that return only a status, and no value. */
export type WriteOperation = Exclude<Operation, { kind: 'acquire' | 'release' | 'dequeue' | 'add' }>

/** `expired`: the cluster reported it. `unheard`: no reply came for a whole TTL, so it may have expired. */
export type SessionLoss = 'expired' | 'unheard'

const TIME_TO_LIVE_MS = CLIENT_LIMITS.sessionTimeToLiveMs
const RENEW_AFTER_MS = TIME_TO_LIVE_MS / CLIENT_LIMITS.sessionRenewalsPerTtl

/** What a session needs of its client. */
export type Sender = Pick<OperationClient, 'run' | 'nowMs' | 'shards'>

export interface SessionOptions {
  readonly client: Sender
  /** 16 hexadecimal digits that no other session has had. */
  readonly clientId: string
  readonly after: StartTimer
}

export type Opened = Result<Session, FailureCode>

/**
 * Opens a session. The command is idempotent, so it is retried if no reply comes. The session renews itself until it is
 * left or closed, or the client closes.
 *
 * `place` is the command's `after`: a position in the state machine's order of session uses and expiries. The reply
 * `open-after` names a newer one to retry with.
 */
export function openSession(
  options: SessionOptions,
  deadlineMs: number,
  done: (opened: Opened) => void,
  place = 0,
): void {
  const { client, clientId } = options
  const sentMs = client.nowMs()
  client.run({
    kind: 'propose',
    payload: encodeCommand({ kind: 'open-session', clientId, after: place }),
    repeatable: true,
    deadlineMs,
    done: (outcome) => {
      const reply = outcome.kind === 'ok' ? decodeReply(outcome.reply) : null
      if (reply?.kind === 'open-after' && reply.place > place) openSession(options, deadlineMs, done, reply.place)
      else if (reply?.kind === 'done') done(ok(new Session(options, sentMs)))
      else if (outcome.kind === 'unknown') done(fail('no-leader', outcome.message))
      else if (outcome.kind === 'failed') done(fail(outcome.code, outcome.message))
      else done(fail('refused', t`The node did not understand the request.`))
    },
  })
}

export class Session {
  readonly clientId: string
  /** Called once if the session is lost. The caller must then assume that others hold its locks. */
  onLost: ((reason: SessionLoss) => void) | null = null
  private readonly client: Sender
  private readonly after: StartTimer
  private current: 'open' | 'lost' | 'left' = 'open'
  private nextSequence = 1
  /** The sequence numbers in flight, ascending. */
  private readonly outstanding = new Set<number>()
  private sentMs: number
  /** When the latest acknowledged request was sent. */
  private acknowledgedMs: number
  private isRenewing = false
  private cancelTimer: (() => void) | null = null

  /** Wraps a session that is already open; see `openSession`. `sentMs`: when the command to open it was sent. */
  constructor({ client, clientId, after }: SessionOptions, sentMs = client.nowMs()) {
    this.after = after
    this.client = client
    this.clientId = clientId
    this.sentMs = sentMs
    this.acknowledgedMs = sentMs
    this.schedule()
  }

  /** `left`: by `leave` or `close`. */
  get state(): 'open' | 'lost' | 'left' {
    return this.current
  }

  /** `done` is called exactly once, by the deadline or shortly after. */
  operate(operation: Operation, deadlineMs: number, done: (outcome: OperationOutcome) => void): void {
    const sequence = this.nextSequence++
    this.outstanding.add(sequence)
    const [lowestOutstanding] = this.outstanding
    const payload = encodeCommand({
      kind: 'operate',
      clientId: this.clientId,
      sequence,
      lowestOutstanding: lowestOutstanding ?? sequence,
      operation,
    })
    // With shards only the configuration group knows this session, and only locks go there.
    const renewsSession =
      this.client.shards === undefined || operation.kind === 'acquire' || operation.kind === 'release'
    this.send(payload, deadlineMs, renewsSession, (outcome, reply) => {
      // It is not retried after an unknown outcome either, so the cluster may discard its cached reply.
      this.outstanding.delete(sequence)
      done(outcome.kind === 'ok' ? operationOutcome(reply, outcome.repeated) : outcome)
    })
  }

  /** `operate` for operations that return no value. */
  write(operation: WriteOperation, deadlineMs: number, done: (outcome: WriteOutcome) => void): void {
    this.operate(operation, deadlineMs, (outcome) => {
      done(writeOutcome(outcome))
    })
  }

  /** Stops renewing the session, which then expires after its TTL. */
  leave(): void {
    if (this.current === 'open') this.current = 'left'
    this.cancelTimer?.()
    this.cancelTimer = null
  }

  /**
   * Closes the session and releases its locks. Reports whether that was confirmed; if not, it expires after its TTL.
   */
  close(deadlineMs: number, done: (isEnded: boolean) => void): void {
    this.leave()
    this.client.run({
      kind: 'propose',
      payload: encodeCommand({ kind: 'close-session', clientId: this.clientId }),
      repeatable: true,
      deadlineMs,
      done: (outcome) => {
        const kind = outcome.kind === 'ok' ? decodeReply(outcome.reply)?.kind : undefined
        done(kind === 'done' || kind === 'not-found')
      },
    })
  }

  private send(
    payload: Uint8Array,
    deadlineMs: number,
    renewsSession: boolean,
    done: (outcome: Outcome, reply: Reply | null) => void,
  ): void {
    const sentMs = this.client.nowMs()
    if (renewsSession) this.sentMs = sentMs
    this.client.run({
      kind: 'propose',
      payload,
      repeatable: true,
      deadlineMs,
      done: (outcome) => {
        const reply = outcome.kind === 'ok' ? decodeReply(outcome.reply) : null
        if (reply?.kind === 'session-expired') this.markLost('expired')
        else if (reply !== null && renewsSession) this.acknowledgedMs = Math.max(this.acknowledgedMs, sentMs)
        done(outcome, reply)
      },
    })
  }

  private renew(): void {
    this.isRenewing = true
    // Opening an open session only renews it.
    this.send(
      encodeCommand({ kind: 'open-session', clientId: this.clientId }),
      this.client.nowMs() + RENEW_AFTER_MS,
      true,
      (outcome) => {
        this.isRenewing = false
        if (outcome.kind === 'failed' && outcome.code === 'closed') this.leave()
        else this.schedule()
      },
    )
  }

  private markLost(reason: SessionLoss): void {
    if (this.current !== 'open') return
    this.leave()
    this.current = 'lost'
    this.onLost?.(reason)
  }

  private schedule(): void {
    this.cancelTimer?.()
    if (this.current !== 'open') return
    const lostMs = this.acknowledgedMs + TIME_TO_LIVE_MS
    const dueMs = this.isRenewing ? lostMs : Math.min(lostMs, this.sentMs + RENEW_AFTER_MS)
    this.cancelTimer = this.after(Math.max(1, dueMs - this.client.nowMs()), () => {
      this.onTimer()
    })
  }

  private onTimer(): void {
    const nowMs = this.client.nowMs()
    if (nowMs >= this.acknowledgedMs + TIME_TO_LIVE_MS) return this.markLost('unheard')
    if (!this.isRenewing && nowMs >= this.sentMs + RENEW_AFTER_MS) this.renew()
    this.schedule()
  }
}

/** Maps the state machine's reply to an outcome. `reply` is null if it could not be decoded. */
export function operationOutcome(reply: Reply | null, isRepeated: boolean): OperationOutcome {
  const refused = { kind: 'failed', code: 'refused', message: 'The node did not understand the operation.' } as const
  if (reply === null) return refused
  switch (reply.kind) {
    case 'session-expired':
    case 'too-many-outstanding':
      if (isRepeated) return { kind: 'unknown', message: 'The session expired before the answer came.' }
      return {
        kind: 'failed',
        code: reply.kind,
        message:
          reply.kind === 'session-expired'
            ? 'The session has expired.'
            : 'The session has too many operations outstanding.',
      }
    case 'already-answered':
      return { kind: 'unknown', message: 'The answer was given up before it came.' }
    case 'malformed':
      return refused
    default:
      return { kind: 'answered', reply }
  }
}

function writeOutcome(outcome: OperationOutcome): WriteOutcome {
  if (outcome.kind !== 'answered') return outcome
  const { kind } = outcome.reply
  switch (kind) {
    case 'done':
    case 'mismatch':
    case 'not-found':
      return { kind }
    case 'limit-reached':
      return { kind: 'failed', code: kind, message: 'The object would become larger than its limit.' }
    default:
      return { kind: 'failed', code: 'refused', message: 'The node gave an answer that makes no sense here.' }
  }
}
