/** Returns a function whose calls share the one that is in progress. The conditions of a plan are asked at once. */
export function coalesced<Input, Value>(work: (input: Input) => Promise<Value>): (input: Input) => Promise<Value> {
  let pending: Promise<Value> | undefined
  return (input) => (pending ??= work(input).finally(() => (pending = undefined)))
}
