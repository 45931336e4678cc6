/** Runs a shell script on an SSH host, and returns its exit code and the end of its output. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageWithHint } from '#contract/failure'
import { joined, t, TextError, type Failure } from '#core/base'
import type { Connection, RemoteProcess } from './connection'
import { shellQuote } from './shell'

export interface ScriptResult {
  readonly exitCode: number
  readonly output: string
}

export const OUTPUT_CHARACTERS_MAX = 16_384
/** Room for a marker that is split between two chunks. */
const MARKER_CHARACTERS_MAX = 64
const REFUSAL_RETRIES = { count: 50, everyMs: 100 }

/**
 * Frames the script's output with markers that carry the process group and the exit code, because a daemon that the
 * script starts may keep the output open. The second `cat` discards what such a daemon writes once the channel is
 * closed, so that it gets no SIGPIPE. `eval` keeps the script, which may hold a secret, out of the process list.
 */
const frame = (script: string, marker: string): string =>
  [
    `echo "${marker} began $$"`,
    `{ (eval ${shellQuote(script)}) </dev/null 2>&1; echo "${marker} ended $?"; } |`,
    `{ exec 3<&0; { trap '' PIPE HUP TERM; cat; exec cat >/dev/null; } <&3 2>/dev/null & }`,
  ].join('\n')

/** Blanks the line that the cut splits, since only its start may tell a secret. The length still shows the cut. */
const tailOf = (output: string, max: number): string =>
  output.length > max ? output.slice(-max).replace(/^.+/, (rest) => '…'.padStart(rest.length)) : output

export const sshError = (failure: Failure): Error => new TextError(messageWithHint(failure))

const PASSING_CODES = [
  'host-not-found',
  'not-reached',
  'no-ssh',
  'ssh-failed',
  'connection-lost',
  'refused',
  'unreachable',
]

/** A script has not reached its host, and never will. */
export class NotSentError extends TextError {
  /** The host may come back by itself, unlike one that rejects the login. */
  readonly mayPass: boolean

  constructor(failure: Failure) {
    super(messageWithHint(failure))
    this.mayPass = PASSING_CODES.includes(failure.code)
  }
}

/** The SSH server starts each command in a process group of its own. */
async function terminate(connection: Pick<Connection, 'run'>, processGroup: string): Promise<void> {
  const started = await connection.run(`kill -s TERM -- -${processGroup}`)
  if (started.ok) started.value.stream.resume()
}

function lostError({ stderrTail }: RemoteProcess): Error {
  return new TextError(joined(t`The connection was lost before the command finished.`, stderrTail().trimEnd()))
}

/** A server refuses sessions beyond MaxSessions, 10 by default, until another ends. A refused script has not run. */
async function launch(
  connection: Pick<Connection, 'run'>,
  script: string,
  signal: AbortSignal,
): Promise<RemoteProcess> {
  for (let retries = 0; ; retries += 1) {
    const started = await connection.run(script)
    if (started.ok) return started.value
    const mayRetry = started.error.code === 'refused' && retries < REFUSAL_RETRIES.count
    if (mayRetry) await sleep(REFUSAL_RETRIES.everyMs)
    if (!mayRetry || signal.aborted) throw new NotSentError(started.error)
  }
}

/** Throws if the connection is lost. An abort throws at once, and terminates the script unless it `isSpared`. */
export async function runScript(
  connection: Pick<Connection, 'run'>,
  script: string,
  signal: AbortSignal,
  { isSpared = false, charactersMax = OUTPUT_CHARACTERS_MAX } = {},
): Promise<ScriptResult> {
  signal.throwIfAborted()
  const marker = randomBytes(12).toString('hex')
  const [began, ended] = [new RegExp(`${marker} began (\\d+)\n`), new RegExp(`${marker} ended (\\d+)\n`)]
  const started = await launch(connection, frame(script, marker), signal)
  const { stream } = started
  return new Promise((resolve, reject) => {
    let output = ''
    let processGroup: string | undefined
    const close = (): void => {
      signal.removeEventListener('abort', abort)
      stream.destroy()
    }
    const abort = (): void => {
      reject(new TextError(t`The command did not finish in time.`))
      if (isSpared) return close()
      if (processGroup === undefined) return
      void terminate(connection, processGroup)
      close()
    }
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text
      const start = processGroup === undefined ? began.exec(output) : null
      // What precedes the marker comes from the login shell.
      if (start) [processGroup, output] = [start[1], output.slice(start.index + start[0].length)]
      const end = ended.exec(output)
      if (end) {
        resolve({ exitCode: Number(end[1]), output: tailOf(output.slice(0, end.index), charactersMax) })
        close()
      } else if (start && signal.aborted) abort()
      output = output.slice(-charactersMax - MARKER_CHARACTERS_MAX)
    })
    stream.once('close', () => {
      reject(lostError(started))
      close()
    })
    if (signal.aborted) abort()
    else signal.addEventListener('abort', abort, { once: true })
  })
}
