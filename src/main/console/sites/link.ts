/** The connection to one site. It reconnects with back-off, and carries calls and streams with qualified ids. */
import { backoff, fail, mapText, ok, redactSecrets, t, textOf, truncate, type Failure, type Result } from '#core/base'
import type { KeyExchange } from '#core/observation'
import type { Channel } from '#wire/channel'
import { clientOver, outdatedServer, type CallOptions } from '#wire/client'
import { fitsWithin } from '#wire/measure'
import { received } from './received'

const LIMITS = {
  delayMsMin: 500,
  delayMsMax: 15_000,
  /** The delay after a refusal that only a person can resolve. Servers count failed sign-ins. */
  refusedDelayMs: 300_000,
  /** A connection that lasted this long resets the back-off. */
  stableAfterMs: 30_000,
  /** The time that a connection has to prove itself after sleep. */
  probeTimeoutMs: 4_000,
  message: { bytesMax: 32 * 1024 * 1024, itemsMax: 4_000_000 },
  failureCharactersMax: 1_000,
} as const
const REFUSALS = ['unauthorized', 'rate-limited', 'token-missing']

export interface Dialled {
  readonly channel: Channel
  readonly version: string
  readonly keyExchange?: KeyExchange
}

type OnItem = (payload: unknown) => void
type OnEnd = (error: Failure | null) => void

/** One connection. What it returns is qualified, bounded and redacted. */
export interface Session {
  readonly version: string
  readonly keyExchange: KeyExchange
  call(name: string, input: unknown, options?: CallOptions): Promise<Result<unknown>>
  /** An exception in `onItem` ends the connection. If items were dropped, the stream starts over. */
  open(name: string, input: unknown, onItem: OnItem, onEnd?: OnEnd): () => void
  end(failure: Failure): void
}

interface UntypedClient extends Pick<Session, 'call'> {
  open(name: string, input: unknown, onItem: (payload: unknown, dropped: number) => void, onEnd: OnEnd): () => void
}

export interface LinkPorts {
  readonly site: string
  readonly dial: (signal: AbortSignal) => Promise<Result<Dialled>>
  /** The link is up once this has succeeded. It may throw on a malformed response. */
  readonly synchronize: (session: Session) => Promise<Result<unknown>>
  readonly onChange: () => void
  readonly nowMs: () => number
}

const LOST: Failure = fail('unreachable', t`The connection to the server was lost.`).error
const MALFORMED: Failure = fail(
  'bad-response',
  t`The server sent a response that is malformed or too large.`,
  t`Run the same version of Quorate on both sides.`,
).error

function bounded(failure: Failure): Failure {
  const cut = (text: string): string => redactSecrets(truncate(text, LIMITS.failureCharactersMax))
  const hint = textOf(failure, 'hint')
  return fail(cut(failure.code), mapText(textOf(failure, 'message'), cut), hint && mapText(hint, cut)).error
}

function openSession(
  site: string,
  { channel, version, keyExchange = null }: Dialled,
  onHeard: () => void,
  onEnd: (failure: Failure) => void,
): Session {
  let reason = LOST
  const end = (failure: Failure): void => {
    reason = failure
    channel.close()
  }
  channel.onClose(() => onEnd(reason))
  const checked: Dialled['channel'] = {
    ...channel,
    onMessage: (listener) =>
      channel.onMessage((message) => {
        onHeard()
        try {
          if (fitsWithin(message, LIMITS.message)) listener(message)
          else end(MALFORMED)
        } catch {
          end(MALFORMED)
        }
      }),
  }
  const client = clientOver(checked, outdatedServer(version)) as unknown as UntypedClient
  return {
    version,
    keyExchange,
    end,
    call: async (name, input, options) => {
      const result = await client.call(name, input, options)
      try {
        return result.ok ? ok(received(site, name, result.value)) : { ok: false, error: bounded(result.error) }
      } catch {
        return { ok: false, error: MALFORMED }
      }
    },
    open: (name, input, onItem, onStreamEnd) => {
      const open = (): (() => void) =>
        client.open(
          name,
          input,
          (payload, dropped) => {
            if (dropped === 0) return onItem(received(site, name, payload))
            close()
            close = open()
          },
          (error) => onStreamEnd?.(error && bounded(error)),
        )
      let close = open()
      return () => close()
    },
  }
}

export class Link {
  /** Why the link is down. Null while it is up, and until the first attempt has ended. */
  failure: Failure | null = null
  lastHeardAtMs: number | null = null
  readonly #ports: LinkPorts
  readonly #closed = new AbortController()
  /** The forwarded streams, which outlast connections. */
  #streams = new Set<{ readonly attach: (session: Session) => void; readonly onEnd: OnEnd }>()
  #session: Session | null = null
  #attempt: Promise<void> | null = null
  #firstAttempt: Promise<void> | null = null
  #failures = 0
  #timer: NodeJS.Timeout | undefined

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  get isUp(): boolean {
    return this.#session !== null
  }

  /** Resolves when the first attempt has ended. `dialled` is a connection to use for it. Idempotent. */
  start(dialled?: Dialled): Promise<void> {
    return (this.#firstAttempt ??= this.#connect(dialled))
  }

  /** Connects now if the link is down. If it is up, checks that the connection has survived. */
  async retry(): Promise<void> {
    const session = this.#session
    this.#failures = 0
    if (session === null) return this.#connect()
    const heardAtMs = this.lastHeardAtMs
    const probe = await session.call('access.caller', {}, { timeoutMs: LIMITS.probeTimeoutMs })
    if (!probe.ok && this.lastHeardAtMs === heardAtMs) session.end(LOST)
  }

  async call(name: string, input: unknown, options: CallOptions): Promise<Result<unknown>> {
    await this.start()
    if (this.#session !== null) return this.#session.call(name, input, options)
    const failure = this.failure ?? LOST
    return fail(
      'site-not-connected',
      t`Site ${this.#ports.site} is not connected. ${textOf(failure, 'message')}`,
      textOf(failure, 'hint'),
    )
  }

  /** The stream is opened on every connection, until it is closed or the server ends it. */
  open(name: string, input: unknown, onItem: OnItem, onEnd: OnEnd): () => void {
    let close = (): void => undefined
    const stream = { attach: (session: Session) => void (close = session.open(name, input, onItem, onEnd)), onEnd }
    const streams = this.#streams.add(stream)
    if (this.#session !== null) stream.attach(this.#session)
    void this.start()
    return () => {
      streams.delete(stream)
      close()
    }
  }

  /** Closes the link that this one replaces, and takes over its streams. */
  adopt(former: Link): void {
    const streams = former.#streams
    former.#streams = new Set()
    former.close()
    this.#streams = streams
  }

  close(): void {
    this.#closed.abort()
    clearTimeout(this.#timer)
    for (const { onEnd } of [...this.#streams]) onEnd(null)
  }

  #connect(dialled?: Dialled): Promise<void> {
    clearTimeout(this.#timer)
    if (this.isUp) return Promise.resolve()
    return (this.#attempt ??= this.#tryConnection(dialled).then((failure) => {
      this.#attempt = null
      if (failure !== null) this.#onDown(failure)
    }))
  }

  /** Returns null if the link is up. */
  async #tryConnection(given?: Dialled): Promise<Failure | null> {
    const [{ site, dial, synchronize, onChange, nowMs }, { signal }] = [this.#ports, this.#closed]
    const dialled = given ? ok(given) : await dial(signal).catch((error: unknown) => fail('unreachable', String(error)))
    if (!dialled.ok) return dialled.error
    const [openedAtMs, close] = [nowMs(), (): void => dialled.value.channel.close()]
    const ended: { failure?: Failure } = {}
    const session = openSession(
      site,
      dialled.value,
      () => (this.lastHeardAtMs = nowMs()),
      (failure) => {
        signal.removeEventListener('abort', close)
        ended.failure = failure
        if (this.#session !== session) return
        if (nowMs() - openedAtMs >= LIMITS.stableAfterMs) this.#failures = 0
        this.#onDown(failure)
      },
    )
    signal.addEventListener('abort', close)
    if (signal.aborted) close()
    const synchronized = await synchronize(session).catch(() => ({ ok: false, error: MALFORMED }) as const)
    if (!synchronized.ok && !ended.failure) session.end(synchronized.error)
    if (ended.failure) return ended.failure
    this.#session = session
    this.failure = null
    for (const { attach } of this.#streams) attach(session)
    onChange()
    return null
  }

  #onDown(failure: Failure): void {
    this.#session = null
    this.failure = failure
    if (this.#closed.signal.aborted) return
    const delayMs = REFUSALS.includes(failure.code)
      ? LIMITS.refusedDelayMs
      : backoff(LIMITS.delayMsMin, this.#failures++, LIMITS.delayMsMax)
    this.#timer = setTimeout(() => void this.#connect(), delayMs * (0.75 + Math.random() / 4)).unref()
    this.#ports.onChange()
  }
}
