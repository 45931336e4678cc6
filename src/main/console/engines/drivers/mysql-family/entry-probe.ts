/** Asks which server is behind an address. */
import * as v from 'valibot'
import type { EntryProbe, Identity } from '../../connection/entry-probe'
import { Client } from './connection'
import type { Dialect } from './dialect'
import { variableRowsSchema } from './responses'
import { serverKeyOf } from './server'

/** Proxies that split reads from writes send a SELECT to a replica. */
const IDENTIFY = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('hostname', 'port', 'read_only')`

export async function identifyServer(client: Client): Promise<Identity> {
  const rows = v.parse(variableRowsSchema, await client.query(IDENTIFY))
  const valueOf = (name: string): string => rows.find(({ Variable_name }) => Variable_name === name)?.Value ?? ''
  const server = { hostname: valueOf('hostname'), port: Number(valueOf('port')) }
  return { serverKey: serverKeyOf(server), isReadOnly: valueOf('read_only') !== 'OFF' }
}

export const entryProbeOf = (dialect: Dialect): EntryProbe => ({
  async identify(transport) {
    const client = new Client(transport, dialect)
    try {
      await client.logIn()
      return await identifyServer(client)
    } finally {
      client.close()
    }
  },
})
