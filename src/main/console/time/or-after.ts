/** The promise's value, or `otherwise` where it takes longer than `timeoutMs`. The promise itself goes on. */
export const orAfter = <Value>(promise: Promise<Value>, timeoutMs: number, otherwise: Value): Promise<Value> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, Math.max(0, timeoutMs), otherwise)
    void promise.then(resolve, reject).then(() => {
      clearTimeout(timer)
    })
  })
