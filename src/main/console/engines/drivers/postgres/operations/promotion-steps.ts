/** The SQL steps that a switchover and a failover share. */
import pg from 'pg'
import * as v from 'valibot'
import { listed, listedNames, t } from '#core/base'
import { namesOf } from '#console/operations/members'
import { OperationError, type Step } from '#console/operations/verb'
import { formatConninfo, secretsOf, type Conninfo } from '../conninfo'
import { IN_RECOVERY, type PostgresControl } from './control'
import { readConninfo, readSetting, readStatus, type Named, type PgContext, type SettingName } from './server'
import { changesSyncNames, followsPromptly, missingSlotsOf, type Follower, type Succession } from './succession'
import { requiredCount } from './sync-names'

export type PgStep = Step<PostgresControl>

/** For a command that takes milliseconds. */
export const QUICK_MS = 10_000
const FOLLOW_TIMEOUT_MS = 60_000
/** A standby replays all the WAL that it holds before it accepts writes. */
const PROMOTE_TIMEOUT_MS = 600_000
const RELOAD = 'SELECT pg_reload_conf()'

const literal = (value: string): string => pg.escapeLiteral(value).trim()
export const setStatement = (name: SettingName, value: string): string => `ALTER SYSTEM SET ${name} = ${literal(value)}`
const createSlot = (slot: string): string => `SELECT pg_create_physical_replication_slot(${literal(slot)}, true)`
const dropSlot = (slot: string): string => `SELECT pg_drop_replication_slot(${literal(slot)})`
const shown = (statements: readonly string[]): string => statements.map((each) => `${each};`).join('\n')

export const readLog = ({ name }: Named) => t`Read ${name}’s server log.`

async function existing(context: PgContext, { id }: Named, slots: readonly string[]): Promise<string[]> {
  const query = `select to_json(array(select slot_name from pg_replication_slots where slot_name in (${slots.map(literal).join(', ')})))::text`
  const found = await context.control(id).read(query, v.array(v.string()))
  return slots.filter((slot) => found.includes(slot))
}

async function dropSlots(context: PgContext, member: Named, slots: readonly string[]): Promise<void> {
  await context.control(member.id).execute((await existing(context, member, slots)).map(dropSlot))
}

export const dropSlotsStep = (member: Named, slots: readonly string[]): PgStep => ({
  id: 'drop-slots',
  memberId: member.id,
  title: t`Drop slots on ${member.name}: ${listed(slots)}`,
  command: shown(slots.map(dropSlot)),
  timeoutMs: QUICK_MS,
  isDone: async (context) => (await existing(context, member, slots)).length === 0,
  send: (context) => dropSlots(context, member, slots),
})

/** Somebody may have promoted the successor since, and it then needs what was prepared. */
async function assertStandby(context: PgContext, { id, name }: Named): Promise<void> {
  if (await context.control(id).read(IN_RECOVERY, v.boolean())) return
  throw new OperationError({
    message: t`${name} has been promoted, so it keeps its slots and synchronous standbys.`,
    advice: t`Check that ${name} is the only primary, and point the others at it.`,
  })
}

export const createSlotsStep = (successor: Named, slots: readonly string[]): PgStep => ({
  id: 'create-slots',
  memberId: successor.id,
  title: t`Create the standbys’ slots on ${successor.name}`,
  command: shown(slots.map(createSlot)),
  timeoutMs: QUICK_MS,
  isDone: async (context) => (await existing(context, successor, slots)).length === slots.length,
  async send(context) {
    const present = await existing(context, successor, slots)
    await context.control(successor.id).execute(slots.filter((slot) => !present.includes(slot)).map(createSlot))
  },
  undo: (context) => assertStandby(context, successor).then(() => dropSlots(context, successor, slots)),
})

/** The journal's key for an ALTER SYSTEM that was rejected, as its undo would be. */
const REJECTED = 'synchronous-standbys-rejected'

/** A standby ignores the setting, so it is in effect from the first commit. */
function syncNamesStep({ successor: { id, name, server }, syncNames }: Succession): PgStep {
  const setting = 'synchronous_standby_names'
  const before = server.settings[setting] ?? ''
  const statements = [setStatement(setting, syncNames), RELOAD]
  const restore = server.altered.includes(setting) ? setStatement(setting, before) : `ALTER SYSTEM RESET ${setting}`
  return {
    id: 'set-synchronous-standbys',
    memberId: id,
    title: t`Set the synchronous standbys of ${name}`,
    command: shown(statements),
    timeoutMs: QUICK_MS,
    isDone: async (context) => (await readSetting(context.control(id), setting)) === syncNames,
    async send(context) {
      const isFirst = context.recall(REJECTED) !== 'false'
      context.remember(REJECTED, 'false')
      await context
        .control(id)
        .execute(statements)
        .catch((error: unknown) => {
          if (isFirst && error instanceof OperationError && error.hadNoEffect) context.remember(REJECTED, 'true')
          throw error
        })
    },
    async undo(context) {
      await assertStandby(context, { id, name })
      if (context.recall(REJECTED) !== 'true') await context.control(id).execute([restore, RELOAD])
    },
  }
}

/** Gives the successor its slots and synchronous standbys while it is still a standby. */
export function preparationSteps(succession: Succession): PgStep[] {
  const slots = missingSlotsOf(succession)
  return [
    ...(slots.length > 0 ? [createSlotsStep(succession.successor, slots)] : []),
    ...(changesSyncNames(succession) ? [syncNamesStep(succession)] : []),
  ]
}

export const PROMOTE_STEP = 'promote'

export function promoteStep(successor: Named): PgStep {
  const statements = ['SELECT pg_promote(false)']
  return {
    id: PROMOTE_STEP,
    memberId: successor.id,
    title: t`Promote ${successor.name}`,
    command: shown(statements),
    isPointOfNoReturn: true,
    promotes: true,
    timeoutMs: PROMOTE_TIMEOUT_MS,
    advice: readLog(successor),
    isDone: async (context) => !(await context.control(successor.id).read(IN_RECOVERY, v.boolean())),
    send: (context) => context.control(successor.id).execute(statements),
  }
}

/** The keywords of the secrets in its new primary_conninfo. */
export const secretKeywordsOf = ({ secretsFrom, usesReplicationLogin }: Follower): string[] => [
  ...new Set([...secretsFrom.server.secretKeywords, ...(usesReplicationLogin ? ['password'] : [])]),
]

/** The secrets are read when the step runs, and are never stored. */
async function readSecrets(context: PgContext, follower: Follower): Promise<Conninfo> {
  const control = context.control(follower.secretsFrom.id)
  const secrets = secretsOf(await readConninfo(control))
  return follower.usesReplicationLogin ? { ...secrets, password: control.access.replication?.password ?? '' } : secrets
}

export function repointStep(follower: Follower, successor: Named): PgStep {
  const { id, name, conninfo, slot, server } = follower
  const statements = (secrets: Conninfo): string[] => [
    setStatement('primary_conninfo', formatConninfo({ ...conninfo, ...secrets })),
    ...(slot === server.settings.primary_slot_name ? [] : [setStatement('primary_slot_name', slot)]),
    RELOAD,
  ]
  return {
    id: `repoint-${id}`,
    memberId: id,
    title: t`Point ${name} at ${successor.name}`,
    command: shown(statements(Object.fromEntries(secretKeywordsOf(follower).map((keyword) => [keyword, '…'])))),
    timeoutMs: QUICK_MS,
    advice: readLog(follower),
    async isDone(context) {
      const wanted = { ...conninfo, ...(await readSecrets(context, follower)) }
      const found = await readConninfo(context.control(id))
      return (
        Object.keys({ ...wanted, ...found }).every((keyword) => (wanted[keyword] ?? '') === (found[keyword] ?? '')) &&
        (await readSetting(context.control(id), 'primary_slot_name')) === slot
      )
    },
    async send(context) {
      const secrets = await readSecrets(context, follower)
      await context.control(id).execute(statements(secrets), Object.values(secrets))
    },
  }
}

const SYNC_STANDBYS = `select count(*)::text from pg_stat_replication where state = 'streaming' and sync_state in ('sync', 'quorum')`

export const awaitSyncStandbysStep = ({ successor: { id, name }, syncNames }: Succession): PgStep => ({
  id: 'await-synchronous-standbys',
  memberId: id,
  title: t`Wait until ${name} has its synchronous standbys`,
  command: '',
  timeoutMs: FOLLOW_TIMEOUT_MS,
  advice: t`Commits on ${name} are waiting for a standby. Read the standbys’ logs, or reset synchronous_standby_names on ${name}.`,
  async isDone(context) {
    const control = context.control(id)
    if ((await control.read(SYNC_STANDBYS, v.number())) >= requiredCount(syncNames)) return true
    return (await readSetting(control, 'synchronous_standby_names')) === ''
  },
})

export function awaitFollowersStep({ successor, followers }: Succession): PgStep {
  const awaited = followers.filter(followsPromptly)
  return {
    id: 'await-standbys',
    memberId: successor.id,
    title: t`Wait until the standbys stream from ${successor.name}`,
    command: '',
    timeoutMs: FOLLOW_TIMEOUT_MS,
    advice: t`${successor.name} is the primary. Read the logs of ${listedNames(namesOf(awaited))}: pg_hba.conf on ${successor.name} must allow their connections.`,
    async isDone(context) {
      const [leader, ...standbys] = await Promise.all(
        [successor, ...awaited].map(({ id }) => readStatus(context.control(id))),
      )
      return standbys.every(
        ({ standby, receiver }) => receiver?.isStreaming === true && standby?.timeline === leader?.primary?.timeline,
      )
    },
  }
}
