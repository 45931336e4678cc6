/**
 * Makes a driver of the one thing that differs between engines: how to read a member over a line. Deadlines,
 * reconnecting, and words for what broke are the same for all.
 */
import { isValiError } from 'valibot'
import { orAfter } from '../time/or-after'
import type { Access, Answer, AskOutcome, Driver, Examined, Expected, Greeting, Member } from './engine'
import { ABANDON_AFTER_MS, OBSERVE_TIMEOUT_MS } from './limits'
import { Line } from './line'
import type { KnownMember } from './membership'
import { labelOf } from './said'
import { explain, failedStep, membersNamed, passed } from './transport'
import { badAnswer, fromSocket, fromTls, timedOut, TroubleError, type Trouble } from './trouble'

/**
 * A standing connection to one member. After any failure the line is closed, and the next round opens a new session.
 */
export interface Session {
  /**
   * One round of questions; never two at once. Throws a `TroubleError` for what the engine refuses, and any other error
   * as it came.
   */
  read(known: readonly KnownMember[]): Promise<Answer>
  /** Says goodbye, and stops what runs in the background. The line is closed after it. */
  close?(): void
}

const OF_TLS = /CERT|SSL|TLS|UNABLE_TO_|SELF_SIGNED|EPROTO/
const OF_SOCKETS = /^(ECONNREFUSED|ENOTFOUND|EAI_|E(HOST|NET)UNREACH|EADDRNOTAVAIL|ETIMEDOUT)/
const WHY_CHARACTERS_MAX = 200

function troubleOf(expected: Expected, { endpoint, access, cut }: Line, thrown: unknown): Trouble {
  const error: NodeJS.ErrnoException = cut ?? (thrown instanceof Error ? thrown : new Error(String(thrown)))
  if (error instanceof TroubleError) return error.trouble
  if (error.name === 'AbortError') return timedOut(endpoint, 'status', OBSERVE_TIMEOUT_MS)
  if (OF_SOCKETS.test(String(error.code))) return fromSocket(endpoint, error)
  if (access.tls !== null && OF_TLS.test(String(error.code)))
    return fromTls(endpoint, error, access.tls.certificate !== null, expected)
  if (['ECONNRESET', 'EPIPE'].includes(String(error.code)))
    return badAnswer(endpoint, expected, 'the connection ended before the answer did')
  const path = isValiError(error) ? error.issues[0].path?.map(({ key }) => String(key)).join('.') : undefined
  return badAnswer(
    endpoint,
    expected,
    `${path === undefined ? '' : `${path}: `}${error.message}`.slice(0, WHY_CHARACTERS_MAX).replace(/\.$/, ''),
  )
}

/**
 * Only a new handshake shows a renewed certificate. So a session is replaced after this long; sooner if its certificate
 * ends within `endsWithinMs`.
 */
const HANDSHAKE_AGAIN = { afterMs: 3_600_000, soonAfterMs: 60_000, endsWithinMs: 15 * 86_400_000 } as const

const needsHandshake = ({ shookHandsAtMs, certificateEndsAtMs }: Line): boolean =>
  performance.now() - shookHandsAtMs >=
  (certificateEndsAtMs - Date.now() < HANDSHAKE_AGAIN.endsWithinMs
    ? HANDSHAKE_AGAIN.soonAfterMs
    : HANDSHAKE_AGAIN.afterMs)

interface Standing {
  readonly line: Line
  readonly session: Session
}

function end(standing: Standing | null): void {
  standing?.session.close?.()
  standing?.line.close()
}

class SessionMember implements Member {
  readonly #open: () => Standing
  readonly #expected: Expected
  readonly #endpoint: string
  #standing: Standing | null = null
  #reading: Promise<AskOutcome> | null = null
  /** Ends the wait for the reading. */
  #giveUp = (): void => undefined
  #isClosed = false

  constructor(expected: Expected, endpoint: string, access: Access, open: (line: Line) => Session) {
    this.#expected = expected
    this.#endpoint = endpoint
    this.#open = () => {
      const line = new Line(endpoint, access)
      return { line, session: open(line) }
    }
  }

  /**
   * A member that hangs keeps its one open question, so that connections do not pile up there. The late answer to it is
   * old, and is not used.
   */
  async ask(timeoutMs: number, known: readonly KnownMember[]): Promise<AskOutcome> {
    const late: AskOutcome = { ok: false, trouble: timedOut(this.#endpoint, 'status', timeoutMs) }
    const deadlineMs = performance.now() + timeoutMs
    if (this.#reading !== null && (await orAfter(this.#reading, timeoutMs, null)) === null) return late
    this.#reading ??= this.#read(known, Math.max(timeoutMs, ABANDON_AFTER_MS)).finally(() => {
      this.#reading = null
    })
    return orAfter(this.#reading, deadlineMs - performance.now(), late)
  }

  close(): void {
    this.#isClosed = true
    this.#hangUp()
  }

  async #read(known: readonly KnownMember[], patienceMs: number): Promise<AskOutcome> {
    const abandoned: AskOutcome = { ok: false, trouble: timedOut(this.#endpoint, 'status', patienceMs) }
    if (this.#isClosed) return abandoned
    if (this.#standing !== null && needsHandshake(this.#standing.line))
      return this.#readAnew(this.#standing, known, patienceMs)
    const isNew = this.#standing === null
    const { line, session } = (this.#standing ??= this.#open())
    line.beginRound()
    const outcome = await orAfter(
      new Promise<AskOutcome>((resolve) => {
        this.#giveUp = () => {
          resolve(abandoned)
        }
        Promise.resolve()
          .then(() => session.read(known))
          .then(
            (answer) => {
              resolve({ ok: true, answer })
            },
            (error: unknown) => {
              resolve({ ok: false, trouble: troubleOf(this.#expected, line, error) })
            },
          )
      }),
      patienceMs,
      abandoned,
    )
    if (outcome.ok) return outcome
    this.#hangUp()
    // A connection that had stood may have been closed long ago. Only a new one tells how the member is now.
    return isNew || outcome === abandoned ? outcome : this.#read(known, patienceMs)
  }

  /** If no new session can be opened, for example because the certificate has expired, the old one goes on. */
  async #readAnew(old: Standing, known: readonly KnownMember[], patienceMs: number): Promise<AskOutcome> {
    this.#standing = null
    const outcome = await this.#read(known, patienceMs)
    if (outcome.ok || this.#isClosed) {
      end(old)
      return outcome
    }
    old.line.shookHandsAtMs = performance.now()
    this.#standing = old
    return this.#read(known, patienceMs)
  }

  #hangUp(): void {
    const standing = this.#standing
    this.#standing = null
    this.#giveUp()
    end(standing)
  }
}

async function examine(
  expected: Expected,
  member: Member,
  endpoint: string,
  access: Access,
  greeting: Greeting,
  deadlineMs: number,
): Promise<Examined> {
  const outcome = await member.ask(Math.max(OBSERVE_TIMEOUT_MS, deadlineMs - Date.now()), [])
  member.close()
  if (!outcome.ok) {
    const trouble = explain(expected, endpoint, { trouble: null, greeting }, outcome.trouble)
    return { steps: [failedStep(endpoint, trouble)], outcome: { ok: false, trouble } }
  }
  const { memberId, members } = outcome.answer
  const names = (members ?? []).map(({ id, name }) => name || id)
  return {
    outcome,
    steps: [
      ...(expected.startsPlain === true && access.tls !== null ? [passed(endpoint, 'tls', 'passed.tls')] : []),
      ...(access.auth === null
        ? []
        : [passed(endpoint, 'auth', access.auth.password === '' ? 'passed.user' : 'passed.password')]),
      passed(endpoint, 'status', 'passed.status', {
        engine: labelOf(expected.name, outcome.answer),
        name: members?.find(({ id }) => id === memberId)?.name ?? memberId ?? endpoint,
      }),
      ...(names.length === 0 ? [] : [membersNamed(endpoint, names)]),
    ],
  }
}

/** `open` must not throw: it connects when the session is first read. */
export function driverOf(expected: Expected, open: (line: Line) => Session): Driver {
  const connect: Driver['connect'] = (endpoint, access) => new SessionMember(expected, endpoint, access, open)
  return {
    connect,
    examine: (endpoint, access, greeting, deadlineMs) =>
      examine(expected, connect(endpoint, access), endpoint, access, greeting, deadlineMs),
  }
}
