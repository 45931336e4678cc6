/**
 * One attempt to deliver a message. A failure includes neither the URL nor the response body, because both may contain
 * secrets.
 */
import { spawn } from 'node:child_process'
import http from 'node:http'
import https from 'node:https'
import { fail, ok, type Result } from '../../../../core/base'
import type { NewReceiver } from '../../../../contract/receivers'

export type Delivery = Result<null, 'not-delivered'>
export const DELIVERY_TIMEOUT_MS = 10_000
/** How much of the end of a command's stderr is shown. */
const STDERR_CHARACTERS_MAX = 200
/** After a command has exited, its children may hold stderr open. It is read for at most this long. */
const STDERR_DRAIN_MS = 200

export const notDelivered = (reason: string): Delivery =>
  fail('not-delivered', reason, 'Check the receiver, then test it again.')
const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown'

/** Starts an attempt. Returns a function that cancels it. */
type Attempt<Destination> = (
  destination: Destination,
  message: string,
  done: (delivery: Delivery) => void,
) => () => void

/** Follows no redirect, and reads no body. */
const postWebhook: Attempt<URL> = (url, message, done) => {
  const headers = {
    'Content-Type': 'application/json',
    'Content-Length': Buffer.byteLength(message),
    'User-Agent': 'Quorate',
  }
  const request = (url.protocol === 'https:' ? https : http).request(
    url,
    { method: 'POST', headers, agent: false },
    (response) => {
      const status = response.statusCode ?? 0
      done(status >= 200 && status < 300 ? ok(null) : notDelivered(`The server responded with status ${status}.`))
      response.destroy()
    },
  )
  request.on('error', (error) => done(notDelivered(`The server is unreachable (${codeOf(error)}).`)))
  request.end(message)
  return () => request.destroy()
}

/** Uses no shell, and passes no alert data in arguments or the environment. */
const runCommand: Attempt<readonly string[]> = ([program = '', ...args], message, done) => {
  const hasGroup = process.platform !== 'win32'
  const child = spawn(program, args, { stdio: ['pipe', 'ignore', 'pipe'], detached: hasGroup, windowsHide: true })
  let stderrTail = ''
  child.on('error', (error) => done(notDelivered(`The program did not start (${codeOf(error)}).`)))
  child.on('exit', () => setTimeout(() => child.stderr.destroy(), STDERR_DRAIN_MS).unref())
  child.on('close', (code, signal) => {
    done(
      code === 0
        ? ok(null)
        : notDelivered(
            `The program exited with ${signal ?? `exit code ${code}`}. ${stderrTail.replace(/\p{C}+/gu, ' ')}`.trim(),
          ),
    )
  })
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_CHARACTERS_MAX)))
  // A program need not read its input: its exit code decides.
  child.stdin.on('error', () => undefined).end(message)
  return () => {
    try {
      if (child.pid !== undefined) process.kill(hasGroup ? -child.pid : child.pid, 'SIGKILL')
    } catch {
      // The process has already exited.
    }
  }
}

export function deliver(target: NewReceiver['target'], message: string, stop: AbortSignal): Promise<Delivery> {
  return new Promise((resolve) => {
    let cancel = (): void => undefined
    const abortAttempt = (): void => {
      done(notDelivered(`There was no response within ${DELIVERY_TIMEOUT_MS / 1000} s.`))
      cancel()
    }
    const done = (delivery: Delivery): void => {
      clearTimeout(timer)
      stop.removeEventListener('abort', abortAttempt)
      resolve(delivery)
    }
    const timer = setTimeout(abortAttempt, DELIVERY_TIMEOUT_MS)
    if (stop.aborted) return abortAttempt()
    stop.addEventListener('abort', abortAttempt)
    try {
      cancel =
        target.kind === 'webhook'
          ? postWebhook(new URL(target.url), message, done)
          : runCommand(target.command, message, done)
    } catch (error) {
      done(notDelivered(`The receiver cannot be used (${codeOf(error)}).`))
    }
  })
}
