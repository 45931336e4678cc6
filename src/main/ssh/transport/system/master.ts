/**
 * A connection made by the system's own `ssh`, for what the package ssh2 cannot do. One process holds it; what runs
 * over it joins by a socket file (ControlMaster).
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect as connectTo, type Socket } from 'node:net'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { fail, ok, type Failure, type Result } from '../../../../core/base'
import type { ReachCode } from '../../../../contract/reach'
import {
  stepOf,
  type Connection,
  type Destination,
  type Questions,
  type RemoteProcess,
  type Step,
} from '../../connection'
import { parseName, sshFlags, type HostName } from '../../config'
import { nameOf } from '../../known-hosts'
import { SSH_LIMITS } from '../../limits'
import type { HostSettings } from '../../settings'
import { SHELL_COMMAND, scriptLine } from '../../shell'
import { placeForSockets } from '../../socket-place'
import { OFFERED_BY_SSH } from '../algorithms'
import { Ending } from '../ending'
import { ended, noChannel, nothingThere, silent, unanswered } from '../failures'
import { isSilent } from '../silence'
import { answerTo, ASK_SCRIPT, QuestionFinder, type Asked } from './ask'
import { joinFiles, openChannel } from './channel'
import { Log } from './log'

export interface SystemSshOptions {
  readonly settings: HostSettings
  /** Jump hosts from near to far. */
  readonly via: readonly string[]
  /** What is known of every host before it. */
  readonly jumps: readonly HostSettings[]
  /** As `ssh -F`. */
  readonly config: string | null
  readonly questions: Questions
  readonly acceptNew: boolean
  readonly tell: (step: Step) => void
}

type Reached = Result<Connection, ReachCode>

const FOLDER = 'quorate-ssh-'
const SOCKET = 's'
/** `ssh` makes the socket under a longer name first. */
const LONGEST_SOCKET = path.join(`${FOLDER}123456`, `${SOCKET}.1234567890123456`)
const LINE_CHARACTERS_MAX = 16 * 1024
/** How long the last words are awaited after `ssh` has ended: a program that it started may hold them open. */
const LAST_WORDS_MS = 300

/**
 * Runs `ssh`, and beside it a guard that reads the third pipe. The pipe ends with us, however we end. Then the guard
 * ends `ssh` and what that has started, and removes the folder with the socket.
 */
const GUARDED = `{ read -r _; trap '' TERM; kill 0; rm -rf -- "$0"; sleep 1; kill -9 0; } <&3 >/dev/null 2>&1 & exec ssh "$@" 3<&-`

/** Host keys are checked by `ssh` itself. What the configuration forwards would open ports here. */
function masterArguments(
  { settings, via, config, acceptNew }: SystemSshOptions,
  host: HostName,
  socket: string,
): readonly string[] {
  const options = {
    ControlPersist: 'no',
    ClearAllForwardings: 'yes',
    RemoteCommand: 'none',
    LogLevel: 'DEBUG1',
    RekeyLimit: `${SSH_LIMITS.rekeyEveryBytes} ${SSH_LIMITS.rekeyEveryMs / 1000}`,
    ServerAliveInterval: SSH_LIMITS.keepaliveEveryMs / 1000,
    ServerAliveCountMax: SSH_LIMITS.keepalivesMissedMax,
    ...(!settings.namesAlgorithms && OFFERED_BY_SSH),
    // `no` would let a changed key pass.
    ...((acceptNew || settings.strictHostKeyChecking === 'no') && { StrictHostKeyChecking: 'accept-new' }),
  }
  return [
    '-M',
    '-S',
    socket,
    '-N',
    '-T',
    ...sshFlags(host, config),
    ...(via.length === 0 ? [] : ['-J', via.join(',')]),
    ...Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]),
    '--',
    host.host,
  ]
}

export function connectBySystemSsh(options: SystemSshOptions): Promise<Reached> {
  const host = parseName(options.settings.name)
  if (!host.ok) return Promise.resolve(host)
  return new Promise((resolve) => {
    let folder = ''
    try {
      folder = mkdtempSync(path.join(placeForSockets(LONGEST_SOCKET), FOLDER))
      new Master(options, host.value, folder, resolve)
    } catch (error) {
      rmSync(folder, { recursive: true, force: true })
      resolve(
        fail(
          'no-socket-files',
          `No socket file can be made: ${(error as Error).message}.`,
          'Make room in the folder for temporary files, or name another one in TMPDIR.',
        ),
      )
    }
  })
}

class Master {
  private readonly options: SystemSshOptions
  private readonly socket: string
  private readonly settle: (reached: Reached) => void
  private readonly process: ChildProcess
  /** Both what `ssh` says and where its questions are answered. */
  private readonly words: Socket
  private readonly log: Log
  private readonly finder: QuestionFinder
  private readonly ending = new Ending()
  private readonly answered = new Set<string>()
  private touching: AbortController | null = null
  private line = ''
  private deadline: NodeJS.Timeout | undefined

  constructor(options: SystemSshOptions, host: HostName, folder: string, settle: (reached: Reached) => void) {
    const mark = randomBytes(16).toString('hex')
    const ask = path.join(folder, 'ask')
    this.options = options
    this.settle = settle
    this.socket = path.join(folder, SOCKET)
    this.finder = new QuestionFinder(mark)
    this.log = new Log({
      settings: options.settings,
      jumps: options.jumps,
      find: (known) => this.find(known),
      tell: options.tell,
    })
    writeFileSync(ask, ASK_SCRIPT, { mode: 0o700 })
    this.process = spawn('/bin/sh', ['-c', GUARDED, folder, ...masterArguments(options, host, this.socket)], {
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      env: { ...process.env, SSH_ASKPASS: ask, SSH_ASKPASS_REQUIRE: 'force', QUORATE_ASKS: mark },
    })
    this.words = this.process.stderr as Socket
    this.words
      .setEncoding('utf8')
      .on('data', (text: string) => this.hear(text))
      .on('error', () => undefined)
    this.process.stdio[3]?.on('error', () => undefined)
    const over = (): void => this.end(this.log.stage === 'open' ? ended(options.settings) : this.log.explain())
    this.process
      .once('error', over)
      .once('close', over)
      .once('exit', () => {
        this.release()
        clearTimeout(this.deadline)
        if (this.ending.why === null) this.deadline = setTimeout(over, LAST_WORDS_MS)
      })
    this.expectProgress()
  }

  private expectProgress(): void {
    clearTimeout(this.deadline)
    // The hosts before it are logged in to as well, before it answers.
    const ms =
      this.log.stage === 'connection'
        ? SSH_LIMITS.connectTimeoutMs + SSH_LIMITS.handshakeTimeoutMs
        : SSH_LIMITS.loginTimeoutMs
    if (this.ending.why === null && this.log.stage !== 'open')
      this.deadline = setTimeout(() => this.end(unanswered(this.options.settings, ms, this.log.stage)), ms)
  }

  private find(known: string): HostSettings | undefined {
    const { settings, jumps } = this.options
    return [settings, ...jumps].find((host) => [nameOf(host), host.address, host.name].includes(known))
  }

  private hear(text: string): void {
    const lines = (this.line + text).split('\n')
    this.line = (lines.pop() ?? '').slice(-LINE_CHARACTERS_MAX)
    for (const line of lines) {
      const taken = this.finder.take(line.replace(/\r$/, ''))
      if (typeof taken === 'string') this.follow(taken)
      else if (taken !== null) void this.ask(taken)
    }
  }

  private follow(line: string): void {
    const before = this.log.stage
    const isFurther = this.log.hear(line)
    if (this.log.isKeyChanged) return this.end(this.log.explain())
    if (this.log.tooWeak !== null) return this.end(this.log.tooWeak)
    if (!isFurther) return
    this.touching?.abort()
    this.expectProgress()
    if (before !== 'open' && this.log.stage === 'open') this.settle(ok(this.connection()))
  }

  private async ask({ process, kind, text }: Asked): Promise<void> {
    const { settings, questions, acceptNew } = this.options
    clearTimeout(this.deadline)
    if (kind === 'none') {
      this.deadline = setTimeout(() => this.end(this.log.noLogin), SSH_LIMITS.touchTimeoutMs)
      this.touching = new AbortController()
      return questions.touch({ host: settings.name, text }, this.touching.signal)
    }
    if (text.startsWith('The authenticity of host')) this.log.asksAboutKey(text)
    const about = `${process} ${text}`
    const isRepeated = this.answered.has(about)
    this.answered.add(about)
    const answer = await answerTo(text, isRepeated, {
      questions,
      settings,
      acceptNew,
      marksServers: this.log.marksServers,
      find: (known) => this.find(known) ?? { ...settings, name: known },
    })
    this.words.write(`${(answer ?? '').replaceAll('\n', '')}\n`)
    // Without a passphrase the next key is tried. Without a password nothing is left, and `ssh` would send an empty
    // one.
    if (answer === null && !text.startsWith('Enter ')) this.end(this.log.noLogin)
    this.expectProgress()
  }

  /** Lets the guard end what is left. */
  private release(): void {
    ;(this.process.stdio[3] as Socket | null)?.destroy()
  }

  private end(why: Failure<ReachCode>): void {
    if (this.ending.why !== null) return
    clearTimeout(this.deadline)
    this.touching?.abort()
    this.release()
    this.words.destroy()
    const { stage } = this.log
    if (stage !== 'open')
      this.options.tell(
        stepOf(/^host-(key|unknown)/.test(why.code) ? 'host-key' : stage, { ok: false, error: why }, ''),
      )
    this.ending.tell(why)
    this.settle({ ok: false, error: why })
  }

  private connection(): Connection {
    return {
      transport: 'ssh',
      run: (script) => this.run(script),
      dial: (to) => this.dial(to),
      ping: () => this.ping(),
      check: async () => void ((await isSilent(this.ping())) && this.end(silent(this.options.settings))),
      onClose: (listener) => this.ending.on(listener),
      close: () => this.end(ended(this.options.settings)),
    }
  }

  /**
   * `ssh` sends no keepalive on request. So the host is asked to connect to its own discard port, and a refusal is a
   * reply too.
   */
  private async ping(): Promise<boolean> {
    if (this.ending.why !== null) return false
    const opened = await openChannel(this.socket, ['-W', '127.0.0.1:9', '--', this.options.settings.address])
    if (opened.ok) opened.value.stream.destroy()
    return opened.ok || opened.error.message.includes('refused by peer')
  }

  private async channel(
    flags: readonly string[],
    command: readonly string[] = [],
  ): Promise<Result<RemoteProcess, ReachCode>> {
    const { settings } = this.options
    if (this.ending.why !== null) return { ok: false, error: this.ending.why }
    const opened = await openChannel(this.socket, [...flags, '--', settings.address, ...command])
    if (opened.ok) return opened
    if (this.ending.why !== null) return { ok: false, error: this.ending.why }
    return {
      ok: false,
      error:
        opened.error.code === 'timeout'
          ? unanswered(settings, SSH_LIMITS.channelTimeoutMs, 'channel')
          : noChannel(settings, this.log.refusal || opened.error.message),
    }
  }

  private async run(script: string): Promise<Result<RemoteProcess, ReachCode>> {
    const opened = await this.channel(['-T'], [SHELL_COMMAND])
    if (opened.ok) opened.value.stream.write(scriptLine(script))
    return opened
  }

  private async dial(to: Destination): Promise<Result<Duplex, ReachCode>> {
    if ('path' in to) return this.dialFile(to.path)
    const opened = await this.channel(['-W', `[${to.host}]:${to.port}`])
    if (opened.ok) return ok(opened.value.stream)
    return this.log.refusal.startsWith('connect failed')
      ? { ok: false, error: nothingThere(this.options.settings, opened.error.message) }
      : opened
  }

  private async dialFile(file: string): Promise<Result<Duplex, ReachCode>> {
    const near = path.join(path.dirname(this.socket), randomBytes(4).toString('hex'))
    const stream = (await joinFiles(this.socket, near, file)) ? connectTo(near) : null
    return stream === null
      ? { ok: false, error: noChannel(this.options.settings, this.log.refusal || 'it joins no socket files') }
      : ok(stream.on('error', () => undefined))
  }
}
