/**
 * Runs a check in a child process, so that the budget and signals take effect in phases that cannot yield, and so that
 * running out of memory ends only the child. A worker thread can take the whole process with it.
 */
import { fork } from 'node:child_process'
import { EXIT } from '../../exit-codes'
import { printed, type Outcome } from '../../outcome'
import { runJob, type CheckJob, type JobEvent } from './check-job'
import { abandonedReport, REASONS } from './report'

export interface CheckContext {
  /** The script of the child process. Without it, the check runs in this process. */
  readonly workerFile: string | undefined
  readonly write: { readonly out: (text: string) => void; readonly err: (text: string) => void }
}

type Ending = Outcome | keyof typeof REASONS

/** The time that the child gets to stop by itself, and to report what it has found. */
const GRACE_MS = 500
const PROGRESS_EVERY_MS = 3_000
const STDERR_CHARACTERS_MAX = 16_384
const OUT_OF_MEMORY = /out of memory|allocation failed|bad_alloc|maximum size exceeded|invalid (array|string) length/i

function runInChild(
  workerFile: string,
  bytes: Uint8Array,
  job: CheckJob,
  emit: (event: JobEvent) => void,
  interrupted: AbortSignal,
): Promise<Ending> {
  const child = fork(workerFile, [JSON.stringify(job)], { stdio: ['pipe', 'ignore', 'pipe', 'ipc'] })
  let budget: NodeJS.Timeout | undefined
  let stderr = ''
  child.stderr?.on('data', (part: Buffer) => (stderr = (stderr + String(part)).slice(0, STDERR_CHARACTERS_MAX)))
  child.stdin?.on('error', () => undefined).end(bytes)
  return new Promise<Ending>((resolve, reject) => {
    interrupted.addEventListener('abort', () => {
      child.kill('SIGTERM')
      setTimeout(resolve, GRACE_MS, 'interrupted').unref()
    })
    child.on('message', (event: JobEvent) => {
      // The first message says that the child has started its clock.
      budget ??= setTimeout(resolve, job.budgetMs + GRACE_MS, 'budget')
      if (event.kind === 'done') resolve(event.outcome)
      else emit(event)
    })
    child.on('error', reject).on('close', (code, signal) => {
      // SIGKILL is how the kernel ends a process that takes too much memory.
      if (signal === 'SIGKILL' || OUT_OF_MEMORY.test(stderr)) resolve('memory')
      else if (signal === 'SIGINT' || signal === 'SIGTERM') resolve('interrupted')
      else reject(new Error(`The checker exited with ${String(signal ?? code)}: ${stderr}`))
    })
  }).finally(() => {
    clearTimeout(budget)
    child.kill('SIGKILL')
  })
}

/** Prints warnings, progress and the verdict as they become known. Returns the rest of the output. */
export async function superviseCheck(
  bytes: Uint8Array,
  job: CheckJob,
  { workerFile, write }: CheckContext,
  interrupted: AbortSignal,
): Promise<Outcome> {
  const fromMs = performance.now()
  const known = { status: 'parsing the history', operations: null as number | null, verdict: null as Outcome | null }
  let printedCharacters = 0
  const emit = (event: JobEvent): void => {
    if (event.kind === 'progress') known.status = event.text
    else if (event.kind === 'parsed') {
      known.status = 'checking'
      known.operations = event.operations
      for (const warning of event.warnings) write.err(`Warning: ${warning}\n`)
    } else if (event.kind === 'verdict') {
      if (known.verdict === null && !job.json) {
        write.out(`${event.headline}\n`)
        printedCharacters = event.headline.length + 1
      }
      known.verdict = event.outcome
    }
  }
  const progress = setInterval(() => {
    write.err(`… ${known.status}, ${((performance.now() - fromMs) / 1_000).toFixed(0)} s\n`)
  }, PROGRESS_EVERY_MS)
  const ending = await (
    workerFile === undefined
      ? runJob(bytes, job, emit, interrupted)
      : runInChild(workerFile, bytes, job, emit, interrupted)
  ).finally(() => {
    clearInterval(progress)
  })
  const remainder = (outcome: Outcome): Outcome => ({
    ...outcome,
    stdout: outcome.stdout?.slice(printedCharacters) ?? '',
  })
  if (typeof ending !== 'string') return remainder(ending)
  const advice =
    ending === 'memory'
      ? '  What to do: Check a shorter history, or allow more memory, for example with NODE_OPTIONS=--max-old-space-size=8192.\n'
      : ''
  if (known.verdict !== null)
    return { ...remainder(known.verdict), stderr: `The explanation is incomplete: ${REASONS[ending]}.\n${advice}` }
  const report = abandonedReport(job, known.operations, performance.now() - fromMs, REASONS[ending])
  return { ...printed(report, EXIT.inconclusive), stderr: advice }
}
