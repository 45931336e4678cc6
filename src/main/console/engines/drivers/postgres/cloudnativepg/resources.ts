/** The fields of the operator's resources that Quorate keeps. Pure. */
import * as v from 'valibot'
import { MEMBERS_MAX } from '#console/engines/limits'
import { number, text as boundedText } from '../columns'
import { CLUSTERS } from './address'

export const API_GROUP = CLUSTERS.group
export const FENCING = 'cnpg.io/fencedInstances'
export const HIBERNATION = 'cnpg.io/hibernation'
/** The reasons of the hibernation condition with which the operator stops the pods. */
const HIBERNATING_REASONS = ['DeletingPods', 'WaitingPodsDeletion', 'Hibernated']
/** The only way to enable the failover quorum in 1.27. In later versions it overrides the field. */
const FAILOVER_QUORUM = 'alpha.cnpg.io/failoverQuorum'

export const PHASES = {
  healthy: 'Cluster in healthy state',
  switchover: 'Switchover in progress',
  failover: 'Failing over',
  upgrade: 'Upgrading cluster',
  awaitsUser: 'Waiting for user action',
  diskFull: 'Not enough disk space',
} as const

export const text = v.nullish(boundedText, '')
export const list = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.array(item), [])
/** These become parts of paths and commands. */
export const objectName = v.pipe(v.string(), v.regex(/^[a-z\d][a-z\d.-]{0,62}$/))
const metadata = v.object({ name: v.string(), namespace: v.string() })

const specSchema = v.object({
  instances: v.nullish(number, 1),
  minSyncReplicas: v.nullish(number, 0),
  maxSyncReplicas: v.nullish(number, 0),
  postgresql: v.nullish(
    v.object({
      parameters: v.nullish(v.object({ synchronous_commit: v.nullish(boundedText, 'on') }), {}),
      synchronous: v.nullish(
        v.object({
          number,
          dataDurability: text,
          failoverQuorum: v.nullish(v.boolean(), false),
          maxStandbyNamesFromCluster: v.nullish(number),
          standbyNamesPre: list(text),
          standbyNamesPost: list(text),
        }),
      ),
    }),
    {},
  ),
  replica: v.nullish(
    v.object({ enabled: v.nullish(v.boolean()), self: text, primary: text, source: text, minApplyDelay: text }),
  ),
  externalClusters: list(v.object({ name: text, connectionParameters: v.nullish(v.object({ host: text }), {}) })),
  replicationSlots: v.nullish(
    v.object({ highAvailability: v.nullish(v.object({ slotPrefix: v.nullish(boundedText) })) }),
  ),
  monitoring: v.nullish(v.object({ tls: v.nullish(v.object({ enabled: v.nullish(v.boolean()) })) })),
  managed: v.nullish(
    v.object({ roles: list(v.object({ name: text, passwordSecret: v.nullish(v.object({ name: text })) })) }),
    {},
  ),
})

const statusSchema = v.object({
  phase: text,
  phaseReason: text,
  currentPrimary: text,
  /** `pending` while a failover waits for the standbys to lose the former primary. */
  targetPrimary: text,
  /** One for each volume, so also those without a pod. */
  instanceNames: v.pipe(list(objectName), v.maxLength(MEMBERS_MAX)),
  initializingPVC: list(text),
  timelineID: v.nullish(v.pipe(number, v.integer()), 0),
  systemID: v.fallback(v.nullable(v.pipe(v.string(), v.regex(/^\d{1,20}$/))), null),
  conditions: list(v.looseObject({ type: text, reason: v.nullish(v.string()) })),
})

export const clusterSchema = v.pipe(
  v.object({
    metadata: v.object({
      ...metadata.entries,
      uid: text,
      creationTimestamp: text,
      resourceVersion: v.string(),
      generation: v.nullish(number, 0),
      annotations: v.nullish(
        v.object({
          [FENCING]: v.fallback(v.pipe(v.string(), v.parseJson(), v.array(boundedText)), []),
          [HIBERNATION]: text,
          [FAILOVER_QUORUM]: text,
          'cnpg.io/reconciliationLoop': text,
        }),
      ),
    }),
    spec: specSchema,
    status: v.nullish(statusSchema, { systemID: null }),
  }),
  v.transform(({ metadata: { annotations, ...about }, spec, status }) => ({
    ...about,
    ...status,
    spec,
    /** Names of instances, or `*`. */
    fenced: annotations?.[FENCING] ?? [],
    isHibernating:
      annotations?.[HIBERNATION] === 'on' &&
      status.conditions.some(({ type, reason }) => type === HIBERNATION && HIBERNATING_REASONS.includes(reason ?? '')),
    hasFailoverQuorum: annotations?.[FAILOVER_QUORUM]
      ? /^(1|t|true)$/i.test(annotations[FAILOVER_QUORUM])
      : spec.postgresql.synchronous?.failoverQuorum === true,
    isUnreconciled: annotations?.['cnpg.io/reconciliationLoop'] === 'disabled',
    isReplica: spec.replica
      ? (spec.replica.enabled ?? (spec.replica.self || about.name) !== spec.replica.primary)
      : false,
  })),
)
export type ClusterResource = v.InferOutput<typeof clusterSchema>

export const isFenced = (resource: ClusterResource | undefined, instance: string): boolean =>
  resource?.fenced.some((each) => each === '*' || each === instance) === true

/** True for the slots that the operator keeps for its instances. */
export const isOperatorSlot = (resource: ClusterResource | undefined, slot: string): boolean =>
  slot.startsWith(resource?.spec.replicationSlots?.highAvailability?.slotPrefix || '_cnpg_')

/** Parses a duration in Go's notation, such as `1h30m0s`. Returns 0 for an empty text. */
export function goDurationMs(duration: string): number {
  const amountOf = (unit: string): number => Number(new RegExp(`([\\d.]+)${unit}(?!s)`).exec(duration)?.[1]) || 0
  return ((amountOf('h') * 60 + amountOf('m')) * 60 + amountOf('s')) * 1_000
}

export const leaseSchema = v.pipe(
  v.object({
    metadata,
    spec: v.nullish(
      v.object({ holderIdentity: text, renewTime: text, leaseDurationSeconds: v.nullish(number, 15) }),
      {},
    ),
  }),
  v.transform(({ metadata: about, spec }) => ({
    ...about,
    /** Empty once it is released. */
    holder: spec.holderIdentity,
    /** By the holder's clock. */
    renewedAtMs: Date.parse(spec.renewTime) || 0,
    durationMs: 1_000 * spec.leaseDurationSeconds,
  })),
)
export type Lease = v.InferOutput<typeof leaseSchema>
export const leasesNamed = (name: string) => ({ group: 'coordination.k8s.io', plural: 'leases', name })
