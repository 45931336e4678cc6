/** The monitoring connection to one server. */
import * as v from 'valibot'
import { fitted, jsonOf } from '../json'
import type { Line } from '../line'
import { tooOld, TroubleError } from '../trouble'
import { connectOn, lacksMonitor, takesNoConnections, type Connection } from './connection'
import { POSTGRES } from './description'
import { HELLO, helloSchema } from './questions'

const OLDEST = { name: '12', number: 120_000 }
/** The server gives up a query after this time, so that none stays behind when Quorate has given up. */
const STATEMENT_TIMEOUT_MS = 10_000
const RENEW_AFTER_MS = 30_000

/** Settings last for the one transaction: a pooler hands the server's connection to another client after it. */
export async function ask<Schema extends v.GenericSchema>(
  client: Connection,
  text: string,
  schema: Schema,
  timeoutMs = STATEMENT_TIMEOUT_MS,
): Promise<v.InferOutput<Schema>> {
  const settings = `set transaction read only; set local search_path = pg_catalog; set local statement_timeout = ${timeoutMs}`
  const [[json]] = fitted(v.tuple([v.tuple([v.string()])]), await client.query(`${settings}; ${text}`))
  return fitted(schema, jsonOf(json))
}

interface Login {
  readonly client: Connection
  readonly version: string
  readonly isPooled: boolean
}

async function logIn(line: Line): Promise<Login> {
  const client = await connectOn(line)
  try {
    const { version, versionNumber, isMonitor, pid } = await ask(client, HELLO, helloSchema)
    if (versionNumber < OLDEST.number) throw new TroubleError(tooOld(line.endpoint, POSTGRES, version, OLDEST.name))
    if (!isMonitor) throw new TroubleError(lacksMonitor(line))
    return { client, version, isPooled: client.pid !== pid }
  } catch (error) {
    client.close()
    throw error
  }
}

/**
 * The connection is renewed in the background. An open session does not notice a smart shutdown, which waits for it to
 * end, nor a change of the settings of its role. If a new login fails for another reason, such as max_connections, the
 * old one goes on.
 */
export function keepLoggedIn(line: Line): { current(): Promise<Login>; close(): void } {
  let login: Login | null = null
  let next: Login | Error | null = null
  let renewAtMs = performance.now() + RENEW_AFTER_MS
  async function renew(): Promise<void> {
    renewAtMs = Infinity
    next = await logIn(line).catch((error: unknown) => (takesNoConnections(error) ? error : null))
    renewAtMs = performance.now() + RENEW_AFTER_MS
  }
  return {
    async current() {
      if (next instanceof Error) throw next
      if (next !== null) login?.client.close()
      login = next ?? login ?? (await logIn(line))
      next = null
      if (performance.now() >= renewAtMs) void renew()
      return login
    },
    close: () => {
      login?.client.close()
    },
  }
}
