/** For calls that visit every cluster, on the thread that polls. */
import { setImmediate as nextTurn } from 'node:timers/promises'

const SLICE_MS = 10

/** Callers queue up, so that each turn of the event loop resumes only one. */
let queue = Promise.resolve()

/** Like `Array.from`, but yields to the event loop every few milliseconds. */
export async function mapInSlices<Item, Value>(items: Iterable<Item>, map: (item: Item) => Value): Promise<Value[]> {
  const values: Value[] = []
  let startedAtMs = performance.now()
  for (const item of items) {
    values.push(map(item))
    if (performance.now() - startedAtMs < SLICE_MS) continue
    queue = queue.then(() => nextTurn())
    await queue
    startedAtMs = performance.now()
  }
  return values
}
