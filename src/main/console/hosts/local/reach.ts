/** Whether a connection from here gets through, and a listener for others to try. */
import { connect, createServer, type Server } from 'node:net'
import { fail, ok } from '../../../../core/base'
import type { Host, Tried } from '../host'

/** A firewall that drops says nothing at all. */
const TRY_TIMEOUT_MS = 3_000
/** A listener that nobody closed, because its console has gone. */
const HOLD_MS = 15_000

const WHY: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'refused',
  EHOSTUNREACH: 'there is no way to it',
  ENETUNREACH: 'there is no way to it',
}

/** A busy machine makes a single connection slow. */
const TRIES = 3

export async function tryReach(host: string, port: number): Promise<Tried> {
  let tookMs = Infinity
  for (let tries = 0; tries < TRIES; tries += 1) {
    const beganMs = performance.now()
    const why = await connectOnce(host, port)
    if (why !== null) return { why, tookMs: 0 }
    tookMs = Math.min(tookMs, performance.now() - beganMs)
  }
  return { why: null, tookMs }
}

const connectOnce = (host: string, port: number): Promise<string | null> =>
  new Promise((resolve) => {
    const socket = connect({ host, port })
    const end = (why: string | null): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(why)
    }
    const timer = setTimeout(() => end(`no answer within ${TRY_TIMEOUT_MS / 1000} s`), TRY_TIMEOUT_MS)
    socket
      .once('connect', () => end(null))
      .once('error', ({ code = 'failed' }: NodeJS.ErrnoException) => end(WHY[code] ?? code))
  })

const held = new Map<string, Server>()

/** `isHeld`: listen until this is asked for with false. */
export async function holdPort(host: string, port: number, isHeld: boolean): ReturnType<Host['holdPort']> {
  const key = `${host}:${port}`
  const server = held.get(key)
  held.delete(key)
  if (server !== undefined) await new Promise((resolve) => server.close(resolve))
  if (!isHeld) return ok(null)
  const next = createServer((socket) => socket.on('error', () => undefined).destroy())
  return new Promise((resolve) => {
    next.once('error', (error) =>
      resolve(
        fail(
          'port-in-use',
          `Nothing can listen on ${key}: ${error.message}.`,
          'Check that the address is one of that host.',
        ),
      ),
    )
    next.listen({ host, port, exclusive: true }, () => {
      held.set(key, next)
      setTimeout(() => void (held.get(key) === next && holdPort(host, port, false)), HOLD_MS).unref()
      resolve(ok(null))
    })
  })
}
