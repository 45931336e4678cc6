/** `quorate function`. */
import { Command, Option } from 'commander'
import { FUNCTION_LIMITS, TEST_TIMEOUT_MS, vetoTriggersOf, type FunctionsState } from '#contract/functions'
import { TRIGGER_NAMES, TRIGGERS } from '#contract/triggers'
import { fail, isSameName, ok, type Result } from '#core/base'
import {
  historyCommand,
  messageOutcome,
  tableOutcome,
  withHistory,
  type HistoryContext,
} from '../alerts/history-access'
import { EXIT } from '../exit-codes'
import { printed, type Finish, type Outcome } from '../outcome'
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
type Action<Flags> = (
  context: HistoryContext,
  flags: Flags,
  words: readonly (string | undefined)[],
  rest: string[],
) => Promise<Result<Outcome>>

const NO_CONSOLE = 'No console is running. Events are run while the window is open, or `quorate serve` runs.'

const list: Action<object> = async ({ client, clusterId, nameOf, isLive, warn }) => {
  const listed = await client.call('functions.list', {})
  if (!listed.ok) return listed
  // An earlier release's console does not send them.
  const { missingVetoes = [] }: Partial<FunctionsState> = listed.value
  const wanted = nameOf(clusterId)
  const functions = listed.value.functions.filter(
    ({ clusters }) => wanted === null || (clusters?.some((name) => isSameName(name, wanted)) ?? true),
  )
  if (!listed.value.isActive && functions.length > 0)
    warn(isLive ? 'This console is not the one that runs functions.' : NO_CONSOLE)
  for (const { name, server } of missingVetoes)
    warn(`The veto ${name} of the server ${server} is missing here, so the operations that it guards are refused.`)
  return ok(
    tableOutcome(FUNCTION_HEADINGS, functions.map(functionRow), 'There are no functions.', {
      ...listed.value,
      functions,
    }),
  )
}

const add: Action<AddFlags> = async ({ client, clusterId, isLive, warn }, flags, [name = ''], command) => {
  const parsed = parseFunction(name, command, flags, clusterId)
  const added = parsed.ok ? await client.call('functions.add', parsed.value) : parsed
  if (!added.ok) return added
  if (!isLive) warn(NO_CONSOLE)
  const status = vetoTriggersOf(added.value).length > 0 && isLive ? await client.call('system.status', {}) : null
  if (status?.ok && status.value.ha)
    warn(
      'Add this veto to every server, or declare it in the file. A server without it refuses the operations that it guards.',
    )
  const { on, command: resolved } = added.value
  return messageOutcome(`The function ${name} runs ${resolved[0] ?? ''} on ${on.join(', ')}.`, {
    function: added.value,
  })
}

interface RunsFlags {
  readonly run?: string
  readonly failed?: true
  readonly repeats?: true
  readonly incident?: string
  readonly limit: string
}

const runs: Action<RunsFlags> = async ({ client, clusterId, nameOf, warn }, flags, [name]) => {
  if (flags.run !== undefined) {
    const run = await client.call('functions.run', { runId: flags.run })
    return run.ok ? ok(printed(formatRun(run.value), EXIT.ok, { run: run.value })) : run
  }
  const limit = parseInteger(flags.limit, 1, FUNCTION_LIMITS.listedMax, 'limit')
  if (!limit.ok) return limit
  const listed = await client.call('functions.runs', {
    limit: limit.value,
    ...(name !== undefined && { name }),
    ...(clusterId !== null && { clusterId }),
    ...(flags.incident !== undefined && { incidentId: flags.incident }),
    ...(flags.failed ? { only: 'failed' } : flags.repeats && { only: 'repeats' }),
  })
  if (!listed.ok) return listed
  const truncated = listed.value.length === limit.value
  if (truncated) warn(`These are the latest ${limit.value} runs. --limit shows more.`)
  const rows = listed.value.map((run) => runRow(run, nameOf(run.clusterId)))
  return ok(tableOutcome(RUN_HEADINGS, rows, 'There are no such runs.', { runs: listed.value, truncated }))
}

const test: Action<{ readonly event?: string; readonly on?: string }> = async (
  { client, clusterId },
  { event, on },
  [name = ''],
) => {
  const trigger = on === undefined ? undefined : parseTrigger(on)
  if (trigger?.ok === false) return trigger
  const request = {
    name,
    clusterId,
    ...(event !== undefined && { eventId: event }),
    ...(trigger && { trigger: trigger.value }),
  }
  const run = await client.call('functions.test', request, { timeoutMs: TEST_TIMEOUT_MS })
  return run.ok
    ? ok(printed(formatRun(run.value), run.value.outcome === 'ok' ? EXIT.ok : EXIT.failed, { run: run.value }))
    : run
}

const resolveFailed =
  (action: 'retry' | 'dismiss'): Action<object> =>
  async ({ client, isLive, warn }, _flags, [name = '', eventId]) => {
    const ids = await client.call(`functions.${action}`, { name, ...(eventId !== undefined && { eventId }) })
    if (!ids.ok) return ids
    if (!isLive && action === 'retry') warn(NO_CONSOLE)
    const done = `Events ${action === 'retry' ? 'queued again' : 'dismissed'}: ${ids.value.length}.`
    return messageOutcome(ids.value.length === 0 ? `${name} has no failed events.` : done, { eventIds: ids.value })
  }

const usage: Action<{ readonly days: string }> = async ({ client }, flags, [name]) => {
  const days = parseInteger(flags.days, 1, 3_660, 'number of days')
  const used = days.ok
    ? await client.call('functions.usage', { days: days.value, ...(name !== undefined && { name }) })
    : days
  return used.ok
    ? ok(tableOutcome(USAGE_HEADINGS, used.value.map(usageRow), 'No function has run.', { usage: used.value }))
    : used
}

interface SettingsFlags {
  readonly concurrency?: string
  readonly priceRun?: string
  readonly priceCpuSecond?: string
  readonly priceGibSecond?: string
  readonly prices: boolean
}

const settings: Action<SettingsFlags> = async ({ client }, flags) => {
  const state = await client.call('functions.list', {})
  if (!state.ok) return state
  const { isDeclared: _isDeclared, ...before } = state.value.settings
  const { min, max } = FUNCTION_LIMITS.overall
  const concurrency = parseInteger(flags.concurrency ?? String(before.concurrency), min, max, 'concurrency')
  if (!concurrency.ok) return concurrency
  const given = Object.entries({
    run: flags.priceRun,
    cpuSecond: flags.priceCpuSecond,
    gibSecond: flags.priceGibSecond,
  }).flatMap(([key, text]) =>
    text === undefined ? [] : [[key, /^\d{0,9}\.?\d+(e-\d+)?$/.test(text) ? Number(text) : NaN] as const],
  )
  if (given.some(([, value]) => Number.isNaN(value)))
    return fail('usage', 'A price is a number that is not negative.', 'For example: --price-cpu-second 0.00002')
  const prices =
    given.length > 0
      ? { run: 0, cpuSecond: 0, gibSecond: 0, ...before.prices, ...Object.fromEntries(given) }
      : flags.prices
        ? before.prices
        : null
  const isChanged = concurrency.value !== before.concurrency || prices !== before.prices
  const saved = isChanged
    ? await client.call('functions.setSettings', { settings: { concurrency: concurrency.value, prices } })
    : ok(before)
  return saved.ok ? messageOutcome(formatSettings(saved.value), { settings: saved.value }) : saved
}

const remove: Action<{ readonly ofServer?: string }> = async ({ client }, { ofServer: server }, [name = '']) => {
  const removed = await client.call('functions.remove', { name, ...(server !== undefined && { server }) })
  const message =
    server === undefined
      ? `The function ${name} was removed.`
      : `The veto ${name} of ${server} is forgotten, unless that server returns.`
  return removed.ok ? messageOutcome(message, { removed: name }) : removed
}

export function functionCommand(dataDirectory: string, environment: NodeJS.ProcessEnv, finish: Finish): Command {
  const subcommand = <Flags>(
    name: string,
    description: string,
    action: Action<Flags>,
    options?: Parameters<typeof withHistory>[2],
  ): Command =>
    historyCommand(name, description, dataDirectory).action(async function (this: Command) {
      const words = this.processedArgs as (string | undefined)[]
      finish(
        await withHistory(this, (context) => action(context, this.opts() as Flags, words, this.args.slice(1)), options),
      )
    })
  const call: Action<{ readonly input: string }> = async (
    { client, clusterId, isLive, warn },
    { input },
    [name = ''],
  ) => {
    const causedBy = environment['QUORATE_RUN_ID']
    const called = await client.call('functions.call', { name, clusterId, input, ...(causedBy && { causedBy }) })
    if (called.ok && !isLive) warn(NO_CONSOLE)
    return called.ok ? messageOutcome(`The event ${called.value.eventId} is stored.`, called.value) : called
  }
  const triggers = TRIGGER_NAMES.map((name) => ({ name, description: TRIGGERS[name].text.en }))
  const saves = { savesChanges: true }
  const subcommands = [
    withAddOptions(subcommand('add', 'run a program or a JavaScript module on events', add, { adds: true })),
    subcommand('list', 'list the functions, with their backlogs', list).option(
      '--cluster <name>',
      'only the functions of this cluster',
    ),
    historyCommand('triggers', 'list what can trigger a function', dataDirectory).action(() =>
      finish(tableOutcome(['TRIGGER', 'WHEN'], triggers.map(Object.values), '', { triggers })),
    ),
    subcommand('runs', 'list runs, newest first, or show one', runs)
      .argument('[name]', 'only this function')
      .option('--run <id>', 'show this run, with its input and output')
      .option('--cluster <name>', 'only the events of this cluster')
      .option('--incident <id>', 'only what this incident triggered')
      .addOption(new Option('--failed', 'only the events that have failed for good').conflicts('repeats'))
      .option('--repeats', 'only the runs that repeated an event')
      .option('--limit <count>', 'how many at most', '100'),
    subcommand('test', 'run a function now, for real, with its latest recorded event or an example', test, saves)
      .argument('<name>', 'the function')
      .option('--event <id>', 'replay this event, from `function runs` or `events --json`')
      .addOption(new Option('--on <trigger>', 'use an event of this trigger').conflicts('event'))
      .option('--cluster <name>', 'use an event of this cluster'),
    subcommand('call', 'store an event for a function with the trigger http', call, saves)
      .argument('<name>', 'the function')
      .option('--input <json>', 'what the function gets as data.input', 'null')
      .option('--cluster <name>', 'the cluster that the call is about'),
    ...(['retry', 'dismiss'] as const).map((action) =>
      subcommand(action, `${action} events that have failed for good`, resolveFailed(action), saves)
        .argument('<name>', 'the function')
        .argument('[event]', 'the id of one event; default: all'),
    ),
    subcommand('usage', 'show runs, CPU time, peak memory and cost by function and day', usage)
      .argument('[name]', 'only this function')
      .option('--days <count>', 'how many days', '31'),
    subcommand('settings', 'show or set the overall limit and the prices', settings, { adds: true })
      .option('--concurrency <count>', 'the most runs of all functions at a time; default: 16')
      .option('--price-run <price>', 'the price of a run, in any currency')
      .option('--price-cpu-second <price>', 'of a second of CPU time')
      .option('--price-gib-second <price>', 'of a GiB of peak memory for a second')
      .option('--no-prices', 'remove the prices'),
    subcommand('remove', 'remove a function, with the events that wait for it', remove, saves)
      .argument('<name>', 'the function')
      .option('--of-server <name>', 'with high availability: forget the veto of this server, which is gone'),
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
