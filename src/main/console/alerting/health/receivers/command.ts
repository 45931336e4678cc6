/** Delivers a message to the standard input of a program. */
import { spawn } from 'node:child_process'
import { codeOf, notDelivered, type Delivery } from './delivery'

/** How much of the end of a command's stderr is shown. */
const STDERR_CHARACTERS_MAX = 200
/** After a command has exited, its children may hold stderr open. It is read for at most this long. */
const STDERR_DRAIN_MS = 200

/** Uses no shell, and passes no alert data in arguments or the environment. */
export const runCommand = (
  [program = '', ...args]: readonly string[],
  message: string,
  stop: AbortSignal,
): Promise<Delivery> =>
  new Promise((done) => {
    const hasGroup = process.platform !== 'win32'
    const child = spawn(program, args, { stdio: ['pipe', 'ignore', 'pipe'], detached: hasGroup, windowsHide: true })
    let stderrTail = ''
    child.on('error', (error) => done(notDelivered(`The program did not start (${codeOf(error)}).`)))
    child.on('exit', () => setTimeout(() => child.stderr.destroy(), STDERR_DRAIN_MS).unref())
    child.on('close', (code, signal) => {
      const reason = `The program exited with ${signal ?? `exit code ${code}`}. ${stderrTail.replace(/\p{C}+/gu, ' ')}`
      done(code === 0 ? null : notDelivered(reason.trim()))
    })
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_CHARACTERS_MAX)))
    // A program need not read its input: its exit code decides.
    child.stdin.on('error', () => undefined).end(message)
    stop.addEventListener('abort', () => {
      try {
        if (child.pid !== undefined) process.kill(hasGroup ? -child.pid : child.pid, 'SIGKILL')
      } catch {
        // The process has already exited.
      }
    })
  })
