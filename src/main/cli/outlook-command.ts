/** `quorate outlook`: what will need attention, soonest first. */
import type { Command } from 'commander'
import { ok, parseTime, type Result } from '#core/base'
import { publicOutlookItem } from '../public-json/outlook'
import { historyCommand, localTime, tableOutcome, withHistory, type HistoryContext } from './alerts/history-access'
import { clusterOption } from './flags'
import type { Finish, Outcome } from './outcome'

interface Flags {
  readonly all?: boolean
  readonly at?: string
}

/** The first answer reads weeks of history for every cluster. */
const CALL_OPTIONS = { timeoutMs: 120_000 }

async function showOutlook(context: HistoryContext, { all = false, at }: Flags): Promise<Result<Outcome>> {
  const { client, clusterId, isLive, nameOf, warn } = context
  const nowMs = Date.now()
  const time = at === undefined ? ok(isLive ? null : nowMs) : parseTime(at, { nowMs, direction: 'past' })
  if (!time.ok) return time
  const [atMs, isComplete] = [time.value && Math.min(nowMs, time.value), all || clusterId !== null]
  const listed = await client.call('outlook.list', { clusterId, atMs, isComplete }, CALL_OPTIONS)
  if (!listed.ok) return listed
  if (!isLive && at === undefined) warn('No console is running, so the forecasts rest on what was last recorded.')
  const outlook = listed.value.map((item) => publicOutlookItem(item, nameOf(item.clusterId)))
  return ok(
    tableOutcome(
      ['EXPECTED', 'CLUSTER', 'FORECAST'],
      outlook.map(({ atMs: dueMs, cluster, sentence }) => [
        dueMs === null ? '-' : localTime(dueMs).slice(0, 16),
        cluster ?? '',
        sentence,
      ]),
      isComplete
        ? 'No member reports a limit that could be forecast.'
        : 'Nothing is expected to run out. --all also lists what is too early to tell.',
      { outlook, isLive },
    ),
  )
}

export const outlookCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('outlook', 'forecast quotas, memory, slots, disks, certificates and lag, soonest first', dataDirectory)
    .addOption(clusterOption('name or id of the cluster (default: all)'))
    .option('--all', 'also list what is too early to tell, or not in sight; the default for one cluster')
    .option('--at <time>', 'the forecasts as they were then: 2h, 23:00 or 2030-01-31')
    .addHelpText('after', '\nExamples:\n  $ quorate outlook\n  $ quorate outlook orders --json')
    .action(async (flags: Flags, command: Command) =>
      finish(await withHistory(command, (context) => showOutlook(context, flags))),
    )
