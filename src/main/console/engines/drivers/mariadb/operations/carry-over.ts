/** What a primary has that replication does not pass on: semi-synchronous settings, events, and durability. */
import * as v from 'valibot'
import type { Translations } from '../../../../../../contract/engines'
import { text } from '../../../../operations/verb'
import { FIELDS, replicasSchema, rows, QUERIES } from '../responses'
import type { MariadbContext } from './control'
import { queryColumn, readState, type Member, type Replica, type Server } from './state'
import { setGlobal, type MariadbStep, type Settings } from './takeover'

const EVENTS_SHOWN_MAX = 20
const ENABLED_EVENTS = `SELECT CONCAT(db, '.', name) FROM mysql.event WHERE status = 'ENABLED' ORDER BY 1 LIMIT 200`
const binlogSchema = rows(v.object({ Binlog_Do_DB: FIELDS.text, Binlog_Ignore_DB: FIELDS.text }))

/** What the login for changes may not read is null. The condition `privileges` reports what is required. */
export interface Extras {
  /** The enabled events, as `database.name`. */
  readonly events: { readonly primary: readonly string[] | null; readonly candidate: readonly string[] | null }
  readonly binlogFilter: string | null
  /** The candidate's host, as the primary lists it. */
  readonly seenAs: string
}

export async function readExtras(context: MariadbContext, primary: Member, candidate: Member): Promise<Extras> {
  const control = context.control(primary.id)
  const orNull = <Value>(result: Promise<Value>): Promise<Value | null> => result.catch(() => null)
  const [own, theirs, binlog, replicas] = await Promise.all([
    orNull(queryColumn(control, ENABLED_EVENTS)),
    orNull(queryColumn(context.control(candidate.id), ENABLED_EVENTS)),
    orNull(control.query('SHOW MASTER STATUS').then((result) => v.parse(binlogSchema, result)[0])),
    orNull(control.query(QUERIES.replicas).then((result) => v.parse(replicasSchema, result))),
  ])
  return {
    events: { primary: own, candidate: theirs },
    binlogFilter: binlog
      ? Object.entries(binlog)
          .flatMap(([name, list]) => (list === '' ? [] : [`${name.toLowerCase()}=${list}`]))
          .join(' ')
      : null,
    seenAs: replicas?.find(({ Server_id }) => Server_id === candidate.id)?.Host ?? '',
  }
}

/** Returns the settings that make commits on the candidate wait as they do on the primary. */
export function semiSyncSettings({ server }: Server): Settings {
  if (!server.rpl_semi_sync_master_enabled) return {}
  const { rpl_semi_sync_master_timeout, rpl_semi_sync_master_wait_point, rpl_semi_sync_master_wait_no_slave } = server
  return {
    rpl_semi_sync_master_timeout,
    rpl_semi_sync_master_wait_point,
    rpl_semi_sync_master_wait_no_slave,
    rpl_semi_sync_master_enabled: true,
  }
}

/** An event runs with its definer's privileges, so `read_only` may not stop it. */
export const movesScheduler = (primary: Server, { events }: Extras): boolean =>
  primary.server.event_scheduler === 'ON' && [events.primary, events.candidate].some((list) => Boolean(list?.length))

function setScheduler(id: string, member: Server, value: 'ON' | 'OFF', title: Translations): MariadbStep {
  const statements = setGlobal({ event_scheduler: value })
  return {
    id,
    memberId: member.id,
    title,
    command: statements.join('\n'),
    send: (context) => context.control(member.id).change(context, ...statements),
    isDone: async (context) => (await readState(context, member)).server.event_scheduler === value,
  }
}

export const stopEvents = (primary: Server): MariadbStep => ({
  ...setScheduler(
    'stop-events',
    primary,
    'OFF',
    text(`Stop the events of ${primary.name}`, `停止 ${primary.name} 的事件`),
  ),
  undo: (context) => context.control(primary.id).change(context, ...setGlobal({ event_scheduler: 'ON' })),
})

export const startEvents = (candidate: Server): MariadbStep => ({
  ...setScheduler(
    'start-events',
    candidate,
    'ON',
    text(`Start the event scheduler of ${candidate.name}`, `启动 ${candidate.name} 的事件调度器`),
  ),
  isOptional: true,
})

export function carryOverWarnings(primary: Server, candidate: Replica, extras: Extras): Translations[] {
  const { events, binlogFilter } = extras
  const left = (movesScheduler(primary, extras) ? (events.primary ?? []) : []).filter(
    (each) => !events.candidate?.includes(each),
  )
  const list = [...left.slice(0, EVENTS_SHOWN_MAX), ...(left.length > EVENTS_SHOWN_MAX ? ['…'] : [])].join(', ')
  const weaker = (['sync_binlog', 'innodb_flush_log_at_trx_commit'] as const).filter(
    (name) => primary.server[name] === 1 && candidate.server[name] !== 1,
  )
  const { Master_SSL_CA_File, Master_SSL_CA_Path, Master_SSL_Cert, Master_SSL_Key } = candidate.channel
  const files = [Master_SSL_CA_File, Master_SSL_CA_Path, Master_SSL_Cert, Master_SSL_Key].filter(Boolean).join(', ')
  const warnings = [
    list !== '' &&
      text(
        `These events will not run until you enable them on ${candidate.name} with ALTER EVENT … ENABLE: ${list}.`,
        `以下事件在 ${candidate.name} 上用 ALTER EVENT … ENABLE 启用之前不会运行：${list}。`,
      ),
    ...weaker.map((name) =>
      text(
        `${candidate.name} is less durable: ${name} is ${candidate.server[name]} there, and 1 on ${primary.name}.`,
        `${candidate.name} 的持久性较低：其 ${name} 为 ${candidate.server[name]}，而 ${primary.name} 上为 1。`,
      ),
    ),
    Boolean(binlogFilter) &&
      text(
        `${primary.name} runs with ${binlogFilter}. What it does not log is missing on ${candidate.name}.`,
        `${primary.name} 以 ${binlogFilter} 运行。它未记录的数据在 ${candidate.name} 上不存在。`,
      ),
    files !== '' &&
      text(
        `To replicate over TLS as ${candidate.name} did, ${primary.name} needs these files: ${files}.`,
        `${primary.name} 要像 ${candidate.name} 那样通过 TLS 复制，需要这些文件：${files}。`,
      ),
  ]
  return warnings.filter((each) => each !== false)
}
