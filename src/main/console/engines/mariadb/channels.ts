/** The replication channels of a server, which may also be a node of Galera. Pure. */
import type { Reading } from '../../../../core/observation'
import { memberAt } from '../membership'
import { splitEndpoint } from '../transport'
import { endpointNamed, type Source } from './answers'
import type { Metrics, Round } from './server'

export const receives = (source: Source): boolean => source.Slave_IO_Running === 'Yes'
export const replicates = (source: Source): boolean => receives(source) && source.Slave_SQL_Running === 'Yes'

export const addressOf = ({ Master_Host, Master_Port }: Source, { endpoint }: Round): string | null =>
  endpointNamed(Master_Host, Master_Port, splitEndpoint(endpoint).host)

/**
 * Master_Server_Id stays that of the last server that was reached, also after CHANGE MASTER. So it counts only while
 * the channel receives.
 */
export const sourceIdOf = (source: Source, round: Round): string | undefined =>
  receives(source) ? source.Master_Server_Id : memberAt(round.known, addressOf(source, round) ?? '')?.id

const lateMsOf = ({ Seconds_Behind_Master: seconds, SQL_Delay }: Source): number | null =>
  seconds === null ? null : 1_000 * Math.max(0, seconds - SQL_Delay)

export function lagMetric(sources: readonly Source[]): Metrics {
  const late = sources.flatMap((source) => lateMsOf(source) ?? [])
  return late.length === 0 ? {} : { 'mariadb.replica-lag': Math.max(...late) }
}

export function channelReadings(source: Source, name: string, round: Round): Reading[] {
  const {
    Connection_name: channel,
    Slave_IO_Running: io,
    Slave_SQL_Running: sql,
    Last_IO_Error: ioError,
    Last_SQL_Error: sqlError,
  } = source
  const subject = channel === '' ? name : `${name} (${channel})`
  const stop = channel === '' ? 'STOP SLAVE' : `STOP SLAVE '${channel}'`
  const [lateMs, sourceId] = [lateMsOf(source) ?? 0, sourceIdOf(source, round)]
  const readings: (Reading | false)[] = [
    io === 'No' &&
      sql === 'No' &&
      ioError === '' &&
      sqlError === '' && { rule: 'mariadb.replication-stopped', subject },
    io === 'No' &&
      (sql !== 'No' || ioError !== '') && {
        rule: 'mariadb.io-stopped',
        subject,
        detail: ioError || `${stop} IO_THREAD`,
      },
    sql === 'No' &&
      (io !== 'No' || sqlError !== '') && {
        rule: 'mariadb.sql-stopped',
        subject,
        detail: sqlError || `${stop} SQL_THREAD`,
      },
    // It is about the source, so that a source that is down stays one issue.
    io === 'Connecting' &&
      ioError !== '' && {
        rule: 'mariadb.source-unreachable',
        subject,
        detail: ioError,
        ...(sourceId !== undefined && { about: sourceId }),
      },
    lateMs > 0 && { rule: 'mariadb.time-lag', subject, value: lateMs },
  ]
  return readings.filter((each) => each !== false)
}
