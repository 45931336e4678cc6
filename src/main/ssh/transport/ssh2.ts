/** A connection made with the ssh2 package over any stream: a socket, or a tunnel through a jump host. */
import type { Duplex } from 'node:stream'
import { Client, type ClientChannel, type ParsedKey } from 'ssh2'
import { errorText, localize, ok, t, textOf, type Failure, type Result, type Text } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'
import {
  traceStep,
  type Connection,
  type Destination,
  type Prompter,
  type RemoteProcess,
  type Step,
} from '../connection'
import { SSH_LIMITS } from '../limits'
import { resetOnDestroy } from '../reset'
import type { HostSettings } from '../settings'
import { SHELL_COMMAND, scriptLine } from '../shell'
import type { HostKeyVerifier } from '../host-key-verification'
import { describeAlgorithms, SSH2_ALGORITHMS } from './algorithms'
import { ChannelStream } from './channel-stream'
import { CloseNotifier } from './close-notifier'
import {
  connectionBroken,
  connectionClosed,
  floodFailure,
  loginRejected,
  channelRefused,
  noCommonAlgorithm,
  notAnSshServer,
  destinationUnreachable,
  signingFailedMessage,
  partialSuccessMessage,
  connectionUnresponsive,
  timeoutFailure,
} from './failures'
import { loginHandler } from './login'
import { onAuthFailure, onOverrun, onRequest, onSent, ping, rekeyClient } from './ssh2-internals'
import { isUnresponsive } from '../timeout'

export interface Ssh2Options {
  readonly settings: HostSettings
  readonly stream: Duplex
  readonly trust: HostKeyVerifier
  readonly questions: Prompter
  /** Called with a host key that failed verification. */
  readonly onKeyRejected: (key: Buffer) => void
  /** Called with the verified key, and the additional keys that the server has proved to own. */
  readonly onAdditionalKeys: (presented: Buffer, proved: readonly Buffer[]) => void
  /** Called, before the connection fails, with the feature that requires the system's `ssh`. */
  readonly onlySsh: (what: Text) => void
  readonly onStep: (step: Step) => void
}

type ConnectResult = Result<Connection, SshErrorCode>

/** The server could not connect to the address (RFC 4254, section 5.1). */
const SSH_OPEN_CONNECT_FAILED = 2

/** Connects, verifies the host key, and authenticates. The key is verified before anything about the user is sent. */
export function connectBySsh2(options: Ssh2Options): Promise<ConnectResult> {
  return new Promise((resolve) => new Ssh2Session(options, resolve))
}

class Ssh2Session {
  private readonly options: Ssh2Options
  private readonly client = new Client()
  private readonly settle: (result: ConnectResult) => void
  private stage: 'greeting' | 'key-exchange' | 'login' | 'open' = 'greeting'
  private refusal: Failure<SshErrorCode> | null = null
  /** The host key, once it is verified. */
  private key: Buffer | null = null
  private attempt: Text | null = null
  private readonly attempts = { accepted: [] as Text[], rejected: [] as Text[], unusable: [] as Text[] }
  private methodsLeft: readonly string[] | null = null
  /** True if the last attempt succeeded, but the server requires another factor. */
  private isPartial = false
  /** True if the system's `ssh` is tried next. */
  private isFallingBack = false
  private deadline: NodeJS.Timeout | undefined
  private handshakeBytes = 0
  /** Bytes sent and received with the current session keys. */
  private bytes = 0
  private requests = 0
  private readonly closeNotifier = new CloseNotifier()

  constructor(options: Ssh2Options, settle: (result: ConnectResult) => void) {
    this.options = options
    this.settle = settle
    const { settings, stream, trust } = options
    this.resetDeadline(SSH_LIMITS.handshakeTimeoutMs)
    stream.on('data', this.countHandshake)
    this.client
      .on('handshake', ({ kex, serverHostKey: hostKey, cs: { cipher, mac } }) =>
        this.onHandshake(describeAlgorithms({ kex, hostKey, cipher, mac })),
      )
      .on('ready', () => this.onReady())
      // ssh2 has requested a signature from each key, and omits those without one. A server may announce them
      // repeatedly.
      .once(
        'hostkeys',
        (keys: readonly ParsedKey[]) =>
          void (
            this.key !== null &&
            options.onAdditionalKeys(
              this.key,
              keys.map((each) => each.getPublicSSH()),
            )
          ),
      )
      .on('error', (error) => this.onError(error))
      // When a host behind a jump host dies, only its half of the tunnel is closed.
      .on('end', () => void stream.destroy())
      .on('close', () => this.end(this.refusal ?? connectionClosed(settings)))
      .connect({
        sock: stream,
        username: settings.user,
        readyTimeout: 0,
        keepaliveInterval: SSH_LIMITS.keepaliveEveryMs,
        keepaliveCountMax: SSH_LIMITS.keepalivesMissedMax,
        algorithms: { ...SSH2_ALGORITHMS, serverHostKey: [...trust.algorithms] },
        // ssh2 treats every result except `false` as acceptance, so this must return a boolean synchronously. The user
        // is prompted about a new key before the next attempt.
        hostVerifier: (key: Buffer): boolean => this.verifyHostKey(key),
        authHandler: loginHandler({
          settings,
          questions: options.questions,
          onlySsh: (what) => this.fallBackToSystemSsh(what),
          methodsLeft: () => this.methodsLeft,
          onAttempt: (what) => this.trying(what),
          skipped: (failure, isMissing) => this.unusable(failure, isMissing),
          onPrompting: (isPrompting) =>
            isPrompting ? clearTimeout(this.deadline) : this.resetDeadline(SSH_LIMITS.loginTimeoutMs),
        }),
      })
    onSent(this.client, (length) => void (this.bytes += length))
    onRequest(this.client, () => void (++this.requests > SSH_LIMITS.requestsMax && this.onFlood()))
    onOverrun(this.client, this.onFlood)
    onAuthFailure(this.client, (methodsLeft, isPartial) => Object.assign(this, { methodsLeft, isPartial }))
  }

  private readonly onFlood = (): void => this.abort(floodFailure(this.options.settings))

  private readonly countHandshake = (data: Buffer): void => {
    this.handshakeBytes += data.length
    if (this.handshakeBytes > SSH_LIMITS.handshakeBytesMax)
      this.abort({
        code: 'no-ssh',
        ...localize({
          message: t`${this.options.settings.name} sent more than ${SSH_LIMITS.handshakeBytesMax} bytes before presenting its host key.`,
          hint: t`Check that an SSH server is listening on this address and port.`,
        }),
      })
  }

  /** Requests the fallback to the system's `ssh`. Returns false if it is unavailable. */
  private fallBackToSystemSsh(what: Text): boolean {
    if (process.platform === 'win32') return false
    this.isFallingBack = true
    this.options.onlySsh(what)
    return true
  }

  private resetDeadline(ms: number): void {
    clearTimeout(this.deadline)
    this.deadline = setTimeout(() => this.abort(timeoutFailure(this.options.settings, ms, this.stage)), ms)
  }

  private reportStep(step: Step['step'], text: Text): void {
    this.options.onStep(traceStep(step, ok(null), text))
  }

  private verifyHostKey(key: Buffer): boolean {
    if (this.stage === 'greeting') {
      this.stage = 'key-exchange'
      this.reportStep('greeting', t`An SSH server responded.`)
    }
    const verdict = this.options.trust.verify(key)
    if (verdict.ok) {
      this.key = key
      this.reportStep('host-key', verdict.value)
      return true
    }
    this.refusal = verdict.error
    this.options.onKeyRejected(key)
    return false
  }

  private onHandshake(algorithms: Text): void {
    // Long-lived connections also handshake when they rekey.
    if (this.stage === 'open') return
    this.options.stream.off('data', this.countHandshake)
    this.reportStep('key-exchange', algorithms)
    this.stage = 'login'
    this.resetDeadline(SSH_LIMITS.loginTimeoutMs)
  }

  private trying(what: Text | null): void {
    if (this.attempt !== null && this.isPartial) {
      this.attempts.accepted.push(this.attempt)
      this.reportStep('login', partialSuccessMessage(this.attempt))
    } else if (this.attempt !== null) {
      this.attempts.rejected.push(this.attempt)
      this.options.onStep({
        step: 'login',
        ok: false,
        code: null,
        ...localize({ text: t`The server did not accept: ${this.attempt}.`, hint: null }),
      })
    }
    this.attempt = what
    this.resetDeadline(SSH_LIMITS.loginTimeoutMs)
  }

  private onReady(): void {
    clearTimeout(this.deadline)
    this.reportStep(
      'login',
      this.attempt === null
        ? t`Logged in as ${this.options.settings.user}.`
        : t`Logged in as ${this.options.settings.user} with ${this.attempt}.`,
    )
    this.stage = 'open'
    const rekeying = this.startRekeyTimer()
    this.closeNotifier.on(() => clearInterval(rekeying))
    this.settle(ok(this.connection()))
  }

  /** Rekeys periodically, which ssh2 never does by itself. */
  private startRekeyTimer(): NodeJS.Timeout {
    let sinceMs = performance.now()
    this.options.stream.on('data', (data: Buffer) => void (this.bytes += data.length))
    const timer = setInterval(() => {
      if (this.options.stream.writableLength === 0) this.requests = 0
      if (this.bytes < SSH_LIMITS.rekeyEveryBytes && performance.now() - sinceMs < SSH_LIMITS.rekeyEveryMs) return
      this.bytes = 0
      sinceMs = performance.now()
      rekeyClient(this.client)
    }, SSH_LIMITS.rekeyLookEveryMs)
    return timer.unref()
  }

  private onError(error: Error & { readonly level?: string }): void {
    // If a key fails to sign, the next one is tried.
    if (error.level !== 'agent') return this.abort(this.refusal ?? this.toFailure(error))
    if (this.attempt !== null) this.unusable(signingFailedMessage(this.attempt, errorText(error)))
    this.attempt = null
  }

  private unusable(failure: Text, isMissing = false): void {
    if (!isMissing) this.attempts.unusable.push(failure)
    this.options.onStep({ step: 'login', ok: false, code: null, ...localize({ text: failure, hint: null }) })
  }

  private toFailure(error: Error & { readonly level?: string }): Failure<SshErrorCode> {
    const { settings } = this.options
    if (this.stage === 'login' || error.level === 'client-authentication') return loginRejected(settings, this.attempts)
    if (/no matching/i.test(error.message)) {
      this.fallBackToSystemSsh(t`the server's algorithms (${error.message})`)
      return noCommonAlgorithm(settings, error.message)
    }
    return this.stage === 'greeting'
      ? notAnSshServer(settings, error.message)
      : connectionBroken(settings, error.message)
  }

  private abort(failure: Failure<SshErrorCode>): void {
    this.refusal ??= failure
    if (this.stage === 'open') resetOnDestroy(this.options.stream)
    this.client.destroy()
    this.options.stream.destroy()
    this.end(this.refusal)
  }

  private end(failure: Failure<SshErrorCode>): void {
    if (this.closeNotifier.reason !== null) return
    clearTimeout(this.deadline)
    const failed = traceStep(
      failure.code.startsWith('host-') ? 'host-key' : this.stage === 'open' ? 'channel' : this.stage,
      { ok: false, error: failure },
      '',
    )
    if (this.stage !== 'open') this.options.onStep(this.isFallingBack ? { ...failed, code: null, hint: null } : failed)
    this.closeNotifier.notify(failure)
    this.settle({ ok: false, error: failure })
  }

  private connection(): Connection {
    return {
      transport: 'ssh2',
      run: (script) => this.run(script),
      dial: (to) => this.dial(to),
      ping: () => this.ping(),
      check: async () =>
        void ((await isUnresponsive(this.ping())) && this.abort(connectionUnresponsive(this.options.settings))),
      onClose: (listener) => this.closeNotifier.on(listener),
      close: () => void this.client.end(),
    }
  }

  private ping(): Promise<boolean> {
    return this.closeNotifier.reason === null ? ping(this.client).catch(() => false) : Promise.resolve(false)
  }

  private async run(script: string): Promise<Result<RemoteProcess, SshErrorCode>> {
    const opened = await this.channel((done) => this.client.exec(SHELL_COMMAND, done))
    if (!opened.ok) return opened
    const stream = new ChannelStream(opened.value, this.onFlood)
    let stderrText = ''
    opened.value.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => void (stderrText = (stderrText + text).slice(-SSH_LIMITS.stderrCharactersMax)))
    stream.write(scriptLine(script))
    return ok({ stream, stderrTail: () => stderrText })
  }

  private async dial(to: Destination): Promise<Result<Duplex, SshErrorCode>> {
    let isUnreachable = false
    const opened = await this.channel((done) => {
      const onOpened = (error: (Error & { readonly reason?: unknown }) | undefined, stream: ClientChannel): void => {
        isUnreachable = error?.reason === SSH_OPEN_CONNECT_FAILED
        done(error, stream)
      }
      return 'path' in to
        ? this.client.openssh_forwardOutStreamLocal(to.path, onOpened)
        : this.client.forwardOut('127.0.0.1', 0, to.host, to.port, onOpened)
    })
    if (opened.ok) return ok(new ChannelStream(opened.value, this.onFlood))
    return isUnreachable
      ? { ok: false, error: destinationUnreachable(this.options.settings, textOf(opened.error, 'message')) }
      : opened
  }

  /** Opens a channel with a timeout. A channel that opens too late is closed. */
  private channel(
    open: (done: (error: Error | undefined, stream: ClientChannel) => void) => unknown,
  ): Promise<Result<ClientChannel, SshErrorCode>> {
    const { settings } = this.options
    return new Promise((resolve) => {
      const lost = (failure: Failure<SshErrorCode>): void => settle({ ok: false, error: failure })
      const settle = (opened: Result<ClientChannel, SshErrorCode>): void => {
        clearTimeout(timer)
        this.closeNotifier.off(lost)
        resolve(opened)
      }
      const refused = (failure: string): void =>
        settle({ ok: false, error: channelRefused(settings, failure.replace('(SSH) Channel open failure: ', '')) })
      const timer = setTimeout(
        () => lost(timeoutFailure(settings, SSH_LIMITS.channelTimeoutMs, 'channel')),
        SSH_LIMITS.channelTimeoutMs,
      )
      this.closeNotifier.on(lost)
      try {
        open((error, stream) => {
          if (error) return refused(error.message)
          stream.on('error', () => undefined)
          if (this.closeNotifier.off(lost)) settle(ok(stream))
          else new ChannelStream(stream, this.onFlood).destroy()
        })
      } catch (error) {
        refused(error instanceof Error ? error.message : String(error))
      }
    })
  }
}
