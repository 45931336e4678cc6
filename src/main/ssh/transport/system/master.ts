/**
 * A connection made with the system's `ssh`, for features that the ssh2 package lacks. One master process holds it;
 * channels attach through a control socket (ControlMaster).
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect as connectTo, type Socket } from 'node:net'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { fail, ok, t, textOf, type Failure, type Result } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'
import {
  traceStep,
  type Connection,
  type Destination,
  type Prompter,
  type RemoteProcess,
  type Step,
} from '../../connection'
import { parseName, sshFlags, type HostName } from '../../config'
import { knownHostsName } from '../../known-hosts'
import { SSH_LIMITS } from '../../limits'
import type { HostSettings } from '../../settings'
import { SHELL_COMMAND, scriptLine } from '../../shell'
import { socketDirectory } from '../../socket-directory'
import { SYSTEM_SSH_ALGORITHMS } from '../algorithms'
import { CloseNotifier } from '../close-notifier'
import {
  connectionClosed,
  channelRefused,
  destinationUnreachable,
  connectionUnresponsive,
  timeoutFailure,
} from '../failures'
import { respondToPrompt, ASKPASS_SCRIPT, AskpassParser, type AskpassPrompt } from './askpass'
import { forwardSocket, openChannel } from './channel'
import { SshLogParser } from './log-parser'
import { isUnresponsive } from '../../timeout'

export interface SystemSshOptions {
  readonly settings: HostSettings
  /** Jump hosts, nearest first. */
  readonly via: readonly string[]
  /** The settings of every jump host. */
  readonly jumps: readonly HostSettings[]
  /** The configuration file, as for `ssh -F`. */
  readonly config: string | null
  readonly questions: Prompter
  readonly acceptNew: boolean
  readonly onStep: (step: Step) => void
}

type ConnectResult = Result<Connection, SshErrorCode>

const FOLDER = 'quorate-ssh-'
const SOCKET = 's'
/** `ssh` first creates the socket under a longer name. */
const LONGEST_SOCKET = path.join(`${FOLDER}123456`, `${SOCKET}.1234567890123456`)
const LINE_CHARACTERS_MAX = 16 * 1024
/**
 * How long to wait for remaining error output after `ssh` has exited. A program that it started may hold the pipe open.
 */
const STDERR_DRAIN_MS = 300

/**
 * Runs `ssh` alongside a watchdog that reads file descriptor 3. That pipe closes when this process exits, for whatever
 * reason. The watchdog then kills `ssh` and its children, and removes the folder with the socket.
 */
const WATCHDOG_SCRIPT = `{ read -r _; trap '' TERM; kill 0; rm -rf -- "$0"; sleep 1; kill -9 0; } <&3 >/dev/null 2>&1 & exec ssh "$@" 3<&-`

/**
 * Returns the arguments of the master. `ssh` verifies host keys itself. Configured forwardings are cleared, because
 * they would open local ports.
 */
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
    ...(!settings.namesAlgorithms && SYSTEM_SSH_ALGORITHMS),
    // `no` would accept a changed key.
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

export function connectBySystemSsh(options: SystemSshOptions): Promise<ConnectResult> {
  const host = parseName(options.settings.name)
  if (!host.ok) return Promise.resolve(host)
  return new Promise((resolve) => {
    let folder = ''
    try {
      folder = mkdtempSync(path.join(socketDirectory(LONGEST_SOCKET), FOLDER))
      new ControlMaster(options, host.value, folder, resolve)
    } catch (error) {
      rmSync(folder, { recursive: true, force: true })
      resolve(
        fail(
          'no-socket-files',
          t`Cannot create a socket file: ${(error as Error).message}.`,
          t`Free space in the temporary directory, or set TMPDIR to another one.`,
        ),
      )
    }
  })
}

class ControlMaster {
  private readonly options: SystemSshOptions
  private readonly socket: string
  private readonly settle: (result: ConnectResult) => void
  private readonly process: ChildProcess
  /** Carries both the log of `ssh` and the responses to its prompts. */
  private readonly stderrSocket: Socket
  private readonly log: SshLogParser
  private readonly askpassParser: AskpassParser
  private readonly closeNotifier = new CloseNotifier()
  private readonly seenPrompts = new Set<string>()
  private touchPrompt: AbortController | null = null
  private partialLine = ''
  private deadline: NodeJS.Timeout | undefined

  constructor(options: SystemSshOptions, host: HostName, folder: string, settle: (result: ConnectResult) => void) {
    const mark = randomBytes(16).toString('hex')
    const askpassFile = path.join(folder, 'ask')
    this.options = options
    this.settle = settle
    this.socket = path.join(folder, SOCKET)
    this.askpassParser = new AskpassParser(mark)
    this.log = new SshLogParser({
      settings: options.settings,
      jumps: options.jumps,
      find: (known) => this.find(known),
      onStep: options.onStep,
    })
    writeFileSync(askpassFile, ASKPASS_SCRIPT, { mode: 0o700 })
    this.process = spawn('/bin/sh', ['-c', WATCHDOG_SCRIPT, folder, ...masterArguments(options, host, this.socket)], {
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      env: { ...process.env, SSH_ASKPASS: askpassFile, SSH_ASKPASS_REQUIRE: 'force', QUORATE_ASKS: mark },
    })
    this.stderrSocket = this.process.stderr as Socket
    this.stderrSocket
      .setEncoding('utf8')
      .on('data', (text: string) => this.onStderr(text))
      .on('error', () => undefined)
    this.process.stdio[3]?.on('error', () => undefined)
    const onExit = (): void =>
      this.end(this.log.stage === 'open' ? connectionClosed(options.settings) : this.log.toFailure())
    this.process
      .once('error', onExit)
      .once('close', onExit)
      .once('exit', () => {
        this.triggerWatchdog()
        clearTimeout(this.deadline)
        if (this.closeNotifier.reason === null) this.deadline = setTimeout(onExit, STDERR_DRAIN_MS)
      })
    this.resetDeadline()
  }

  private resetDeadline(): void {
    clearTimeout(this.deadline)
    // The connection stage includes the logins to all jump hosts.
    const ms =
      this.log.stage === 'connection'
        ? SSH_LIMITS.connectTimeoutMs + SSH_LIMITS.handshakeTimeoutMs
        : SSH_LIMITS.loginTimeoutMs
    if (this.closeNotifier.reason === null && this.log.stage !== 'open')
      this.deadline = setTimeout(() => this.end(timeoutFailure(this.options.settings, ms, this.log.stage)), ms)
  }

  private find(known: string): HostSettings | undefined {
    const { settings, jumps } = this.options
    return [settings, ...jumps].find((host) => [knownHostsName(host), host.address, host.name].includes(known))
  }

  private onStderr(text: string): void {
    const lines = (this.partialLine + text).split('\n')
    this.partialLine = (lines.pop() ?? '').slice(-LINE_CHARACTERS_MAX)
    for (const line of lines) {
      const parsed = this.askpassParser.parseLine(line.replace(/\r$/, ''))
      if (typeof parsed === 'string') this.onLogLine(parsed)
      else if (parsed !== null) void this.handlePrompt(parsed)
    }
  }

  private onLogLine(line: string): void {
    const before = this.log.stage
    const hasProgressed = this.log.parseLine(line)
    if (this.log.isKeyChanged) return this.end(this.log.toFailure())
    if (this.log.weakAlgorithmFailure !== null) return this.end(this.log.weakAlgorithmFailure)
    if (!hasProgressed) return
    this.touchPrompt?.abort()
    this.resetDeadline()
    if (before !== 'open' && this.log.stage === 'open') this.settle(ok(this.connection()))
  }

  private async handlePrompt({ process, kind, text }: AskpassPrompt): Promise<void> {
    const { settings, questions, acceptNew } = this.options
    clearTimeout(this.deadline)
    if (kind === 'none') {
      this.deadline = setTimeout(() => this.end(this.log.loginFailure), SSH_LIMITS.touchTimeoutMs)
      this.touchPrompt = new AbortController()
      return questions.touch({ host: settings.name, text }, this.touchPrompt.signal)
    }
    if (text.startsWith('The authenticity of host')) this.log.noteHostKeyPrompt(text)
    const promptKey = `${process} ${text}`
    const isRepeated = this.seenPrompts.has(promptKey)
    this.seenPrompts.add(promptKey)
    const response = await respondToPrompt(text, isRepeated, {
      questions,
      settings,
      acceptNew,
      marksServers: this.log.marksServers,
      find: (known) => this.find(known) ?? { ...settings, name: known },
    })
    this.stderrSocket.write(`${(response ?? '').replaceAll('\n', '')}\n`)
    // Without a passphrase, the next key is tried. Without a password nothing is left, and `ssh` would send an empty
    // one.
    if (response === null && !text.startsWith('Enter ')) this.end(this.log.loginFailure)
    this.resetDeadline()
  }

  /** Closes the watchdog's pipe, so that it kills the remaining processes. */
  private triggerWatchdog(): void {
    ;(this.process.stdio[3] as Socket | null)?.destroy()
  }

  private end(failure: Failure<SshErrorCode>): void {
    if (this.closeNotifier.reason !== null) return
    clearTimeout(this.deadline)
    this.touchPrompt?.abort()
    this.triggerWatchdog()
    this.stderrSocket.destroy()
    const { stage } = this.log
    if (stage !== 'open')
      this.options.onStep(
        traceStep(/^host-(key|unknown)/.test(failure.code) ? 'host-key' : stage, { ok: false, error: failure }, ''),
      )
    this.closeNotifier.notify(failure)
    this.settle({ ok: false, error: failure })
  }

  private connection(): Connection {
    return {
      transport: 'ssh',
      run: (script) => this.run(script),
      dial: (to) => this.dial(to),
      ping: () => this.ping(),
      check: async () =>
        void ((await isUnresponsive(this.ping())) && this.end(connectionUnresponsive(this.options.settings))),
      onClose: (listener) => this.closeNotifier.on(listener),
      close: () => this.end(connectionClosed(this.options.settings)),
    }
  }

  /**
   * `ssh` cannot send a keepalive on demand. Instead, the host is told to connect to its own discard port; a refusal
   * also counts as a reply.
   */
  private async ping(): Promise<boolean> {
    if (this.closeNotifier.reason !== null) return false
    const opened = await openChannel(this.socket, ['-W', '127.0.0.1:9', '--', this.options.settings.address])
    if (opened.ok) opened.value.stream.destroy()
    return opened.ok || opened.error.message.includes('refused by peer')
  }

  private async channel(
    flags: readonly string[],
    command: readonly string[] = [],
  ): Promise<Result<RemoteProcess, SshErrorCode>> {
    const { settings } = this.options
    if (this.closeNotifier.reason !== null) return { ok: false, error: this.closeNotifier.reason }
    const opened = await openChannel(this.socket, [...flags, '--', settings.address, ...command])
    if (opened.ok) return opened
    if (this.closeNotifier.reason !== null) return { ok: false, error: this.closeNotifier.reason }
    return {
      ok: false,
      error:
        opened.error.code === 'timeout'
          ? timeoutFailure(settings, SSH_LIMITS.channelTimeoutMs, 'channel')
          : channelRefused(settings, this.log.channelError || opened.error.message),
    }
  }

  private async run(script: string): Promise<Result<RemoteProcess, SshErrorCode>> {
    const opened = await this.channel(['-T'], [SHELL_COMMAND])
    if (opened.ok) opened.value.stream.write(scriptLine(script))
    return opened
  }

  private async dial(to: Destination): Promise<Result<Duplex, SshErrorCode>> {
    if ('path' in to) return this.dialSocket(to.path)
    const opened = await this.channel(['-W', `[${to.host}]:${to.port}`])
    if (opened.ok) return ok(opened.value.stream)
    return this.log.channelError.startsWith('connect failed')
      ? { ok: false, error: destinationUnreachable(this.options.settings, textOf(opened.error, 'message')) }
      : opened
  }

  private async dialSocket(file: string): Promise<Result<Duplex, SshErrorCode>> {
    const localPath = path.join(path.dirname(this.socket), randomBytes(4).toString('hex'))
    const stream = (await forwardSocket(this.socket, localPath, file)) ? connectTo(localPath) : null
    return stream === null
      ? { ok: false, error: channelRefused(this.options.settings, this.log.channelError || 'it joins no socket files') }
      : ok(stream.on('error', () => undefined))
  }
}
