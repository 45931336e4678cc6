/**
 * What `ssh` writes on its way to a host (LogLevel DEBUG1), as steps and reasons. A server's words may be among it:
 * they are shown, and decide nothing about keys.
 */
import { ok, type Failure } from '../../../../core/base'
import type { ReachCode, RouteBreak } from '../../../../contract/reach'
import { stepOf, type Step } from '../../connection'
import { acceptedKey, changedKey, knownKey, placeOf, revokedKey, unknownKey } from '../../trust'
import type { HostSettings } from '../../settings'
import { agreedOn, weakAmong, type Agreed } from '../algorithms'
import { broken, loginRejected, noCommonAlgorithm, noSsh, notSigned, partlyIn } from '../failures'

const SAID_CHARACTERS_MAX = 4_000
const SHOWN_CHARACTERS_MAX = 300

export interface LogOptions {
  readonly settings: HostSettings
  readonly jumps?: readonly HostSettings[]
  /** Returns the host on the way that `ssh` calls so. */
  readonly find: (known: string) => HostSettings | undefined
  readonly tell: (step: Step) => void
}

type Rule = readonly [pattern: RegExp, then: (first: string, second: string) => void]

export class Log {
  stage: 'connection' | 'greeting' | 'key-exchange' | 'login' | 'open' = 'connection'
  /** Why the last channel was not opened. */
  refusal = ''
  /**
   * Since version 8.5 `ssh` puts user and host before what a server asks, so that nothing of it can pass for a question
   * of its own.
   */
  marksServers = false
  /** Set if `ssh` agreed on a weak algorithm that the user did not ask for. */
  tooWeak: Failure<ReachCode> | null = null
  private readonly options: LogOptions
  /** Warnings and errors, the last of them. */
  private said = ''
  private agreed: Agreed = { kex: '', hostKey: '', cipher: '', mac: '' }
  /** Both ends use the strict key exchange, which stops Terrapin. */
  private isStrict = false
  private shownKey = ''
  private knownAt = ''
  private attempt: string | null = null
  private readonly attempts = { accepted: [] as string[], rejected: [] as string[], unusable: [] as string[] }

  constructor(options: LogOptions) {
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
        this.done('greeting', 'An SSH server answered.', 'key-exchange')
      },
    ],
    [/^debug1: kex: algorithm: (\S+)/, (kex) => (this.agreed = { ...this.agreed, kex })],
    [/^debug1: kex: host key algorithm: (\S+)/, (hostKey) => (this.agreed = { ...this.agreed, hostKey })],
    // Plain zlib unpacks data before the login. No option keeps `ssh` from offering it.
    [
      /^debug1: kex: .* compression: (zlib)$/,
      (name) => (this.tooWeak = noCommonAlgorithm(this.options.settings, name)),
    ],
    [
      /^debug1: kex: client->server cipher: (\S+) MAC: (\S+)/,
      (cipher, mac) => (this.agreed = { ...this.agreed, cipher, mac }),
    ],
    [/^debug1: Server host (?:key|certificate): (\S+ SHA256:[\w+/]+)/, (key) => (this.shownKey = key)],
    [/^debug1: Found (?:CA )?key in (.+):(\d+)$/, (file, line) => (this.knownAt = placeOf({ file, line }))],
    [/^debug1: .*resetting send seqnr/, () => (this.isStrict = true)],
    [
      /^debug1: SSH2_MSG_NEWKEYS sent/,
      () => {
        this.done('host-key', this.knownAt === '' ? acceptedKey(this.shownKey) : knownKey(this.shownKey, this.knownAt))
        this.judgeAlgorithms()
      },
    ],
    [
      /^debug1: Offering public key: (.+) (\S+) SHA256:/,
      (file, type) => (this.attempt = `key ${file}${type.endsWith('-CERT') ? ' and its certificate' : ''}`),
    ],
    [
      /^debug1: Next authentication method: (?!publickey)(\S+)/,
      (method) => (this.attempt = method === 'keyboard-interactive' ? 'questions of the server' : method),
    ],
    [
      /^no such identity: (.+): No such file/,
      (file) =>
        this.options.tell({ step: 'login', ok: false, code: null, text: `${file} does not exist.`, hint: null }),
    ],
    [/^Load key "(.+)": (.+)/, (file, why) => this.unusable(`${file} was not used: ${why.trim()}.`)],
    [
      /^sign_and_send_pubkey: signing failed.*: (.+)/,
      (why) => this.unusable(notSigned(this.attempt ?? 'key', why.trim())),
    ],
    [
      /^Authenticated using "\S+" with partial success/,
      () => {
        if (this.attempt === null) return
        this.attempts.accepted.push(this.attempt)
        this.done('login', partlyIn(this.attempt))
        this.attempt = null
      },
    ],
    [/^debug1: Authentications that can continue/, () => this.rejected()],
    [
      /^debug1: Entering interactive session/,
      () =>
        this.done(
          'login',
          `Logged in as ${this.options.settings.user}${this.attempt === null ? '' : ` with ${this.attempt}`}.`,
          'open',
        ),
    ],
  ]

  /** Returns true if it leads further. */
  hear(line: string): boolean {
    const refused = /^channel \d+: open failed: (.+)/.exec(line)
    if (refused !== null) this.refusal = refused[1] ?? ''
    if (this.stage === 'open') return false
    if (!line.startsWith('debug1: '))
      this.said = `${this.said}${line.replace(/\p{Cc}/gu, '')}\n`.slice(-SAID_CHARACTERS_MAX)
    for (const [pattern, then] of this.rules) {
      const [found, first = '', second = ''] = pattern.exec(line) ?? []
      if (found === undefined) continue
      then(first, second)
      return true
    }
    return false
  }

  /**
   * A key has changed, and everything about it was said. With `StrictHostKeyChecking no` for a jump host, `ssh` would
   * go on.
   */
  get isKeyChanged(): boolean {
    return /HAS CHANGED![^]*ssh-keygen .*-R .*\n/.test(this.said)
  }

  /** Before this question is answered with a no, `ssh` has said nothing about the key. */
  asksAboutKey(question: string): void {
    this.said = `${question}\n`
  }

  private done(step: Step['step'], text: string, next = this.stage): void {
    this.options.tell(stepOf(step, ok(null), text))
    this.stage = next
  }

  private judgeAlgorithms(): void {
    const { settings, tell } = this.options
    const weak = weakAmong(this.agreed, this.isStrict).join(', ')
    if (weak !== '' && !settings.namesAlgorithms) return void (this.tooWeak = noCommonAlgorithm(settings, weak))
    this.done('key-exchange', agreedOn(this.agreed), 'login')
    if (weak !== '')
      tell({
        step: 'key-exchange',
        ok: false,
        code: null,
        text: `Weak, but your ssh allows it: ${weak}.`,
        hint: 'Update the SSH server on that host, then take what allows it out of your SSH configuration.',
      })
  }

  private connected(): void {
    const { address, port } = this.options.settings
    if (this.stage === 'connection')
      this.done('connection', `${address} port ${port} answered the system's ssh.`, 'greeting')
  }

  private unusable(why: string): void {
    this.attempts.unusable.push(why)
    this.attempt = null
    this.options.tell({ step: 'login', ok: false, code: null, text: why, hint: null })
  }

  private rejected(): void {
    if (this.attempt === null) return
    this.attempts.rejected.push(this.attempt)
    this.options.tell({
      step: 'login',
      ok: false,
      code: null,
      text: `The server did not accept: ${this.attempt}.`,
      hint: null,
    })
    this.attempt = null
  }

  /** Nobody, or nothing, is left to log in with. */
  get noLogin(): Failure<ReachCode> {
    const { settings, find } = this.options
    const [, at] = this.stage === 'connection' ? (/@(\S+?): Permission denied/.exec(this.said) ?? []) : []
    if (at !== undefined)
      return loginRejected(find(at) ?? settings, { accepted: [], rejected: ['what ssh has for it'] })
    return loginRejected(settings, {
      ...this.attempts,
      rejected: [...this.attempts.rejected, ...(this.attempt === null ? [] : [this.attempt])],
    })
  }

  /** Why `ssh` ended before anybody was logged in. */
  explain(): Failure<ReachCode> {
    const { settings } = this.options
    const why = this.lastWords()
    const has = (pattern: RegExp): boolean => pattern.test(this.said)
    if (has(/exec: "?ssh"?: not found/))
      return {
        code: 'needs-system-ssh',
        message: `${settings.name} can only be reached by the program ssh, which is missing here.`,
        hint: 'Install the client of OpenSSH.',
      }
    if (has(/Host key verification failed|HAS CHANGED!/)) return this.wrongKey()
    if (has(/Permission denied \(|authentication failures|No supported authentication/)) return this.noLogin
    if (has(/no matching .* found/i)) return noCommonAlgorithm(settings, why)
    const jump = this.unreachedJump(why)
    if (jump !== null) return jump
    if (has(/Could not resolve hostname/))
      return {
        code: 'host-not-found',
        message: `${settings.name} was not found: ${why}.`,
        hint: 'Check the spelling of HostName in your SSH configuration, and your name server.',
      }
    if (has(/configuration option|Bad owner/))
      return {
        code: 'ssh-failed',
        message: `ssh did not take your configuration: ${why}.`,
        hint: `Correct it until \`ssh ${settings.name}\` works.`,
      }
    if (this.stage === 'greeting') return noSsh(settings, why)
    return this.stage === 'connection'
      ? {
          code: 'not-reached',
          message: `${settings.name} was not reached: ${why}.`,
          hint: `Check that it runs, and that \`ssh ${settings.name}\` works.`,
        }
      : broken(settings, why)
  }

  /** Null unless `ssh` names a jump host that it could not connect to. */
  private unreachedJump(why: string): RouteBreak | null {
    const jump = this.options.jumps?.find(({ address, port }) =>
      [`connect to host ${address} port ${port}:`, `resolve hostname ${address}:`].some((text) =>
        this.said.includes(text),
      ),
    )
    if (jump === undefined) return null
    const code = this.said.includes('resolve hostname') ? 'host-not-found' : 'not-reached'
    return {
      host: jump.name,
      code,
      message: `${jump.name} was not reached: ${why}.`,
      hint: `Check that it runs, and that \`ssh ${jump.name}\` works.`,
    }
  }

  /** The host may be any on the way. Of jump hosts only the warnings are heard. */
  private wrongKey(): Failure<ReachCode> {
    const { settings, find } = this.options
    const told = (pattern: RegExp): readonly string[] => pattern.exec(this.said)?.slice(1) ?? []
    const [known = ''] = told(/(?:host key (?:is known )?for |authenticity of host '| -R ")([^\s'"]+)/i)
    const name = known === '' ? settings.name : (find(known)?.name ?? known)
    const [type = '', fingerprint = ''] = told(
      /(\S+) key (?:fingerprint is|sent by the remote host is)\s+(SHA256:[\w+/]+)/,
    )
    const [unknown = 'unknown'] = told(/^No (\S+) host key is known/m)
    const shown = this.shownKey || `${type || unknown} ${fingerprint}`.trim()
    const [offending, file = '', line = ''] = told(/Offending (.+?) in (.+):(\d+)/)
    if (offending !== undefined && this.isKeyChanged)
      return changedKey(name, shown, offending, placeOf({ file, line })).error
    if (!/revoked/i.test(this.said)) return unknownKey(name, shown).error
    return revokedKey(name, shown, told(/revoked by file (\S+)/)[0] ?? settings.userKnownHostsFiles.join(' or ')).error
  }

  /** The last line that says something of its own. */
  private lastWords(): string {
    const lines = this.said
      .split('\n')
      .map((line) => line.trim().replace(/^ssh: |\.$/g, ''))
      .filter(
        (line) =>
          line !== '' &&
          !/^(kex_exchange_identification|Connection closed by UNKNOWN|stdio forwarding failed)/.test(line),
      )
    return (lines.at(-1) ?? 'ssh gave no reason').slice(0, SHOWN_CHARACTERS_MAX)
  }
}
