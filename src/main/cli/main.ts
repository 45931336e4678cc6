/** The `quorate` command (node out/main/cli.js). */
import path from 'node:path'
import { defaultDataDirectory } from '#console/platform/data-directory/default-data-directory'
import { readVersion } from '../serve/version'
import { output } from '../terminal/output'
import { screenOfProcess } from '../terminal/screen'
import { EXIT } from './exit-codes'
import type { Terminal } from './foreground'
import type { ProgramOptions } from './program'

// The user cannot fix what Node deprecates in a library.
process.noDeprecation = true

// Until the command has loaded, a reload has nothing to do: the files have yet to be read.
if (process.argv[2] === 'serve' && process.argv.some((word) => /^--(config|tls-cert)(=|$)/.test(word)))
  process.on('SIGHUP', () => undefined)

const LAUNCHER_POLL_MS = 100
const launcherPid = Number(process.env['QUORATE_LAUNCHER_PID'])
delete process.env['QUORATE_LAUNCHER_PID']
// The launcher passes on the signals that it can catch. A SIGKILL was meant for this process too.
if (launcherPid > 0)
  setInterval(() => process.ppid === launcherPid || process.kill(process.pid, 'SIGKILL'), LAUNCHER_POLL_MS).unref()

/** One Ctrl-C may arrive twice, from the terminal and from a launcher. A signal after this time ends the process. */
const REPEATED_SIGNAL_MS = 500

function onSignals(signals: readonly NodeJS.Signals[], stop: () => void): void {
  for (const signal of signals) {
    const listener = (): void => {
      stop()
      setTimeout(() => process.off(signal, listener), REPEATED_SIGNAL_MS).unref()
    }
    process.on(signal, listener)
  }
}

let stopSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP']

const terminal: Terminal = {
  version: readVersion(import.meta.dirname),
  ...output,
  untilStopped: () => new Promise((resolve) => onSignals(stopSignals, resolve)),
  onHangUp: (reload) => {
    // On Windows, SIGHUP means that the terminal was closed. Ctrl+Break takes its place.
    if (process.platform === 'win32') return void process.on('SIGBREAK', reload)
    stopSignals = ['SIGINT', 'SIGTERM']
    process.on('SIGHUP', reload)
  },
}

let isExiting = false

/**
 * Exits once the output is flushed. A reader may close the pipe (`quorate observe … | head`); any other loss of output
 * is a failure.
 */
function exitAfterFlush(code: number, error?: NodeJS.ErrnoException | null): void {
  const isLost = error && error.code !== 'EPIPE'
  if (isLost) output.err(`✗ The output could not be written (${error.code ?? error.message}).\n`)
  process.stderr.write('', () => process.exit(isLost ? EXIT.failed : code))
}

function flushAndExit(code: number): void {
  isExiting = true
  process.stdout.write('', (error) => {
    exitAfterFlush(code, error)
  })
}

process.stdout.on('error', (error: Error) => {
  if (!isExiting) exitAfterFlush(EXIT.ok, error)
})
process.stderr.on('error', () => undefined)

function onFatalError(error: unknown): void {
  const what = error instanceof Error ? (error.stack ?? error.message) : String(error)
  output.err(`✗ Quorate exited with an unexpected error: ${what}\n`)
  flushAndExit(EXIT.failed)
}
process.on('unhandledRejection', onFatalError)
process.on('uncaughtException', onFatalError)

const options: ProgramOptions = {
  version: terminal.version,
  dataDirectory: defaultDataDirectory(process.platform, process.env),
  environment: process.env,
  write: output,
  screen: screenOfProcess(process),
  serve: async (request) => (await import('./foreground')).serveInForeground(request, terminal),
  up: async (request) => (await import('./foreground')).upInForeground(request, terminal),
  checkWorkerFile: path.join(import.meta.dirname, 'check-worker.js'),
  simulator: {
    workerFile: path.join(import.meta.dirname, 'sim-worker.js'),
    isTerminal: process.stderr.isTTY,
    stop: () => {
      const interrupted = new AbortController()
      onSignals(['SIGINT', 'SIGTERM'], () => interrupted.abort())
      return interrupted.signal
    },
  },
}

/** `--version` loads no parser. */
async function run(argv: readonly string[]): Promise<number> {
  if (argv[0] === 'serve') (await import('#console/platform/system/heap-limits')).limitHeapGrowth()
  if (argv[0] !== '--version' && argv[0] !== '-V') return (await import('./program')).runProgram(argv, options)
  output.out(`${options.version}\n`)
  return EXIT.ok
}

run(process.argv.slice(2)).then(flushAndExit, onFatalError)
