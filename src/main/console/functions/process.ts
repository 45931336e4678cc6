/** Runs a function once under its supervisor, and enforces the limits on time and output. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import type { Readable, Writable } from 'node:stream'
import { messageWithHint } from '#contract/failure'
import { formatSize, type FunctionLimits, type FunctionRun } from '#contract/functions'
import { formatExactly, localize, oneLine, t, TextError, type Text } from '#core/base'
import type { Connection } from '#main/ssh'
import { scriptLine, SHELL_COMMAND, shellQuote } from '#main/ssh/shell'
import { parseReport, supervisorScript, type Report, type Supervision } from './supervisor'

/** Between SIGTERM and SIGKILL. */
export const GRACE_MS = 2_000
/** How long the supervisor may take to report after a kill, and to clean up. */
const REPORT_TIMEOUT_MS = 3_000
const OUTPUT_KEPT_BYTES = 16 * 1024
const REPORT_BYTES_MAX = 256
const REASON_CHARACTERS_MAX = 300
/** A shorter secret would also match ordinary words. */
const REDACTED_CHARACTERS_MIN = 4

/** A POSIX shell with a clean environment and its own process group, which reads its script from its input. */
export interface Shell {
  readonly input: Writable
  readonly output: Readable
}

export function localShell(): Shell {
  if (process.platform === 'win32') throw new TextError(t`On Windows, a function can only run on an SSH host.`)
  const { PATH = '/usr/local/bin:/usr/bin:/bin', TMPDIR = '/tmp' } = process.env
  const child = spawn('/bin/sh', ['-c', SHELL_COMMAND], {
    cwd: '/',
    env: { PATH, TMPDIR },
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  })
  child.on('error', (error) => child.stdout?.destroy(error))
  if (!child.stdout) throw new TextError(t`No process could be started: the console has too many open files.`)
  return { input: child.stdin, output: child.stdout }
}

export async function remoteShell(connection: Pick<Connection, 'run'>): Promise<Shell> {
  const kept = 'PATH="$PATH" HOME="$HOME" TMPDIR="${TMPDIR:-/tmp}"'
  const started = await connection.run(`exec env -i ${kept} /bin/sh -c ${shellQuote(SHELL_COMMAND)}`)
  if (!started.ok) throw new TextError(messageWithHint(started.error))
  return { input: started.value.stream, output: started.value.stream }
}

export interface Execution extends Pick<Supervision, 'runId' | 'words' | 'environment'> {
  /** JSON on one line. */
  readonly event: string
  readonly limits: Pick<FunctionLimits, 'timeoutMs' | 'memoryBytes' | 'outputBytes'>
  /** Removed from the output. */
  readonly secrets: readonly string[]
  readonly signal: AbortSignal
}

export interface RunResult extends Pick<
  FunctionRun,
  'outcome' | 'reason' | 'localized' | 'exitCode' | 'durationMs' | 'cpuMs' | 'peakMemoryBytes'
> {
  readonly output: string
}

export const withoutProcess = (outcome: RunResult['outcome'], reason: Text): RunResult => ({
  outcome,
  ...localize({ reason }),
  exitCode: null,
  durationMs: null,
  cpuMs: null,
  peakMemoryBytes: null,
  output: '',
})

export const INTERRUPTED = t`The function was interrupted.`
type Stop = 'timeout' | 'memory' | 'output' | 'interrupted'

function reasonOf(stop: Stop | null, report: Report | null, output: string, { limits }: Execution): Text | null {
  if (stop === 'timeout') return t`The function did not finish within ${formatExactly(limits.timeoutMs)}.`
  if (stop === 'memory') return t`The function used more than ${formatSize(limits.memoryBytes)} of memory.`
  if (stop === 'output') return t`The function printed more than ${formatSize(limits.outputBytes)}.`
  if (stop === 'interrupted') return INTERRUPTED
  if (report === null)
    return t`The function’s supervisor exited, or the connection was lost, before the function finished.`
  if (report.exitCode === 0) return null
  const lastLine = output.trim().split('\n').at(-1)?.trim().slice(0, REASON_CHARACTERS_MAX) ?? ''
  return lastLine === '' ? t`The function exited with code ${report.exitCode}.` : oneLine(lastLine)
}

/** Resolves once its processes are gone. Never rejects. */
export function execute({ input, output }: Shell, execution: Execution): Promise<RunResult> {
  const { limits, signal, secrets, event } = execution
  const [marker, startedAtMs, timers] = [randomBytes(12).toString('hex'), performance.now(), [] as NodeJS.Timeout[]]
  let [tail, bytes] = [Buffer.alloc(0), 0]
  let [stop, report, durationMs] = [null as Stop | null, null as Report | null, null as number | null]
  const after = (ms: number, work: () => void): void => void timers.push(setTimeout(work, ms))
  const close = (): void => void output.destroy()
  const halt = (why: Stop, graceMs: number): void => {
    if (report !== null || (stop !== null && graceMs > 0)) return
    stop ??= why
    if (graceMs > 0) input.write('TERM\n')
    after(graceMs, () => void (report === null && input.write('KILL\n')))
    after(graceMs + REPORT_TIMEOUT_MS, close)
  }
  // No grace: an operation that rolls back, or the next lease holder, must not overlap with it.
  const interrupt = (): void => halt('interrupted', 0)

  output.on('data', (chunk: Buffer) => {
    if (report !== null) return
    const wasWithinLimit = bytes <= limits.outputBytes + REPORT_BYTES_MAX
    bytes += chunk.length
    tail = Buffer.concat([tail.subarray(-OUTPUT_KEPT_BYTES - REPORT_BYTES_MAX), chunk])
    const from = tail.indexOf(marker)
    const to = from < 0 ? -1 : tail.indexOf('\n', from)
    if (to < 0) return void (wasWithinLimit && bytes > limits.outputBytes + REPORT_BYTES_MAX && halt('output', 0))
    report = parseReport(tail.toString('latin1', from + marker.length, to))
    stop ??= report.isOverMemory ? 'memory' : bytes - (tail.length - from) > limits.outputBytes ? 'output' : null
    ;[tail, durationMs] = [tail.subarray(0, from), performance.now() - startedAtMs]
    input.end()
    after(REPORT_TIMEOUT_MS, close)
  })
  for (const stream of [input, output]) stream.on('error', () => undefined)
  const deadlineMs = limits.timeoutMs + GRACE_MS + REPORT_TIMEOUT_MS
  input.write(`${scriptLine(supervisorScript({ ...execution, ...limits, marker, deadlineMs }))}${event}\n`)
  after(limits.timeoutMs, () => halt('timeout', GRACE_MS))
  if (signal.aborted) interrupt()
  signal.addEventListener('abort', interrupt)

  return new Promise((resolve) => {
    output.once('end', close).once('close', () => {
      for (const timer of timers) clearTimeout(timer)
      signal.removeEventListener('abort', interrupt)
      input.destroy()
      const text = secrets
        .filter((secret) => secret.length >= REDACTED_CHARACTERS_MIN)
        .reduce((all, secret) => all.replaceAll(secret, '•••'), tail.toString())
        .slice(-OUTPUT_KEPT_BYTES)
      resolve({
        outcome: stop ?? (report?.exitCode === 0 ? 'ok' : 'failed'),
        ...localize({ reason: reasonOf(stop, report, text, execution) }),
        exitCode: report?.exitCode ?? null,
        durationMs: Math.round(durationMs ?? performance.now() - startedAtMs),
        cpuMs: report?.cpuMs ?? null,
        peakMemoryBytes: report?.peakMemoryBytes ?? null,
        output: text,
      })
    })
  })
}
