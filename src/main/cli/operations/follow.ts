/** Follows a run to its end, and maps runs and refusals to exit codes. */
import { entryText, failedStepQuery, lastOwnLines } from '#contract/logs'
import { describeActivity } from '#contract/member-activity'
import type { Refusal } from '#contract/operations'
import { isRunning, type Run, type RunState } from '#contract/plans'
import { oneLine, type Failure } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { wrapped } from '../../terminal/wrap'
import { EXIT, type ExitCode } from '../exit-codes'
import { failed, printed, type Outcome } from '../outcome'
import { inEnglish, publicRun } from '../../public-json/records'
import { processTerminal } from '../../terminal/prompts'
import { endingPasteably } from '../pasteable'
import { clientsAfter, formatClients } from './clients'
import { conditionsLines, formatOutcome, formatStep, stepTitle } from './format'
import { openStepStatus } from './progress-bar'

export const OPERATION_EXIT_CODES_HELP = `
Exit codes:
  0  done and observed; plan: the plan can be applied
  1  refused, nothing was changed
  2  usage error
  3  no response from any member, or no console is running
  4  stopped half way, with writes stopped
  5  the members reject the login
  6  failed or rolled back; writes continue
  8  sent, and its effect is unknown`

/** The outcome of a failed run waits this long for its member's log. */
const LOG_TIMEOUT_MS = 3_000

const REFUSAL_EXIT_CODES: Partial<Record<Refusal['code'], ExitCode>> = {
  'bad-argument': EXIT.usage,
  unreachable: EXIT.unreachable,
  'login-rejected': EXIT.rejected,
}

export function refused({ code, message, advice, plan }: Refusal): Outcome {
  const outcome = failed({ code, message: message.en, ...(advice && { hint: endingPasteably(advice.en) }) })
  return {
    ...outcome,
    exitCode: REFUSAL_EXIT_CODES[code] ?? EXIT.refused,
    ...(plan && {
      stdout: conditionsLines(plan.conditions)
        .map((line) => `${line}\n`)
        .join(''),
      document: { ...outcome.document, plan: inEnglish(plan) },
    }),
  }
}

/** Here, exit code 6 would claim that an operation has failed. */
export const callFailed = (error: Failure): Outcome => ({
  ...failed(error),
  ...(error.code === 'not-found' && { exitCode: EXIT.usage }),
  ...(error.code === 'forbidden' && { exitCode: EXIT.refused }),
})

/** For a request that the console may have begun to execute. */
export const contactLost = (id: string): Outcome => ({
  ...failed({
    code: 'unknown-outcome',
    message: `The console stopped responding during operation ${id}.`,
    hint: endingPasteably(`See how far the operation got: quorate operations show ${id}`),
  }),
  exitCode: EXIT.unknownOutcome,
})

export function exitCodeOfRun({ state, pausedSinceMs, isRouteInDoubt }: Run, wanted: readonly RunState[]): ExitCode {
  if (wanted.includes(state)) return EXIT.ok
  if (state === 'halted' || (state === 'interrupted' && pausedSinceMs !== null)) return EXIT.writesStopped
  return state === 'unknown' || state === 'interrupted' || isRouteInDoubt ? EXIT.unknownOutcome : EXIT.failed
}

export interface FollowOptions {
  /** The states that count as success. */
  readonly wanted: readonly RunState[]
  /** The signals that cancel the run. */
  readonly cancelOn: readonly NodeJS.Signals[]
  readonly isQuiet: boolean
}

/** Prints each step as it ends, on standard error. */
export async function follow(client: ConsoleClient, first: Run, options: FollowOptions): Promise<Outcome> {
  const { id } = first.plan
  const terminal = processTerminal()
  const cancel = (): void => {
    terminal.printLine('Cancelling at the next safe point.')
    void client.call('operations.cancel', { id })
  }
  for (const signal of options.cancelOn) process.once(signal, cancel)
  let shown: Run['steps'] = []
  const statusLine = openStepStatus(terminal)
  const show = ({ plan, steps, copied, activity }: Run): void => {
    if (options.isQuiet) return
    for (const [i, status] of steps.entries())
      if (status !== shown[i] && status !== 'pending' && status !== 'sent')
        terminal.printLine(wrapped(formatStep(plan, i, status), 16).join('\n'))
    const at = activity?.step ?? steps.lastIndexOf('sent')
    statusLine.show(at < 0 ? null : stepTitle(plan, at), copied, activity && describeActivity(activity).en)
    shown = steps
  }
  const last = isRunning(first) ? await untilEnded(client, id, show) : first
  statusLine.close()
  for (const signal of options.cancelOn) process.off(signal, cancel)
  if (last === null) return contactLost(id)
  const activity = await clientsAfter((name, query) => client.call(name, query), last)
  const lines = [
    formatOutcome(last),
    ...formatClients(last, activity),
    ...(options.isQuiet ? [] : await logOfFailure(client, last)),
  ]
  return printed(lines.join('\n'), exitCodeOfRun(last, options.wanted), { run: publicRun(last), activity })
}

async function logOfFailure(client: ConsoleClient, run: Run): Promise<string[]> {
  const query = failedStepQuery(run)
  const page = query && (await client.call('logs.read', query, { timeoutMs: LOG_TIMEOUT_MS }))
  const entries = page?.ok ? lastOwnLines(page.value.entries) : []
  return entries.flatMap((entry, at) => [
    ...(at === 0 ? ['', `The log of ${oneLine(entry.member)} ends with:`] : []),
    `  ${oneLine(`${entry.program}: ${entryText(entry)} ${entry.detail}`.trim())}`,
  ])
}

/** Resolves to null if the connection ends first. */
const untilEnded = (client: ConsoleClient, id: string, onChange: (run: Run) => void): Promise<Run | null> =>
  new Promise((resolve) => {
    const take = (run: Run | null): void => {
      if (run?.plan.id !== id) return
      onChange(run)
      if (isRunning(run)) return
      resolve(run)
      close()
    }
    const close = client.open('operations.watch', {}, take, () => resolve(null))
    client.onState((state) => state !== 'connected' && resolve(null))
    // The stream begins with each cluster's latest run only, and a later one may have started.
    void client.call('operations.list', {}).then((runs) => {
      const run = runs.ok ? runs.value.find(({ plan }) => plan.id === id) : undefined
      if (run !== undefined && !isRunning(run)) take(run)
    })
  })
