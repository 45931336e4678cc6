/** `quorate cluster shards`: shows the groups of a sharded cluster, and changes the slot assignment. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import type { ClusterInfo } from '#contract/clusters'
import { CHANGE_CALL, isOperationInProgress } from '#contract/managed-change'
import type { ShardChange } from '#contract/shards'
import { fail, ok, type Result } from '#core/base'
import { isPlanRunning } from '#managed/core/shards'
import { parseSlots, SLOTS } from '#core/observation/slots'
import type { Context, Calls } from '../../context'
import { defineCommand } from '../../define-command'
import { EXIT, EXIT_CODES_HELP } from '../../exit-codes'
import { failureOf, failed, printed, type Outcome } from '../../outcome'
import { processTerminal } from '#main/terminal/prompts'
import { ON_HOSTS } from '../managed-clusters'
import type { CommonOptions } from '../../ssh-options'
import {
  formatShardDelay,
  describePlan,
  describeShards,
  planDocument,
  formatShardProgress,
  shardsDocument,
} from './format'

const ACTIONS = ['add', 'remove', 'move', 'balance', 'undo'] as const
type Action = (typeof ACTIONS)[number]
const isAction = (word: string | undefined): word is Action => ACTIONS.some((each) => each === word)

interface Flags extends CommonOptions {
  readonly data: string
  readonly to?: string
  readonly dryRun?: boolean
  readonly continue?: boolean
  readonly cancel?: boolean
}

export function shardsCommand(): Command {
  return defineCommand({
    name: 'shards',
    description: 'show the groups and slots of a sharded cluster, or change them',
    ...ON_HOSTS,
    intent: ({ cancel, dryRun, continue: resumes }, [, action]) =>
      cancel || (!dryRun && (action || resumes)) ? 'operates' : 'reads',
    run: shards,
  })
    .argument('[cluster]', 'name or id of the cluster (required if there are several, and before an action)')
    .argument('[action]', `what to change: ${ACTIONS.join(', ')}`)
    .argument(
      '[what]',
      `for remove, the group to remove; for move, the slots to move (0 to ${SLOTS - 1}), such as 0-41,300`,
    )
    .option('--to <group>', 'move: the destination group')
    .option('--dry-run', 'show what would move, how much, and how long it is likely to take; change nothing')
    .addOption(
      new Option(
        '--continue',
        'resume a change that failed or was cancelled, or wait for the one in progress',
      ).conflicts('cancel'),
    )
    .addOption(new Option('--cancel', 'roll back unfinished moves').conflicts('dryRun'))
    .addHelpText(
      'after',
      `
add starts a group and moves its share of the slots to it. remove moves the slots of a group away, then removes the group. balance evens out slots, replicas
and leaders, also after members were added. undo moves back what the last change has moved.

The members apply a change while clients write. The command waits for completion: interrupting the command does not stop the change; --cancel does.
Slots that have moved by then stay where they are.

Examples:
  $ quorate cluster shards shop
  $ quorate cluster shards shop add --dry-run
  $ quorate cluster shards shop move 0-41,300 --to 2
  $ quorate cluster shards shop remove 3
  $ quorate cluster shards shop --cancel
${EXIT_CODES_HELP}`,
    )
}

export const parseGroup = (text: string): Result<number, 'usage'> =>
  /^\d{1,9}$/.test(text)
    ? ok(Number(text))
    : fail(
        'usage',
        `"${text}" is not a group.`,
        'Specify a group number, starting from 1. `quorate cluster shards NAME` lists the groups.',
      )

/**
 * Returns null if no change is to be started. `--cancel` and `--continue` refer to the last change, whether or not its
 * action is repeated.
 */
export function parseShardChange(
  action: Action | undefined,
  what: string | undefined,
  { to, cancel, continue: shouldResume, dryRun }: Omit<Flags, 'data'>,
): Result<ShardChange | null, 'usage'> {
  if (cancel === true || shouldResume === true) return ok(shouldResume === true ? { kind: 'continue' } : null)
  if (to !== undefined && action !== 'move')
    return fail('usage', '--to applies only to the move action.', 'For example: move 0-41,300 --to 2')
  if (action === undefined)
    return dryRun === true
      ? fail('usage', '--dry-run needs an action.', `Specify one of ${ACTIONS.join(', ')}.`)
      : ok(null)
  if (action !== 'remove' && action !== 'move')
    return what === undefined ? ok({ kind: action }) : fail('usage', `${action} takes no argument.`, `Omit ${what}.`)
  const named = action === 'move' ? to : what
  if (what === undefined || named === undefined)
    return fail(
      'usage',
      `${action} needs ${action === 'move' ? 'slots and --to' : 'a group'}.`,
      `For example: ${action === 'move' ? 'move 0-41,300 --to 2' : 'remove 2'}`,
    )
  const [group, slots] = [parseGroup(named), action === 'move' ? parseSlots(what) : ok()]
  if (!slots.ok) return fail('usage', slots.error.message, slots.error.hint)
  return !group.ok
    ? group
    : ok(action === 'move' ? { kind: action, slots: what, to: group.value } : { kind: action, group: group.value })
}

async function shards(context: Context<Flags>, name?: string, action?: string, what?: string): Promise<Outcome> {
  const { flags } = context
  const nameNeeded = failed({
    code: 'usage',
    message: `The name of the cluster must come before ${name}.`,
    hint: `Use \`quorate cluster shards NAME ${name} …\`. \`quorate cluster status\` lists the names.`,
  })
  if (action !== undefined && !isAction(action))
    return isAction(name)
      ? nameNeeded
      : failed({
          code: 'usage',
          message: `"${action}" is not an action.`,
          hint: `Specify one of ${ACTIONS.join(', ')}.`,
        })
  const requested = parseShardChange(action, what, flags)
  // A cluster may be named "balance", so a single argument is looked up as a name first.
  const mayBeAction = isAction(name) && action === undefined
  if (!requested.ok) return mayBeAction ? nameNeeded : failed(requested.error)
  const change = requested.value
  const info = await context.cluster('managed').catch(failureOf)
  if ('code' in info) return mayBeAction ? nameNeeded : failed(info)
  if (flags.cancel === true) return cancelChange(context, info)
  if (change === null) return showShards(context, info)
  return flags.dryRun === true ? showPlan(context, info, change) : applyChange(context, info, change)
}

async function showShards(
  { attempt, call }: Calls,
  { id: clusterId, name }: ClusterInfo,
  heading: readonly string[] = [],
): Promise<Outcome> {
  const [state, shards] = [await attempt('sandbox.state', { clusterId }), await call('shards.state', { clusterId })]
  const operation = state.ok && isOperationInProgress(state.value.operation) ? state.value.operation : null
  return printed(
    [...heading, describeShards(name, shards), ...[operation && formatShardProgress(operation)].filter(Boolean)].join(
      '\n',
    ),
    EXIT.ok,
    shardsDocument(shards),
  )
}

async function showPlan({ call }: Calls, info: ClusterInfo, change: ShardChange): Promise<Outcome> {
  const plan = await call('shards.plan', { clusterId: info.id, change })
  const { refused } = plan
  return printed(
    describePlan(plan),
    refused === null || isAlreadyBalanced(change, refused.code) ? EXIT.ok : EXIT.failed,
    planDocument(plan),
  )
}

const isAlreadyBalanced = ({ kind }: ShardChange, code: string): boolean =>
  kind === 'balance' && code === 'nothing-to-do'

async function applyChange(context: Calls, info: ClusterInfo, change: ShardChange): Promise<Outcome> {
  const before = change.kind === 'continue' ? await context.attempt('shards.state', { clusterId: info.id }) : null
  if (before?.ok === true && isPlanRunning(before.value)) return waitAndShowShards(context, info, false)
  const started = await context.attempt('shards.change', { clusterId: info.id, change }, CHANGE_CALL)
  if (started.ok) return waitAndShowShards(context, info, false)
  return isAlreadyBalanced(change, started.error.code)
    ? showShards(context, info, [started.error.message])
    : failed(started.error)
}

async function cancelChange(context: Calls, info: ClusterInfo): Promise<Outcome> {
  const requested = await context.attempt('sandbox.cancel', { clusterId: info.id, kind: 'shards' })
  if (requested.ok) return waitAndShowShards(context, info, true)
  return failed(
    requested.error.code === 'wrong-state'
      ? {
          ...requested.error,
          message: 'There is no shard change that can be cancelled now.',
          hint: `\`quorate cluster shards ${info.name} undo\` reverses the slot moves of the last change.`,
        }
      : requested.error,
  )
}

const POLL_INTERVAL_MS = 100
/** A move waits briefly at every election and commit. Shorter waits are not reported. */
const REPORT_WAIT_AFTER_MS = 1_000
/** A removed group always outlives its slots by a second. */
const REPORT_REMOVAL_AFTER_MS = 3_000

/** Shows progress until the change finishes. */
async function waitAndShowShards(context: Calls, info: ClusterInfo, isCancelling: boolean): Promise<Outcome> {
  const terminal = processTerminal()
  let wait = { text: '', dueMs: Infinity }
  for (; ; await sleep(POLL_INTERVAL_MS)) {
    const state = await context.attempt('sandbox.state', { clusterId: info.id })
    if (!state.ok)
      return failed({
        ...state.error,
        hint: `The members will continue the change; local members will resume it the next time they start. See \`quorate cluster shards ${info.name}\`.`,
      })
    const operation = state.value.operation?.kind === 'shards' ? state.value.operation : null
    if (operation === null || !isOperationInProgress(operation)) {
      terminal.showStatus(null)
      if (operation?.failure) return failed(operation.failure)
      if (operation?.phase === 'cancelled' && !isCancelling)
        return failed({
          code: 'cancelled',
          message: 'The change was cancelled before it finished.',
          hint: 'Slots that had moved stay where they are. Resume with --continue, or undo the change.',
        })
      // The console shows a change that it did not start only after its next poll of the members.
      const now =
        operation?.phase === 'done' || isCancelling
          ? null
          : await context.attempt('shards.state', { clusterId: info.id })
      if (now?.ok === true && isPlanRunning(now.value)) continue
      return showShards(
        context,
        info,
        operation === null
          ? []
          : [
              operation.phase === 'done'
                ? 'The change is done.'
                : 'The change was cancelled. Resume with --continue, or undo it.',
            ],
      )
    }
    const text = operation.shards ? formatShardDelay(operation.shards) : ''
    if (text !== wait.text)
      wait = {
        text,
        dueMs:
          text === ''
            ? Infinity
            : performance.now() + (operation.shards?.waitsFor ? REPORT_WAIT_AFTER_MS : REPORT_REMOVAL_AFTER_MS),
      }
    if (performance.now() >= wait.dueMs) {
      terminal.printLine(text)
      wait = { text, dueMs: Infinity }
    }
    terminal.showStatus(formatShardProgress(operation))
  }
}
