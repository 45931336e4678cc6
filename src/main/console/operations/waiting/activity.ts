/** Reads what a member is doing from the live view and from its host. Pure. */
import type { ClusterView } from '#contract/clusters'
import type { MemberActivity } from '#contract/member-activity'
import { truncate } from '#core/base'
import { isUnknown, type NodeObservation } from '#core/observation'
import { lagsOf, replicationLagOf } from '#core/observe'
import type { ServerReading } from './host'

export type Doing = Omit<MemberActivity, 'step' | 'member'>

const STATE_CHARACTERS_MAX = 60

/** Each change is journaled. */
const rounded = (amount: number): number => Number(amount.toPrecision(2))

function lagOf({ derivation }: ClusterView, memberId: string): MemberActivity['lag'] {
  const lag = replicationLagOf(...lagsOf(derivation).filter(({ nodeId }) => nodeId === memberId))
  const [first] = (['entries', 'bytes', 'seconds'] as const).flatMap((unit) => {
    const amount = lag[unit]
    return isUnknown(amount) ? [] : { amount: rounded(amount), unit }
  })
  return first?.amount ? first : undefined
}

function stateOf(view: ClusterView, own: NodeObservation | undefined, server: ServerReading | null): Doing {
  const { stage, copiedBytes } = own?.joining ?? {}
  if (stage === 'copying' || stage === 'preparing')
    return { state: stage, ...(copiedBytes !== undefined && { copiedBytes: rounded(copiedBytes) }) }
  if (own?.reachability !== 'ok') return { state: server?.process === 'running' ? 'starting' : 'silent' }
  const isSyncing = own.groups.some(({ ineligible = [] }) =>
    ineligible.some(({ memberId, reason }) => memberId === own.nodeId && reason === 'syncing'),
  )
  if (own.readings?.some(({ rule }) => rule.endsWith('loading'))) return { state: 'loading' }
  if (isSyncing && stage === undefined) return { state: 'copying' }
  const lag = lagOf(view, own.nodeId)
  return lag ? { state: 'behind', lag } : { state: stage ? 'loading' : 'responding' }
}

/** Null if the member responds, and shows nothing that a step could be waiting for. */
export function activityOf(
  view: ClusterView,
  own: NodeObservation | undefined,
  server: ServerReading | null,
): Doing | null {
  const reported = own?.extras['databaseState']
  const activity: Doing = {
    ...stateOf(view, own, server),
    ...(typeof reported === 'string' &&
      reported !== 'running' && { reported: truncate(reported, STATE_CHARACTERS_MAX) }),
    ...(server?.program && { program: server.program }),
  }
  return activity.state === 'responding' && !activity.reported && !activity.program ? null : activity
}
