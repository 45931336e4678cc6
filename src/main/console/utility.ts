/**
 * Runs the console service as an Electron utility process. The desktop's first message configures it. It stops on
 * request, or when the desktop exits.
 */
import { messageWithHint } from '#contract/failure'
import type { FromHost } from '#contract/host'
import type { Log } from '#contract/ports'
import { localize } from '#core/base'
import { portChannel } from '#wire/channel'
import { useSystemProxy } from '#main/outgoing'
import { output } from '#main/terminal/output'
import {
  desktopConsent,
  desktopOver,
  desktopProxy,
  desktopSecrets,
  utilityProcesses,
  type Desktop,
  type ParentPort,
} from './desktop'
import { findKeyFiles } from './platform/stored-secret/key-file'
import { postponeHeapLimits } from './platform/system'
import { createConsole, type ConsoleService } from './service'

type Configuration = Extract<FromHost, { kind: 'configure' }>

const EXIT = { stopped: 0, failed: 1 } as const

const write = (text: string): void => output.err(`[console] ${text}\n`)
const parentPort: unknown = Reflect.get(process, 'parentPort')

/** An app that was not started from a terminal has no standard error, so errors also go to its log file. */
function logError(text: string): void {
  write(text)
  if (isParentPort(parentPort)) parentPort.postMessage({ kind: 'error', text })
}

const log: Log = { info: () => {}, warn: write, error: logError }

const fatal = (error: unknown): never => {
  logError(
    `It exited because of an unexpected error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
  )
  process.exit(EXIT.failed)
}
// The terminal that started the app may close long before the app does.
process.stderr.on('error', () => {})
process.on('unhandledRejection', fatal)
process.on('uncaughtException', fatal)

/** Posted messages are sent in a later event loop iteration; an immediate exit would lose the last one. */
const EXIT_DELAY_MS = 100

function exitSoon(code: number): Promise<never> {
  setTimeout(() => process.exit(code), EXIT_DELAY_MS)
  return new Promise(() => {})
}

function isParentPort(value: unknown): value is ParentPort {
  return typeof value === 'object' && value !== null && 'postMessage' in value && 'on' in value
}

const shellEnvironment = (desktop: Desktop): Promise<Readonly<Record<string, string>>> =>
  new Promise((resolve) => desktop.onMessage((message) => message.kind === 'environment' && resolve(message.variables)))

async function open(configuration: Configuration, desktop: Desktop): Promise<ConsoleService> {
  const { dataDirectory, version, locale, nativeBinding, firstCluster } = configuration
  Object.assign(process.env, await shellEnvironment(desktop))
  useSystemProxy(desktopProxy(desktop))
  const opened = await createConsole({
    dataDirectory,
    version,
    locale,
    nativeBinding,
    firstCluster,
    log,
    transport: 'desktop',
    forkAgent: utilityProcesses(desktop),
    programs: import.meta.dirname,
    secrets: desktopSecrets(desktop),
    keyFiles: findKeyFiles(),
    mayRun: desktopConsent(desktop),
    nowMs: Date.now,
    notify: (notification) => desktop.post({ kind: 'notify', ...notification }),
    onBadge: (badge) => desktop.post({ kind: 'badge', ...badge }),
    onAppearance: ({ theme, language }) => desktop.post({ kind: 'appearance', theme, language }),
  })
  if (opened.ok) return opened.value
  const { message, hint = '' } = opened.error
  write(`${message} ${hint}`)
  desktop.post({
    kind: 'notify',
    title: 'Quorate cannot start',
    ...localize({ body: messageWithHint(opened.error) }),
    clusterId: null,
    critical: true,
  })
  return exitSoon(EXIT.failed)
}

function main(): void {
  if (!isParentPort(parentPort)) {
    write('This file is started by the Quorate window. Without one, use `quorate serve`.')
    process.exit(EXIT.failed)
  }
  postponeHeapLimits()
  const desktop = desktopOver(parentPort, log)
  let service: Promise<ConsoleService> | null = null
  desktop.onMessage((message, port) => {
    if (message.kind === 'configure') {
      service ??= open(message, desktop)
      void service.then(() => desktop.post({ kind: 'ready' }))
    } else if (message.kind === 'client' && port) {
      void service?.then((console) => console.connect(portChannel(port)))
    } else if (message.kind === 'not-shown') {
      const { title, body } = message
      void service?.then(({ notices }) =>
        notices.raise('notification-failed', 'warning', 'notice.notification-failed', { title, body }),
      )
    } else if (message.kind === 'list-duties') {
      void service?.then((console) => desktop.post({ kind: 'duties', duties: console.duties() }))
    } else if (message.kind === 'stop') {
      void Promise.resolve(service)
        .then((console) => console?.stop())
        .then(() => {
          desktop.post({ kind: 'stopped' })
          return exitSoon(EXIT.stopped)
        })
    }
  })
}

main()
