/** An instance's `/pg/status`, in the form of the status that SQL yields. Pure. */
import * as v from 'valibot'
import { lsn, name, number } from '../columns'
import { STATUS_PARTS, type Status, type StatusPart, type WalSender } from '../queries'
import { MANAGER, PORT } from './address'
import type { ClusterView, Instance } from './cluster'
import type { MetricsSample } from './instance-metrics'
import { list, text, type ClusterResource } from './resources'

const ROWS_MAX = 256
const flag = v.nullish(v.boolean(), false)
const position = v.fallback(v.nullable(lsn), null)

/** PostgreSQL's own format, as in `1 day 00:00:01.5`. The operator writes 0 for a lag that was not measured. */
const seconds = v.pipe(
  text,
  v.transform((interval) => {
    const [, days = 0, hours, minutes, rest] = /^(?:(\d+) days? )?(\d+):(\d+):([\d.]+)$/.exec(interval) ?? []
    return ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(rest) || null
  }),
)

const senderSchema = v.object({
  applicationName: name,
  state: v.nullish(name, 'startup'),
  syncState: v.fallback(v.picklist(['sync', 'quorum', 'potential', 'async']), 'async'),
  /** What was sent, despite its name. */
  receivedLsn: position,
  writeLsn: position,
  flushLsn: position,
  replayLsn: position,
  flushLag: seconds,
  replayLag: seconds,
})

export const instanceStatusSchema = v.object({
  systemID: v.pipe(text, v.regex(/^(-?\d{1,20})?$/)),
  isPrimary: v.boolean(),
  replayPaused: flag,
  isWalReceiverActive: flag,
  isPgRewindRunning: flag,
  /** While an instance is fenced or restarts, it answers 200 with its error here. */
  mightBeUnavailableMaskedError: text,
  currentLsn: position,
  receivedLsn: position,
  replayLsn: position,
  currentWAL: text,
  /** That of the last checkpoint, which on a standby can be several promotions old. */
  timeLineID: v.nullish(v.pipe(number, v.integer()), 0),
  isArchivingWAL: flag,
  lastFailedWAL: v.nullish(name, null),
  /** Only the cluster's own instances. */
  replicationInfo: list(senderSchema),
  replicationSlotsInfo: list(
    v.object({
      slotName: name,
      slotType: v.picklist(['physical', 'logical']),
      database: v.nullish(name, null),
      active: flag,
      restartLsn: position,
      walStatus: v.nullish(name, null),
      safeWalSize: v.nullish(v.pipe(number, v.integer()), null),
    }),
  ),
})
export type InstanceStatus = v.InferOutput<typeof instanceStatusSchema>

const senderOf = (sender: InstanceStatus['replicationInfo'][number]): WalSender => ({
  application: sender.applicationName,
  state: sender.state,
  sync: sender.syncState,
  sent: sender.receivedLsn,
  written: sender.writeLsn,
  flushed: sender.flushLsn,
  replayed: sender.replayLsn,
  lagSeconds: sender.replayLag,
  flushLagSeconds: sender.flushLag,
  isLogical: false,
  address: null,
  slot: null,
  sinceMs: 0,
  repliedAtMs: null,
})

/** How many standbys a commit waits for. Unless durability is required, the operator asks only for those it has. */
function awaitedCount({ replicationInfo }: InstanceStatus, resource: ClusterResource | undefined): number {
  const streaming = replicationInfo.filter(({ state }) => state === 'streaming')
  const present = streaming.filter(({ syncState }) => syncState !== 'async').length
  const wanted = resource?.spec.postgresql.synchronous
  if (!wanted) return Math.min(present, resource?.spec.maxSyncReplicas || 1)
  const hasUnseen = wanted.standbyNamesPre.length + wanted.standbyNamesPost.length > 0
  const isApplied = present > 0 || streaming.length === 0
  return wanted.dataDurability !== 'preferred' && isApplied && !hasUnseen
    ? wanted.number
    : Math.min(present, wanted.number)
}

/** The host that an instance should stream from; empty if it only restores from an archive. */
function upstreamOf({ cluster, name: own }: Instance, { lastResource, primary }: ClusterView): string {
  if (!lastResource?.isReplica || own !== primary) return `${cluster.reference.cluster}-rw`
  const { externalClusters, replica } = lastResource.spec
  return externalClusters.find((each) => each.name === replica?.source)?.connectionParameters.host ?? ''
}

export interface Circumstances {
  readonly instance: Instance
  readonly view: ClusterView
  readonly memberId: string
  /** Of the poll before. */
  readonly previous: InstanceStatus | undefined
  readonly sample: MetricsSample | undefined
  /** Nothing has been written since the sample, so what it says of writes may still hold. */
  readonly isQuiet: boolean
  readonly nowMs: number
}

/** A WAL receiver also runs while it fails to connect, so the primary or new WAL must confirm that it streams. */
function standbyOf(
  own: InstanceStatus,
  { instance, view, memberId, previous }: Circumstances,
): Pick<Status, 'standby' | 'receiver' | 'conninfo'> {
  const [{ sightings }, { primary, lastResource }, host] = [instance.cluster, view, upstreamOf(instance, view)]
  const source = lastResource?.isReplica ? undefined : sightings.of(primary)?.group
  const isListed = source?.peers.some(({ id, flow }) => id === memberId && flow !== 'startup') ?? true
  const hasReceived = previous?.isWalReceiverActive === true && previous.receivedLsn !== own.receivedLsn
  const isStreaming = own.isWalReceiverActive && (isListed || hasReceived)
  const [checkpointed, followed] = [BigInt(own.timeLineID), sightings.timelineOf(instance.name)]
  const last = followed > checkpointed ? followed : checkpointed
  const current =
    instance.name === primary ? last : sightings.timelineOf(primary) || BigInt(lastResource?.timelineID ?? 0)
  return {
    conninfo: host && `host=${host}`,
    standby: {
      // Behind the primary's, it may be on any timeline since. 0 stands for unknown.
      timeline: last >= current ? last : isStreaming ? current : 0n,
      received: own.receivedLsn,
      replayed: own.replayLsn,
      isPaused: own.replayPaused,
      // Only whether there is a delay matters.
      delayMs: Number(lastResource?.isReplica === true && /[1-9]/.test(lastResource.spec.replica?.minApplyDelay ?? '')),
      hasRestoreCommand: true,
    },
    receiver: isStreaming
      ? { host, port: PORT, isStreaming, slot: null, sinceMs: null, silentMs: null, timeoutMs: 0 }
      : null,
  }
}

export function statusOf(own: InstanceStatus, circumstances: Circumstances): Status {
  const { instance, view, sample, isQuiet, nowMs } = circumstances
  const [written, awaited] = [own.isPrimary ? own.currentLsn : null, awaitedCount(own, view.lastResource)]
  const read: readonly StatusPart[] = own.isPrimary
    ? ['pg_stat_wal_receiver', 'pg_stat_replication', 'pg_replication_slots']
    : ['pg_stat_wal_receiver']
  const source = 'configuration file'
  return {
    systemId: BigInt.asUintN(64, BigInt(own.systemID)).toString(),
    clusterName: instance.cluster.reference.cluster,
    manager: MANAGER,
    port: PORT,
    nowMs,
    versionNumber: sample?.versionNumber ?? Infinity,
    syncNames: awaited > 0 ? `ANY ${awaited} (*)` : '',
    settings: [
      { name: 'default_transaction_read_only', value: isQuiet && sample?.isReadOnly ? 'on' : 'off', source },
      {
        name: 'synchronous_commit',
        value: view.lastResource?.spec.postgresql.parameters.synchronous_commit ?? 'on',
        source,
      },
    ],
    ...(written === null
      ? { primary: null, ...standbyOf(own, circumstances) }
      : {
          primary: {
            timeline: BigInt(parseInt(own.currentWAL.slice(0, 8), 16) || own.timeLineID),
            written,
            flushed: written,
            promotedAt: null,
            xidAge: sample?.xidAge,
            multixactAge: sample?.multixactAge,
          },
          standby: null,
          receiver: null,
          conninfo: '',
        }),
    senders: own.replicationInfo.slice(0, ROWS_MAX).map(senderOf),
    slots: own.replicationSlotsInfo
      .slice(0, ROWS_MAX)
      .map((slot) => ({
        name: slot.slotName,
        kind: slot.slotType,
        database: slot.database,
        isActive: slot.active,
        restart: slot.restartLsn,
        status: slot.walStatus,
        safeBytes: slot.safeWalSize === null ? null : BigInt(slot.safeWalSize),
        invalidation: null,
      })),
    notArchived: own.isPrimary && !own.isArchivingWAL ? own.lastFailedWAL : null,
    // None of the rest is reported.
    unread: STATUS_PARTS.filter((part) => !read.includes(part)).map((part) => ({ part, error: '' })),
    decoded: [],
    startedAt: 0n,
    address: null,
    socketFolders: '',
    statusIntervalMs: 0,
    capacities: [],
    overrides: [],
    databases: [],
    limits: [],
    stuckSubscriptions: [],
  }
}
