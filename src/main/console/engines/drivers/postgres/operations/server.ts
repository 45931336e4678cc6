/** What operations read from a server. */
import * as v from 'valibot'
import { errorText, t } from '#core/base'
import { positionLabel, type NodeObservation } from '#core/observation'
import { memberName, OperationError, type ClusterSnapshot, type Context } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { parseConninfo, secretsOf, withoutSecrets, type Conninfo } from '../conninfo'
import { DEFAULT_APPLICATION_NAME } from '../identity'
import { json, lsn, rowsAsJson } from '../columns'
import {
  CAPACITY_SETTINGS,
  servesStandby,
  STATUS_PARTS,
  statusQuery,
  statusSchema,
  type Status,
  type StatusPart,
} from '../queries'
import { timelineOf, walEndOf } from '../wal-positions'
import type { PostgresControl } from './control'

export type PgContext = Context<PostgresControl>

export const RECOVERY_TARGETS = [
  'recovery_target',
  'recovery_target_lsn',
  'recovery_target_name',
  'recovery_target_time',
  'recovery_target_xid',
] as const
const SETTINGS = [
  ...CAPACITY_SETTINGS,
  ...RECOVERY_TARGETS,
  'allow_alter_system',
  'archive_mode',
  'cluster_name',
  'config_file',
  'data_directory',
  'default_transaction_read_only',
  'fsync',
  'full_page_writes',
  'hot_standby',
  'max_replication_slots',
  'primary_conninfo',
  'primary_slot_name',
  'recovery_min_apply_delay',
  'recovery_target_timeline',
  'synchronous_commit',
  'synchronous_standby_names',
  'track_commit_timestamp',
  'wal_level',
] as const
export type SettingName = (typeof SETTINGS)[number]

const SETTINGS_QUERY = json(
  `select ${rowsAsJson(`select name, setting, source = 'command line' as "isFixed",
  coalesce(sourcefile ~ 'postgresql.auto.conf$', false) as "isAltered" from pg_settings where name in ('${SETTINGS.join(`', '`)}')`)} as rows`,
)
const settingsSchema = v.object({
  rows: v.array(
    v.object({ name: v.picklist(SETTINGS), setting: v.string(), isFixed: v.boolean(), isAltered: v.boolean() }),
  ),
})

/** Stored with the plan, so it holds no secret. WAL positions are decimal. */
export interface Server extends Pick<Status, 'systemId' | 'versionNumber' | 'port' | 'address' | 'receiver'> {
  readonly isPrimary: boolean
  readonly timeline: number
  readonly walEnd: string
  readonly replayed: string
  readonly isReplayPaused: boolean
  readonly socketFolder: string
  /** primary_conninfo without its secrets, and their keywords. */
  readonly conninfo: Conninfo
  readonly secretKeywords: readonly string[]
  /** Without primary_conninfo. */
  readonly settings: Readonly<Partial<Record<SettingName, string>>>
  /** Set on the command line, which ALTER SYSTEM does not override. */
  readonly fixed: readonly SettingName[]
  /** Set by ALTER SYSTEM. */
  readonly altered: readonly SettingName[]
  readonly standbys: readonly Pick<Status['senders'][number], 'application' | 'address' | 'slot' | 'sync'>[]
  /** The application names of its archivers and logical subscribers. */
  readonly consumers: readonly string[]
  readonly slots: readonly { readonly name: string; readonly isActive: boolean; readonly isUsable: boolean }[]
}

/** By member id. Members that did not respond are omitted. */
export type Servers = Readonly<Record<string, Server>>

export interface Named {
  readonly id: string
  readonly name: string
}
export interface Member extends Named {
  readonly server: Server
}

const OF_POLLS_ONLY: readonly StatusPart[] = [
  'txid_status',
  'pg_stat_subscription',
  'pg_stat_get_activity',
  'pg_stat_replication_slots',
]
const STATUS_QUERY = statusQuery(STATUS_PARTS.filter((part) => !OF_POLLS_ONLY.includes(part)))

export const readStatus = (control: PostgresControl): Promise<Status> => control.read(STATUS_QUERY, statusSchema)

/** The result holds passwords. */
export const readConninfo = async (control: PostgresControl): Promise<Conninfo> =>
  parseConninfo(await control.read(`select to_json(current_setting('primary_conninfo'))::text`, v.string()))

export const readSetting = (control: PostgresControl, name: SettingName): Promise<string> =>
  control.read(`select to_json(current_setting('${name}'))::text`, v.string())

const POSITIONS = {
  flushed: 'pg_current_wal_flush_lsn()',
  received: 'greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())',
  replayed: 'pg_last_wal_replay_lsn()',
} as const

export const readPosition = (control: PostgresControl, stage: keyof typeof POSITIONS): Promise<bigint> =>
  control.read(`select to_json(${POSITIONS[stage]})::text`, lsn)

export const formatLsn = (value: bigint | string): string => positionLabel({ value: BigInt(value), notation: 'lsn' })

/** Waits a moment for a standby to reach a position of its primary. */
export const reaches = (
  control: PostgresControl,
  stage: 'received' | 'replayed',
  position: bigint,
  timeoutMs: number,
): Promise<boolean> =>
  waitUntil(async () => (await readPosition(control, stage)) >= position, { timeoutMs, intervalMs: 20 })

async function queryServer(control: PostgresControl): Promise<Server> {
  const status = await readStatus(control)
  const { rows } = await control.read(SETTINGS_QUERY, settingsSchema)
  const { systemId, versionNumber, port, address, receiver, standby, senders } = status
  const { primary_conninfo: conninfoText = '', ...settings }: Server['settings'] = Object.fromEntries(
    rows.map(({ name, setting }) => [name, setting]),
  )
  const conninfo = parseConninfo(conninfoText)
  return {
    ...{ systemId, versionNumber, port, address, receiver, settings },
    isPrimary: standby === null,
    timeline: Number(timelineOf(status)),
    walEnd: String(walEndOf(status) ?? 0n),
    replayed: String(standby?.replayed ?? 0n),
    isReplayPaused: standby?.isPaused === true,
    socketFolder: status.socketFolders.split(',')[0]?.trim() ?? '',
    conninfo: withoutSecrets(conninfo),
    secretKeywords: Object.keys(secretsOf(conninfo)),
    fixed: rows.filter(({ isFixed }) => isFixed).map(({ name }) => name),
    altered: rows.filter(({ isAltered }) => isAltered).map(({ name }) => name),
    standbys: senders
      .filter((sender) => servesStandby(sender) && sender.state === 'streaming')
      .map(({ application, address, slot, sync }) => ({ application, address, slot, sync })),
    consumers: senders.filter((sender) => !servesStandby(sender)).map(({ application }) => application),
    slots: status.slots.map(({ name, kind, isActive, status: wal, invalidation }) => ({
      name,
      isActive,
      isUsable: kind === 'physical' && wal !== 'lost' && invalidation === null,
    })),
  }
}

/** For conditions: a member that cannot be read makes the status unknown, with this reason. */
export const asking = <Value>({ name }: Named, reading: Promise<Value>): Promise<Value> =>
  reading.catch((error: unknown) => {
    throw new OperationError({
      message: t`${name} cannot be checked. ${errorText(error)}`,
      advice: t`Restore access to ${name}, and plan again.`,
    })
  })

/** Conditions are asked at once, and share one reading of each server. */
const readings = new WeakMap<PostgresControl, Promise<Server>>()

export async function readServer(context: PgContext, member: Named): Promise<Server> {
  const control = context.control(member.id)
  const reading = readings.get(control) ?? queryServer(control).finally(() => readings.delete(control))
  readings.set(control, reading)
  return asking(member, reading)
}

export const readMember = async (context: PgContext, { id, name }: Named): Promise<Member> => ({
  id,
  name,
  server: await readServer(context, { id, name }),
})

/** Reads the members that respond. */
export async function readResponding(context: PgContext, members: readonly Named[]): Promise<Member[]> {
  const results = await Promise.allSettled(members.map((member) => readMember(context, member)))
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
}

export const named = (cluster: ClusterSnapshot, id: string): Named => ({ id, name: memberName(cluster, id) })
export const allMembers = ({ moment }: ClusterSnapshot): Named[] =>
  moment.expected.map(({ id, name }) => ({ id, name }))
export const byId = (members: readonly Member[]): Servers =>
  Object.fromEntries(members.map(({ id, server }) => [id, server]))
export const membersIn = (cluster: ClusterSnapshot, servers: Servers): Member[] =>
  allMembers(cluster).flatMap((member) => {
    const server = servers[member.id]
    return server === undefined ? [] : [{ ...member, server }]
  })
export const observationOf = ({ moment }: Pick<ClusterSnapshot, 'moment'>, id: string): NodeObservation | undefined =>
  moment.observations.find(({ nodeId }) => nodeId === id)

/** The member that it streams from; null if it does not stream, or its source is no known member. */
export function upstreamOf(cluster: Pick<ClusterSnapshot, 'moment'>, id: string): string | null {
  const leaderId = observationOf(cluster, id)?.groups[0]?.leaderId
  return typeof leaderId === 'string' && leaderId !== id ? leaderId : null
}

/** The name that it has, or would have, as a standby. */
export const applicationNameOf = ({ conninfo, settings }: Server): string =>
  conninfo['application_name'] || settings.cluster_name || DEFAULT_APPLICATION_NAME

export const isDelayed = ({ settings }: Server): boolean => Number(settings.recovery_min_apply_delay) > 0
export const hasUpstream = ({ conninfo }: Server): boolean => Object.keys(conninfo).length > 0
