import type { Connection } from './connection'
import { SSH_LIMITS } from './limits'

/**
 * Returns the promise's value, or undefined after `ms`. A reply that arrived while this process was busy is processed
 * before the timeout.
 */
export function awaitWithin<Value>(promise: Promise<Value>, ms: number): Promise<Value | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => setImmediate(resolve, undefined), ms)
    void promise.then((value) => {
      clearTimeout(timer)
      resolve(value)
    })
  })
}

/** Returns true if a ping gets no reply for a few seconds. */
export const isUnresponsive = async (ping: Promise<boolean>): Promise<boolean> =>
  (await awaitWithin(ping, SSH_LIMITS.checkTimeoutMs)) === undefined

/**
 * Pings the host until `work` has ended. Otherwise a connection that the host has reset would be noticed only by the
 * next keepalive, and one that has lost packets would stay silent until TCP's backoff is over.
 */
export async function probeWhile<Value>(
  connection: Partial<Pick<Connection, 'ping' | 'check'>>,
  work: Promise<Value>,
): Promise<Value> {
  const hasEnded = Promise.allSettled([work])
  while (connection.ping && !(await awaitWithin(hasEnded, SSH_LIMITS.probeEveryMs))) {
    const reply = await awaitWithin(Promise.race([hasEnded, connection.ping()]), SSH_LIMITS.probeTimeoutMs)
    if (reply === undefined) await connection.check?.()
  }
  return work
}
