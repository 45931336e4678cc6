/** TCP reachability check from this host, and a temporary listener for checks from other hosts. */
import { connect, createServer, type Server } from 'node:net'
import { fail, localize, ok, t, type Text } from '#core/base'
import type { Host, ReachabilityResult } from '../host'

/** A firewall that drops packets sends no error. */
const CONNECT_TIMEOUT_MS = 3_000
/** Lifetime of a listener whose console exited without closing it. */
const HOLD_MS = 15_000

const ERROR_REASONS: Readonly<Record<string, Text>> = {
  ECONNREFUSED: 'refused',
  EHOSTUNREACH: t`there is no route to it`,
  ENETUNREACH: t`there is no route to it`,
}

/** A single connection can be slow on a busy machine, so the fastest of several counts. */
const ATTEMPTS = 3

export async function checkReachability(host: string, port: number): Promise<ReachabilityResult> {
  let tookMs = Infinity
  for (let tries = 0; tries < ATTEMPTS; tries += 1) {
    const startedAtMs = performance.now()
    const why = await connectOnce(host, port)
    if (why !== null) return localize({ why, tookMs: 0 })
    tookMs = Math.min(tookMs, performance.now() - startedAtMs)
  }
  return { why: null, tookMs }
}

const connectOnce = (host: string, port: number): Promise<Text | null> =>
  new Promise((resolve) => {
    const socket = connect({ host, port })
    const end = (why: Text | null): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(why)
    }
    const timer = setTimeout(() => end(t`no response within ${CONNECT_TIMEOUT_MS / 1000} s`), CONNECT_TIMEOUT_MS)
    socket
      .once('connect', () => end(null))
      .once('error', ({ code = 'failed' }: NodeJS.ErrnoException) => end(ERROR_REASONS[code] ?? code))
  })

const listeners = new Map<string, Server>()

/** Listens on the port until called again with `isHeld` false. */
export async function holdPort(host: string, port: number, isHeld: boolean): ReturnType<Host['holdPort']> {
  const key = `${host}:${port}`
  const server = listeners.get(key)
  listeners.delete(key)
  if (server !== undefined) await new Promise((resolve) => server.close(resolve))
  if (!isHeld) return ok(null)
  const next = createServer((socket) => socket.on('error', () => undefined).destroy())
  return new Promise((resolve) => {
    next.once('error', (error) =>
      resolve(
        fail(
          'port-in-use',
          t`Cannot listen on ${key}: ${error.message}.`,
          t`Check that the address belongs to that host.`,
        ),
      ),
    )
    next.listen({ host, port, exclusive: true }, () => {
      listeners.set(key, next)
      setTimeout(() => void (listeners.get(key) === next && holdPort(host, port, false)), HOLD_MS).unref()
      resolve(ok(null))
    })
  })
}
