/** `quorate plan`, `apply` and `operations`. They know no verb: the console describes each. */
import path from 'node:path'
import type { Command } from 'commander'
import * as v from 'valibot'
import { HA_CONDITION } from '#contract/ha'
import { PREFLIGHT_TIMEOUT_MS, type Refusable } from '#contract/operations'
import {
  ASSIGNMENTS_MAX,
  codeSchema,
  parseAssignment,
  planId,
  DURATION_INPUTS,
  isSatisfied,
  verbInputSchema,
  type Plan,
  type Run,
  type RunState,
} from '#contract/plans'
import { runTitle } from '#contract/run-title'
import { oneLine, parseDuration, type Result } from '#core/base'
import type { Context } from '../context'
import { execute, defineCommand, type Definition } from '../define-command'
import { EXIT } from '../exit-codes'
import { verboseOption } from '../flags'
import { briefTime } from '../local-time'
import type { Intent } from '../open-console'
import { tableOutcome, must, failed, printed, type Outcome } from '../outcome'
import { inEnglish, publicRun } from '../../public-json/records'
import { processTerminal } from '../../terminal/prompts'
import { pasteable, repeatedWith } from '../pasteable'
import { callFailed, contactLost, follow, OPERATION_EXIT_CODES_HELP, refused } from './follow'
import { clientsAfter, formatClients } from './clients'
import { formatPause, formatNextCommand, formatOutcome, formatPlan, formatRun, formatVerbs } from './format'

const SLOW_CALL = { timeoutMs: PREFLIGHT_TIMEOUT_MS }

interface Flags {
  readonly waive?: readonly string[]
  readonly data: string
  readonly json?: boolean
  readonly yes?: boolean
  readonly confirm?: string
  readonly reason?: string
  readonly wait?: boolean
  readonly verbose?: boolean
}
interface PlanFlags extends Flags {
  readonly to?: string
  readonly group?: string
  readonly all?: boolean
  readonly maxPause?: string
  readonly for?: string
  readonly acceptLoss?: boolean
  readonly peerUrl?: string
  readonly slot?: string
  readonly rebuild?: boolean
  readonly maxRate?: string
  readonly saveTo?: string
  readonly session?: string
  readonly file?: string
  readonly host?: string
  readonly address?: string
  readonly name?: string
  readonly start?: string
  readonly stop?: string
  readonly dataDir?: string
  readonly configFile?: string
  readonly set?: readonly string[]
  readonly change?: string
}

const OPERATION = { console: 'existing', intent: 'operates', onFailure: callFailed } as const

const usageError = (message: string, hint: string): Outcome => failed({ code: 'usage', message, hint })

/** Reports the console's answer to a request that starts or stops a run, and waits for the run's end. */
async function followRequest(
  { connect }: Context,
  id: string,
  answer: Result<Refusable<{ readonly run: Run }>>,
  flags: Flags,
  wanted: readonly RunState[] = ['done'],
): Promise<Outcome> {
  const { client, isEmbedded = false } = await connect()
  if (!answer.ok)
    return ['disconnected', 'cancelled'].includes(answer.error.code) ? contactLost(id) : callFailed(answer.error)
  if ('refusal' in answer.value) return refused(answer.value.refusal)
  const { run } = answer.value
  if (flags.wait === false && !isEmbedded)
    return printed(`${formatOutcome(run)}\nTo follow it: ${pasteable(`quorate operations wait ${id}`)}`, EXIT.ok, {
      run: publicRun(run),
    })
  if (flags.wait === false)
    processTerminal().printLine('No console is running, so this command runs the operation to completion.')
  const cancelOn = isEmbedded ? (['SIGINT', 'SIGTERM', 'SIGHUP'] as const) : (['SIGINT'] as const)
  return follow(client, run, { wanted, cancelOn, isQuiet: flags.json === true })
}

/** Shows the plan and asks. Returns what the user typed to approve it, or null. */
async function askToApply(plan: Plan, flags: Flags): Promise<Pick<Flags, 'confirm'> | null> {
  const terminal = processTerminal()
  terminal.printLine(`${formatPlan(plan, flags.verbose)}\n`)
  const question = plan.needsConfirmation
    ? `${plan.clusterName} is critical. To apply this plan, type its name: `
    : 'Apply this plan? [y/N] '
  const answer = (await terminal.prompt(question, { isVisible: true, signal: new AbortController().signal }))?.trim()
  if (plan.needsConfirmation) return answer ? { confirm: answer } : null
  return /^y(es)?$/i.test(answer ?? '') ? {} : null
}

async function apply(context: Context, id: string, flags: Flags): Promise<Outcome> {
  const { confirm, reason } = flags
  const request = { id, ...(confirm !== undefined && { confirm }), ...(reason !== undefined && { reason }) }
  return followRequest(context, id, await context.attempt('operations.apply', request, SLOW_CALL), flags)
}

async function approveAndApply(context: Context, id: string, flags: Flags): Promise<Outcome> {
  if (flags.yes === true || flags.confirm !== undefined) return apply(context, id, flags)
  const found = await context.call('operations.get', { id }, SLOW_CALL)
  if (!processTerminal().answers)
    return usageError('Cannot prompt for approval of the plan: there is no terminal.', 'Read the plan, then add --yes.')
  const approval = await askToApply(found.plan, flags)
  return approval === null
    ? printed('Nothing was changed.', EXIT.refused)
    : apply(context, id, { ...flags, ...approval })
}

/** If the only obstacle is the consent to a loss, returns the line with the command that gives it. */
function replanLines({ command }: Context, { conditions }: Plan): string[] {
  const blocking = conditions.filter((each) => !isSatisfied(each))
  return blocking.length === 1 && blocking[0]?.code === 'loss-accepted'
    ? [`To accept the loss: ${repeatedWith(command, '--accept-loss')}`]
    : []
}

async function plan(
  context: Context<PlanFlags>,
  _cluster: string,
  typed?: string,
  operands: readonly string[] = [],
): Promise<Outcome> {
  const { flags } = context
  const verb = typed?.toLowerCase()
  const [member, ...excess] = verb === 'set' ? [] : operands
  const settings = verb === 'set' && operands.length > 0 ? operands.map(parseAssignment) : undefined
  // These errors quote no argument, since it may be a secret.
  if (excess.length > 0) return usageError('Too many arguments: only set takes more than one.', 'See --help.')
  if (typed?.includes('=') || !v.is(verbInputSchema, settings ? { settings } : {}))
    return usageError(
      `Specify up to ${ASSIGNMENTS_MAX} settings after the verb set, each as NAME=VALUE.`,
      "Quote a value that has spaces: quorate plan CLUSTER set 'NAME=A B'",
    )
  const { to, group, all, acceptLoss, peerUrl, slot, host, rebuild, maxRate, saveTo, waive = [] } = flags
  const durationOf = (name: keyof typeof DURATION_INPUTS, text?: string): number | undefined =>
    text === undefined ? undefined : must(parseDuration(text, DURATION_INPUTS[name]))
  // The console has a different working directory.
  const file = flags.file && path.resolve(flags.file)
  const given = {
    session: flags.session,
    member,
    settings,
    to,
    group,
    all,
    maxPauseMs: durationOf('maxPauseMs', flags.maxPause),
    forMs: durationOf('forMs', flags.for),
    acceptLoss,
    peerUrl,
    slot,
    file,
    host,
    address: flags.address,
    name: flags.name,
    start: flags.start,
    stop: flags.stop,
    dataDir: flags.dataDir,
    configFile: flags.configFile,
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
    return usageError(`${unknown} is not a known verb or condition.`, 'List the verbs with: quorate plan CLUSTER')
  if (verb === undefined && Object.keys(input.output).length + waive.length > 0)
    return usageError('These options need a verb, such as switchover.', 'List the verbs with: quorate plan CLUSTER')
  const { id: clusterId } = await context.cluster()
  if (verb === undefined) {
    const verbs = await context.call('operations.verbs', { clusterId }, SLOW_CALL)
    const offered = verbs.map((each) => ({ ...each, isOffered: each.whyNot === null }))
    return printed(formatVerbs(verbs), EXIT.ok, { verbs: inEnglish(offered) })
  }
  const made = await context.call(
    'operations.plan',
    { clusterId, verb, input: input.output, waive: [...waive] },
    SLOW_CALL,
  )
  if ('refusal' in made) return refused(made.refusal)
  const { plan: planned } = made
  if (
    !planned.canApply ||
    planned.needsApproval ||
    flags.json === true ||
    !processTerminal().answers ||
    !process.stdout.isTTY
  )
    return printed(
      [formatPlan(planned, flags.verbose), '', formatNextCommand(planned), ...replanLines(context, planned)].join('\n'),
      planned.canApply ? EXIT.ok : EXIT.refused,
      { plan: inEnglish(planned) },
    )
  const approval = await askToApply(planned, flags)
  return approval === null ? printed(formatNextCommand(planned)) : apply(context, planned.id, { ...flags, ...approval })
}

/** Plans and applies `confirm-primary`. Without a terminal, naming the member is consent, unless it is critical. */
export const confirmPrimary = (
  command: Command,
  findClusterId: (context: Context) => Promise<string>,
  member: string,
): Promise<Outcome> =>
  execute(
    {
      ...OPERATION,
      async run(context: Context<Flags>) {
        // Here, --confirm names the member, and so confirms no cluster.
        const { confirm: _member, ...flags } = context.flags
        const input = v.safeParse(verbInputSchema, { member })
        if (!input.success)
          return usageError('The member name is empty or too long.', "Specify the member's name, id or address.")
        const request = {
          clusterId: await findClusterId(context),
          verb: 'confirm-primary',
          input: input.output,
          waive: [],
        }
        const made = await context.call('operations.plan', request, SLOW_CALL)
        if ('refusal' in made) return refused(made.refusal)
        const { plan: planned } = made
        const canAsk = flags.json !== true && processTerminal().answers
        if (!planned.canApply || planned.needsApproval || (planned.needsConfirmation && !canAsk))
          return printed(`${formatPlan(planned, flags.verbose)}\n\n${formatNextCommand(planned)}`, EXIT.refused, {
            plan: inEnglish(planned),
          })
        const yes = !planned.needsConfirmation && (flags.yes === true || !canAsk)
        if (yes && flags.json !== true) processTerminal().printLine(`${formatPlan(planned, flags.verbose)}\n`)
        return approveAndApply(context, planned.id, { ...flags, yes })
      },
    },
    command,
  )

async function listRuns(context: Context, cluster: string | undefined): Promise<Outcome> {
  const found = cluster === undefined ? null : await context.cluster()
  const runs = await context.call('operations.list', found === null ? {} : { clusterId: found.id })
  return tableOutcome(
    ['ID', 'STARTED', 'CLUSTER', 'STATE', 'PAUSE', 'BY', 'OPERATION'],
    runs.map((run) => [
      run.plan.id,
      briefTime(run.startedAtMs),
      run.plan.clusterName,
      run.state,
      formatPause(run),
      run.operator,
      runTitle(run).en,
    ]),
    'No operation has run.',
    { operations: runs.map(publicRun) },
    ['BY', 'PAUSE'],
  )
}

async function show({ call, attempt }: Context, id: string, flags: Flags): Promise<Outcome> {
  const found = await call('operations.get', { id }, SLOW_CALL)
  const { plan: planned, run } = found
  const isExpired = Date.now() > planned.expiresAtMs
  const approvals = await attempt('approvals.list', {})
  const approvedBy = approvals.ok ? approvals.value.find((each) => each.id === id)?.approvedBy : null
  const { needsApproval: _needsApproval, ...approved } = planned
  const next = isExpired
    ? 'This plan has expired, and was not applied.'
    : formatNextCommand(approvedBy ? approved : planned)
  const activity = run === null ? [] : await clientsAfter(attempt, run)
  const text =
    run === null
      ? `${formatPlan(planned, flags.verbose)}\n\n${next}`
      : [
          ...(flags.verbose ? [formatPlan(planned, true)] : []),
          [formatRun(run), ...formatClients(run, activity)].join('\n'),
        ].join('\n\n')
  return printed(
    approvedBy ? `${text}\n${oneLine(`Planned by ${planned.author}, approved by ${approvedBy}.`)}` : text,
    EXIT.ok,
    { plan: inEnglish(planned), run: run && publicRun(run), activity, ...(approvedBy && { approvedBy }) },
  )
}

async function wait({ call, connect }: Context, id: string, flags: Flags): Promise<Outcome> {
  const found = await call('operations.get', { id }, SLOW_CALL)
  return found.run === null
    ? usageError(`Plan ${id} has not been applied.`, `Apply it with: quorate apply ${id}`)
    : follow((await connect()).client, found.run, { wanted: ['done'], cancelOn: [], isQuiet: flags.json === true })
}

export const operationCommand = <Given, Arguments extends unknown[]>(
  definition: Definition<Given, Arguments>,
): Command => defineCommand({ ...OPERATION, ...definition }).addHelpText('after', OPERATION_EXIT_CODES_HELP)

type IdAction = (context: Context, id: string, flags: Flags) => Promise<Outcome>

const onPlan = (name: string, description: string, action: IdAction, intent: Intent = 'operates'): Command =>
  operationCommand({
    name,
    description,
    intent,
    run(context: Context<Flags>, given: string) {
      const id = given.trim().toLowerCase()
      return v.is(planId, id)
        ? action(context, id, context.flags)
        : usageError(`${given} is not the id of a plan.`, 'An id has 8 hexadecimal digits; `quorate plan` prints it.')
    },
  }).argument('<id>', 'the id that `quorate plan` printed')

export const planCommand = (): Command =>
  operationCommand({
    name: 'plan',
    description: 'plan a change to a cluster, such as a switchover, and check its conditions',
    intent: (_flags, [, verb]) => (verb === undefined ? 'reads' : 'operates'),
    run: plan,
  })
    .argument('<cluster>', 'name or id of the cluster')
    .argument('[verb]', 'the operation to plan; default: list the verbs available for the cluster')
    .argument('[member...]', 'id, name or address of the member that the verb applies to; for set: NAME=VALUE…')
    .option('--to <member>', 'the new leader; default: the best candidate')
    .option('--group <name>', 'the replication group, if the cluster has several')
    .option('--all', 'apply the operation to every member, one at a time')
    .option('--max-pause <duration>', 'roll back if writes pause for longer than this; default: 5s')
    .option(
      '--waive <code>',
      'proceed even if this condition cannot be verified; repeatable',
      (codes: string, earlier: readonly string[] = []) => [...earlier, ...codes.split(',').map((code) => code.trim())],
    )
    .option('--accept-loss', 'accept the data loss stated in the plan')
    .option('--for <duration>', 'stop: send a warning if the member is down for longer than this; default: 24h')
    .option('--rebuild', 'rejoin: rebuild the member from the leader')
    .option('--max-rate <rate>', 'rejoin, add: maximum copy rate in bytes per second, such as 50M')
    .option('--save-to <directory>', "directory on the member's host in which to save lost writes")
    .option('--peer-url <url>', 'the peer URL of a new member')
    .option('--slot <name>', 'a replication slot')
    .option('--session <id>', 'cancel, terminate: a session ID from `quorate sessions`')
    .option('--file <path>', 'the backup file')
    .option('--address <host[:port]>', "add: the address of a new replica; default port: the primary's")
    .option('--host <host>', "the SSH host of a new member; default for a replica: its address's host")
    .option('--name <name>', 'add: the name of a new standby; default: derived from its address')
    .option('--start <command>', "add: the command that starts the new replica; default: the other members'")
    .option('--stop <command>', "add: the command that stops the new replica; default: the other members'")
    .option('--data-dir <path>', "add: the new replica's data directory; default: detected, or the other members'")
    .option(
      '--config-file <path>',
      "add: the new replica's configuration file; default: detected, or the other members'",
    )
    .option('--set <option=value...>', 'options: the new option values')
    .option('--change <change>', 'reshard: add, "remove GROUP", "move SLOTS to GROUP", balance, continue or undo')
    .addOption(verboseOption())

export const applyCommand = (): Command =>
  onPlan('apply', 'run a plan, after checking its conditions again', approveAndApply)
    .option('-y, --yes', 'approve the plan and its commands without a prompt')
    .option('--confirm <cluster>', "the cluster's name, required as confirmation for a critical cluster")
    .option('--reason <text>', 'the reason, recorded in the audit log')
    .option('--no-wait', 'return once the operation has started')
    .addOption(verboseOption())

export function operationsCommand(): Command {
  const parent = operationCommand({
    name: 'operations',
    description: 'list operations; follow, continue, cancel or undo one',
    intent: 'reads',
    run: listRuns,
  }).argument('[cluster]', 'default: all clusters')

  const withWaiver = (name: string, subcommand: Command): Command =>
    name === 'cancel'
      ? subcommand
      : subcommand.option('--waive <code>', `${HA_CONDITION}: proceed even if this server is isolated`, (code) => [
          code,
        ])
  const request = (name: 'continue' | 'cancel' | 'undo', description: string, wanted: readonly RunState[]): Command =>
    withWaiver(
      name,
      onPlan(name, description, async (context, id, flags) =>
        followRequest(
          context,
          id,
          await context.attempt(
            `operations.${name}`,
            { id, ...(flags.waive && { waive: [...flags.waive] }) },
            SLOW_CALL,
          ),
          flags,
          wanted,
        ),
      ),
    )
      .option('--no-wait', 'return immediately, without waiting')
      .option('-y, --yes', 'accepted for consistency with apply; this command never prompts')
  return parent
    .addCommand(onPlan('show', 'show a plan and its progress', show, 'reads').addOption(verboseOption()))
    .addCommand(onPlan('wait', 'wait for an operation to finish', wait, 'reads'))
    .addCommand(request('continue', 'run the remaining steps of an unfinished operation', ['done']))
    .addCommand(
      request('cancel', 'roll back a running operation, or abandon an unfinished one', ['rolled-back', 'abandoned']),
    )
    .addCommand(request('undo', 'roll back an unfinished operation', ['rolled-back']))
}
