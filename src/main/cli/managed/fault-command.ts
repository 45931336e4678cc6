/** `quorate cluster fault …` */
import { Command } from 'commander'
import type { LinkFault } from '#contract/managed'
import type { Result } from '#core/base'
import type { Context } from '../context'
import { defineCommand, type Definition } from '../define-command'
import { EXIT_CODES_HELP } from '../exit-codes'
import { must } from '../outcome'
import { parseBandwidth, parsePartitionGroups, parseMilliseconds, parseFraction } from '../parse-values'
import { addFault, healFaults, runNodeAction, type NodeAction } from './managed-clusters'
import { clusterOption, nodeArgument, type ClusterFlags } from '../flags'

const NODE_ACTIONS: readonly (readonly [NodeAction, string])[] = [
  ['kill', "kill a node's process with SIGKILL"],
  ['stop', 'shut down a node gracefully'],
  ['start', 'start a node again'],
  ['restart', 'restart it'],
  ['pause', 'suspend a node with SIGSTOP: its connections stay open, and it does not respond'],
  ['resume', 'resume a paused node'],
]

const HEALTHY_LINK: Omit<LinkFault, 'from' | 'to'> = {
  kind: 'link',
  bothWays: true,
  cut: false,
  latencyMs: 0,
  jitterMs: 0,
  loss: 0,
  bytesPerSecondMax: null,
}

interface SlowOptions extends ClusterFlags {
  readonly latency?: string
  readonly jitter?: string
  readonly loss?: string
  readonly duplication?: string
  readonly bandwidth?: string
  readonly oneWay?: boolean
}

/** Builds the link fault of `slow` from its unparsed options. */
export function parseSlowLinkFault(
  from: string,
  to: string,
  options: Omit<SlowOptions, 'data' | 'cluster'>,
): Result<LinkFault, 'usage'> {
  const { latency, jitter, loss, duplication, bandwidth, oneWay } = options
  const fault = { ...HEALTHY_LINK, from, to, bothWays: oneWay !== true }
  const parts = [
    ['latencyMs', latency, parseMilliseconds],
    ['jitterMs', jitter, parseMilliseconds],
    ['loss', loss, parseFraction],
    ['duplication', duplication, parseFraction],
    ['bytesPerSecondMax', bandwidth, parseBandwidth],
  ] as const
  if (parts.every(([, text]) => text === undefined)) {
    return {
      ok: false,
      error: {
        code: 'usage',
        message: 'No option for slowing the link was specified.',
        hint: 'Specify --latency, --jitter, --loss, --duplication or --bandwidth.',
      },
    }
  }
  const change: Partial<Record<(typeof parts)[number][0], number>> = {}
  for (const [name, text, parse] of parts) {
    if (text === undefined) continue
    const value = parse(text)
    if (!value.ok) return value
    change[name] = value.value
  }
  return { ok: true, value: { ...fault, ...change } }
}

export function faultCommand(): Command {
  const fault = new Command('fault').description('inject or clear a fault')
  const subcommand = <Flags, Arguments extends unknown[]>(definition: Definition<Flags, Arguments>): Command => {
    const command = defineCommand({ intent: 'operates', json: false, options: () => [clusterOption()], ...definition })
    fault.addCommand(command)
    return command
  }

  for (const [action, description] of NODE_ACTIONS) {
    subcommand({
      name: action,
      description,
      run: (context: Context, node: string) => runNodeAction(context, node, action),
    }).addArgument(nodeArgument('<node>', 'for example n1'))
  }
  subcommand({
    name: 'cut',
    description: 'stop all traffic between two nodes',
    run: (context: Context<SlowOptions>, from: string, to: string) =>
      addFault(context, { ...HEALTHY_LINK, from, to, cut: true, bothWays: context.flags.oneWay !== true }),
  })
    .addArgument(nodeArgument('<a>'))
    .addArgument(nodeArgument('<b>'))
    .option('--one-way', 'only block traffic from a to b')
  subcommand({
    name: 'partition',
    description: 'partition the nodes into groups that cannot reach each other',
    run: (context: Context, text: string) =>
      addFault(context, { kind: 'partition', groups: must(parsePartitionGroups(text)) }),
  }).argument('<groups>', 'for example n1,n2/n3; a node in no group is isolated')
  subcommand({
    name: 'slow',
    description: 'delay, drop or duplicate messages on a link',
    run: (context: Context<SlowOptions>, from: string, to: string) =>
      addFault(context, must(parseSlowLinkFault(from, to, context.flags))),
  })
    .addArgument(nodeArgument('<a>'))
    .addArgument(nodeArgument('<b>'))
    .option('--latency <time>', 'delay added to each message, for example 150ms')
    .option('--jitter <time>', 'maximum deviation from the latency')
    .option('--loss <share>', 'percentage of messages lost, for example 10%')
    .option('--duplication <share>', 'percentage of messages that arrive twice')
    .option('--bandwidth <bytes>', 'maximum bytes per second, for example 64k')
    .option('--one-way', 'only affect traffic from a to b')
  subcommand({ name: 'heal', description: 'clear one fault, or all of them', run: healFaults })
    .usage('[options] [cluster] [fault]')
    .argument('[fault]', 'id of a fault, as `quorate cluster status` shows it')
  return fault.addHelpText(
    'after',
    `
Examples:
  $ quorate cluster fault kill n2
  $ quorate cluster fault cut n1 n3 --one-way
  $ quorate cluster fault partition n1,n2/n3
  $ quorate cluster fault slow n1 n2 --latency 150ms --jitter 50ms --loss 5%
  $ quorate cluster fault heal
${EXIT_CODES_HELP}`,
  )
}
