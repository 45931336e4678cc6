/** The `quorate` command (node out/main/cli.js). */
import path from 'node:path'
import { defaultDataDirectory } from '../console/data-directory/default-data-directory'
import { readVersion } from '../serve/version'
import { EXIT } from './exit-codes'
import { serveInForeground, upInForeground, type Terminal } from './foreground'
import { runProgram } from './program'

// grpc-js passes an IP address as the TLS server name. Node warns about that, and the user cannot fix it.
process.noDeprecation = true

const write = {
  out: (text: string): void => void process.stdout.write(text),
  err: (text: string): void => void process.stderr.write(text),
}

const terminal: Terminal = {
  version: readVersion(import.meta.dirname),
  ...write,
  untilStopped: () =>
    new Promise((resolve) => {
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
        process.once(signal, () => {
          resolve()
        })
    }),
}

let isExiting = false

/**
 * Exits once the output is flushed. A reader may close the pipe (`quorate observe … | head`); any other loss of output
 * is a failure.
 */
function exitAfterFlush(code: number, error?: NodeJS.ErrnoException | null): void {
  const isLost = error && error.code !== 'EPIPE'
  process.stderr.write(isLost ? `✗ The output could not be written (${error.code ?? error.message}).\n` : '', () =>
    process.exit(isLost ? EXIT.failed : code),
  )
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
  write.err(`✗ Quorate ended because of an error that nothing expected: ${what}\n`)
  flushAndExit(EXIT.failed)
}
process.on('unhandledRejection', onFatalError)
process.on('uncaughtException', onFatalError)

runProgram(process.argv.slice(2), {
  version: terminal.version,
  dataDirectory: defaultDataDirectory(process.platform, process.env),
  environment: process.env,
  write,
  serve: (request) => serveInForeground(request, terminal),
  up: (request) => upInForeground(request, terminal),
  simulator: {
    workerFile: path.join(import.meta.dirname, 'sim-worker.js'),
    isTerminal: process.stderr.isTTY,
    stop: () => {
      const interrupted = new AbortController()
      for (const signal of ['SIGINT', 'SIGTERM'] as const)
        process.once(signal, () => {
          interrupted.abort()
        })
      return interrupted.signal
    },
  },
}).then(flushAndExit, onFatalError)
