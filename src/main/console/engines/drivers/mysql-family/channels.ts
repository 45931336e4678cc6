/** The replication channels of a server, which may also be a Galera node. Pure. */
import { localize } from '#core/base'
import type { Ineligibility, NodeObservation, Reading } from '#core/observation'
import { findMemberByAddress } from '../../polling/membership'
import { splitEndpoint } from '../../connection/transport'
import { resolveReportedEndpoint, type CommonSource } from './responses'
import type { Metrics, PollContext } from './server'

export const isIoRunning = (source: CommonSource): boolean => source.Slave_IO_Running === 'Yes'
export const isReplicating = (source: CommonSource): boolean =>
  isIoRunning(source) && source.Slave_SQL_Running === 'Yes'
export const isApplierPaused = (source: CommonSource): boolean =>
  source.Slave_SQL_Running === 'No' && source.Last_SQL_Error === ''

export const sourceAddressOf = ({ Master_Host, Master_Port }: CommonSource, { endpoint }: PollContext): string | null =>
  resolveReportedEndpoint(Master_Host, Master_Port, splitEndpoint(endpoint).host)

/**
 * Master_Server_Id remains that of the last server reached, even after CHANGE MASTER. It is valid only while the IO
 * thread runs.
 */
export const sourceIdOf = (source: CommonSource, context: PollContext): string | undefined =>
  isIoRunning(source)
    ? source.Master_Server_Id
    : findMemberByAddress(context.known, sourceAddressOf(source, context) ?? '')?.id

/** The source's replies to a replica that asks for more than it has logged. MariaDB's names the writer of that GTID. */
const BEYOND_SOURCE =
  /fatal error 1236 .*(?:has more GTIDs|position > file size|impossible position|GTID \d+-(\d+)-\d+, which is not in)/

/** The error stays, even once new writes have taken the source past the replica. */
export function aheadOfSource(sources: readonly CommonSource[]): Omit<Ineligibility, 'memberId'> | null {
  for (const { Last_IO_Error: error, Master_Server_Id: sourceId } of sources) {
    const [found, writer = sourceId] = BEYOND_SOURCE.exec(typeof error === 'string' ? error : error.en) ?? []
    const why = { reason: 'diverged', setting: 'Last_IO_Errno=1236', isAhead: true } as const
    if (found) return { ...why, ...(writer === sourceId && { hasSourceGoneBack: true }) }
  }
  return null
}

const lagMsOf = ({ Seconds_Behind_Master: seconds, SQL_Delay }: CommonSource): number | null =>
  seconds === null ? null : 1_000 * Math.max(0, seconds - SQL_Delay)

export function lagMetric(sources: readonly CommonSource[], { engineId }: PollContext): Metrics {
  const lags = sources.flatMap((source) => lagMsOf(source) ?? [])
  return lags.length === 0 ? {} : { [`${engineId}.replica-lag`]: Math.max(...lags) }
}

export function channelReadings(source: CommonSource, name: string, context: PollContext): Reading[] {
  const {
    Connection_name: channel,
    Slave_IO_Running: io,
    Slave_SQL_Running: sql,
    Last_IO_Error: ioError,
    Last_SQL_Error: sqlError,
  } = source
  const subject = channel === '' ? name : `${name} (${channel})`
  const { engineId } = context
  const stop = engineId === 'mysql' ? 'STOP REPLICA' : channel === '' ? 'STOP SLAVE' : `STOP SLAVE '${channel}'`
  const [lagMs, sourceId] = [lagMsOf(source) ?? 0, sourceIdOf(source, context)]
  const dump = io !== 'No' && isApplierPaused(source) ? context.dump : undefined
  const onRequest = { wordedAs: `${engineId}.thread-stopped` } as const
  const readings: (Reading | false)[] = [
    dump !== undefined && { rule: `${engineId}.paused-for-dump`, subject, ...localize({ detail: dump }) },
    io === 'No' &&
      sql === 'No' &&
      ioError === '' &&
      sqlError === '' && { rule: `${engineId}.replication-stopped`, subject },
    io === 'No' &&
      (sql !== 'No' || ioError !== '') && {
        rule: `${engineId}.io-stopped`,
        subject,
        ...localize({ detail: ioError || `${stop} IO_THREAD` }),
        ...(ioError === '' && onRequest),
      },
    sql === 'No' &&
      dump === undefined &&
      (io !== 'No' || sqlError !== '') && {
        rule: `${engineId}.sql-stopped`,
        subject,
        ...localize({ detail: sqlError || `${stop} SQL_THREAD` }),
        ...(sqlError === '' && onRequest),
      },
    // The reading is about the source, so that a source that is down remains a single issue.
    io === 'Connecting' &&
      ioError !== '' && {
        rule: `${engineId}.source-unreachable`,
        subject,
        ...localize({ detail: ioError }),
        ...(sourceId !== undefined && { about: sourceId }),
      },
    lagMs > 0 && { rule: `${engineId}.time-lag`, subject, value: lagMs },
  ]
  return readings.filter((each) => each !== false)
}

/** A thread that has stopped without an error was stopped by a statement. */
export function pauseOf(
  sources: readonly CommonSource[],
  { engineId }: PollContext,
): Pick<NodeObservation, 'pausedBy'> {
  const stop = engineId === 'mysql' ? 'STOP REPLICA' : 'STOP SLAVE'
  const statements = sources.flatMap((source) => {
    const hasFailed = source.Last_SQL_Error !== ''
    const isIoStopped = source.Slave_IO_Running === 'No' && source.Last_IO_Error === ''
    const isSqlStopped = source.Slave_SQL_Running === 'No'
    if (hasFailed || !(isIoStopped || isSqlStopped)) return []
    return isIoStopped && isSqlStopped ? stop : `${stop} ${isIoStopped ? 'IO_THREAD' : 'SQL_THREAD'}`
  })
  return statements.length === 0 ? {} : { pausedBy: [...new Set(statements)] }
}

/** Returns the state of an applier that is behind, other than by a configured delay. */
export const laggingApplierState = (sources: readonly CommonSource[]): string | undefined =>
  sources.find((each) => each.SQL_Delay === 0 && (each.Seconds_Behind_Master ?? 0) > 0)?.Slave_SQL_Running_State
