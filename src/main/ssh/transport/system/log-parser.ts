/**
 * Parses the log of a connecting `ssh` (LogLevel DEBUG1) into trace steps and failures. Text from the server may be
 * mixed in: it is displayed, but never affects host key decisions.
 */
import { localize, ok, t, type Failure, type Text } from '#core/base'
import type { SshErrorCode, SshRouteFailure } from '#contract/ssh-connection'
import { traceStep, type Step } from '../../connection'
import {
  acceptedKeyMessage,
  changedKeyFailure,
  knownKeyMessage,
  formatLocation,
  revokedKeyFailure,
  unknownKeyFailure,
} from '../../host-key-verification'
import type { HostSettings } from '../../settings'
import { describeAlgorithms, findWeakAlgorithms, type NegotiatedAlgorithms } from '../algorithms'
import {
  connectionBroken,
  loginRejected,
  noCommonAlgorithm,
  notAnSshServer,
  signingFailedMessage,
  partialSuccessMessage,
} from '../failures'

const ERROR_OUTPUT_CHARACTERS_MAX = 4_000
const SHOWN_CHARACTERS_MAX = 300

export interface SshLogParserOptions {
  readonly settings: HostSettings
  readonly jumps?: readonly HostSettings[]
  /** Returns the host on the route that `ssh` refers to by this name. */
  readonly find: (known: string) => HostSettings | undefined
  readonly onStep: (step: Step) => void
}

type Rule = readonly [pattern: RegExp, then: (first: string, second: string) => void]

export class SshLogParser {
  stage: 'connection' | 'greeting' | 'key-exchange' | 'login' | 'open' = 'connection'
  /** Why the last channel failed to open. */
  channelError = ''
  /**
   * Since version 8.5, `ssh` prefixes server prompts with user and host, so that they cannot imitate its own prompts.
   */
  marksServers = false
  /** Set if `ssh` negotiated a weak algorithm that the user did not configure. */
  weakAlgorithmFailure: Failure<SshErrorCode> | null = null
  private readonly options: SshLogParserOptions
  /** The most recent warnings and errors. */
  private errorOutput = ''
  private negotiated: NegotiatedAlgorithms = { kex: '', hostKey: '', cipher: '', mac: '' }
  /** True if both sides use strict key exchange, which prevents Terrapin. */
  private isStrict = false
  private presentedKey = ''
  private knownKeyLocation = ''
  private attempt: Text | null = null
  private readonly attempts = { accepted: [] as Text[], rejected: [] as Text[], unusable: [] as Text[] }

  constructor(options: SshLogParserOptions) {
    this.options = options
  }

  private readonly rules: readonly Rule[] = [
    [
      /^debug1: Local version string SSH-2.0-OpenSSH_(\d+)\.(\d+)/,
      (major, minor) => (this.marksServers = 100 * Number(major) + Number(minor) >= 805),
    ],
    [/^debug1: Connection established/, () => this.connected()],
    [
      /^debug1: Remote protocol version/,
      () => {
        this.connected()
        this.reportStep('greeting', t`An SSH server responded.`, 'key-exchange')
      },
    ],
    [/^debug1: kex: algorithm: (\S+)/, (kex) => (this.negotiated = { ...this.negotiated, kex })],
    [/^debug1: kex: host key algorithm: (\S+)/, (hostKey) => (this.negotiated = { ...this.negotiated, hostKey })],
    // Plain zlib decompresses data before authentication. No option stops `ssh` from offering it.
    [
      /^debug1: kex: .* compression: (zlib)$/,
      (name) => (this.weakAlgorithmFailure = noCommonAlgorithm(this.options.settings, name)),
    ],
    [
      /^debug1: kex: client->server cipher: (\S+) MAC: (\S+)/,
      (cipher, mac) => (this.negotiated = { ...this.negotiated, cipher, mac }),
    ],
    [/^debug1: Server host (?:key|certificate): (\S+ SHA256:[\w+/]+)/, (key) => (this.presentedKey = key)],
    [
      /^debug1: Found (?:CA )?key in (.+):(\d+)$/,
      (file, line) => (this.knownKeyLocation = formatLocation({ file, line })),
    ],
    [/^debug1: .*resetting send seqnr/, () => (this.isStrict = true)],
    [
      /^debug1: SSH2_MSG_NEWKEYS sent/,
      () => {
        this.reportStep(
          'host-key',
          this.knownKeyLocation === ''
            ? acceptedKeyMessage(this.presentedKey)
            : knownKeyMessage(this.presentedKey, this.knownKeyLocation),
        )
        this.checkAlgorithms()
      },
    ],
    [
      /^debug1: Offering public key: (.+) (\S+) SHA256:/,
      (file, type) => (this.attempt = type.endsWith('-CERT') ? t`key ${file} and its certificate` : t`key ${file}`),
    ],
    [
      /^debug1: Next authentication method: (?!publickey)(\S+)/,
      (method) => (this.attempt = method === 'keyboard-interactive' ? t`keyboard-interactive authentication` : method),
    ],
    [
      /^no such identity: (.+): No such file/,
      (file) =>
        this.options.onStep({
          step: 'login',
          ok: false,
          code: null,
          ...localize({ text: t`${file} does not exist.`, hint: null }),
        }),
    ],
    [/^Load key "(.+)": (.+)/, (file, reason) => this.unusable(t`${file} was not used: ${reason.trim()}.`)],
    [
      /^sign_and_send_pubkey: signing failed.*: (.+)/,
      (reason) => this.unusable(signingFailedMessage(this.attempt ?? 'key', reason.trim())),
    ],
    [
      /^Authenticated using "\S+" with partial success/,
      () => {
        if (this.attempt === null) return
        this.attempts.accepted.push(this.attempt)
        this.reportStep('login', partialSuccessMessage(this.attempt))
        this.attempt = null
      },
    ],
    [/^debug1: Authentications that can continue/, () => this.rejected()],
    [
      /^debug1: Entering interactive session/,
      () =>
        this.reportStep(
          'login',
          this.attempt === null
            ? t`Logged in as ${this.options.settings.user}.`
            : t`Logged in as ${this.options.settings.user} with ${this.attempt}.`,
          'open',
        ),
    ],
  ]

  /** Parses one line. Returns true if it shows progress. */
  parseLine(line: string): boolean {
    const refused = /^channel \d+: open failed: (.+)/.exec(line)
    if (refused !== null) this.channelError = refused[1] ?? ''
    if (this.stage === 'open') return false
    if (!line.startsWith('debug1: '))
      this.errorOutput = `${this.errorOutput}${line.replace(/\p{Cc}/gu, '')}\n`.slice(-ERROR_OUTPUT_CHARACTERS_MAX)
    for (const [pattern, onMatch] of this.rules) {
      const [found, first = '', second = ''] = pattern.exec(line) ?? []
      if (found === undefined) continue
      onMatch(first, second)
      return true
    }
    return false
  }

  /**
   * True once the warning about a changed host key is complete. With `StrictHostKeyChecking no` for a jump host, `ssh`
   * would continue.
   */
  get isKeyChanged(): boolean {
    return /HAS CHANGED![^]*ssh-keygen .*-R .*\n/.test(this.errorOutput)
  }

  /** Records a host key prompt, because `ssh` logs nothing about the key before the prompt is declined. */
  noteHostKeyPrompt(promptText: string): void {
    this.errorOutput = `${promptText}\n`
  }

  private reportStep(step: Step['step'], text: Text, next = this.stage): void {
    this.options.onStep(traceStep(step, ok(null), text))
    this.stage = next
  }

  private checkAlgorithms(): void {
    const { settings, onStep } = this.options
    const weak = findWeakAlgorithms(this.negotiated, this.isStrict).join(', ')
    if (weak !== '' && !settings.namesAlgorithms)
      return void (this.weakAlgorithmFailure = noCommonAlgorithm(settings, weak))
    this.reportStep('key-exchange', describeAlgorithms(this.negotiated), 'login')
    if (weak !== '')
      onStep({
        step: 'key-exchange',
        ok: false,
        code: null,
        ...localize({
          text: t`Your ssh client allows weak cryptography: ${weak}.`,
          hint: t`Update the SSH server on that host, then remove the setting that allows weak cryptography from your SSH configuration.`,
        }),
      })
  }

  private connected(): void {
    const { address, port } = this.options.settings
    if (this.stage === 'connection')
      this.reportStep('connection', t`${address} port ${port} responded to the system's ssh.`, 'greeting')
  }

  private unusable(reason: Text): void {
    this.attempts.unusable.push(reason)
    this.attempt = null
    this.options.onStep({ step: 'login', ok: false, code: null, ...localize({ text: reason, hint: null }) })
  }

  private rejected(): void {
    if (this.attempt === null) return
    this.attempts.rejected.push(this.attempt)
    this.options.onStep({
      step: 'login',
      ok: false,
      code: null,
      ...localize({ text: t`The server did not accept: ${this.attempt}.`, hint: null }),
    })
    this.attempt = null
  }

  /** The failure for when no credentials are left, or the user did not respond. */
  get loginFailure(): Failure<SshErrorCode> {
    const { settings, find } = this.options
    const [, at] = this.stage === 'connection' ? (/@(\S+?): Permission denied/.exec(this.errorOutput) ?? []) : []
    if (at !== undefined)
      return loginRejected(find(at) ?? settings, { accepted: [], rejected: ['what ssh has for it'] })
    return loginRejected(settings, {
      ...this.attempts,
      rejected: [...this.attempts.rejected, ...(this.attempt === null ? [] : [this.attempt])],
    })
  }

  /** Returns why `ssh` exited before authentication completed. */
  toFailure(): Failure<SshErrorCode> {
    const { settings } = this.options
    const reason = this.lastErrorLine()
    const has = (pattern: RegExp): boolean => pattern.test(this.errorOutput)
    if (has(/exec: "?ssh"?: not found/))
      return {
        code: 'needs-system-ssh',
        ...localize({
          message: t`${settings.name} can only be reached with the ssh program, which is missing on this machine.`,
          hint: t`Install the OpenSSH client.`,
        }),
      }
    if (has(/Host key verification failed|HAS CHANGED!/)) return this.hostKeyFailure()
    if (has(/Permission denied \(|authentication failures|No supported authentication/)) return this.loginFailure
    if (has(/no matching .* found/i)) return noCommonAlgorithm(settings, reason)
    const jump = this.jumpHostFailure(reason)
    if (jump !== null) return jump
    if (has(/Could not resolve hostname/))
      return {
        code: 'host-not-found',
        ...localize({
          message: t`${settings.name} was not found: ${reason}.`,
          hint: t`Check the spelling of HostName in your SSH configuration, and check your DNS server.`,
        }),
      }
    if (has(/configuration option|Bad owner/))
      return {
        code: 'ssh-failed',
        ...localize({
          message: t`ssh did not accept your configuration: ${reason}.`,
          hint: t`Correct the SSH configuration, then check that \`ssh ${settings.name}\` works.`,
        }),
      }
    if (this.stage === 'greeting') return notAnSshServer(settings, reason)
    return this.stage === 'connection'
      ? {
          code: 'not-reached',
          ...localize({
            message: t`${settings.name} is unreachable: ${reason}.`,
            hint: t`Check that the host is running, and that \`ssh ${settings.name}\` works.`,
          }),
        }
      : connectionBroken(settings, reason)
  }

  /** Returns null unless `ssh` names a jump host that it could not connect to. */
  private jumpHostFailure(reason: Text): SshRouteFailure | null {
    const jump = this.options.jumps?.find(({ address, port }) =>
      [`connect to host ${address} port ${port}:`, `resolve hostname ${address}:`].some((text) =>
        this.errorOutput.includes(text),
      ),
    )
    if (jump === undefined) return null
    const code = this.errorOutput.includes('resolve hostname') ? 'host-not-found' : 'not-reached'
    return {
      host: jump.name,
      code,
      ...localize({
        message: t`${jump.name} is unreachable: ${reason}.`,
        hint: t`Check that the host is running, and that \`ssh ${jump.name}\` works.`,
      }),
    }
  }

  /**
   * Returns the host key failure, which may concern any host on the route. For jump hosts only the warnings are
   * available.
   */
  private hostKeyFailure(): Failure<SshErrorCode> {
    const { settings, find } = this.options
    const capture = (pattern: RegExp): readonly string[] => pattern.exec(this.errorOutput)?.slice(1) ?? []
    const [known = ''] = capture(/(?:host key (?:is known )?for |authenticity of host '| -R ")([^\s'"]+)/i)
    const name = known === '' ? settings.name : (find(known)?.name ?? known)
    const [type = '', fingerprint = ''] = capture(
      /(\S+) key (?:fingerprint is|sent by the remote host is)\s+(SHA256:[\w+/]+)/,
    )
    const [unknown = 'unknown'] = capture(/^No (\S+) host key is known/m)
    const presented = this.presentedKey || `${type || unknown} ${fingerprint}`.trim()
    const [offending, file = '', line = ''] = capture(/Offending (.+?) in (.+):(\d+)/)
    if (offending !== undefined && this.isKeyChanged)
      return changedKeyFailure(name, presented, offending, formatLocation({ file, line })).error
    if (!/revoked/i.test(this.errorOutput)) return unknownKeyFailure(name, presented).error
    return revokedKeyFailure(
      name,
      presented,
      capture(/revoked by file (\S+)/)[0] ?? settings.userKnownHostsFiles.join(' or '),
    ).error
  }

  /** Returns the last error line that is not generic. */
  private lastErrorLine(): Text {
    const lines = this.errorOutput
      .split('\n')
      .map((line) => line.trim().replace(/^ssh: |\.$/g, ''))
      .filter(
        (line) =>
          line !== '' &&
          !/^(kex_exchange_identification|Connection closed by UNKNOWN|stdio forwarding failed)/.test(line),
      )
    return lines.at(-1)?.slice(0, SHOWN_CHARACTERS_MAX) ?? t`ssh gave no reason`
  }
}
