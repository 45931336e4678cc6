/** What a primary has that replication does not pass on: semi-synchronous settings, events, and durability. */
import * as v from 'valibot'
import { t, type Translations } from '#core/base'
import { FIELDS, rows } from '../responses'
import type { SqlContext } from './control'
import { needsLock, setGlobal, type SqlStep, type ReplicationDialect, type Roles, type Settings } from './dialect'
import { shortList } from './hazards'
import type { Member, Server } from './state'

const binlogSchema = rows(v.object({ Binlog_Do_DB: FIELDS.text, Binlog_Ignore_DB: FIELDS.text }))

/** What the login for changes may not read is null. The condition `privileges` reports what is required. */
export interface Extras {
  /** The enabled events, as `database.name`. */
  readonly events: { readonly primary: readonly string[] | null; readonly candidate: readonly string[] | null }
  readonly binlogFilter: string | null
  /** The candidate's host, as the primary lists it. */
  readonly seenAs: string
}

export async function readExtras(
  context: SqlContext,
  dialect: ReplicationDialect,
  primary: Member,
  candidate: Member,
): Promise<Extras> {
  const control = context.control(primary.id)
  const orNull = <Value>(result: Promise<Value>): Promise<Value | null> => result.catch(() => null)
  const [own, theirs, binlog, seenAs] = await Promise.all([
    orNull(dialect.readEvents(control, true)),
    orNull(dialect.readEvents(context.control(candidate.id), true)),
    orNull(dialect.readBinlogStatus(control).then((result) => v.parse(binlogSchema, result)[0])),
    orNull(dialect.readHostOf(control, candidate)),
  ])
  return {
    events: { primary: own, candidate: theirs },
    binlogFilter: binlog
      ? Object.entries(binlog)
          .flatMap(([name, list]) => (list === '' ? [] : [`${name.toLowerCase()}=${list}`]))
          .join(' ')
      : null,
    seenAs: seenAs ?? '',
  }
}

/** Returns the settings that make commits on the candidate wait as they do on the primary. */
export function semiSyncSettings({ dialect, primary }: Roles): Settings {
  const { isSource, settings } = dialect.semiSync(primary)
  return isSource ? settings : {}
}

/** An event runs with its definer's privileges, so `read_only` may not stop it. */
export const movesScheduler = ({ dialect, primary }: Roles, { events }: Extras): boolean =>
  needsLock(dialect) &&
  primary.server.event_scheduler === 'ON' &&
  [events.primary, events.candidate].some((list) => Boolean(list?.length))

function setScheduler(
  dialect: ReplicationDialect,
  id: string,
  member: Server,
  value: 'ON' | 'OFF',
  title: Translations,
): SqlStep {
  const statements = setGlobal({ event_scheduler: value })
  return {
    id,
    memberId: member.id,
    title,
    command: statements.join('\n'),
    send: (context) => context.control(member.id).change(context, ...statements),
    isDone: async (context) => (await dialect.readState(context, member)).server.event_scheduler === value,
  }
}

export const stopEvents = ({ dialect, primary }: Roles): SqlStep => ({
  ...setScheduler(dialect, 'stop-events', primary, 'OFF', t`Stop scheduled events on ${primary.name}`),
  undo: (context) => context.control(primary.id).change(context, ...setGlobal({ event_scheduler: 'ON' })),
})

export const startEvents = ({ dialect, candidate }: Roles): SqlStep => ({
  ...setScheduler(dialect, 'start-events', candidate, 'ON', t`Start the event scheduler on ${candidate.name}`),
  isOptional: true,
})

/** Replicated events are disabled on a replica. `events` is null if they could not be read. */
export function eventWarnings({ name, server }: Server, events: readonly string[] | null): Translations[] {
  if (events?.length === 0 || (events === null && server.event_scheduler !== 'ON')) return []
  return [
    events === null
      ? t`Scheduled events will stay disabled on ${name}. They could not be listed: either the check timed out, or the login needs GRANT EVENT ON *.*.`
      : t`These events will not run until you enable them on ${name} with ALTER EVENT … ENABLE, and event_scheduler is ON: ${shortList(events)}.`,
  ]
}

export function carryOverWarnings({ primary, candidate }: Roles, { events, binlogFilter }: Extras): Translations[] {
  const running = primary.server.event_scheduler === 'ON' ? events.primary : []
  const weaker = (['sync_binlog', 'innodb_flush_log_at_trx_commit'] as const).filter(
    (name) => primary.server[name] === 1 && candidate.server[name] !== 1,
  )
  const { Master_SSL_CA_File, Master_SSL_CA_Path, Master_SSL_Cert, Master_SSL_Key } = candidate.channel
  const files = [Master_SSL_CA_File, Master_SSL_CA_Path, Master_SSL_Cert, Master_SSL_Key].filter(Boolean).join(', ')
  const warnings = [
    ...eventWarnings(candidate, running && running.filter((each) => !events.candidate?.includes(each))),
    ...weaker.map(
      (name) =>
        t`${candidate.name} has weaker durability: its ${name} is ${String(candidate.server[name])}, compared with 1 on ${primary.name}.`,
    ),
    Boolean(binlogFilter) &&
      t`${primary.name} runs with ${String(binlogFilter)}. Changes excluded from its binary log are missing on ${candidate.name}.`,
    files !== '' && t`To replicate over TLS as ${candidate.name} did, ${primary.name} needs these files: ${files}.`,
  ]
  return warnings.filter((each) => each !== false)
}
