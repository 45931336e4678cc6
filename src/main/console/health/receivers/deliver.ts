/**
 * One attempt to hand a message over. A failure names neither the address nor what the server said: both may hold
 * secrets.
 */
import { spawn } from 'node:child_process'
import http from 'node:http'
import https from 'node:https'
import { fail, ok, type Result } from '../../../../core/base'
import type { NewReceiver } from '../../../../contract/receivers'

export type Delivery = Result<null, 'not-delivered'>
export const DELIVERY_TIMEOUT_MS = 10_000
/** How much of the end of a command's standard error is shown. */
const COMPLAINT_CHARACTERS_MAX = 200
/** After a command has ended, its children may hold standard error open. It is read for at most this long. */
const LAST_WORDS_MS = 200

export const notDelivered = (reason: string): Delivery =>
  fail('not-delivered', reason, 'Check the receiver, then test it again.')
const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown'

/** Starts an attempt. Returns the function that breaks it off. */
type Attempt<Where> = (where: Where, message: string, done: (delivery: Delivery) => void) => () => void

/** Follows no redirect, and reads no body. */
const post: Attempt<URL> = (url, message, done) => {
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
      done(status >= 200 && status < 300 ? ok(null) : notDelivered(`The server answered with status ${status}.`))
      response.destroy()
    },
  )
  request.on('error', (error) => done(notDelivered(`The server was not reached (${codeOf(error)}).`)))
  request.end(message)
  return () => request.destroy()
}

/** No shell, and nothing of the alert in arguments or environment. */
const run: Attempt<readonly string[]> = ([program = '', ...words], message, done) => {
  const hasGroup = process.platform !== 'win32'
  const child = spawn(program, words, { stdio: ['pipe', 'ignore', 'pipe'], detached: hasGroup, windowsHide: true })
  let complaint = ''
  child.on('error', (error) => done(notDelivered(`The program did not start (${codeOf(error)}).`)))
  child.on('exit', () => setTimeout(() => child.stderr.destroy(), LAST_WORDS_MS).unref())
  child.on('close', (code, signal) => {
    done(
      code === 0
        ? ok(null)
        : notDelivered(
            `The program ended with ${signal ?? `exit code ${code}`}. ${complaint.replace(/\p{C}+/gu, ' ')}`.trim(),
          ),
    )
  })
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (complaint = (complaint + text).slice(-COMPLAINT_CHARACTERS_MAX)))
  // A program need not read its input: its exit code decides.
  child.stdin.on('error', () => undefined).end(message)
  return () => {
    try {
      if (child.pid !== undefined) process.kill(hasGroup ? -child.pid : child.pid, 'SIGKILL')
    } catch {
      // It has ended meanwhile.
    }
  }
}

export function deliver(target: NewReceiver['target'], message: string, stop: AbortSignal): Promise<Delivery> {
  return new Promise((resolve) => {
    let breakOff = (): void => undefined
    const giveUp = (): void => {
      done(notDelivered(`There was no answer within ${DELIVERY_TIMEOUT_MS / 1000} s.`))
      breakOff()
    }
    const done = (delivery: Delivery): void => {
      clearTimeout(timer)
      stop.removeEventListener('abort', giveUp)
      resolve(delivery)
    }
    const timer = setTimeout(giveUp, DELIVERY_TIMEOUT_MS)
    if (stop.aborted) return giveUp()
    stop.addEventListener('abort', giveUp)
    try {
      breakOff =
        target.kind === 'webhook' ? post(new URL(target.url), message, done) : run(target.command, message, done)
    } catch (error) {
      done(notDelivered(`The receiver cannot be used (${codeOf(error)}).`))
    }
  })
}
