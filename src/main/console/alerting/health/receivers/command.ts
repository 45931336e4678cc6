/** Delivers a message to the standard input of a program. */
import { errorCode, joined, t } from '#core/base'
import { IN_BACKGROUND, killTree, spawnProgram } from '#main/programs'
import { notDelivered, type Delivery } from './delivery'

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
  new Promise<Delivery>((done, failed) => {
    const child = spawnProgram(program, args, { stdio: ['pipe', 'ignore', 'pipe'], ...IN_BACKGROUND })
    let stderrTail = ''
    child.on('error', failed)
    child.on('exit', () => setTimeout(() => child.stderr.destroy(), STDERR_DRAIN_MS).unref())
    child.on('close', (code, signal) => {
      const exit = signal ? t`The program exited with ${signal}.` : t`The program exited with code ${String(code)}.`
      const output = stderrTail.replace(/\p{C}+/gu, ' ').trimEnd()
      done(code === 0 ? null : { ...notDelivered(joined(exit, output)), reasonWithoutOutput: exit })
    })
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_CHARACTERS_MAX)))
    // A program need not read its input: its exit code decides.
    child.stdin.on('error', () => undefined).end(message)
    stop.addEventListener('abort', () => killTree(child))
  }).catch((error: unknown) => notDelivered(t`The program did not start (${errorCode(error)}).`))
