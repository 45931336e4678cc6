/** The PostgreSQL driver: one connection per server, and two queries per poll. */
import { unknown, type Measured } from '../../../../../core/observation'
import type { MemberResponse } from '../../engine'
import { HINT_RETRY_MS } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { clockOffsetMs, timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { DriverError } from '../../connection/errors'
import { candidateReadings } from './candidate-members'
import { poolerError, classifyServerError, type PgConnection } from './connection'
import { POSTGRES } from './description'
import { isLocalHost, noteOf } from './identity'
import { updatePollHistory, type PollHistory } from './liveness'
import { queryJson, createRenewingLogin } from './monitoring-connection'
import { createMetricsCollector } from './metric-values'
import { findLocalServerPorts } from './local-servers'
import { buildMemberResponse } from './observation'
import { CLOCK_QUERY, clockSchema, SIZE_QUERY, sizeSchema, STATUS_QUERY, statusSchema } from './queries'

/** The database size is queried at this interval, and is unknown if the query exceeds the timeout. */
const SIZE_INTERVAL_MS = 60_000
const SIZE_TIMEOUT_MS = 400

const queryDatabaseSize = (client: PgConnection): Promise<Measured<bigint>> =>
  queryJson(client, SIZE_QUERY, sizeSchema, SIZE_TIMEOUT_MS).catch(() => unknown('not-measured'))

/** Returns a cache that reuses its value until it is `ttlMs` old. */
function cachedFor<Value>(ttlMs: number): (load: () => Promise<Value>) => Promise<Value> {
  let cached: { readonly atMs: number; readonly value: Promise<Value> } | null = null
  return (load) =>
    (cached =
      cached !== null && performance.now() - cached.atMs < ttlMs ? cached : { atMs: performance.now(), value: load() })
      .value
}

export function openSession(transport: MemberConnection): Session {
  const [login, measure] = [createRenewingLogin(transport), createMetricsCollector()]
  const [size, localPorts] = [cachedFor<Measured<bigint>>(SIZE_INTERVAL_MS), cachedFor<number[]>(HINT_RETRY_MS)]
  let progress: PollHistory | null = null

  async function read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const { client, version, isPooled } = await login.current()
    const usedBytes = await size(() => queryDatabaseSize(client))
    const clock = await timed(() => queryJson(client, CLOCK_QUERY, clockSchema))
    const status = await queryJson(client, STATUS_QUERY, statusSchema)
    progress = updatePollHistory(progress, status)
    const vitals = {
      'clock-offset-ms': clockOffsetMs(clock, clock.value),
      ...(Number.isFinite(transport.certificateExpiresAtMs) && {
        'certificate-ends-at': transport.certificateExpiresAtMs,
      }),
    }
    const poll = { endpoint: transport.endpoint, status, known, isPooled }
    const {
      hasNeighbour: mayHaveLocalPeer,
      strangers: unknownSenders,
      report: observation,
      ...response
    } = buildMemberResponse(poll, progress, {
      rttMs: clock.rttMs,
      version,
      vitals,
      usedBytes,
      metrics: measure(status),
    })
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
    read: (known) =>
      read(known).catch((error: NodeJS.ErrnoException) => {
        const isPoolerDown =
          error.code === 'ECONNREFUSED' && noteOf(findMemberByAddress(known, transport.endpoint), 'pooler') !== ''
        const failure = isPoolerDown
          ? poolerError(transport.endpoint, 'the pooler refuses connections')
          : classifyServerError(transport, error)
        throw failure === null ? error : new DriverError(failure)
      }),
    close: () => {
      login.close()
    },
  }
}

export const { connect, testConnection } = createSessionDriver(POSTGRES, openSession)
export { openCanary } from './canary'
