/** Chooses the event for a test: one that was delivered, one from the history, or an example from the present state. */
import type { CloudEvent } from '#contract/functions'
import type { RecordedEvent } from '#contract/history'
import { TRIGGERS, type Trigger } from '#contract/triggers'
import { bySurface, fail, ok, t, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { derive, isWritableKind, soleLeaderOf, thresholdsFor } from '#core/observe'
import { triggersOf, type Definition } from './definitions'
import { toEnvelope, type Envelope } from './dispatcher'
import { memberIn, type Cluster, type Member, type Occurrence, type View } from './events'
import { exampleData } from './example'
import { leaderChange } from './leaders'
import type { Occurrences } from './occurrences'
import type { Store } from './store'

/** Enough to go back by weeks. */
const MOMENTS_READ_MAX = 100
const SEARCHED_MAX = 1_000

export interface ReplayPorts {
  readonly store: Pick<Store, 'latest' | 'event'>
  readonly occurrences: Occurrences
  readonly nowMs: () => number
  readonly pollIntervalMs: () => number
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

/** Yields recorded views, backwards from `fromMs`. Steps grow with the distance, and shrink at the history's start. */
function* viewsBefore(clusterId: string, fromMs: number, { past, pollIntervalMs }: ReplayPorts): Generator<View> {
  let [atMs, stepMs] = [fromMs, 1]
  for (let read = 0; read < MOMENTS_READ_MAX && stepMs >= 1; read += 1) {
    const moment = past(clusterId, atMs - stepMs)
    if (!moment.ok || moment.value.observations.length === 0) {
      stepMs = Math.floor(stepMs / 2)
      continue
    }
    atMs = Math.max(...moment.value.observations.map((each) => each.atMs))
    stepMs = Math.ceil((fromMs - atMs) / 4)
    yield { moment: moment.value, derivation: derive(moment.value, atMs, thresholdsFor(pollIntervalMs())) }
  }
}

/** Returns who led before an election; null if that is the same member, is not recorded, or depends on the group. */
function formerLeader(cluster: Cluster, { atMs, nodeId }: RecordedEvent, ports: ReplayPorts): Member | null {
  let former: Member | null = null
  let wasLeaderless = false
  for (const { moment, derivation } of viewsBefore(cluster.id, atMs, ports)) {
    if (derivation.groups.filter(({ kind }) => isWritableKind(kind)).length > 1) break
    const id: string | null = former?.id ?? soleLeaderOf(derivation)
    if (id === null) wasLeaderless = true
    else if (id !== nodeId) former = memberIn(moment, cluster, id)
    else if (wasLeaderless) break
    // A leader that has failed reports no address, while the others still name it.
    if (former?.address) break
  }
  return former
}

function fromHistory(event: RecordedEvent, ports: ReplayPorts): Occurrence | undefined {
  const [found, cluster] = [ports.occurrences.ofEvent(event), ports.cluster(event.clusterId ?? '')]
  if (found?.trigger !== 'leader.changed' || cluster === null)
    return found && { ...found, cluster, ...found.describe() }
  return leaderChange(cluster, event.atMs, {
    oldLeader: formerLeader(cluster, event, ports),
    newLeader: ports.occurrences.member(cluster.id, event.nodeId),
  })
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
  if (occurrence) {
    // The history has only the message of an alert or an operation.
    const example = exampleData(occurrence.trigger, definition, occurrences.leader(event.clusterId), occurrence.atMs)
    return asTest(toEnvelope({ ...occurrence, data: { ...example, ...occurrence.data } }))
  }
  if (eventId !== undefined)
    return fail(
      'not-found',
      event ? t`The event ${eventId} is of a kind that does not trigger functions.` : t`There is no event ${eventId}.`,
      bySurface('Specify an id from `quorate function runs`, or from `quorate events --json`.', ''),
    )
  const cluster = clusters.find(({ id }) => id === (clusterId ?? id)) ?? null
  const [leader, [first = 'http']] = [occurrences.leader(cluster?.id ?? null), triggers]
  const data = exampleData(first, definition, leader, nowMs())
  return asTest(toEnvelope({ trigger: first, cluster, atMs: nowMs(), data }))
}
