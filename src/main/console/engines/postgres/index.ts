/** What speaks to servers of PostgreSQL: one connection to each, and two questions in a round. */
import * as v from 'valibot'
import { unknown, type Measured } from '../../../../core/observation'
import type { Answer } from '../engine'
import { fitted, jsonOf } from '../json'
import { HINT_RETRY_MS } from '../limits'
import type { Line } from '../line'
import { endpointAt, type KnownMember } from '../membership'
import { clockOffsetMs, timed } from '../said'
import { driverOf, type Session } from '../session'
import { tooOld, TroubleError } from '../trouble'
import { connectOn, lacksMonitor, refusalOf, type Connection } from './connection'
import { POSTGRES } from './description'
import { isOwnHost } from './identity'
import { neighboursOf } from './neighbours'
import { answerOf } from './observation'
import { CLOCK, clockSchema, HELLO, helloSchema, SIZE, sizeSchema, STATUS, statusSchema } from './questions'

const OLDEST = { name: '12', number: 120_000 }
/** The size of the databases is asked this often, and left unknown if the server takes longer than the timeout to add it up. */
const SIZE_EVERY_MS = 60_000
const SIZE_TIMEOUT_MS = 400

/** The server gives up a query after this time, so that none stays behind when Quorate has given up. */
const STATEMENT_TIMEOUT_MS = 10_000

/** Settings last for the one transaction: a pooler hands the server's connection to another client after it. */
async function ask<Schema extends v.GenericSchema>(
  client: Connection, text: string, schema: Schema, timeoutMs = STATEMENT_TIMEOUT_MS,
): Promise<v.InferOutput<Schema>> {
  const settings = `set transaction read only; set local search_path = pg_catalog; set local statement_timeout = ${timeoutMs}`
  const [[json]] = fitted(v.tuple([v.tuple([v.string()])]), await client.query(`${settings}; ${text}`))
  return fitted(schema, jsonOf(json))
}

const sizeOf = (client: Connection): Promise<Measured<bigint>> =>
  ask(client, SIZE, sizeSchema, SIZE_TIMEOUT_MS).catch(() => unknown('not-measured'))

/** Gives the same value again until it is `everyMs` old. */
function keptFor<Value>(everyMs: number): (find: () => Promise<Value>) => Promise<Value> {
  let kept: { readonly atMs: number; readonly value: Promise<Value> } | null = null
  return (find) => (kept = kept !== null && performance.now() - kept.atMs < everyMs ? kept : { atMs: performance.now(), value: find() }).value
}

export function openSession(line: Line): Session {
  let standing: { readonly client: Connection; readonly version: string } | null = null
  const [size, neighbours] = [keptFor<Measured<bigint>>(SIZE_EVERY_MS), keptFor<number[]>(HINT_RETRY_MS)]

  async function greet(): Promise<NonNullable<typeof standing>> {
    const client = await connectOn(line)
    const { version, versionNumber, isMonitor } = await ask(client, HELLO, helloSchema)
    if (versionNumber < OLDEST.number) throw new TroubleError(tooOld(line.endpoint, POSTGRES, version, OLDEST.name))
    if (!isMonitor) throw new TroubleError(lacksMonitor(line))
    return { client, version }
  }

  async function read(known: readonly KnownMember[]): Promise<Answer> {
    const { client, version } = (standing ??= await greet())
    const usedBytes = await size(() => sizeOf(client))
    const clock = await timed(() => ask(client, CLOCK, clockSchema))
    const status = await ask(client, STATUS, statusSchema)
    const vitals = { 'clock-offset-ms': clockOffsetMs(clock, clock.value), ...(Number.isFinite(line.certificateEndsAtMs) && { 'certificate-ends-at': line.certificateEndsAtMs }) }
    const { hasNeighbour, hints = [], ...answer } = answerOf({ endpoint: line.endpoint, status, known }, { rttMs: clock.rttMs, version, vitals, usedBytes })
    const ports = hasNeighbour && line.access.tunnel === null && isOwnHost(line.host) ? await neighbours(() => neighboursOf(status.port, status.socketFolders)) : []
    return { ...answer, hints: [...new Set([...hints, ...ports.map((port) => endpointAt(line.host, port))])] }
  }

  return {
    read: (known) => read(known).catch((error: unknown) => {
      const refusal = refusalOf(line, error)
      throw refusal === null ? error : new TroubleError(refusal)
    }),
    close: () => { standing?.client.close() },
  }
}

export const { connect, examine } = driverOf(POSTGRES, openSession)
export { openCanary } from './canary'
