/** The MongoDB driver, for replica sets. */
import { DriverError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { MemberResponse } from '../../engine'
import { createSessionDriver, type Session } from '../../polling/session'
import { isSeedName } from './address'
import { Client } from './client'
import { MONGODB } from './description'
import { MemberSession } from './session'
import { lookUpSeeds } from './srv'

/**
 * Returns the member list of the first host in the SRV records that reports one. The members are polled from then on.
 */
async function readSeeds(connection: MemberConnection): Promise<MemberResponse> {
  const seeds = (await lookUpSeeds(connection.host)).map((endpoint) => connection.openSibling(endpoint))
  try {
    return { ...(await Promise.any(seeds.map((seed) => new MemberSession(seed).read([])))), memberId: null }
  } catch (error) {
    const errors = (error as AggregateError).errors as Error[]
    throw errors.find((each) => each instanceof DriverError) ?? errors[0] ?? error
  } finally {
    for (const seed of seeds) seed.close()
  }
}

function openSession(connection: MemberConnection): Session {
  if (isSeedName(connection.endpoint, connection.access.options)) return { read: () => readSeeds(connection) }
  let session: MemberSession | undefined
  return {
    read: (known) => (session ??= new MemberSession(connection)).read(known),
    // A limit or a failed handshake ends a connection before its first reply. A login would only add to the log.
    probe: (fresh) => new Client(fresh).command({ hello: 1 }),
  }
}

export const { connect, testConnection } = createSessionDriver(MONGODB, openSession)
export { openCanary } from './canary'
