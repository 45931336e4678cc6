/** Describes what has happened as CloudEvents. */
import { randomUUID } from 'node:crypto'
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { CloudEvent } from '#contract/functions'
import type { RecordedEvent } from '#contract/history'
import type { Plan, Run } from '#contract/plans'
import { TRIGGER_NAMES, TRIGGERS, type Trigger } from '#contract/triggers'
import { splitHostPort } from '#core/base'
import { clientAddressOf, type ClusterMoment } from '#core/observation'
import { isWritableKind, leaderOf, soleLeaderOf } from '#core/observe'
import { formatInEnglish } from '../engines/messages'

export type Cluster = Pick<ClusterInfo, 'id' | 'name' | 'kind' | 'isManaged'>
export type View = Pick<ClusterView, 'moment' | 'derivation'>

export interface Member {
  readonly id: string
  readonly name: string
  /** Where clients connect, whole and in its two parts. Null if unknown. */
  readonly address: string | null
  readonly host: string | null
  readonly port: number | null
}

/** What has happened, before it has an id. */
export interface Occurrence {
  readonly trigger: Trigger
  readonly cluster: Cluster | null
  readonly atMs: number
  /** The group, route or incident that it is about. */
  readonly subject?: string | undefined
  readonly data: Readonly<Record<string, unknown>>
}

export const toCloudEvent = ({ trigger, cluster, atMs, subject, data }: Occurrence): CloudEvent => ({
  specversion: '1.0',
  id: randomUUID(),
  source:
    cluster === null ? '/quorate' : `/quorate/clusters/${encodeURIComponent(cluster.name.replace(/\p{Cs}/gu, '?'))}`,
  type: `quorate.${trigger}`,
  ...(subject && { subject }),
  time: new Date(atMs).toISOString(),
  datacontenttype: 'application/json',
  data: { cluster: cluster && { id: cluster.id, name: cluster.name, engine: cluster.kind }, ...data },
})

/** `address` is the last known one, for a member that reports none now. */
export function memberIn(moment: ClusterMoment, cluster: Cluster, id: string, known: string | null = null): Member {
  const observation = moment.observations.find(({ nodeId }) => nodeId === id)
  const name = moment.expected.find((each) => each.id === id)?.name ?? observation?.name ?? id
  const address = (observation && clientAddressOf(observation, cluster)) ?? known
  const { host, port } = splitHostPort(address ?? '')
  return { id, name: name || id, address, host: host || null, port: host === '' ? null : port }
}

/**
 * Returns the id of the leader of each group that has a quorum. The group of a cluster with only one is ''. Queues and
 * streams come and go with the workload, and are left out.
 */
export function leadersIn({ derivation }: View): Map<string, string> {
  const hasQuorum = (state: string): boolean => state === 'quorate' || state === 'at-risk'
  const sole = soleLeaderOf(derivation)
  if (sole !== null || derivation.state === 'behind')
    return new Map(sole !== null && hasQuorum(derivation.state) ? [['', sole]] : [])
  const writable = derivation.groups.filter(({ kind }) => isWritableKind(kind))
  return new Map(
    (writable.length > 1 ? writable : []).flatMap((group) => {
      const id = leaderOf(group)
      return id !== null && hasQuorum(group.state) && ['data', 'shard'].includes(group.kind)
        ? [[group.groupId, id]]
        : []
    }),
  )
}

export const triggerOfKind = (kind: string): Trigger | undefined =>
  TRIGGER_NAMES.find((name) => TRIGGERS[name].kinds.includes(kind))

export const eventData = ({ severity, sentence }: Omit<RecordedEvent, 'id'>) => ({
  message: formatInEnglish(sentence),
  severity,
  details: sentence.parameters,
})

export const operationData = (
  { id, verb, summary, input, author }: Plan,
  run?: Partial<Pick<Run, 'state' | 'failure'>>,
) => ({
  message: summary.en,
  operation: { id, verb, input, author, state: run?.state ?? 'running', failure: run?.failure?.message.en ?? null },
})
