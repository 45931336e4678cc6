/** `quorate tune`: advice from the recorded delays and load, and the switch for automatic rebalancing. */
import { Option, type Command } from 'commander'
import { REBALANCE_EVERY_MS, TUNING_TIMEOUT_MS, type TuningAdvice } from '#contract/tuning'
import { parseDuration } from '#core/base'
import { publicAdvice, publicRebalancing } from '../../public-json/tuning'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { messageOutcome, abort, must, printed, type Outcome } from '../outcome'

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
    ...(plan ? [`To plan this change: ${plan}`] : []),
  ].join('\n  ')

async function advise({ call, scope, warn }: Context, clusterId: string): Promise<Outcome> {
  const { isLive, nameOf } = await scope()
  const found = await call('tuning.advise', { clusterId }, { timeoutMs: TUNING_TIMEOUT_MS })
  if (!isLive) warn('No console is running, so nothing is being measured. Open the window, or run `quorate serve`.')
  const cluster = nameOf(clusterId) ?? clusterId
  const advice = found.advice.map((each) => publicAdvice(each, cluster))
  const rebalancing = found.rebalancing && publicRebalancing(found.rebalancing)
  const paragraphs = [...advice.map(formatAdvice), ...(rebalancing ? [rebalancing.text] : [])]
  return printed(paragraphs.join('\n\n'), EXIT.ok, { clusterId, cluster, advice, rebalancing, isLive })
}

async function tune(context: Context<Flags>): Promise<Outcome> {
  const { rebalance, every } = context.flags
  const scope = await context.scope()
  const clusterId = scope.clusterId ?? ''
  if (every !== undefined && rebalance !== 'on') return abort('usage', '--every needs --rebalance on.')
  if (rebalance === undefined) return advise(context, clusterId)
  const everyMs =
    every === undefined
      ? REBALANCE_EVERY_MS.default
      : must(parseDuration(every, { minMs: REBALANCE_EVERY_MS.min, maxMs: REBALANCE_EVERY_MS.max }))
  if (!scope.isLive)
    return abort('usage', 'Rebalancing needs a running console.', 'Open the window, or run `quorate serve`.')
  const input = { clusterId, everyMs: rebalance === 'on' ? everyMs : null }
  const set = await context.call('tuning.setRebalancing', input)
  return messageOutcome(set.text.en, { clusterId, rebalancing: publicRebalancing(set) })
}

export const tuneCommand = (): Command =>
  defineCommand({
    name: 'tune',
    description: 'recommend an election timeout, a leader and a shard distribution',
    console: 'history',
    run: tune,
  })
    .argument('<cluster>', 'name or id of the cluster')
    .addOption(
      new Option('--rebalance <switch>', 'let a managed cluster rebalance its shards automatically').choices([
        'on',
        'off',
      ]),
    )
    .option('--every <duration>', 'with --rebalance on: the minimum time between steps; default: 1m')
    .addHelpText('after', '\nExamples:\n  $ quorate tune orders\n  $ quorate tune shop --rebalance on --every 10m')
