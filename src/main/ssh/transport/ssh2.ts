/** A connection made by the package ssh2, over any stream: a socket, or a tunnel through the host before. */
import type { Duplex } from 'node:stream'
import { Client, type ClientChannel, type ParsedKey } from 'ssh2'
import { ok, type Failure, type Result } from '../../../core/base'
import type { ReachCode } from '../../../contract/reach'
import { stepOf, type Connection, type Destination, type Questions, type RemoteProcess, type Step } from '../connection'
import { SSH_LIMITS } from '../limits'
import type { HostSettings } from '../settings'
import { SHELL_COMMAND, scriptLine } from '../shell'
import type { HostTrust } from '../trust'
import { agreedOn, OFFERED } from './algorithms'
import { ChannelStream } from './channel-stream'
import { Ending } from './ending'
import {
  broken,
  ended,
  flooded,
  loginRejected,
  noChannel,
  noCommonAlgorithm,
  noSsh,
  nothingThere,
  notSigned,
  partlyIn,
  silent,
  unanswered,
} from './failures'
import { loginHandler } from './login'
import { isSilent } from './silence'
import { onLoginAnswer, onRequest, onSent, ping, renewKeys } from './ssh2-inside'

export interface HopOptions {
  readonly settings: HostSettings
  readonly stream: Duplex
  readonly trust: HostTrust
  readonly questions: Questions
  /** Hears the key that was not the right one. */
  readonly refusedKey: (key: Buffer) => void
  /** Hears the right key, and further ones that the server has proved to have. */
  readonly furtherKeys: (shown: Buffer, proved: readonly Buffer[]) => void
  /** Hears what only the system's `ssh` can do for this host, before the connection fails. */
  readonly onlySsh: (what: string) => void
  readonly tell: (step: Step) => void
}

type Reached = Result<Connection, ReachCode>

/** The server could not connect to the address (RFC 4254, section 5.1). */
const SSH_OPEN_CONNECT_FAILED = 2

/** Connects, checks the host's key, and logs in. The key is known before anything about the user is said. */
export function connectBySsh2(options: HopOptions): Promise<Reached> {
  return new Promise((resolve) => new Hop(options, resolve))
}

class Hop {
  private readonly options: HopOptions
  private readonly client = new Client()
  private readonly settle: (reached: Reached) => void
  private stage: 'greeting' | 'key-exchange' | 'login' | 'open' = 'greeting'
  private refusal: Failure<ReachCode> | null = null
  /** The right one, once it was shown. */
  private key: Buffer | null = null
  private attempt: string | null = null
  private readonly attempts = { accepted: [] as string[], rejected: [] as string[], unusable: [] as string[] }
  private methodsLeft: readonly string[] | null = null
  /** The last attempt was right, and the server asks for one more. */
  private isPartial = false
  /** The system's `ssh` is tried next. */
  private isHandedOn = false
  private deadline: NodeJS.Timeout | undefined
  private handshakeBytes = 0
  /** Sent and received with the same session keys. */
  private bytes = 0
  private requests = 0
  private readonly ending = new Ending()

  constructor(options: HopOptions, settle: (reached: Reached) => void) {
    this.options = options
    this.settle = settle
    const { settings, stream, trust } = options
    this.expectWithin(SSH_LIMITS.handshakeTimeoutMs)
    stream.on('data', this.countHandshake)
    this.client
      .on('handshake', ({ kex, serverHostKey: hostKey, cs: { cipher, mac } }) =>
        this.shookHands(agreedOn({ kex, hostKey, cipher, mac })),
      )
      .on('ready', () => this.opened())
      // ssh2 has asked for a signature by each of them, and leaves out those without. A server may tell them again and
      // again.
      .once(
        'hostkeys',
        (keys: readonly ParsedKey[]) =>
          void (
            this.key !== null &&
            options.furtherKeys(
              this.key,
              keys.map((each) => each.getPublicSSH()),
            )
          ),
      )
      .on('error', (error) => this.failed(error))
      // A host that dies behind a jump host only ends its half of the tunnel.
      .on('end', () => void stream.destroy())
      .on('close', () => this.end(this.refusal ?? ended(settings)))
      .connect({
        sock: stream,
        username: settings.user,
        readyTimeout: 0,
        keepaliveInterval: SSH_LIMITS.keepaliveEveryMs,
        keepaliveCountMax: SSH_LIMITS.keepalivesMissedMax,
        algorithms: { ...OFFERED, serverHostKey: [...trust.algorithms] },
        // ssh2 takes every answer but `false` for a yes. So the verdict is a boolean that is there at once: a new key
        // is asked about before the next try.
        hostVerifier: (key: Buffer): boolean => this.isRight(key),
        authHandler: loginHandler({
          settings,
          questions: options.questions,
          onlySsh: (what) => this.handOn(what),
          methodsLeft: () => this.methodsLeft,
          trying: (what) => this.trying(what),
          skipped: (why, isMissing) => this.unusable(why, isMissing),
          waiting: (isAsked) => (isAsked ? clearTimeout(this.deadline) : this.expectWithin(SSH_LIMITS.loginTimeoutMs)),
        }),
      })
    onSent(this.client, (length) => void (this.bytes += length))
    onRequest(this.client, () => void (++this.requests > SSH_LIMITS.requestsMax && this.flooded()))
    onLoginAnswer(this.client, (methodsLeft, isPartial) => Object.assign(this, { methodsLeft, isPartial }))
  }

  private readonly flooded = (): void => this.give(flooded(this.options.settings))

  private readonly countHandshake = (data: Buffer): void => {
    this.handshakeBytes += data.length
    if (this.handshakeBytes > SSH_LIMITS.handshakeBytesMax)
      this.give({
        code: 'no-ssh',
        message: `${this.options.settings.name} sent more than ${SSH_LIMITS.handshakeBytesMax} bytes before its key.`,
        hint: 'Check that an SSH server listens on this address and port.',
      })
  }

  /** Returns false if there is nobody to hand the host on to. */
  private handOn(what: string): boolean {
    if (process.platform === 'win32') return false
    this.isHandedOn = true
    this.options.onlySsh(what)
    return true
  }

  private expectWithin(ms: number): void {
    clearTimeout(this.deadline)
    this.deadline = setTimeout(() => this.give(unanswered(this.options.settings, ms, this.stage)), ms)
  }

  private done(step: Step['step'], text: string): void {
    this.options.tell(stepOf(step, ok(null), text))
  }

  private isRight(key: Buffer): boolean {
    if (this.stage === 'greeting') {
      this.stage = 'key-exchange'
      this.done('greeting', 'An SSH server answered.')
    }
    const verdict = this.options.trust.judge(key)
    if (verdict.ok) {
      this.key = key
      this.done('host-key', verdict.value)
      return true
    }
    this.refusal = verdict.error
    this.options.refusedKey(key)
    return false
  }

  private shookHands(algorithms: string): void {
    // New session keys are agreed on in long connections too.
    if (this.stage === 'open') return
    this.options.stream.off('data', this.countHandshake)
    this.done('key-exchange', algorithms)
    this.stage = 'login'
    this.expectWithin(SSH_LIMITS.loginTimeoutMs)
  }

  private trying(what: string | null): void {
    if (this.attempt !== null && this.isPartial) {
      this.attempts.accepted.push(this.attempt)
      this.done('login', partlyIn(this.attempt))
    } else if (this.attempt !== null) {
      this.attempts.rejected.push(this.attempt)
      this.options.tell({
        step: 'login',
        ok: false,
        code: null,
        text: `The server did not accept: ${this.attempt}.`,
        hint: null,
      })
    }
    this.attempt = what
    this.expectWithin(SSH_LIMITS.loginTimeoutMs)
  }

  private opened(): void {
    clearTimeout(this.deadline)
    this.done(
      'login',
      `Logged in as ${this.options.settings.user}${this.attempt === null ? '' : ` with ${this.attempt}`}.`,
    )
    this.stage = 'open'
    const rekeying = this.renewKeys()
    this.ending.on(() => clearInterval(rekeying))
    this.settle(ok(this.connection()))
  }

  /** ssh2 never does this by itself. */
  private renewKeys(): NodeJS.Timeout {
    let sinceMs = performance.now()
    this.options.stream.on('data', (data: Buffer) => void (this.bytes += data.length))
    const timer = setInterval(() => {
      if (this.options.stream.writableLength === 0) this.requests = 0
      if (this.bytes < SSH_LIMITS.rekeyEveryBytes && performance.now() - sinceMs < SSH_LIMITS.rekeyEveryMs) return
      this.bytes = 0
      sinceMs = performance.now()
      renewKeys(this.client)
    }, SSH_LIMITS.rekeyLookEveryMs)
    return timer.unref()
  }

  private failed(error: Error & { readonly level?: string }): void {
    // After a key that could not sign, the next one is tried.
    if (error.level !== 'agent') return this.give(this.refusal ?? this.explain(error))
    if (this.attempt !== null) this.unusable(notSigned(this.attempt, error.message))
    this.attempt = null
  }

  private unusable(why: string, isMissing = false): void {
    if (!isMissing) this.attempts.unusable.push(why)
    this.options.tell({ step: 'login', ok: false, code: null, text: why, hint: null })
  }

  private explain(error: Error & { readonly level?: string }): Failure<ReachCode> {
    const { settings } = this.options
    if (this.stage === 'login' || error.level === 'client-authentication') return loginRejected(settings, this.attempts)
    if (/no matching/i.test(error.message)) {
      this.handOn(`the server's algorithms (${error.message})`)
      return noCommonAlgorithm(settings, error.message)
    }
    return this.stage === 'greeting' ? noSsh(settings, error.message) : broken(settings, error.message)
  }

  private give(why: Failure<ReachCode>): void {
    this.refusal ??= why
    this.client.destroy()
    this.options.stream.destroy()
    this.end(this.refusal)
  }

  private end(why: Failure<ReachCode>): void {
    if (this.ending.why !== null) return
    clearTimeout(this.deadline)
    const failed = stepOf(
      why.code.startsWith('host-') ? 'host-key' : this.stage === 'open' ? 'channel' : this.stage,
      { ok: false, error: why },
      '',
    )
    if (this.stage !== 'open') this.options.tell(this.isHandedOn ? { ...failed, code: null, hint: null } : failed)
    this.ending.tell(why)
    this.settle({ ok: false, error: why })
  }

  private connection(): Connection {
    return {
      transport: 'ssh2',
      run: (script) => this.run(script),
      dial: (to) => this.dial(to),
      ping: () => this.ping(),
      check: async () => void ((await isSilent(this.ping())) && this.give(silent(this.options.settings))),
      onClose: (listener) => this.ending.on(listener),
      close: () => void this.client.end(),
    }
  }

  private ping(): Promise<boolean> {
    return this.ending.why === null ? ping(this.client).catch(() => false) : Promise.resolve(false)
  }

  private async run(script: string): Promise<Result<RemoteProcess, ReachCode>> {
    const opened = await this.channel<ClientChannel>((done) => this.client.exec(SHELL_COMMAND, done))
    if (!opened.ok) return opened
    const stream = new ChannelStream(opened.value, this.flooded)
    let complaints = ''
    opened.value.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => void (complaints = (complaints + text).slice(-SSH_LIMITS.complaintsCharactersMax)))
    stream.write(scriptLine(script))
    return ok({ stream, complaints: () => complaints })
  }

  private async dial(to: Destination): Promise<Result<Duplex, ReachCode>> {
    let isNotThere = false
    const opened = await this.channel<Duplex>((done) => {
      const answer = (error: (Error & { readonly reason?: unknown }) | undefined, stream: Duplex): void => {
        isNotThere = error?.reason === SSH_OPEN_CONNECT_FAILED
        done(error, stream)
      }
      return 'path' in to
        ? this.client.openssh_forwardOutStreamLocal(to.path, answer)
        : this.client.forwardOut('127.0.0.1', 0, to.host, to.port, answer)
    })
    if (opened.ok) return ok(new ChannelStream(opened.value, this.flooded))
    return isNotThere ? { ok: false, error: nothingThere(this.options.settings, opened.error.message) } : opened
  }

  /** What comes too late is closed again. */
  private channel<Stream extends Duplex>(
    open: (done: (error: Error | undefined, stream: Stream) => void) => unknown,
  ): Promise<Result<Stream, ReachCode>> {
    const { settings } = this.options
    return new Promise((resolve) => {
      const lost = (why: Failure<ReachCode>): void => settle({ ok: false, error: why })
      const settle = (opened: Result<Stream, ReachCode>): void => {
        clearTimeout(timer)
        this.ending.off(lost)
        resolve(opened)
      }
      const refused = (why: string): void =>
        settle({ ok: false, error: noChannel(settings, why.replace('(SSH) Channel open failure: ', '')) })
      const timer = setTimeout(
        () => lost(unanswered(settings, SSH_LIMITS.channelTimeoutMs, 'channel')),
        SSH_LIMITS.channelTimeoutMs,
      )
      this.ending.on(lost)
      try {
        open((error, stream) => {
          if (error) return refused(error.message)
          stream.on('error', () => undefined)
          if (this.ending.off(lost)) settle(ok(stream))
          else new ChannelStream(stream, this.flooded).destroy()
        })
      } catch (error) {
        refused(error instanceof Error ? error.message : String(error))
      }
    })
  }
}
