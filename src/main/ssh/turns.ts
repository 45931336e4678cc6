/**
 * Returns a function that lets its callers go on one after the other, with a pause between them. None waits for another
 * to end. Each pause begins with the turn before it, so turns do not bunch up in a process that is late.
 */
export function takeTurns(pauseMs: number): () => Promise<void> {
  let next = Promise.resolve()
  return () => {
    const turn = next
    next = turn.then(() => new Promise((resolve) => setTimeout(resolve, pauseMs)))
    return turn
  }
}
