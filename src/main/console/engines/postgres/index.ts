/** What speaks to servers of PostgreSQL: one connection to each, and two questions in a round. */
import { unknown, type Measured } from '../../../../core/observation'
import type { Answer } from '../engine'
import { HINT_RETRY_MS } from '../limits'
import type { Line } from '../line'
import { memberAt, type KnownMember } from '../membership'
import { clockOffsetMs, timed } from '../said'
import { driverOf, type Session } from '../session'
import { TroubleError } from '../trouble'
import { candidateReadings } from './candidates'
import { poolerFailed, refusalOf, type Connection } from './connection'
import { POSTGRES } from './description'
import { isOwnHost, noteOf } from './identity'
import { progressAfter, type Progress } from './liveness'
import { ask, keepLoggedIn } from './login'
import { createMeasure } from './measure'
import { neighboursOf } from './neighbours'
import { answerOf } from './observation'
import { CLOCK, clockSchema, SIZE, sizeSchema, STATUS, statusSchema } from './questions'

/**
 * The size of the databases is asked this often, and left unknown if the server takes longer than the timeout to add it
 * up.
 */
const SIZE_EVERY_MS = 60_000
const SIZE_TIMEOUT_MS = 400

const sizeOf = (client: Connection): Promise<Measured<bigint>> =>
  ask(client, SIZE, sizeSchema, SIZE_TIMEOUT_MS).catch(() => unknown('not-measured'))

/** Gives the same value again until it is `everyMs` old. */
function keptFor<Value>(everyMs: number): (find: () => Promise<Value>) => Promise<Value> {
  let kept: { readonly atMs: number; readonly value: Promise<Value> } | null = null
  return (find) =>
    (kept =
      kept !== null && performance.now() - kept.atMs < everyMs ? kept : { atMs: performance.now(), value: find() })
      .value
}

export function openSession(line: Line): Session {
  const [login, measure] = [keepLoggedIn(line), createMeasure()]
  const [size, neighbours] = [keptFor<Measured<bigint>>(SIZE_EVERY_MS), keptFor<number[]>(HINT_RETRY_MS)]
  let progress: Progress | null = null

  async function read(known: readonly KnownMember[]): Promise<Answer> {
    const { client, version, isPooled } = await login.current()
    const usedBytes = await size(() => sizeOf(client))
    const clock = await timed(() => ask(client, CLOCK, clockSchema))
    const status = await ask(client, STATUS, statusSchema)
    progress = progressAfter(progress, status)
    const vitals = {
      'clock-offset-ms': clockOffsetMs(clock, clock.value),
      ...(Number.isFinite(line.certificateEndsAtMs) && { 'certificate-ends-at': line.certificateEndsAtMs }),
    }
    const heard = { endpoint: line.endpoint, status, known, isPooled }
    const { hasNeighbour, strangers, said, ...answer } = answerOf(heard, progress, {
      rttMs: clock.rttMs,
      version,
      vitals,
      usedBytes,
      metrics: measure(status),
    })
    const ports =
      hasNeighbour && line.access.tunnel === null && isOwnHost(line.host)
        ? await neighbours(() => neighboursOf(status.port, status.socketFolders))
        : []
    return {
      ...answer,
      said: { ...said, readings: [...(said.readings ?? []), ...candidateReadings(heard, strangers, ports)] },
    }
  }

  return {
    read: (known) =>
      read(known).catch((error: NodeJS.ErrnoException) => {
        const isPoolerDown = error.code === 'ECONNREFUSED' && noteOf(memberAt(known, line.endpoint), 'pooler') !== ''
        const refusal = isPoolerDown
          ? poolerFailed(line.endpoint, 'the pooler refuses connections')
          : refusalOf(line, error)
        throw refusal === null ? error : new TroubleError(refusal)
      }),
    close: () => {
      login.close()
    },
  }
}

export const { connect, examine } = driverOf(POSTGRES, openSession)
export { openCanary } from './canary'
