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
