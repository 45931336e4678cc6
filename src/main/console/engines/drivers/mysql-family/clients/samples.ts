/** Turns the rows of a server's sessions into a sample of its clients. Pure. */
import { redactStatement } from '#core/base'
import { ACTIVITY_LIMITS } from '#core/observation'
import type { ClientName, ClientSample, Wait, Work, WriteInProgress } from '#core/observation'
import { STATES } from '../process-list'
import type { ActiveRow, ApplierRow, CensusRow } from './session-queries'
import type { UserWork } from './users'

export const AWAITS_STANDBY = /semi-sync ack|flow control/i
/** Writers take MyISAM's table level locks from one another, but none of these. */
export const AWAITS_TABLE = /^Waiting for (.* metadata lock|table flush|(global read|commit|backup) lock)/
const AWAITS_LOCK = /^(Waiting for .*lock|User lock)$/

const OPENING = String.raw`^(?:[\s(]|/\* \? \*/)*`
const CHANGES_ROWS = new RegExp(`${OPENING}(?:insert|replace|update|delete|load|with)`, 'i')
const TARGET = new RegExp(
  String.raw`${OPENING}(?:insert|replace|update|delete|alter|truncate|select\s[^]*?\sfrom)\s+` +
    String.raw`(?:(?:ignore|low_priority|high_priority|delayed|quick|online|table|into|from)\s+)*((?:[\w$.]|\x60[^\x60]+\x60)+)`,
  'i',
)

/** The lock that a session waits for, as far as the server tells. */
export type LockWait = Pick<Work, 'table' | 'blocker'>

export interface Sessions {
  readonly census: readonly CensusRow[]
  readonly active: readonly ActiveRow[]
  /** By session. */
  readonly locks: ReadonlyMap<string, LockWait>
  /** The statements of long reads by session, if this poll has fetched them. */
  readonly reads?: ReadonlyMap<string, string>
  /** What a commit waits for, unless its state tells. */
  readonly commitWait: Wait
  /** A replica rejects a write at once, so one that is caught there is of an administrator or a temporary table. */
  readonly isReadOnly: boolean
}

export function workOf(text: string): Work {
  const statement = redactStatement(text, 'backslash')
  const table = TARGET.exec(statement)?.[1]?.replaceAll('`', '')
  return { ...(statement && { statement }), ...(table && { table }) }
}

/** A row event has its statement only if the source logs that too. Otherwise MySQL shows an earlier one. */
export function applyingOf({ state, statement, object }: Omit<ApplierRow, 'id'>): Work {
  const verb = /^(\w+)_rows_log_event|row changes \((\w+)\)/.exec(state)?.slice(1).join('').toUpperCase() ?? ''
  const table = object || /on table (.+)/.exec(state)?.[1]?.replace(/[`"]/g, '')
  const work = workOf(statement)
  const isCurrent = verb === '' || CHANGES_ROWS.test(work.statement ?? '')
  return {
    ...(isCurrent ? work : { statement: verb.replace('WRITE', 'INSERT') }),
    ...(table && { table }),
    ...(state.includes('::find_row') && { plan: 'find_row' }),
  }
}

export const isSlowWrite = ({ kind, ageMs }: ActiveRow): boolean =>
  kind !== 'other' && ageMs >= ACTIVITY_LIMITS.slowWriteMs

export const isLongRead = ({ kind, ageMs }: ActiveRow): boolean =>
  kind === 'other' && ageMs >= ACTIVITY_LIMITS.longReadMs

function waitOf({ id, kind, state }: ActiveRow, { locks, commitWait }: Sessions): Wait {
  if (AWAITS_STANDBY.test(state)) return 'standby'
  if (locks.has(id) || AWAITS_TABLE.test(state) || AWAITS_LOCK.test(state)) return 'lock'
  if (STATES.diskFull.test(state)) return 'disk'
  if (kind === 'commit' || STATES.commit.test(state)) return commitWait
  return /^(Waiting|User sleep|wsrep|(Sending|Writing) to (client|net))/i.test(state) ? 'other' : 'cpu'
}

/** Adds up the parts of one client. The oldest read comes first, and is kept. */
function merged(one: ClientSample | undefined, other: ClientSample): ClientSample {
  if (one === undefined) return other
  const active = { ...one.active }
  for (const [wait, sessions] of Object.entries(other.active ?? {}) as [Wait, number][])
    active[wait] = (active[wait] ?? 0) + sessions
  const writes = [...(one.writes ?? []), ...(other.writes ?? [])].sort((first, second) => second.ageMs - first.ageMs)
  return {
    ...other,
    ...one,
    addresses: [...new Set([...(one.addresses ?? []), ...(other.addresses ?? [])])].slice(0, ACTIVITY_LIMITS.addresses),
    connections: one.connections + other.connections,
    active,
    writers: one.writers + other.writers,
    sessionIds: [...(one.sessionIds ?? []), ...(other.sessionIds ?? [])].slice(0, ACTIVITY_LIMITS.sessionIds),
    writes: writes.slice(0, ACTIVITY_LIMITS.writes),
  }
}

function partOf(row: ActiveRow, all: Sessions): ClientSample {
  const { application, user, address, sessions, id, ageMs, state } = row
  const wait = waitOf(row, all)
  const part = { application, user, addresses: [address], connections: 0, active: { [wait]: sessions }, writers: 0 }
  const read = all.reads?.get(id)
  if (read) return { ...part, read: { ageMs, statement: redactStatement(read, 'backslash') } }
  if (all.isReadOnly || !(row.kind === 'write' || isSlowWrite(row))) return part
  const write: WriteInProgress = {
    ageMs,
    wait,
    ...(AWAITS_TABLE.test(state) && { isTableLock: true }),
    ...workOf(row.statement),
    ...all.locks.get(id),
  }
  const writes = Array<WriteInProgress>(Math.min(sessions, ACTIVITY_LIMITS.writes)).fill(write)
  return { ...part, writers: sessions, sessionIds: [Number(id)], writes }
}

const activeIn = ({ active = {} }: ClientSample): number => Object.values(active).reduce((sum, each) => sum + each, 0)

/** Quorate's monitoring never writes, so a writer under its name is an application that shares the login. */
const isOwn = ({ application, user, writers }: ClientSample, ownUser: string): boolean =>
  application === 'quorate' ||
  (user === ownUser && writers === 0) ||
  ['canary', 'operator', 'replication'].some((role) => user === `${ownUser}_${role}`)

/** `users` is the work that the server has counted by user, under the names of their clients. */
export function clientsOf(
  sessions: Sessions,
  users: readonly (ClientName & UserWork)[],
  ownUser: string,
): ClientSample[] {
  const byName = new Map<string, ClientSample>()
  const keyOf = ({ application, user }: ClientName): string => `${application}\n${user}`
  const add = (part: ClientSample): unknown => byName.set(keyOf(part), merged(byName.get(keyOf(part)), part))
  for (const row of sessions.active) add(partOf(row, sessions))
  for (const { application, user, address, sessions: connections } of sessions.census)
    add({ application, user, addresses: [address], connections, writers: 0 })
  for (const { application, user, timed } of users) {
    const writers = byName.get(keyOf({ application, user }))?.writers ? 0 : 1
    add({ application, user, connections: 0, writers, ...(timed && { timed }) })
  }
  const clients = [...byName.values()]
    .filter((each) => !isOwn(each, ownUser))
    .map((each) => ({ ...each, connections: Math.max(each.connections, activeIn(each)) }))
    .sort((a, b) => b.writers - a.writers || activeIn(b) - activeIn(a) || b.connections - a.connections)
  const remainder = clients
    .splice(ACTIVITY_LIMITS.clients)
    .reduce<ClientSample | undefined>((sum, { timed: _timed, ...each }) => merged(sum, each), undefined)
  return remainder ? [...clients, { ...remainder, application: '', user: '' }] : clients
}
