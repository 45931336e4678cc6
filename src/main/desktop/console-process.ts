/**
 * Runs the console service as a separate process. It restarts after an unexpected exit, and connects to windows through
 * message ports that the main process only hands out.
 */
import { MessageChannelMain, session } from 'electron'
import type { MessagePortMain, UtilityProcess, WebContents } from 'electron'
import type { Appearance, Badge, Duties, FromHost, ToHost } from '#contract/host'
import { DESKTOP_CHANNELS } from '#contract/desktop-api'
import { english, textOf, type Text } from '#core/base'
import { Agents } from './agents'
import type { ErrorLog } from './error-log'
import { endProgram, forkProgram } from './fork'
import { RestartLimit } from './restart-limit'
import { seal, unseal } from './secrets'

const STOP_TIMEOUT_MS = 5_000
const DUTIES_TIMEOUT_MS = 2_000
const RESTARTS_MAX = 5
const RESTARTS_WITHIN_MS = 60_000
const RESTART_DELAY_MS = 250

export interface ConsoleSettings {
  /** The directory of the built process entry points. */
  readonly folder: string
  readonly shellEnvironment: Promise<Record<string, string>>
  readonly configuration: Extract<FromHost, { kind: 'configure' }>
}

export interface ConsoleEvents {
  notify(notice: Extract<ToHost, { kind: 'notify' }>): void
  /** Null once the service has exited. */
  badge(badge: Badge | null): void
  appearance(appearance: Appearance): void
  confirmCommand(line: Text, host?: string, purpose?: 'function' | 'secret' | 'containers'): Promise<boolean>
  /** The service could not start or exited repeatedly, and is no longer restarted. */
  onFatalExit(reason: Text | null): void
}

export class ConsoleProcess {
  readonly #settings: ConsoleSettings
  readonly #events: ConsoleEvents
  readonly #log: ErrorLog
  readonly #restarts = new RestartLimit(RESTARTS_MAX, RESTARTS_WITHIN_MS)
  #child: UtilityProcess | null = null
  #agents: Agents
  #ready = false
  /** The error that the service reported before it was ready. */
  #startupError: Text | null = null
  #stopping = false
  #waiting: WebContents[] = []
  #onStopped: (() => void) | null = null
  #onDuties: ((duties: Duties) => void) | null = null

  constructor(settings: ConsoleSettings, events: ConsoleEvents, log: ErrorLog) {
    this.#settings = settings
    this.#events = events
    this.#log = log
    this.#agents = new Agents(settings.folder, log)
  }

  /** Does nothing while the service runs, or once the app quits. */
  start(): void {
    if (this.#child !== null || this.#stopping) return
    const child = forkProgram(this.#settings.folder, 'console', 'Quorate console')
    const agents = new Agents(this.#settings.folder, this.#log)
    this.#child = child
    this.#agents = agents
    this.#ready = false
    this.#startupError = null
    child.on('message', (message: ToHost) => this.#handleMessage(message, child, agents))
    // For example, out of memory. An unhandled error event would terminate the app. The exit event follows.
    child.on('error', (type, location) => this.#log.write('the console service broke', `${type} at ${location}`))
    child.once('exit', (code) => this.#handleExit(code, agents))
    this.#post(child, this.#settings.configuration)
    void this.#settings.shellEnvironment.then((variables) => this.#post(child, { kind: 'environment', variables }))
    // Pages need not wait for readiness: their requests are served as soon as the service is ready.
    for (const contents of this.#waiting.splice(0)) this.connect(contents)
  }

  #post(child: UtilityProcess, message: FromHost, port?: MessagePortMain): void {
    // Drops a late response to a process that has exited.
    if (this.#child === child) child.postMessage(message, port === undefined ? [] : [port])
    else port?.close()
  }

  #handleMessage(message: ToHost, child: UtilityProcess, agents: Agents): void {
    switch (message.kind) {
      case 'ready':
        this.#ready = true
        break
      case 'fork-agent':
        agents.fork(message.id, message.name, (response, port) => this.#post(child, response, port))
        break
      case 'seal':
        void seal(message.text, this.#log).then((sealed) =>
          this.#post(child, { kind: 'sealed', id: message.id, sealed }),
        )
        break
      case 'unseal':
        void unseal(message.sealed, this.#log).then((text) =>
          this.#post(child, { kind: 'unsealed', id: message.id, text }),
        )
        break
      case 'may-run':
        void this.#events
          .confirmCommand(message.line, message.host, message.purpose)
          .then((isGiven) => this.#post(child, { kind: 'consent', id: message.id, isGiven }))
        break
      case 'notify':
        if (this.#ready) this.#events.notify(message)
        else this.#startupError = textOf(message, 'body')
        break
      case 'badge':
        this.#events.badge(message)
        break
      case 'duties':
        this.#onDuties?.(message.duties)
        break
      case 'resolve-proxy':
        void session.defaultSession
          .resolveProxy(message.url)
          .catch(() => 'DIRECT')
          .then((rule) => this.#post(child, { kind: 'proxy', id: message.id, rule }))
        break
      case 'appearance':
        this.#events.appearance(message)
        break
      case 'error':
        this.#log.write('the console service', message.text)
        break
      case 'stopped':
        this.#onStopped?.()
        break
    }
  }

  #handleExit(exitCode: number, agents: Agents): void {
    void agents.killAll()
    this.#child = null
    this.#onStopped?.()
    if (this.#stopping) return
    this.#events.badge(null)
    this.#log.write(
      'the console service ended',
      `exit code ${exitCode}${this.#startupError === null ? '' : `, ${english(this.#startupError)}`}`,
    )
    // A reported startup error would recur, so the service is not restarted after one.
    const mayStart = (this.#ready || this.#startupError === null) && this.#restarts.allows(performance.now())
    if (mayStart) setTimeout(() => this.start(), RESTART_DELAY_MS)
    else this.#events.onFatalExit(this.#startupError)
  }

  /** Gives a page one end of a new connection, immediately or as soon as the service runs. */
  connect(contents: WebContents): void {
    if (contents.isDestroyed()) return
    if (this.#child === null) {
      if (!this.#waiting.includes(contents)) this.#waiting.push(contents)
      return
    }
    const { port1, port2 } = new MessageChannelMain()
    this.#post(this.#child, { kind: 'client' }, port1)
    contents.postMessage(DESKTOP_CHANNELS.port, null, [port2])
  }

  /** Reports that the system did not show a notification, so that the window shows a notice instead. */
  reportNotificationFailure({ title, body }: Extract<ToHost, { kind: 'notify' }>): void {
    if (this.#child !== null) this.#post(this.#child, { kind: 'not-shown', title, body })
  }

  /** Returns what would stop with the service, or null if it does not respond. */
  duties(): Promise<Duties | null> {
    return new Promise((resolve) => {
      if (this.#child === null) return resolve(null)
      this.#onDuties = resolve
      setTimeout(resolve, DUTIES_TIMEOUT_MS, null)
      this.#post(this.#child, { kind: 'list-duties' })
    })
  }

  /** Requests that the service stop its clusters, and kills it if it does not within the timeout. */
  async stop(): Promise<void> {
    this.#stopping = true
    const child = this.#child
    if (child !== null) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, STOP_TIMEOUT_MS)
        this.#onStopped = () => {
          clearTimeout(timer)
          resolve()
        }
        this.#post(child, { kind: 'stop' })
      })
    }
    await Promise.all([child && endProgram(child), this.#agents.killAll()])
  }
}
