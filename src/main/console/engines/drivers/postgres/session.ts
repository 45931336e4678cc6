/** Polls a server by SQL: one connection, and two queries per poll. */
import { t } from '#core/base'
import { unknown, type Measured } from '#core/observation'
import { HINT_RETRY_MS } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { clockOffsetMs, timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { DriverError } from '../../connection/errors'
import { candidateReadings } from './candidate-members'
import { poolerError, classifyServerError, isQueryError, openPgConnection, type PgConnection } from './connection'
import { isLocalHost, noteOf } from './identity'
import { updatePollHistory, type PollHistory } from './liveness'
import { cachedFor, queryJson, createRenewingLogin } from './monitoring-connection'
import { createMetricsCollector } from './metric-values'
import { findLocalServerPorts } from './local-servers'
import { buildMemberResponse, type ServerResponse } from './observation'
import { CLOCK_QUERY, clockSchema, SIZE_QUERY, sizeSchema } from './queries'
import { StatusReader } from './status-reader'
import { createDiagnoser } from './diagnosis'

/** The database size is queried at this interval, and is unknown if the query exceeds the timeout. */
const SIZE_INTERVAL_MS = 60_000
const SIZE_TIMEOUT_MS = 400
const SIZE_RETRY_MS = 900_000

const queryDatabaseSize = async ({ requests }: MemberConnection, client: PgConnection): Promise<Measured<bigint>> =>
  (await requests.optional('pg_database_size', () => queryJson(client, SIZE_QUERY, sizeSchema, SIZE_TIMEOUT_MS), {
    slowMs: 0,
    retryMs: SIZE_RETRY_MS,
    isFatal: (error) => !isQueryError(error),
  })) ?? unknown('not-measured')

interface SqlSession extends Required<Session> {
  /** `memberId` is given where a manager identifies the server. */
  read(known: readonly KnownMember[], memberId?: string): Promise<ServerResponse>
}

export function openSession(transport: MemberConnection): SqlSession {
  const [login, measure] = [createRenewingLogin(transport), createMetricsCollector()]
  const [size, localPorts] = [cachedFor<Measured<bigint>>(SIZE_INTERVAL_MS), cachedFor<number[]>(HINT_RETRY_MS)]
  const [reader, diagnose] = [new StatusReader(transport), createDiagnoser(transport)]
  let history: PollHistory | null = null

  async function read(known: readonly KnownMember[], memberId?: string): Promise<ServerResponse> {
    const current = await login.current()
    const { client, version, isPooled } = current
    const usedBytes = await size(() => queryDatabaseSize(transport, client))
    const clock = await timed(() => queryJson(client, CLOCK_QUERY, clockSchema))
    const status = await reader.read(current)
    const diagnosis = await diagnose(
      client,
      status,
      known.some((each) => noteOf(each, 'awaitsCopy') !== ''),
    )
    history = updatePollHistory(history, status, diagnosis)
    const vitals = {
      'clock-offset-ms': clockOffsetMs(clock, clock.value),
      ...(Number.isFinite(transport.certificateExpiresAtMs) && {
        'certificate-ends-at': transport.certificateExpiresAtMs,
      }),
    }
    const poll = { endpoint: transport.endpoint, status, known, memberId, isPooled, diagnosis }
    const {
      hasNeighbour: mayHaveLocalPeer,
      strangers: unknownSenders,
      report: observation,
      ...response
    } = buildMemberResponse(poll, history, { rttMs: clock.rttMs, version, vitals, usedBytes, metrics: measure(status) })
    const ports =
      mayHaveLocalPeer && transport.access.tunnel === null && isLocalHost(transport.host)
        ? await localPorts(() => findLocalServerPorts(status.port, status.socketFolders))
        : []
    return {
      ...response,
      report: {
        ...observation,
        readings: [...(observation.readings ?? []), ...candidateReadings(poll, unknownSenders, ports)],
      },
    }
  }

  return {
    read: (known, memberId) =>
      read(known, memberId).catch((error: NodeJS.ErrnoException) => {
        const isPoolerDown =
          error.code === 'ECONNREFUSED' && noteOf(findMemberByAddress(known, transport.endpoint), 'pooler') !== ''
        const failure = isPoolerDown
          ? poolerError(transport.endpoint, t`the pooler refuses connections`)
          : classifyServerError(transport, error)
        throw failure === null ? error : new DriverError(failure)
      }),
    probe: (fresh) =>
      openPgConnection(fresh).then(
        (client) => client.close(),
        (error: unknown) => {
          const failure = classifyServerError(fresh, error)
          throw failure === null ? error : new DriverError(failure)
        },
      ),
    close: () => {
      login.close()
    },
  }
}
