/**
 * A publish/subscribe topic. Every subscriber receives each value, in order. A listener may unsubscribe during
 * delivery.
 */
export interface Topic<Value> {
  publish(value: Value): void
  /** Returns the unsubscribe function. */
  subscribe(listener: (value: Value) => void): () => void
}

export function createTopic<Value>(): Topic<Value> {
  const listeners = new Set<(value: Value) => void>()
  return {
    publish: (value) => {
      for (const listener of [...listeners]) listener(value)
    },
    subscribe: (listener) => {
      const own = (value: Value): void => listener(value)
      listeners.add(own)
      return () => void listeners.delete(own)
    },
  }
}
