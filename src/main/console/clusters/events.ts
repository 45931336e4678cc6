/** Events that the console service itself adds to the event log. */
import type { ConsoleMessageKey } from '#contract/console-messages'
import type { RecordedEvent } from '#contract/history'
import { isOperationInProgress, type Operation } from '#contract/managed-change'
import type { Fault, ManagedNode } from '#contract/managed'
import type { Run } from '#contract/plans'
import type { RecoveryLosses } from '#contract/shards'
import { t, textOf, type Text } from '#core/base'
import { message, type ClusterDerivation, type ClusterEvent } from '#core/observe'
import { CONFIGURATION_GROUP } from '#managed'

export interface CompletedSwitchover {
  readonly fromIds: readonly string[]
  readonly toIds: readonly string[]
  readonly tookMs: number
}

export type NewEvent = Omit<RecordedEvent, 'id'>
type Parameters = Readonly<Record<string, Text | number>>

/** Shorter gaps in observation produce no event. */
export const GAP_EVENT_MIN_MS = 10_000

interface EventContext {
  readonly atMs: number
  readonly clusterId: string | null
  readonly nodeId?: string
  readonly severity?: RecordedEvent['severity']
}

export function consoleEvent(
  kind: string,
  key: ConsoleMessageKey,
  context: EventContext,
  values: Parameters = {},
): NewEvent {
  const { atMs, clusterId, nodeId = null, severity = 'info' } = context
  return { atMs, clusterId, nodeId, kind, severity, sentence: message(key, values) }
}

/** Events that are expected during any switchover. */
const SWITCHOVER_EVENT_KINDS: readonly ClusterEvent['kind'][] = [
  'leader-lost',
  'no-leader',
  'quorum-lost',
  'disagreement',
  'groups-changed',
]

export const recordedEvent = (event: ClusterEvent): NewEvent => ({ ...event, nodeId: event.nodeId ?? null })

export const plannedEvent = (event: ClusterEvent): NewEvent =>
  recordedEvent(SWITCHOVER_EVENT_KINDS.includes(event.kind) ? { ...event, severity: 'info' } : event)

/** During an operation, only results and what it cannot explain are recorded. */
export const outlastsOperation = ({ kind }: ClusterEvent): boolean =>
  [
    'leader-elected',
    'member-added',
    'member-removed',
    'version-changed',
    'alarm-raised',
    'alarm-cleared',
    'data-lost',
    'misbehaviour',
  ].includes(kind)

export function switchoverEvent(
  { fromIds, toIds, tookMs }: CompletedSwitchover,
  { clusterId, atMs, topology }: ClusterDerivation,
): NewEvent {
  const names = (ids: readonly string[]): string =>
    ids.map((id) => topology.nodes.find((node) => node.id === id)?.name ?? id).join(', ')
  const context = { atMs, clusterId, ...(toIds[0] !== undefined && { nodeId: toIds[0] }) }
  return consoleEvent('switchover', tookMs > 0 ? 'event.switchover.took' : 'event.switchover', context, {
    from: names(fromIds),
    to: names(toIds),
    forMs: Math.round(tookMs),
  })
}

/** The one event of an operation, at its end. */
export function runEvent({ plan, state, operator }: Run, atMs: number): NewEvent {
  const { clusterId, verb, id, input, candidate, members } = plan
  const nameOf = (memberId: string): string => members[memberId] ?? memberId
  const command = [
    verb,
    input.member && nameOf(input.member),
    input.all && '--all',
    candidate && `--to ${nameOf(candidate.memberId)}`,
  ]
  const isDone = state === 'done'
  return consoleEvent(
    'operation-ended',
    isDone
      ? 'event.operation-done'
      : state === 'rolled-back'
        ? 'event.operation-rolled-back'
        : 'event.operation-failed',
    { atMs, clusterId, severity: isDone ? 'info' : 'warning' },
    { command: command.filter(Boolean).join(' '), id, operator },
  )
}

export function faultEvent(fault: Fault, context: EventContext): NewEvent {
  if (fault.kind === 'partition') {
    const groups = fault.groups.map((group) => group.join(' ')).join(' | ')
    return consoleEvent('fault-injected', 'event.fault-partition', context, { groups })
  }
  const { from, to, bothWays, cut } = fault
  const key = cut
    ? bothWays
      ? 'event.fault-cut-both'
      : 'event.fault-cut'
    : bothWays
      ? 'event.fault-link-both'
      : 'event.fault-link'
  return consoleEvent('fault-injected', key, context, { from, to })
}

/** Returns an event if a running node went down unexpectedly, otherwise null. */
export function nodeExitEvent(
  before: ManagedNode | undefined,
  after: ManagedNode,
  context: EventContext,
): NewEvent | null {
  const reason = textOf(after, 'reason')
  const isBroken = after.state === 'failed' || after.state === 'damaged'
  if (!before || before.state === after.state || !(isBroken || after.state === 'killed') || reason === undefined)
    return null
  const severity = isBroken ? 'critical' : 'warning'
  return consoleEvent(
    'fault-node-ended',
    'event.node-ended',
    { ...context, nodeId: after.nodeId, severity },
    { name: after.nodeId, reason },
  )
}

/** Returns events for the progress of a multi-step operation since `before`. */
export function operationEvents(
  before: Operation | null,
  after: Operation | null,
  context: EventContext,
): readonly NewEvent[] {
  if (after === null || before?.startedAtMs !== after.startedAtMs) return []
  const { kind, steps, phase, failure } = after
  const isDone = ({ step }: Operation['steps'][number]): boolean => step === 'done'
  const restarted =
    kind === 'options' ? steps.filter((each, i) => isDone(each) && before.steps[i]?.step !== 'done') : []
  const events = restarted.map(({ nodeId }) =>
    consoleEvent('operation-options-changed', 'event.options-member', { ...context, nodeId }, { name: nodeId }),
  )
  // A single request records its own success.
  const isRecorded = phase === 'done' && steps.length === 0 && kind !== 'shards'
  return phase === before.phase || isOperationInProgress(after) || isRecorded
    ? events
    : [
        ...events,
        operationEndEvent(
          after,
          steps.filter(isDone).length,
          failure ? textOf(failure, 'message') : t`The action was cancelled.`,
          context,
        ),
      ]
}

function operationEndEvent(
  { kind, steps, phase }: Operation,
  done: number,
  reason: Text,
  context: EventContext,
): NewEvent {
  const warning = { ...context, severity: 'warning' as const }
  if (kind === 'options') {
    if (phase === 'done') return consoleEvent('operation-options-changed', 'event.options-done', context)
    if (phase === 'failed')
      return consoleEvent('operation-options-changed', 'event.options-failed', warning, {
        done,
        all: steps.length,
        reason,
      })
    return consoleEvent('operation-options-changed', 'event.options-cancelled', warning, {
      left: steps.flatMap(({ nodeId, step }) => (step === 'done' ? [] : [nodeId])).join(', '),
    })
  }
  if (kind === 'upgrade') {
    if (phase === 'done') return consoleEvent('operation-members-changed', 'event.upgrade-done', context)
    return consoleEvent('operation-members-changed', 'event.upgrade-stopped', warning, {
      done,
      all: steps.length,
      reason,
    })
  }
  if (kind === 'shards')
    return consoleEvent(
      'operation-shards-changed',
      phase === 'done' ? 'event.shards-done' : phase === 'failed' ? 'event.shards-stopped' : 'event.shards-cancelled',
      phase === 'done' ? context : warning,
      { reason },
    )
  const [name = '–', old = '–'] = steps.map(({ nodeId }) => nodeId)
  if (steps.length > 0 && (kind === 'add' || kind === 'remove')) {
    if (phase !== 'done')
      return consoleEvent('operation-members-changed', 'event.members-change-failed', warning, { name, reason })
    return consoleEvent(
      'operation-members-changed',
      kind === 'add' ? 'event.members-joined' : 'event.members-remove',
      { ...context, nodeId: name },
      { name },
    )
  }
  if (kind !== 'replace') return consoleEvent('operation-members-changed', 'event.members-unknown', warning, { reason })
  if (phase === 'done')
    return consoleEvent(
      'operation-members-changed',
      'event.members-replaced',
      { ...context, nodeId: name },
      { name, old },
    )
  return consoleEvent('operation-members-changed', 'event.members-replace-failed', warning, { name, old, reason })
}

/** Returns events for the data lost in the forced recovery of a sharded cluster. */
export const lossEvents = ({ groups, halfDone }: RecoveryLosses, context: EventContext): readonly NewEvent[] => [
  ...groups.map(({ group, survivor, lost, slots }) => {
    const key =
      survivor === null
        ? 'event.group-given-up'
        : group === CONFIGURATION_GROUP
          ? 'event.configuration-recovered'
          : 'event.group-recovered'
    return consoleEvent('operation-members-changed', key, context, {
      group,
      slots,
      name: survivor ?? '–',
      lost: lost.join(', '),
    })
  }),
  ...halfDone.map(({ id, keys, keyCount }) =>
    consoleEvent('operation-members-changed', 'event.half-done', context, {
      transaction: id,
      keys: [...keys, ...(keyCount > keys.length ? ['…'] : [])].join(', '),
    }),
  ),
]
