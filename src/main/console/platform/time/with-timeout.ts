/** Resolves with the promise's value, or with `fallback` after `timeoutMs`. The promise is not cancelled. */
export const withTimeoutOr = <Value>(promise: Promise<Value>, timeoutMs: number, fallback: Value): Promise<Value> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, Math.max(0, timeoutMs), fallback)
    void promise.then(resolve, reject).then(() => {
      clearTimeout(timer)
    })
  })
