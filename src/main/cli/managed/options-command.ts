/** `quorate cluster options`: shows and changes the protocol options of a managed cluster. */
import { type Command, Option } from 'commander'
import type { ClusterInfo } from '#contract/clusters'
import { CHANGE_CALL, type Operation } from '#contract/managed-change'
import type { OptionsPlan, ManagedClusterState } from '#contract/managed'
import { supportedOptions } from '#contract/shards'
import {
  countsMembers,
  OPTION_NAMES,
  OPTIONS,
  optionsOf,
  PROTOCOLS,
  type OptionChange,
  type OptionName,
  type ProtocolOptions,
} from '#managed/core/protocols'
import type { Context, Calls } from '../context'
import { defineCommand } from '../define-command'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { must, printed, type Outcome } from '../outcome'
import { parseAssignments } from '#contract/option-values'
import { waitForOperation } from './managed-clusters'
import { formatTable } from '../columns'

interface Flags {
  readonly data: string
  readonly set?: readonly string[]
  readonly dryRun?: boolean
  readonly continue?: boolean
  readonly cancel?: boolean
}

const CHANGE_MODES = {
  rolling: 'members are restarted one at a time',
  stopped: 'while the cluster is stopped',
} as const

export function optionsCommand(): Command {
  return defineCommand({
    name: 'options',
    description: 'show the protocol options, or change them with --set',
    json: false,
    intent: ({ cancel, dryRun, set, continue: resumes }) =>
      cancel || (!dryRun && (set || resumes)) ? 'operates' : 'reads',
    run: options,
  })
    .argument('[cluster]', 'name or id of the cluster (required if there are several)')
    .addOption(
      new Option(
        '--set <option=value...>',
        `options to change: ${OPTION_NAMES.map((option) => OPTIONS[option].notation).join(', ')}`,
      ),
    )
    .option('--dry-run', 'with --set: show the plan, and change nothing')
    .addOption(new Option('--continue', 'resume a change that failed or was cancelled').conflicts(['set', 'cancel']))
    .addOption(new Option('--cancel', 'cancel the change without restarting any more members').conflicts('set'))
    .addHelpText(
      'after',
      `
A running cluster restarts its members one at a time, each only while the others keep their quorum without it, and the next only once it has
caught up. The console does this: interrupting the command does not stop the change; --cancel does. The read mode changes only while the cluster is stopped.

prefer (Raft) lists the preferred leaders in order; prefer= clears the list. The others wait longer before they stand for election,
and leadership is transferred to the first one that can lead once the cluster has started or all members have restarted. A preferred member that comes
back later does not regain leadership until the next election or transfer.

Examples:
  $ quorate cluster options demo
  $ quorate cluster options demo --set snapshot-after=5000 forwarding=on --dry-run
  $ quorate cluster options demo --set snapshot-after=5000 forwarding=on
  $ quorate cluster options demo --set prefer=n2,n1
  $ quorate cluster stop demo && quorate cluster options demo --set reads=lease
${EXIT_CODES_HELP}`,
    )
}

async function options(context: Context<Flags>): Promise<Outcome> {
  const { set, dryRun, continue: shouldResume, cancel } = context.flags
  const parsed = must(parseAssignments(set ?? []))
  const info = await context.cluster('managed')
  if (cancel === true) {
    await context.call('sandbox.cancel', { clusterId: info.id, kind: 'options' })
    return waitAndShowOptions(context, info)
  }
  if (set === undefined && shouldResume !== true) return showOptions(context, info)
  return dryRun === true ? showPlan(context, info, parsed) : applyOptions(context, info, parsed)
}

function formatOption(chosen: ProtocolOptions, name: OptionName): string {
  const option = OPTIONS[name]
  if (countsMembers(option) && !chosen[name]) return 'a majority'
  const value = formatValue(chosen[name] ?? option.default)
  return option.kind === 'number' ? `${value} ${option.unit}` : value
}

/** Formats the value that each running member uses, or a single value if all agree. */
function formatEffectiveValue({ nodes }: ManagedClusterState, option: OptionName): string {
  const views = new Map<string, string[]>()
  for (const { nodeId, runsWith } of nodes) {
    if (runsWith === null) continue
    const value = formatOption(runsWith, option)
    views.set(value, [...(views.get(value) ?? []), nodeId])
  }
  if (views.size <= 1) return [...views.keys()][0] ?? '? (no process is running)'
  return [...views].map(([value, nodeIds]) => `${value} (${nodeIds.join(', ')})`).join(' · ')
}

export function describeOptions(info: Pick<ClusterInfo, 'name' | 'id'>, state: ManagedClusterState): string {
  const heading = `${info.name} (${info.id}, ${PROTOCOLS[state.protocol].title}): ${state.phase}`
  const { options: next } = state
  const rows = supportedOptions(state.protocol, state.shards !== undefined).map((option) => [
    `  ${OPTIONS[option].notation}`,
    formatEffectiveValue(state, option),
    formatOption(next, option),
    formatOption(optionsOf(state.protocol), option),
    CHANGE_MODES[OPTIONS[option].changes],
  ])
  return [
    heading,
    formatTable([['  OPTION', 'ACTIVE', 'FROM THE NEXT START', 'DEFAULT', 'CHANGES'], ...rows], ['CHANGES', 'DEFAULT']),
    ...(state.operation?.kind === 'options' ? [describeChange(state.operation)] : []),
  ].join('\n')
}

const PHASES: Readonly<Record<Operation['phase'], string>> = {
  running: 'is in progress',
  cancelling: 'is being cancelled',
  done: 'is done',
  cancelled: 'was cancelled',
  failed: 'stopped',
}

function describeChange({ phase, steps, failure }: Operation): string {
  const at = steps.map(({ nodeId, step }) => `${nodeId} ${step}`).join(', ')
  return `The last change ${PHASES[phase]}: ${at}${failure === null ? '' : `\n  ${failure.message}\n  What to do: ${failure.hint ?? 'Check the members.'}`}`
}

async function showOptions(
  { call }: Calls,
  info: ClusterInfo,
  exitCode: Outcome['exitCode'] = EXIT.ok,
): Promise<Outcome> {
  const state = await call('sandbox.state', { clusterId: info.id })
  return printed(describeOptions(info, state), exitCode)
}

export function describePlan({ changes, restarts, later, canLose, refused }: OptionsPlan): string {
  return [
    ...(changes.length === 0
      ? ['No option values would change.']
      : changes.map(
          ({ option, from, to }) => `${OPTIONS[option].notation}: ${formatValue(from)} → ${formatValue(to)}`,
        )),
    restarts.length === 0
      ? 'No member will be restarted.'
      : `Members will be restarted one at a time: ${restarts.map(({ nodeId, leads }) => (leads ? `${nodeId} (transfers leadership first)` : nodeId)).join(', ')}.`,
    ...(canLose === null
      ? []
      : [
          canLose < 0
            ? 'Writes have stopped: there is no quorum.'
            : `Voters that can fail now: ${String(canLose)}; ${canLose === 0 ? 'none may be restarted' : `while one is restarted: ${String(canLose - 1)}`}.`,
        ]),
    ...(later.length === 0
      ? []
      : [`Members that are down will use the new values when they start: ${later.join(', ')}.`]),
    ...(refused === null
      ? []
      : [`The change would be rejected: ${refused.message}`, `  What to do: ${refused.hint ?? ''}`]),
  ].join('\n')
}

function formatValue(value: OptionChange['from']): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return typeof value === 'object' && value.length === 0 ? 'nobody' : String(value)
}

async function showPlan({ call }: Calls, info: ClusterInfo, requested: ProtocolOptions): Promise<Outcome> {
  const plan = await call('sandbox.planOptions', { clusterId: info.id, options: requested })
  return printed(describePlan(plan), plan.refused === null ? EXIT.ok : EXIT.failed)
}

async function applyOptions(context: Calls, info: ClusterInfo, requested: ProtocolOptions): Promise<Outcome> {
  await context.call('sandbox.setOptions', { clusterId: info.id, options: requested }, CHANGE_CALL)
  return waitAndShowOptions(context, info)
}

async function waitAndShowOptions(context: Calls, info: ClusterInfo): Promise<Outcome> {
  await waitForOperation(context, info)
  return showOptions(context, info)
}
