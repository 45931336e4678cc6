/** The right to run one operation. With high availability it lasts for one term of this server. */

export interface Fence {
  /** Checks the lease by the clock. Once it is false, it stays so. */
  holds(): boolean
  /** Aborts when the fence no longer holds. */
  readonly signal: AbortSignal
  /** Resolves once a successor would find all records so far, or the fence no longer holds. */
  commit(): Promise<void>
  /** Commits, and gives the operation up. */
  release(): Promise<void>
}

/** For a console that has no successor. */
export const NO_FENCE: Fence = {
  holds: () => true,
  signal: new AbortController().signal,
  commit: () => Promise.resolve(),
  release: () => Promise.resolve(),
}

/** Checks the fence at each call of a connection's methods, since a step may hold the connection over a freeze. */
export const fenced = <Control extends object>(control: Control, fence: Fence): Control =>
  fence === NO_FENCE
    ? control
    : new Proxy(control, {
        get(target, name) {
          const value: unknown = Reflect.get(target, name)
          if (typeof value !== 'function') return value
          return (...args: unknown[]): unknown => {
            if (name !== 'close' && !fence.holds()) fence.signal.throwIfAborted()
            return Reflect.apply(value, target, args)
          }
        },
      })
