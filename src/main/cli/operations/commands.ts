/** `quorate plan`, `apply` and `operations`. They know no verb: the console describes each. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { Command } from 'commander'
import * as v from 'valibot'
import { HA_CONDITION } from '#contract/ha'
import { PREFLIGHT_TIMEOUT_MS, type Refusable } from '#contract/operations'
import { codeSchema, planId, verbInputSchema, type Plan, type Run, type RunState } from '#contract/plans'
import { oneLine, parseDuration, type Result } from '#core/base'
import { formatDuration } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { CLUSTERS_FILE } from '#console/platform/data-directory/format'
import { localTime, tableOutcome } from '../alerts/history-access'
import { acquireConsole, noConsoleFailure, type ConsoleConnection } from '../console-connection'
import { EXIT } from '../exit-codes'
import { findCluster } from '../find-cluster'
import { dataOption, jsonOption } from '../flags'
import { failed, printed, type Finish, type Outcome } from '../outcome'
import { inEnglish, publicRun } from '../../public-json/records'
import { processTerminal } from '../../terminal/prompts'
import { callFailed, contactLost, follow, OPERATION_EXIT_CODES_HELP, refused } from './follow'
import { formatNextCommand, formatOutcome, formatPlan, formatRun, formatVerbs } from './format'

const SLOW_CALL = { timeoutMs: PREFLIGHT_TIMEOUT_MS }

interface Flags {
  readonly waive?: readonly string[]
  readonly data: string
  readonly json?: boolean
  readonly yes?: boolean
  readonly confirm?: string
  readonly reason?: string
  readonly wait?: boolean
}
interface PlanFlags extends Flags {
  readonly to?: string
  readonly group?: string
  readonly all?: boolean
  readonly maxPause?: string
  readonly acceptLoss?: boolean
  readonly peerUrl?: string
  readonly slot?: string
  readonly rebuild?: boolean
  readonly maxRate?: string
  readonly saveTo?: string
  readonly session?: string
  readonly file?: string
  readonly host?: string
  readonly set?: readonly string[]
  readonly change?: string
}

const usageError = (message: string, hint: string): Outcome => failed({ code: 'usage', message, hint })

/** Without a running console, one is embedded, so that an interrupted operation can always be finished. */
export async function withOperations(
  { data }: Pick<Flags, 'data'>,
  isReadOnly: boolean,
  work: (connection: ConsoleConnection) => Promise<Outcome>,
): Promise<Outcome> {
  const isNeeded = existsSync(path.join(data, CLUSTERS_FILE))
  const acquired = await acquireConsole(data, { isNeeded, isReadOnly, startsNoMember: true })
  if (acquired === null) return failed(noConsoleFailure(data))
  if (!acquired.ok) return failed(acquired.error)
  try {
    return await work(acquired.value)
  } finally {
    await acquired.value.release()
  }
}

async function clusterNamed(client: ConsoleClient, name: string): Promise<Result<{ id: string; name: string }>> {
  const listed = await client.call('clusters.list', {})
  return listed.ok ? findCluster(listed.value, name) : listed
}

/** Reports the console's answer to a request that starts or stops a run, and waits for the run's end. */
function followRequest(
  { client, isEmbedded = false }: ConsoleConnection,
  id: string,
  answer: Result<Refusable<{ readonly run: Run }>>,
  flags: Flags,
  wanted: readonly RunState[] = ['done'],
): Promise<Outcome> | Outcome {
  if (!answer.ok)
    return ['disconnected', 'cancelled'].includes(answer.error.code) ? contactLost(id) : callFailed(answer.error)
  if ('refusal' in answer.value) return refused(answer.value.refusal)
  const { run } = answer.value
  if (flags.wait === false && !isEmbedded)
    return printed(`${formatOutcome(run)}\nTo follow it: quorate operations wait ${id}`, EXIT.ok, {
      run: publicRun(run),
    })
  if (flags.wait === false) processTerminal().printLine('No console is running, so this command runs it to its end.')
  const cancelOn = isEmbedded ? (['SIGINT', 'SIGTERM', 'SIGHUP'] as const) : (['SIGINT'] as const)
  return follow(client, run, { wanted, cancelOn, isQuiet: flags.json === true })
}

/** Shows the plan and asks. Returns what the user typed to approve it, or null. */
async function askToApply(plan: Plan): Promise<Pick<Flags, 'confirm'> | null> {
  const terminal = processTerminal()
  terminal.printLine(`${formatPlan(plan)}\n`)
  const question = plan.needsConfirmation
    ? `${plan.clusterName} is critical. To apply this plan, type its name: `
    : 'Apply this plan? [y/N] '
  const answer = (await terminal.prompt(question, { isVisible: true, signal: new AbortController().signal }))?.trim()
  if (plan.needsConfirmation) return answer ? { confirm: answer } : null
  return /^y(es)?$/i.test(answer ?? '') ? {} : null
}

async function apply(connection: ConsoleConnection, id: string, flags: Flags): Promise<Outcome> {
  const { confirm, reason } = flags
  const request = { id, ...(confirm !== undefined && { confirm }), ...(reason !== undefined && { reason }) }
  return followRequest(connection, id, await connection.client.call('operations.apply', request, SLOW_CALL), flags)
}

async function approveAndApply(connection: ConsoleConnection, id: string, flags: Flags): Promise<Outcome> {
  if (flags.yes === true || flags.confirm !== undefined) return apply(connection, id, flags)
  const found = await connection.client.call('operations.get', { id }, SLOW_CALL)
  if (!found.ok) return callFailed(found.error)
  if (!processTerminal().answers)
    return usageError('There is no terminal on which to approve the plan.', 'Read the plan, then add --yes.')
  const approval = await askToApply(found.value.plan)
  return approval === null
    ? printed('Nothing was changed.', EXIT.refused)
    : apply(connection, id, { ...flags, ...approval })
}

async function plan(cluster: string, verb: string | undefined, member: string | undefined, flags: PlanFlags) {
  const { to, group, all, acceptLoss, peerUrl, slot, host, rebuild, maxRate, saveTo, waive = [] } = flags
  const maxPause =
    flags.maxPause === undefined ? undefined : parseDuration(flags.maxPause, { minMs: 1, maxMs: 600_000 })
  if (maxPause?.ok === false) return failed(maxPause.error)
  // The console has a different working directory.
  const file = flags.file && path.resolve(flags.file)
  const given = {
    session: flags.session,
    member,
    to,
    group,
    all,
    maxPauseMs: maxPause?.value,
    acceptLoss,
    peerUrl,
    slot,
    file,
    host,
    rebuild,
    maxRate,
    saveTo,
  }
  const input = v.safeParse(
    verbInputSchema,
    Object.fromEntries(
      Object.entries({ ...given, set: flags.set?.join(' '), change: flags.change }).filter(
        ([, value]) => value !== undefined,
      ),
    ),
  )
  if (!input.success)
    return usageError(`The value of ${v.getDotPath(input.issues[0]) ?? ''} is empty or too long.`, 'See --help.')
  const unknown = [verb ?? [], waive].flat().find((code) => !v.safeParse(codeSchema, code).success)
  if (unknown !== undefined)
    return usageError(`${unknown} is no verb or condition.`, 'List the verbs with: quorate plan CLUSTER')
  if (verb === undefined && Object.keys(input.output).length + waive.length > 0)
    return usageError('These options need a verb.', 'List the verbs with: quorate plan CLUSTER')
  return withOperations(flags, verb === undefined, async (connection) => {
    const { client } = connection
    const found = await clusterNamed(client, cluster)
    if (!found.ok) return callFailed(found.error)
    const clusterId = found.value.id
    if (verb === undefined) {
      const verbs = await client.call('operations.verbs', { clusterId }, SLOW_CALL)
      if (!verbs.ok) return callFailed(verbs.error)
      const offered = verbs.value.map((each) => ({ ...each, isOffered: each.whyNot === null }))
      return printed(formatVerbs(verbs.value), EXIT.ok, { verbs: inEnglish(offered) })
    }
    const made = await client.call(
      'operations.plan',
      { clusterId, verb, input: input.output, waive: [...waive] },
      SLOW_CALL,
    )
    if (!made.ok) return callFailed(made.error)
    if ('refusal' in made.value) return refused(made.value.refusal)
    const { plan: planned } = made.value
    if (
      !planned.canApply ||
      planned.needsApproval ||
      flags.json === true ||
      !processTerminal().answers ||
      !process.stdout.isTTY
    )
      return printed(
        `${formatPlan(planned)}\n\n${formatNextCommand(planned)}`,
        planned.canApply ? EXIT.ok : EXIT.refused,
        { plan: inEnglish(planned) },
      )
    const approval = await askToApply(planned)
    return approval === null
      ? printed(formatNextCommand(planned))
      : apply(connection, planned.id, { ...flags, ...approval })
  })
}

/** Plans and applies `confirm-primary`. Without a terminal, naming the member is consent, unless it is critical. */
export const confirmPrimary = (
  findClusterId: (client: ConsoleClient) => Promise<Result<string>>,
  member: string,
  flags: Pick<Flags, 'data' | 'json' | 'reason' | 'yes'>,
): Promise<Outcome> =>
  withOperations(flags, false, async (connection) => {
    const input = v.safeParse(verbInputSchema, { member })
    if (!input.success) return usageError('The member is empty or too long.', 'Give its name, id or address.')
    const found = await findClusterId(connection.client)
    if (!found.ok) return callFailed(found.error)
    const request = { clusterId: found.value, verb: 'confirm-primary', input: input.output, waive: [] }
    const made = await connection.client.call('operations.plan', request, SLOW_CALL)
    if (!made.ok) return callFailed(made.error)
    if ('refusal' in made.value) return refused(made.value.refusal)
    const { plan: planned } = made.value
    const canAsk = flags.json !== true && processTerminal().answers
    if (!planned.canApply || planned.needsApproval || (planned.needsConfirmation && !canAsk))
      return printed(`${formatPlan(planned)}\n\n${formatNextCommand(planned)}`, EXIT.refused, {
        plan: inEnglish(planned),
      })
    const yes = !planned.needsConfirmation && (flags.yes === true || !canAsk)
    if (yes && flags.json !== true) processTerminal().printLine(`${formatPlan(planned)}\n`)
    return approveAndApply(connection, planned.id, { ...flags, yes })
  })

async function listRuns(client: ConsoleClient, cluster: string | undefined): Promise<Outcome> {
  const found = cluster === undefined ? null : await clusterNamed(client, cluster)
  if (found?.ok === false) return callFailed(found.error)
  const runs = await client.call('operations.list', found === null ? {} : { clusterId: found.value.id })
  if (!runs.ok) return callFailed(runs.error)
  return tableOutcome(
    ['ID', 'STARTED', 'CLUSTER', 'STATE', 'PAUSE', 'BY', 'OPERATION'],
    runs.value.map(({ plan: { id, clusterName, summary }, startedAtMs, state, pausedForMs, operator }) => [
      id,
      localTime(startedAtMs),
      clusterName,
      state,
      pausedForMs === null ? '-' : formatDuration(pausedForMs),
      operator,
      summary.en,
    ]),
    'No operation has run.',
    { operations: runs.value.map(publicRun) },
  )
}

async function show({ client }: ConsoleConnection, id: string): Promise<Outcome> {
  const found = await client.call('operations.get', { id }, SLOW_CALL)
  if (!found.ok) return callFailed(found.error)
  const { plan: planned, run } = found.value
  const isExpired = Date.now() > planned.expiresAtMs
  const approvals = await client.call('approvals.list', {})
  const approvedBy = approvals.ok ? approvals.value.find((each) => each.id === id)?.approvedBy : null
  const { needsApproval: _needsApproval, ...approved } = planned
  const next = isExpired
    ? 'This plan has expired, and was not applied.'
    : formatNextCommand(approvedBy ? approved : planned)
  const text = run === null ? `${formatPlan(planned)}\n\n${next}` : formatRun(run)
  return printed(
    approvedBy ? `${text}\n${oneLine(`Planned by ${planned.author}, approved by ${approvedBy}.`)}` : text,
    EXIT.ok,
    { plan: inEnglish(planned), run: run && publicRun(run), ...(approvedBy && { approvedBy }) },
  )
}

async function wait({ client }: ConsoleConnection, id: string, flags: Flags): Promise<Outcome> {
  const found = await client.call('operations.get', { id }, SLOW_CALL)
  if (!found.ok) return callFailed(found.error)
  return found.value.run === null
    ? usageError(`Plan ${id} has not been applied.`, `Apply it with: quorate apply ${id}`)
    : follow(client, found.value.run, { wanted: ['done'], cancelOn: [], isQuiet: flags.json === true })
}

export const command = (name: string, description: string, dataDirectory: string): Command =>
  new Command(name)
    .description(description)
    .addOption(jsonOption())
    .addOption(dataOption(dataDirectory))
    .addHelpText('after', OPERATION_EXIT_CODES_HELP)

type IdAction = (connection: ConsoleConnection, id: string, flags: Flags) => Promise<Outcome>

/** Gives a command its argument ID, and its action. */
const withId = (target: Command, finish: Finish, action: IdAction, { isReadOnly = false } = {}): Command =>
  target.argument('<id>', 'the id that `quorate plan` printed').action(async (given: string) => {
    const [id, flags] = [given.trim().toLowerCase(), target.optsWithGlobals<Flags>()]
    finish(
      v.is(planId, id)
        ? await withOperations(flags, isReadOnly, (connection) => action(connection, id, flags))
        : usageError(`${given} is not the id of a plan.`, 'An id has 8 hexadecimal digits; `quorate plan` prints it.'),
    )
  })

export const planCommand = (dataDirectory: string, finish: Finish): Command =>
  command('plan', 'plan a change of a cluster, such as a switchover, and check its conditions', dataDirectory)
    .argument('<cluster>', 'name or id of the cluster')
    .argument('[verb]', 'default: list the verbs of the cluster')
    .argument('[member]', 'id, name or address of the member that the verb applies to')
    .option('--to <member>', 'the new leader; default: the best candidate')
    .option('--group <name>', 'the replication group, if the cluster has several')
    .option('--all', 'every member, one at a time')
    .option('--max-pause <duration>', 'roll back if writes pause for longer; default: 5s')
    .option(
      '--waive <code>',
      'go on although this condition is unknown; repeatable',
      (codes: string, earlier: readonly string[] = []) => [...earlier, ...codes.split(',').map((code) => code.trim())],
    )
    .option('--accept-loss', 'accept the loss of data that the plan states')
    .option('--rebuild', 'rejoin: rebuild the member from the leader')
    .option('--max-rate <rate>', 'rejoin: the limit of a copy in bytes a second, such as 50M')
    .option('--save-to <directory>', "where lost writes are saved on the member's host")
    .option('--peer-url <url>', 'the peer URL of a new member')
    .option('--slot <name>', 'a replication slot')
    .option('--session <id>', 'cancel, terminate: a session, as `quorate sessions` lists it')
    .option('--file <path>', 'the file of a backup')
    .option('--host <host>', 'the SSH host of a new member of a managed cluster')
    .option('--set <option=value...>', 'options: the new values')
    .option('--change <change>', 'reshard: add, "remove GROUP", "move SLOTS to GROUP", balance, continue or undo')
    .action(async (cluster: string, verb: string | undefined, member: string | undefined, flags: PlanFlags) =>
      finish(await plan(cluster, verb?.toLowerCase(), member, flags)),
    )

export const applyCommand = (dataDirectory: string, finish: Finish): Command =>
  withId(
    command('apply', 'run a plan, after checking its conditions again', dataDirectory)
      .option('-y, --yes', 'approve the plan and its commands without a prompt')
      .option('--confirm <cluster>', "the cluster's name, which a critical cluster requires")
      .option('--reason <text>', 'why, for the audit log')
      .option('--no-wait', 'return once it has started'),
    finish,
    approveAndApply,
  )

export function operationsCommand(dataDirectory: string, finish: Finish): Command {
  const parent = command('operations', 'list operations; follow, continue, cancel or undo one', dataDirectory)
    .argument('[cluster]', 'default: all clusters')
    .action(async (cluster: string | undefined, flags: Flags) =>
      finish(await withOperations(flags, true, ({ client }) => listRuns(client, cluster))),
    )
  const sub = (name: string, description: string): Command => command(name, description, dataDirectory)
  const withWaiver = (name: string, subcommand: Command): Command =>
    name === 'cancel'
      ? subcommand
      : subcommand.option('--waive <code>', `${HA_CONDITION}: go on although this server is isolated`, (code) => [code])
  const request = (name: 'continue' | 'cancel' | 'undo', description: string, wanted: readonly RunState[]): Command =>
    withId(
      withWaiver(name, sub(name, description))
        .option('--no-wait', 'return at once')
        .option('-y, --yes', 'accepted, as by apply; nothing is asked'),
      finish,
      async (connection, id, flags) =>
        followRequest(
          connection,
          id,
          await connection.client.call(
            `operations.${name}`,
            { id, ...(flags.waive && { waive: [...flags.waive] }) },
            SLOW_CALL,
          ),
          flags,
          wanted,
        ),
    )
  return parent
    .addCommand(withId(sub('show', 'show a plan, and how far it has run'), finish, show, { isReadOnly: true }))
    .addCommand(withId(sub('wait', 'wait for the end of an operation'), finish, wait, { isReadOnly: true }))
    .addCommand(request('continue', 'run the remaining steps of an unfinished operation', ['done']))
    .addCommand(
      request('cancel', 'roll a running operation back, or close an unfinished one as it is', [
        'rolled-back',
        'abandoned',
      ]),
    )
    .addCommand(request('undo', 'roll an unfinished operation back', ['rolled-back']))
}
