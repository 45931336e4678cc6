/** `quorate cluster shards`: the groups of a sharded cluster, and changes of which group holds what. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Command, Option } from 'commander'
import type { ClusterInfo } from '../../../contract/clusters'
import { isUnderWay } from '../../../contract/operations'
import type { ShardChange } from '../../../contract/shards'
import { fail, ok, type Result } from '../../../core/base'
import { isPlanRunning, parseSlots, SLOTS } from '../../../core/shards'
import type { ConsoleClient } from '../../../wire/client'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { dataOption, type Finish } from '../fault-command'
import { failed, inForm, printable, printed, type Outcome } from '../outcome'
import { personHere } from '../person'
import { onCluster } from '../sandbox'
import { withCommonOptions, type CommonOptions } from '../ssh-options'
import { delayInWords, describePlan, describeShards, planDocument, progressInWords, shardsDocument } from './words'

const ACTIONS = ['add', 'remove', 'move', 'balance', 'undo'] as const
type Action = (typeof ACTIONS)[number]
const isAction = (word: string | undefined): word is Action => ACTIONS.some((each) => each === word)

interface Given extends CommonOptions {
  readonly data: string
  readonly to?: string
  readonly dryRun?: boolean
  readonly continue?: boolean
  readonly cancel?: boolean
}

export function shardsCommand(fallback: string, finish: Finish): Command {
  const command = new Command('shards')
    .description(
      'the groups of a sharded cluster with their members, leaders, slots, bytes and moves; with an action, change them',
    )
    .argument('[name]', 'name or id of the cluster (needed where there are several, and before an action)')
    .argument('[action]', `what to change: ${ACTIONS.join(', ')}`)
    .argument('[what]', `remove: the group; move: slots from 0 to ${SLOTS - 1}, as in 0-41,300`)
    .option('--to <group>', 'move: the group that gets the slots')
    .option('--dry-run', 'say what would move, how much, and how long it is likely to take; change nothing')
    .addOption(
      new Option(
        '--continue',
        'go on with a change that stopped or was cancelled, or wait for the one under way',
      ).conflicts('cancel'),
    )
    .addOption(new Option('--cancel', 'take back the moves that have not ended').conflicts('dryRun'))
  return withCommonOptions(command)
    .addOption(dataOption(fallback))
    .action(async (name: string | undefined, action: string | undefined, what: string | undefined, given: Given) => {
      finish(inForm(await shards(name, action, what, given), given.json))
    })
    .addHelpText(
      'after',
      `
add starts a group and moves its share of the slots to it. remove moves the slots of a group away, then ends it. balance evens out slots, replicas
and leaders, also after members were added. undo moves back what the last change has moved.

The members carry a change out while clients write. The command waits for the end: ending the command does not end the change; --cancel does.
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
        'Give its number, from 1 up. `quorate cluster shards NAME` lists the groups.',
      )

/**
 * Null if no change is to begin. `--cancel` and `--continue` mean the last change, whether or not its action is
 * repeated.
 */
export function changeOf(
  action: Action | undefined,
  what: string | undefined,
  { to, cancel, continue: goesOn, dryRun }: Omit<Given, 'data'>,
): Result<ShardChange | null, 'usage'> {
  if (cancel === true || goesOn === true) return ok(goesOn === true ? { kind: 'continue' } : null)
  if (to !== undefined && action !== 'move')
    return fail('usage', 'Only move takes --to.', 'For example: move 0-41,300 --to 2')
  if (action === undefined)
    return dryRun === true
      ? fail('usage', '--dry-run needs an action.', `Give one of ${ACTIONS.join(', ')}.`)
      : ok(null)
  if (action !== 'remove' && action !== 'move')
    return what === undefined
      ? ok({ kind: action })
      : fail('usage', `${action} takes no argument.`, `Leave ${what} out.`)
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

async function shards(
  name: string | undefined,
  action: string | undefined,
  what: string | undefined,
  given: Given,
): Promise<Outcome> {
  const nameNeeded = failed({
    code: 'usage',
    message: `The name of the cluster must come before ${name}.`,
    hint: `Write \`quorate cluster shards NAME ${name} …\`. \`quorate cluster status\` lists the names.`,
  })
  if (action !== undefined && !isAction(action))
    return isAction(name)
      ? nameNeeded
      : failed({ code: 'usage', message: `"${action}" is not an action.`, hint: `Give one of ${ACTIONS.join(', ')}.` })
  const asked = changeOf(action, what, given)
  // A cluster may be called "balance". So a single word is looked up as a name first.
  const mayBeAction = isAction(name) && action === undefined
  if (!asked.ok) return mayBeAction ? nameNeeded : failed(asked.error)
  const change = asked.value
  let isFound = false
  const outcome = await onCluster(
    given.data,
    name,
    (connection, info) => {
      isFound = true
      if (given.cancel === true) return cancelled(connection, info)
      if (change === null) return described(connection, info)
      return given.dryRun === true ? planned(connection, info, change) : changed(connection, info, change)
    },
    { ...given, onlyLooks: given.cancel !== true && (change === null || given.dryRun === true) },
  )
  return mayBeAction && !isFound ? nameNeeded : outcome
}

async function described(
  connection: ConsoleClient,
  { id: clusterId, name }: ClusterInfo,
  heading: readonly string[] = [],
): Promise<Outcome> {
  const [state, shards] = [
    await connection.call('sandbox.state', { clusterId }),
    await connection.call('shards.state', { clusterId }),
  ]
  if (!shards.ok) return failed(shards.error)
  const operation = state.ok && isUnderWay(state.value.operation) ? state.value.operation : null
  return printed(
    printable(
      [
        ...heading,
        describeShards(name, shards.value),
        ...[operation && progressInWords(operation)].filter(Boolean),
      ].join('\n'),
    ),
    EXIT.ok,
    shardsDocument(shards.value),
  )
}

async function planned(connection: ConsoleClient, info: ClusterInfo, change: ShardChange): Promise<Outcome> {
  const plan = await connection.call('shards.plan', { clusterId: info.id, change })
  if (!plan.ok) return failed(plan.error)
  const { refused } = plan.value
  return printed(
    describePlan(plan.value),
    refused === null || isEven(change, refused.code) ? EXIT.ok : EXIT.failed,
    planDocument(plan.value),
  )
}

const isEven = ({ kind }: ShardChange, code: string): boolean => kind === 'balance' && code === 'nothing-to-do'

async function changed(connection: ConsoleClient, info: ClusterInfo, change: ShardChange): Promise<Outcome> {
  const before = change.kind === 'continue' ? await connection.call('shards.state', { clusterId: info.id }) : null
  if (before?.ok === true && isPlanRunning(before.value)) return describedAfter(connection, info, false)
  const begun = await connection.call('shards.change', { clusterId: info.id, change })
  if (begun.ok) return describedAfter(connection, info, false)
  return isEven(change, begun.error.code) ? described(connection, info, [begun.error.message]) : failed(begun.error)
}

async function cancelled(connection: ConsoleClient, info: ClusterInfo): Promise<Outcome> {
  const asked = await connection.call('sandbox.cancel', { clusterId: info.id, kind: 'shards' })
  if (asked.ok) return describedAfter(connection, info, true)
  return failed(
    asked.error.code === 'wrong-state'
      ? {
          ...asked.error,
          message: 'No change of the groups can be cancelled now.',
          hint: `\`quorate cluster shards ${info.name} undo\` moves back what the last change has moved.`,
        }
      : asked.error,
  )
}

const LOOK_MS = 100
/** A move waits for a moment at every election and every commit. That is not worth a line. */
const WAIT_TOLD_AFTER_MS = 1_000
/** Every group that is removed lives a second longer than its slots. */
const END_TOLD_AFTER_MS = 3_000

/** Shows the progress until the change has ended. */
async function describedAfter(connection: ConsoleClient, info: ClusterInfo, isCancelling: boolean): Promise<Outcome> {
  const person = personHere()
  let wait = { text: '', dueMs: Infinity }
  for (; ; await sleep(LOOK_MS)) {
    const state = await connection.call('sandbox.state', { clusterId: info.id })
    if (!state.ok)
      return failed({
        ...state.error,
        hint: `The members go on with the change, local ones at their next start. See \`quorate cluster shards ${info.name}\`.`,
      })
    const operation = state.value.operation?.kind === 'shards' ? state.value.operation : null
    if (operation === null || !isUnderWay(operation)) {
      person.show(null)
      if (operation?.failure) return failed(operation.failure)
      if (operation?.phase === 'cancelled' && !isCancelling)
        return failed({
          code: 'cancelled',
          message: 'The change was cancelled before it was done.',
          hint: 'Slots that had moved stay where they are. Go on with --continue, or undo it.',
        })
      // The console shows a change that it has not begun after its next look at the members.
      const now =
        operation?.phase === 'done' || isCancelling
          ? null
          : await connection.call('shards.state', { clusterId: info.id })
      if (now?.ok === true && isPlanRunning(now.value)) continue
      return described(
        connection,
        info,
        operation === null
          ? []
          : [
              operation.phase === 'done'
                ? 'The change is done.'
                : 'The change was cancelled. Go on with --continue, or undo it.',
            ],
      )
    }
    const text = operation.shards ? delayInWords(operation.shards) : ''
    if (text !== wait.text)
      wait = {
        text,
        dueMs:
          text === ''
            ? Infinity
            : performance.now() + (operation.shards?.waitsFor ? WAIT_TOLD_AFTER_MS : END_TOLD_AFTER_MS),
      }
    if (performance.now() >= wait.dueMs) {
      person.say(text)
      wait = { text, dueMs: Infinity }
    }
    person.show(progressInWords(operation))
  }
}
