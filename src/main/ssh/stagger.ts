/**
 * Returns a function that releases its callers one at a time, `intervalMs` apart. No caller waits for another to
 * finish. Each interval starts when the previous caller is released, so callers do not bunch up in a lagging process.
 */
export function createStagger(intervalMs: number): () => Promise<void> {
  let next = Promise.resolve()
  return () => {
    const turn = next
    next = turn.then(() => new Promise((resolve) => setTimeout(resolve, intervalMs)))
    return turn
  }
}
