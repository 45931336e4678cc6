/** `quorate tune`: advice from the recorded delays and load, and the switch for automatic rebalancing. */
import { Option, type Command } from 'commander'
import { REBALANCE_EVERY_MS, TUNING_TIMEOUT_MS, type TuningAdvice } from '#contract/tuning'
import { fail, ok, parseDuration, type Result } from '#core/base'
import { publicAdvice, publicRebalancing } from '../../public-json/tuning'
import { historyCommand, messageOutcome, withHistory, type HistoryContext } from '../alerts/history-access'
import { EXIT } from '../exit-codes'
import { printed, type Finish, type Outcome } from '../outcome'

interface Flags {
  readonly rebalance?: 'on' | 'off'
  readonly every?: string
}

const TITLES: Readonly<Record<TuningAdvice['topic'], string>> = {
  'election-timeout': 'Election timeout',
  leader: 'Leader',
  spread: 'Shards',
}

const formatAdvice = ({ topic, text, settings, guidance, plan }: ReturnType<typeof publicAdvice>): string =>
  [
    TITLES[topic],
    text,
    ...settings.map((line) => `  ${line}`),
    ...(guidance ? [guidance.text, guidance.source] : []),
    ...(plan ? [`Plan it: ${plan}`] : []),
  ].join('\n  ')

async function advise({ client, isLive, nameOf, warn }: HistoryContext, clusterId: string): Promise<Result<Outcome>> {
  const found = await client.call('tuning.advise', { clusterId }, { timeoutMs: TUNING_TIMEOUT_MS })
  if (!found.ok) return found
  if (!isLive) warn('No console is running, so nothing is being measured. Open the window, or run `quorate serve`.')
  const cluster = nameOf(clusterId) ?? clusterId
  const advice = found.value.advice.map((each) => publicAdvice(each, cluster))
  const rebalancing = found.value.rebalancing && publicRebalancing(found.value.rebalancing)
  const paragraphs = [...advice.map(formatAdvice), ...(rebalancing ? [rebalancing.text] : [])]
  return ok(printed(paragraphs.join('\n\n'), EXIT.ok, { clusterId, cluster, advice, rebalancing, isLive }))
}

async function tune(context: HistoryContext, { rebalance, every }: Flags): Promise<Result<Outcome>> {
  const clusterId = context.clusterId ?? ''
  if (every !== undefined && rebalance !== 'on') return fail('usage', '--every needs --rebalance on.')
  if (rebalance === undefined) return advise(context, clusterId)
  const everyMs =
    every === undefined
      ? ok(REBALANCE_EVERY_MS.default)
      : parseDuration(every, { minMs: REBALANCE_EVERY_MS.min, maxMs: REBALANCE_EVERY_MS.max })
  if (!everyMs.ok) return everyMs
  if (!context.isLive)
    return fail('usage', 'Rebalancing needs a running console.', 'Open the window, or run `quorate serve`.')
  const input = { clusterId, everyMs: rebalance === 'on' ? everyMs.value : null }
  const set = await context.client.call('tuning.setRebalancing', input)
  return set.ok ? messageOutcome(set.value.text.en, { clusterId, rebalancing: publicRebalancing(set.value) }) : set
}

export const tuneCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('tune', 'advise on the election timeout, the leader and the spread of shards', dataDirectory)
    .argument('<cluster>', 'name or id of the cluster')
    .addOption(
      new Option('--rebalance <switch>', 'let a managed cluster spread its shards by itself').choices(['on', 'off']),
    )
    .option('--every <duration>', 'with --rebalance on: the shortest time between two steps; default: 1m')
    .addHelpText('after', '\nExamples:\n  $ quorate tune orders\n  $ quorate tune shop --rebalance on --every 10m')
    .action(async (argument: string, flags: Flags, command: Command) =>
      finish(await withHistory(command, (context) => tune(context, flags), { argument })),
    )
