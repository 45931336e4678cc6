/** `quorate maintenance`: takes a host out of all its clusters, and brings it back. */
import type { Command } from 'commander'
import {
  isInProgress,
  isReserved,
  MAINTENANCE_LIMITS,
  type Maintenance,
  type MaintenancePlan,
  type StartRequest,
} from '#contract/maintenance'
import { commandLine } from '#contract/receivers'
import { confirmsName, oneLine, parseDuration, type Failure } from '#core/base'
import { inEnglish } from '../../public-json/records'
import { processTerminal } from '../../terminal/prompts'
import { wrapped } from '../../terminal/wrap'
import type { Context } from '../context'
import { EXIT } from '../exit-codes'
import { findCluster } from '../find-cluster'
import { verboseOption } from '../flags'
import { localTime } from '../local-time'
import { tableOutcome, must, failed, printed, type Outcome } from '../outcome'
import { pasteable } from '../pasteable'
import { operationCommand } from './commands'
import { callFailed, exitCodeOfRun, refused } from './follow'
import { formatPlanned, explanationLines, formatOutcome, indented, formatStep, stepTitle } from './format'
import { openStepStatus } from './progress-bar'

const SLOW_CALL = { timeoutMs: MAINTENANCE_LIMITS.callTimeoutMs }
const DURATION = { minMs: 1_000, maxMs: MAINTENANCE_LIMITS.durationMsMax }
/** Each request is audited, so one that waits is repeated when a maintenance changes, and otherwise rarely. */
const RETRY_MS = { first: 2_000, max: 30_000 }

interface Flags {
  readonly data: string
  readonly json?: boolean
  readonly for?: string
  readonly timeout?: string
  readonly stop?: boolean
  readonly wait?: boolean
  readonly verbose?: boolean
  readonly yes?: boolean
  readonly force?: boolean
  readonly dryRun?: boolean
  readonly reason?: string
  readonly confirm?: string[]
  readonly waive?: string[]
}

const membersOf = ({ members }: Pick<MaintenancePlan, 'members'>): string =>
  members.map(({ clusterName, name }) => `${clusterName}/${name}`).join(', ')

const formatPlan = ({ members, ...plan }: MaintenancePlan, { verbose }: Flags): string =>
  formatPlanned(`Maintenance of ${plan.host}: ${membersOf({ members }) || 'no members'}`, [], plan, verbose)

const CONTACT_LOST: Outcome = {
  ...failed({
    code: 'unknown-outcome',
    message: 'The console stopped responding.',
    hint: 'Run the command again: it resumes where it stopped.',
  }),
  exitCode: EXIT.unknownOutcome,
}
const requestFailed = (error: Failure): Outcome =>
  ['disconnected', 'cancelled'].includes(error.code) ? CONTACT_LOST : callFailed(error)

/** Resolves to the first value that `pick` returns, or to null if the connection ends or the signal aborts. */
async function watchUntil<Value>(
  { connect }: Context,
  pick: (all: readonly Maintenance[]) => Value | undefined,
  signal?: AbortSignal,
): Promise<Value | null> {
  const { client } = await connect()
  const stops: (() => void)[] = []
  return new Promise<Value | null>((resolve) => {
    const take = (value: Value | undefined): void => (value === undefined ? undefined : resolve(value))
    stops.push(
      client.open(
        'maintenance.watch',
        {},
        (all) => take(pick(all)),
        () => resolve(null),
      ),
      client.onState((state) => state !== 'connected' && resolve(null)),
    )
    signal?.addEventListener('abort', () => resolve(null))
  }).finally(() => stops.forEach((stop) => stop()))
}

/** Prints each step as it ends, on standard error. */
async function follow(context: Context, first: Maintenance, { json }: Flags): Promise<Outcome> {
  const [terminal, shown] = [processTerminal(), new Set<string>()]
  const statusLine = openStepStatus(terminal)
  const last = await watchUntil(context, (all) => {
    const now = all.find(({ id }) => id === first.id)
    if (now === undefined) return null
    for (const [i, { status, results }] of json ? [] : now.steps.entries()) {
      const line = formatStep(now, i, status)
      if (status === 'pending' || shown.has(line)) continue
      shown.add(line)
      statusLine.show(status === 'sent' ? stepTitle(now, i) : null)
      const lines = [line, ...results.flatMap(({ en }) => indented(oneLine(en), 16))]
      if (status !== 'sent') terminal.printLine(lines.flatMap((each) => wrapped(each, 16)).join('\n'))
    }
    return now.state === first.state ? undefined : now
  })
  statusLine.close()
  if (last === null) return CONTACT_LOST
  const [{ host, failure, operationId, untilMs }, document] = [last, { maintenance: inEnglish(last) }]
  if (first.state === 'starting' && last.isSafeToReboot)
    return printed(
      `${host} is safe to reboot. Its members are silenced until ${localTime(untilMs)}.\nAfterwards: ${pasteable(commandLine(['quorate', 'maintenance', 'end', host]))}`,
      EXIT.ok,
      document,
    )
  if (first.state === 'ending' && !isReserved(last)) return printed(`${host} is released.`, EXIT.ok, document)
  const found = operationId === null ? null : await context.attempt('operations.get', { id: operationId }, SLOW_CALL)
  const run = found?.ok ? found.value.run : null
  const lines = [
    `✗ ${host} is ${first.state === 'starting' ? 'not safe to reboot' : 'not back'}. It ${isReserved(last) ? 'stays' : 'is not'} reserved.`,
    ...(failure ? explanationLines(failure) : []),
    ...(run ? [formatOutcome({ ...run, failure: null, results: [] })] : []),
  ]
  return printed(lines.join('\n'), run ? exitCodeOfRun(run, []) : EXIT.failed, document)
}

/** Shows the plan and asks. Returns the names that were typed, or how the command ends. */
async function askToStart({ call }: Context, request: StartRequest, flags: Flags): Promise<string[] | Outcome> {
  const made = await call('maintenance.plan', request, SLOW_CALL)
  if ('refusal' in made) return refused(made.refusal)
  const [{ plan }, terminal] = [made, processTerminal()]
  const shown = printed(`${formatPlan(plan, flags)}\n\nNothing was changed.`, plan.canApply ? EXIT.ok : EXIT.refused, {
    plan: inEnglish(plan),
  })
  if (flags.dryRun || !(plan.canApply || flags.wait)) return shown
  if (!terminal.answers) {
    const message = 'Cannot prompt for approval of the plan: there is no terminal.'
    return { ...shown, ...failed({ code: 'usage', message, hint: 'Read the plan, then add --yes.' }) }
  }
  terminal.printLine(`${formatPlan(plan, flags)}\n`)
  const ask = async (question: string): Promise<string> =>
    (await terminal.prompt(question, { isVisible: true, signal: new AbortController().signal }))?.trim() ?? ''
  const typed: string[] = []
  for (const name of plan.confirm) typed.push(await ask(`${name} is critical. To continue, type its name: `))
  const isApproved = typed.length > 0 ? typed.every(Boolean) : /^y(es)?$/i.test(await ask('Start maintenance? [y/N] '))
  return isApproved ? typed : printed('Nothing was changed.', EXIT.refused)
}

async function start(context: Context, request: StartRequest, flags: Flags): Promise<Outcome> {
  // A name approves the plan, so it must be no slip. A loop over hosts may give those of other hosts too.
  const clusters = await context.call('clusters.list', {})
  const unknown = flags.confirm?.find((each) => !clusters.some(({ name }) => confirmsName(each, name)))
  if (unknown !== undefined) must(findCluster(clusters, unknown))
  const isApproved = !flags.dryRun && (flags.yes === true || flags.confirm !== undefined)
  const confirm = isApproved ? (flags.confirm ?? []) : await askToStart(context, request, flags)
  if (!Array.isArray(confirm)) return confirm
  let told = ''
  for (let pauseMs = RETRY_MS.first; ; pauseMs = Math.min(2 * pauseMs, RETRY_MS.max)) {
    const reply = await context.attempt('maintenance.start', { ...request, confirm }, SLOW_CALL)
    if (!reply.ok) return requestFailed(reply.error)
    if ('maintenance' in reply.value) return follow(context, reply.value.maintenance, flags)
    const { refusal, plan } = reply.value
    if (!flags.wait || !['busy', 'approval-needed'].includes(refusal.code)) {
      const outcome = refused(refusal)
      if (plan === undefined) return outcome
      return {
        ...outcome,
        stdout: `${formatPlan(plan, flags)}\n`,
        document: { ...outcome.document, plan: inEnglish(plan) },
      }
    }
    const why = `Waiting. ${explanationLines(refusal.code === 'busy' ? { message: refusal.message } : refusal).join('\n')}`
    if (why !== told) processTerminal().printLine((told = why))
    if (await untilChanged(context, pauseMs)) pauseMs = RETRY_MS.first / 2
  }
}

/** Resolves to true once a maintenance has started or ended, or to null after the pause. */
async function untilChanged(context: Context, pauseMs: number): Promise<true | null> {
  const [seen, over] = [new Set<string>(), new AbortController()]
  const timer = setTimeout(() => over.abort(), pauseMs)
  const hasChanged = (all: readonly Maintenance[]): true | undefined =>
    (seen.add(all.map(({ state }) => state).join()).size > 1 && !all.some(isInProgress)) || undefined
  return watchUntil(context, hasChanged, over.signal).finally(() => clearTimeout(timer))
}

async function list({ call }: Context): Promise<Outcome> {
  const all = await call('maintenance.list', {}, SLOW_CALL)
  const open = all.filter(isReserved)
  return tableOutcome(
    ['HOST', 'STATE', 'REBOOT', 'UNTIL', 'BY', 'MEMBERS', 'NOTE'],
    open.map((each) => [
      each.host,
      each.isOverdue ? `${each.state}, overdue` : each.state,
      each.isSafeToReboot ? 'safe' : 'not safe',
      localTime(each.untilMs),
      each.operator,
      membersOf(each),
      each.failure?.message.en ?? each.reason ?? '',
    ]),
    'No host is in maintenance.',
    { maintenance: inEnglish(open) },
    ['BY', 'MEMBERS'],
  )
}

async function startHost(context: Context, host: string, flags: Flags): Promise<Outcome> {
  const { stop = false, waive = [], reason } = flags
  const forMs = flags.for === undefined ? undefined : must(parseDuration(flags.for, DURATION))
  const request = { host, stop, waive, ...(forMs && { forMs: Math.round(forMs) }), ...(reason && { reason }) }
  return start(context, request, flags)
}

async function endHost(context: Context, host: string, flags: Flags): Promise<Outcome> {
  const { force = false, waive = [] } = flags
  const timeout = flags.timeout === undefined ? undefined : must(parseDuration(flags.timeout, DURATION))
  const request = { host, force, waive, ...(timeout && { timeoutMs: Math.round(timeout) }) }
  const reply = await context.attempt('maintenance.end', request, SLOW_CALL)
  if (!reply.ok) return requestFailed(reply.error)
  if ('refusal' in reply.value) return refused(reply.value.refusal)
  const { maintenance } = reply.value
  if (maintenance !== null) return follow(context, maintenance, flags)
  return printed(`${host} is not in maintenance.`, EXIT.ok, { maintenance })
}

export function maintenanceCommand(): Command {
  const listing = (name: string, description: string): Command =>
    operationCommand({ name, description, intent: 'reads', run: list })
  const onHost = (name: string, description: string, action: typeof startHost): Command =>
    operationCommand({
      name,
      description,
      run: (context: Context<Flags>, host: string) => action(context, host, context.flags),
    })
      .argument('<host>', 'host name or address')
      .option(
        '--waive <code>',
        'proceed even if this condition cannot be verified; repeatable',
        (codes: string, earlier: string[] = []) => [...earlier, ...codes.split(',').map((code) => code.trim())],
      )
  return listing('maintenance', 'take a host out of all its clusters for a reboot, and bring it back')
    .addCommand(
      onHost('start', 'reserve a host, move its leaders, and drain and silence its members', startHost)
        .option('--for <duration>', "how long the host's members are silenced; default: 2h")
        .option('--stop', "also stop the host's members")
        .option(
          '--wait',
          'wait until the clusters can tolerate losing the host, and until any required approval is given',
        )
        .option('-y, --yes', 'approve the plan and its commands without a prompt')
        .option(
          '--confirm <cluster>',
          'confirm a critical cluster on the host by specifying its name; repeatable',
          (name: string, earlier: string[] = []) => [...earlier, name],
        )
        .option('--reason <text>', 'the reason, recorded in the audit log')
        .option('--dry-run', 'only show the plan')
        .addOption(verboseOption()),
    )
    .addCommand(
      onHost('end', "start a host's members, wait for them to catch up, and release the host", endHost)
        .option('--timeout <duration>', 'how long to wait; default: 15m')
        .option('--force', 'release the host immediately, without starting its members')
        .option('-y, --yes', 'accepted for consistency with start; this command never prompts'),
    )
    .addCommand(listing('list', 'list the reserved hosts'))
}
