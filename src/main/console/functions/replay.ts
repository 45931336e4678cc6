/** Chooses the event for a test: one that was delivered, one from the history, or an example from the present state. */
import type { CloudEvent } from '../../../contract/functions'
import type { RecordedEvent } from '../../../contract/history'
import { TRIGGERS, type Trigger } from '../../../contract/triggers'
import { fail, ok, type Result } from '../../../core/base'
import type { ClusterMoment } from '../../../core/observation'
import { derive, soleLeaderOf } from '../../../core/observe'
import { triggersOf, type Definition } from './definitions'
import { toEnvelope, type Envelope } from './dispatcher'
import { memberIn, type Cluster, type Occurrence } from './events'
import { leaderChange } from './leaders'
import type { Occurrences } from './occurrences'
import type { Store } from './store'

/** How long before an election the history is asked for the former leader. */
const LOOK_BACK_MS = [1, 2_000, 10_000, 60_000]
const SEARCHED_MAX = 1_000

export interface ReplayPorts {
  readonly store: Pick<Store, 'latest' | 'event'>
  readonly occurrences: Occurrences
  readonly nowMs: () => number
  readonly cluster: (clusterId: string) => Cluster | null
  /** Newest first. */
  readonly recorded: (query: {
    kinds: string[]
    clusterId: string | null
    beforeId: number | null
    limit: number
  }) => readonly RecordedEvent[]
  readonly past: (clusterId: string, atMs: number) => Result<ClusterMoment>
}

export interface TestRequest {
  readonly clusterId: string | null
  readonly trigger?: Trigger
  readonly eventId?: string
}

function fromHistory(event: RecordedEvent, { occurrences, past, ...ports }: ReplayPorts): Occurrence | undefined {
  const [found, cluster, { nodeId, atMs }] = [occurrences.ofEvent(event), ports.cluster(event.clusterId ?? ''), event]
  if (found?.trigger !== 'leader.changed' || cluster === null)
    return found && { ...found, cluster, ...found.describe() }
  const former = LOOK_BACK_MS.flatMap((ms) => {
    const moment = past(cluster.id, atMs - ms)
    const id = moment.ok ? soleLeaderOf(derive(moment.value, atMs - ms)) : null
    return moment.ok && id !== null && id !== nodeId ? [memberIn(moment.value, cluster, id)] : []
  })
  const oldLeader = former.findLast(({ id, address }) => id === former[0]?.id && address !== null) ?? former[0] ?? null
  return leaderChange(cluster, atMs, { oldLeader, newLeader: occurrences.member(cluster.id, nodeId) })
}

/** `clusters`: those of the function. */
export function testEvent(
  definition: Definition,
  clusters: readonly Cluster[],
  { clusterId, trigger, eventId }: TestRequest,
  ports: ReplayPorts,
): Result<Envelope, 'not-found'> {
  const { store, recorded, occurrences, nowMs } = ports
  const asTest = (envelope: Envelope): Result<Envelope, never> =>
    ok({ ...envelope, event: { ...envelope.event, test: true } })
  const triggers = trigger === undefined ? triggersOf(definition) : [trigger]
  const delivered = store.latest(eventId === undefined ? { owner: definition.name, triggers, clusterId } : { eventId })
  if (delivered !== undefined) {
    const { seq, subject, atMs } = delivered
    const event = JSON.parse(store.event(seq)) as CloudEvent
    return asTest({ clusterId: delivered.clusterId, trigger: delivered.trigger, subject, atMs, event })
  }
  const kinds = triggers.flatMap((each) => TRIGGERS[each].kinds)
  const event =
    eventId === undefined
      ? (kinds.length === 0 ? [] : recorded({ kinds, clusterId, beforeId: null, limit: SEARCHED_MAX })).find((each) =>
          clusters.some(({ id }) => id === each.clusterId),
        )
      : (/^\d{1,15}$/.test(eventId)
          ? recorded({ kinds: [], clusterId: null, beforeId: Number(eventId) + 1, limit: 1 })
          : []
        ).find(({ id }) => id === Number(eventId))
  const occurrence = event && fromHistory(event, ports)
  if (occurrence) return asTest(toEnvelope(occurrence))
  if (eventId !== undefined)
    return fail(
      'not-found',
      event ? `The event ${eventId} is of a kind that triggers no function.` : `There is no event ${eventId}.`,
      'Give an id from `quorate function runs`, or from `quorate events --json`.',
    )
  const cluster = clusters.find(({ id }) => id === (clusterId ?? id)) ?? null
  const [leader, [first = 'http']] = [occurrences.leader(cluster?.id ?? null), triggers]
  const data = { message: 'This is a test.', leader, oldLeader: leader, newLeader: leader }
  return asTest(toEnvelope({ trigger: first, cluster, atMs: nowMs(), data }))
}
