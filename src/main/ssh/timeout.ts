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
