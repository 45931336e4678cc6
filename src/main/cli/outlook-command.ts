/** `quorate outlook`: what will need attention, soonest first. */
import type { Command } from 'commander'
import { parseTime } from '#core/base'
import { publicOutlookItem } from '../public-json/outlook'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { clusterOption } from './flags'
import { localTime } from './local-time'
import { tableOutcome, must, type Outcome } from './outcome'

interface Flags {
  readonly all?: boolean
  readonly at?: string
}

/** The first answer reads weeks of history for every cluster. */
const CALL_OPTIONS = { timeoutMs: 120_000 }

async function showOutlook({ call, scope, warn, flags: { all = false, at } }: Context<Flags>): Promise<Outcome> {
  const { clusterId, isLive, nameOf } = await scope()
  const nowMs = Date.now()
  const time = at === undefined ? (isLive ? null : nowMs) : must(parseTime(at, { nowMs, direction: 'past' }))
  const [atMs, isComplete] = [time && Math.min(nowMs, time), all || clusterId !== null]
  const listed = await call('outlook.list', { clusterId, atMs, isComplete }, CALL_OPTIONS)
  if (!isLive && at === undefined) warn('No console is running, so the forecasts are based on the last recorded data.')
  const outlook = listed.map((item) => publicOutlookItem(item, nameOf(item.clusterId)))
  return tableOutcome(
    ['EXPECTED', 'CLUSTER', 'FORECAST'],
    outlook.map(({ atMs: dueMs, cluster, sentence }) => [
      dueMs === null ? '-' : localTime(dueMs).slice(0, 16),
      cluster ?? '',
      sentence,
    ]),
    isComplete
      ? 'No member reports a limit that could be forecast.'
      : 'Nothing is expected to run out. Use --all to also list forecasts that need more history.',
    { outlook, isLive },
  )
}

export const outlookCommand = (): Command =>
  defineCommand({
    name: 'outlook',
    description: 'forecast quotas, memory, slots, disks, certificates and lag, soonest first',
    console: 'history',
    run: showOutlook,
  })
    .addOption(clusterOption('name or id of the cluster (default: all)'))
    .option(
      '--all',
      'also list forecasts that need more history or never reach a limit (default when you specify a cluster)',
    )
    .option('--at <time>', 'show the forecasts as of this time: 2h, 23:00 or 2030-01-31')
    .addHelpText('after', '\nExamples:\n  $ quorate outlook\n  $ quorate outlook orders --json')
