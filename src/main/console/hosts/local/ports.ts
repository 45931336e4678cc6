/** Finds free local ports. */
import { randomInt } from 'node:crypto'
import { createServer } from 'node:net'
import { fail, ok, t } from '#core/base'
import type { Host } from '../host'

export const LOOPBACK = '127.0.0.1'
/** Below the usual ephemeral ranges, so that no outgoing connection takes a stopped node's port. */
const [PORT_LOW, PORT_HIGH] = [20_000, 32_000]
/** Maximum number of ports to try. */
const TRIES_MAX = 2_000

/** Returns true if a server can listen on the port right now. */
export function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)))
  })
}

export async function freePort(host: string, taken: ReadonlySet<number>): ReturnType<Host['freePort']> {
  const first = randomInt(PORT_LOW, PORT_HIGH)
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const port = PORT_LOW + ((first - PORT_LOW + tries) % (PORT_HIGH - PORT_LOW))
    if (!taken.has(port) && (await isFree(host, port))) return ok(port)
  }
  return fail(
    'port-in-use',
    t`No free port was found on ${host} between ${PORT_LOW} and ${PORT_HIGH}.`,
    t`Stop other local clusters or servers and try again.`,
  )
}
