/** `quorate function`. */
import { Command, Option } from 'commander'
import { FUNCTION_LIMITS, TEST_TIMEOUT_MS, vetoTriggersOf } from '#contract/functions'
import { TRIGGER_NAMES, TRIGGERS } from '#contract/triggers'
import { isSameName } from '#core/base'
import { verbatim } from '../../terminal/screen'
import { lookUpIncident } from '../alerts/find-incident'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import type { Intent } from '../open-console'
import { tableOutcome, messageOutcome, abort, must, printed, type Outcome } from '../outcome'
import { parseInteger } from '../parse-values'
import { parseFunction, parseTrigger, withAddOptions, type AddFlags } from './add'
import {
  formatRun,
  formatSettings,
  FUNCTION_HEADINGS,
  functionRow,
  RUN_HEADINGS,
  runRow,
  USAGE_HEADINGS,
  usageRow,
} from './format'

/** `words` are the command's arguments. */
type Action<Flags> = (context: Context, flags: Flags, words: readonly string[]) => Promise<Outcome>

const NO_CONSOLE = 'No console is running. Events are processed while the window is open or `quorate serve` is running.'

const list: Action<object> = async ({ call, scope, warn }) => {
  const { clusterId, nameOf, isLive } = await scope()
  const listed = await call('functions.list', {})
  const wanted = nameOf(clusterId)
  const functions = listed.functions.filter(
    ({ clusters }) => wanted === null || (clusters?.some((name) => isSameName(name, wanted)) ?? true),
  )
  if (!listed.isActive && functions.length > 0)
    warn(isLive ? 'This console is not the one that runs functions.' : NO_CONSOLE)
  for (const { name, server } of listed.missingVetoes)
    warn(
      `The veto function ${name} from server ${server} is missing on this server, so the operations that it guards will be refused.`,
    )
  return tableOutcome(
    FUNCTION_HEADINGS,
    functions.map(functionRow),
    'There are no functions.',
    { ...listed, functions },
    ['COMMAND', 'RUNNING', 'CLUSTER'],
  )
}

const add: Action<AddFlags> = async ({ call, attempt, scope, warn }, flags, [name = '', ...command]) => {
  const { clusterId, isLive } = await scope()
  const parsed = must(parseFunction(name, command, flags, clusterId))
  const added = await call('functions.add', parsed)
  if (!isLive) warn(NO_CONSOLE)
  const status = vetoTriggersOf(added).length > 0 && isLive ? await attempt('system.status', {}) : null
  if (status?.ok && status.value.ha)
    warn(
      'Add this veto function to every server, or declare it in the configuration file. A server without it refuses the operations that it guards.',
    )
  const { on, command: resolved } = added
  return messageOutcome(`The function ${name} runs ${resolved[0] ?? ''} on ${on.join(', ')}.`, { function: added })
}

interface RunsFlags {
  readonly run?: string
  readonly failed?: true
  readonly repeats?: true
  readonly incident?: string
  readonly limit: string
}

const runs: Action<RunsFlags> = async (context, flags, [name]) => {
  const { call, scope, warn } = context
  const { clusterId, nameOf } = await scope()
  if (flags.run !== undefined) {
    const run = await call('functions.run', { runId: flags.run })
    return printed(verbatim(formatRun(run)), EXIT.ok, { run })
  }
  const limit = must(parseInteger(flags.limit, 1, FUNCTION_LIMITS.listedMax, 'limit'))
  // Runs may outlive their incident.
  const incident = flags.incident === undefined ? null : await lookUpIncident(context, flags.incident)
  const listed = await call('functions.runs', {
    limit,
    ...(name !== undefined && { name }),
    ...(clusterId !== null && { clusterId }),
    ...(flags.incident !== undefined && { incidentId: incident?.id ?? flags.incident }),
    ...(flags.failed ? { only: 'failed' } : flags.repeats && { only: 'repeats' }),
  })
  const truncated = listed.length === limit
  if (truncated) warn(`These are the latest ${limit} runs. Use --limit to show more.`)
  const rows = listed.map((run) => runRow(run, nameOf(run.clusterId)))
  return tableOutcome(RUN_HEADINGS, rows, 'No matching runs were found.', { runs: listed, truncated }, [
    'EVENT',
    'ATTEMPT',
    'TOOK',
    'TRIGGER',
    'CLUSTER',
  ])
}

const test: Action<{ readonly event?: string; readonly on?: string }> = async (
  { call, scope },
  { event, on },
  [name = ''],
) => {
  const { clusterId } = await scope()
  const trigger = on === undefined ? undefined : must(parseTrigger(on))
  const request = { name, clusterId, ...(event !== undefined && { eventId: event }), ...(trigger && { trigger }) }
  const run = await call('functions.test', request, { timeoutMs: TEST_TIMEOUT_MS })
  return printed(verbatim(formatRun(run)), run.outcome === 'ok' ? EXIT.ok : EXIT.failed, { run })
}

const resolveFailed =
  (action: 'retry' | 'dismiss'): Action<object> =>
  async ({ call, scope, warn }, _flags, [name = '', eventId]) => {
    const { isLive } = await scope()
    const ids = await call(`functions.${action}`, { name, ...(eventId !== undefined && { eventId }) })
    if (!isLive && action === 'retry') warn(NO_CONSOLE)
    const done = `Events ${action === 'retry' ? 'queued again' : 'dismissed'}: ${ids.length}.`
    return messageOutcome(ids.length === 0 ? `${name} has no failed events.` : done, { eventIds: ids })
  }

const usage: Action<{ readonly days: string }> = async ({ call }, flags, [name]) => {
  const days = must(parseInteger(flags.days, 1, 3_660, 'number of days'))
  const used = await call('functions.usage', { days, ...(name !== undefined && { name }) })
  return tableOutcome(USAGE_HEADINGS, used.map(usageRow), 'No function has run.', { usage: used }, [
    'SECONDS',
    'PEAK MEMORY',
  ])
}

interface SettingsFlags {
  readonly concurrency?: string
  readonly priceRun?: string
  readonly priceCpuSecond?: string
  readonly priceGibSecond?: string
  readonly prices: boolean
}

const settings: Action<SettingsFlags> = async ({ call }, flags) => {
  const state = await call('functions.list', {})
  const { isDeclared: _isDeclared, ...before } = state.settings
  const { min, max } = FUNCTION_LIMITS.overall
  const concurrency = must(parseInteger(flags.concurrency ?? String(before.concurrency), min, max, 'concurrency'))
  const given = Object.entries({
    run: flags.priceRun,
    cpuSecond: flags.priceCpuSecond,
    gibSecond: flags.priceGibSecond,
  }).flatMap(([key, text]) =>
    text === undefined ? [] : [[key, /^\d{0,9}\.?\d+(e-\d+)?$/.test(text) ? Number(text) : NaN] as const],
  )
  if (given.some(([, value]) => Number.isNaN(value)))
    return abort('usage', 'A price must be a non-negative number.', 'For example: --price-cpu-second 0.00002')
  const prices =
    given.length > 0
      ? { run: 0, cpuSecond: 0, gibSecond: 0, ...before.prices, ...Object.fromEntries(given) }
      : flags.prices
        ? before.prices
        : null
  const isChanged = concurrency !== before.concurrency || prices !== before.prices
  const saved = isChanged ? await call('functions.setSettings', { settings: { concurrency, prices } }) : before
  return messageOutcome(formatSettings(saved), { settings: saved })
}

const remove: Action<{ readonly ofServer?: string }> = async ({ call }, { ofServer: server }, [name = '']) => {
  await call('functions.remove', { name, ...(server !== undefined && { server }) })
  const message =
    server === undefined
      ? `The function ${name} was removed.`
      : `The veto function ${name} from ${server} has been forgotten. It will apply again if that server comes back.`
  return messageOutcome(message, { removed: name })
}

export function functionCommand(environment: NodeJS.ProcessEnv): Command {
  const subcommand = <Flags>(
    name: string,
    description: string,
    action: Action<Flags>,
    intent: Intent = 'reads',
  ): Command =>
    defineCommand({
      name,
      description,
      console: 'history',
      intent,
      run: (context: Context<Flags>) => action(context, context.flags, context.command.args),
    })
  const store: Action<{ readonly input: string }> = async ({ call, scope, warn }, { input }, [name = '']) => {
    const { clusterId, isLive } = await scope()
    const causedBy = environment['QUORATE_RUN_ID']
    const called = await call('functions.call', { name, clusterId, input, ...(causedBy && { causedBy }) })
    if (!isLive) warn(NO_CONSOLE)
    return messageOutcome(`The event ${called.eventId} was queued.`, called)
  }
  const triggers = TRIGGER_NAMES.map((name) => ({ name, description: TRIGGERS[name].text.en }))

  const subcommands = [
    withAddOptions(subcommand('add', 'run a program or a JavaScript module on events', add, 'adds')),
    subcommand('list', 'list the functions, with their backlogs', list).option(
      '--cluster <name>',
      "list only this cluster's functions",
    ),
    defineCommand({
      name: 'triggers',
      description: 'list what can trigger a function',
      run: () => tableOutcome(['TRIGGER', 'WHEN'], triggers.map(Object.values), '', { triggers }),
    }),
    subcommand('runs', 'list runs, newest first, or show one', runs)
      .argument('[name]', "list only this function's runs")
      .option('--run <id>', 'show this run, with its input and output')
      .option('--cluster <name>', "list only the runs for this cluster's events")
      .option('--incident <id>', 'list only the runs that this incident triggered')
      .addOption(new Option('--failed', 'list only the events that have failed permanently').conflicts('repeats'))
      .option('--repeats', 'list only the runs that retried an event')
      .option('--limit <count>', 'maximum number of runs to list', '100'),
    subcommand(
      'test',
      'run a function now (not a dry run), with its latest recorded event or an example',
      test,
      'saves',
    )
      .argument('<name>', 'the function')
      .option('--event <id>', 'replay this event, as listed by `function runs` or `events --json`')
      .addOption(new Option('--on <trigger>', 'use an event from this trigger').conflicts('event'))
      .option('--cluster <name>', 'use an event from this cluster'),
    subcommand('call', 'queue an event for a function that has the http trigger', store, 'saves')
      .argument('<name>', 'the function')
      .option('--input <json>', 'the value passed to the function as data.input', 'null')
      .option('--cluster <name>', 'the cluster that the event applies to'),
    ...(['retry', 'dismiss'] as const).map((action) =>
      subcommand(action, `${action} events that have failed permanently`, resolveFailed(action), 'saves')
        .argument('<name>', 'the function')
        .argument('[event]', 'the id of one event; default: all'),
    ),
    subcommand('usage', 'show runs, CPU time, peak memory and cost by function and day', usage)
      .argument('[name]', 'show only this function')
      .option('--days <count>', 'number of days to show', '31'),
    subcommand('settings', 'show or set the overall concurrency limit and the prices', settings, 'adds')
      .option('--concurrency <count>', 'maximum concurrent runs across all functions; default: 16')
      .option('--price-run <price>', 'the price of a run, in any currency')
      .option('--price-cpu-second <price>', 'the price per second of CPU time')
      .option('--price-gib-second <price>', 'the price per GiB-second of peak memory')
      .option('--no-prices', 'remove the prices'),
    subcommand('remove', 'remove a function and its queued events', remove, 'saves')
      .argument('<name>', 'the function')
      .option(
        '--of-server <name>',
        'in a high-availability setup, forget the veto function registered by the named server, which no longer exists',
      ),
  ]
  const command = new Command('function')
    .description('run your own code on failovers, alerts, operations and schedules')
    .addHelpText(
      'after',
      `
Examples:
  $ quorate function add move-vip --on leader.changed --cluster orders --newest-only -- ./move-vip.sh
  $ quorate function add freeze --on operation.before --operation switchover -- ./freeze.mjs
  $ quorate function test move-vip
  $ quorate function runs --failed`,
    )
  for (const each of subcommands) command.addCommand(each)
  return command
}
