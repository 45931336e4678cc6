import pg from 'pg'
import type { MemberConnection } from '#console/engines/connection/member-connection'
import { LONG_READS_QUERY } from '#console/engines/drivers/postgres/activity-query'
import { BASE_BACKUPS_QUERY } from '#console/engines/drivers/postgres/base-backups'
import { isQueryError, type PgConnection } from '#console/engines/drivers/postgres/connection'
import { DEFAULTS } from '#console/engines/drivers/postgres/constants'
import {
  CLOCK_QUERY,
  partQuery,
  PARTS,
  SERVER_INFO_QUERY,
  SHARED_SESSIONS,
  type StatusPart,
} from '#console/engines/drivers/postgres/queries'
import { RUNNING_VALUE, SAVED_VALUE } from '#console/engines/drivers/postgres/readiness/read'
import { assignmentsWithheld, settingWithheld, statementWithheld } from '#console/engines/drivers/postgres/withheld'
import type { Deck, Playback } from '../deck'
import { Session } from './session'

/** Stands for the session's own process. Any other ID in its place shows a pooler. */
const OWN_PID = 0
const PREPARED = '(prepared) '
const LOCKS_START = 'select to_json(answer)::text from (with locks as materialized'
/** Older tapes lack these parts of the status, so they do not count towards the identity of a request. */
const OPTIONAL_PARTS: readonly StatusPart[] = ['pg_stat_get_activity', 'pg_stat_replication_slots']
const OPTIONAL_TEXTS = OPTIONAL_PARTS.map((part) => ({ within: `,\n${PARTS[part]}`, alone: partQuery(part) }))

/** Today's wording of a statement, and the one under which tapes have it. */
const REWORDINGS: readonly (readonly [string, string])[] = [
  // Only the queries of locks and of the catalog were recorded with this setting.
  ['set local jit = off; ', ''],
  [LOCKS_START, `set local jit = off; ${LOCKS_START}`],
  ['statement_timeout = 3000;\n', 'statement_timeout = 3000; set local jit = off;\n'],
  [SHARED_SESSIONS, ''],
  // The replies have the same form. Those of older tapes have the whole values, which the driver redacts all the same.
  ...['reset_val', RUNNING_VALUE].map((value) => [settingWithheld(value), value] as const),
  [`${SAVED_VALUE} as setting`, 'setting'],
  [assignmentsWithheld('setconfig[1:200]'), 'setconfig[1:200]'],
  [' confirmed_flush_lsn as confirmed,', ''],
  ...OPTIONAL_TEXTS.map(({ within }) => [within, ''] as const),
  ...[1_000, 1_024].map((length) => [statementWithheld(length), `left(query, ${length})`] as const),
  ['(password|secret|_key)', 'password'],
  [`wait_event_type <> 'Client' and `, ''],
  [
    `lower(left(query, 6) collate "C") in ('insert', 'update', 'delete')`,
    `left(query, 32) ~* '^[[:space:]]*(insert|update|delete|merge)'`,
  ],
]

const asRecorded = (text: string): string => REWORDINGS.reduce((rest, [now, then]) => rest.replaceAll(now, then), text)

function decodeRows(request: string, text: string, { retime, latest }: Playback): unknown[] {
  const rows = JSON.parse(text)
  if (request.endsWith(CLOCK_QUERY)) return [[String(retime(Number(rows[0][0])))]]
  if (!request.startsWith(PREPARED)) return rows
  // The long and the short status query share their positions, which must not go back when the two alternate.
  const [[newest]] = JSON.parse(latest(PREPARED) ?? text)
  return [[JSON.stringify({ ...JSON.parse(rows[0][0]), ...JSON.parse(newest) })]]
}

export async function postgres(
  deck: Deck,
  transport: MemberConnection,
  open: () => Promise<PgConnection>,
): Promise<PgConnection> {
  const session = new Session<PgConnection>(deck, 'postgres', transport, isQueryError)
  const statements = new Map<string, string>()
  await session.connect(open, undefined, (error) => {
    const database = /database(?:: | \\")(\w+)/.exec(error)?.[1]
    return database ? database === (transport.access.options?.['database'] || DEFAULTS.database) : undefined
  })
  const pid = session.wire?.pid ?? OWN_PID

  /** The name of a prepared statement depends on the session, so its text identifies it. */
  function requestOf(text: string): string {
    const [, statement, name] = /(?:prepare \w+ as ([^]*); )?execute (\w+)$/.exec(text) ?? []
    if (name === undefined)
      return `${transport.access.options?.['database'] ?? ''}: ${text.replace(/where pid = \d+ and app/, '')}`
    if (statement !== undefined) statements.set(name, statement)
    return PREPARED + statements.get(name)
  }

  return {
    pid,
    query: (text) => {
      if (!deck.isLive && OPTIONAL_TEXTS.some(({ alone }) => text.endsWith(alone))) return Promise.resolve([['{}']])
      const request = requestOf(asRecorded(text))
      const isInfo = text.endsWith(SERVER_INFO_QUERY)
      return session.request((wire) => wire.query(text), {
        request,
        ...(isInfo && { encode: (rows) => JSON.stringify(rows).replace(`pid\\":${pid},`, `pid\\":${OWN_PID},`) }),
        decode: (reply, playback) => decodeRows(request, reply, playback),
        ifNeverSent: [BASE_BACKUPS_QUERY, LONG_READS_QUERY].some((each) => text.endsWith(each)) ? [['{}']] : undefined,
        unavailable: () => {
          throw Object.assign(new pg.DatabaseError('not recorded', 0, 'error'), { code: '0A000' })
        },
      })
    },
    close: () => {
      session.close()
      session.wire?.close()
    },
  }
}
