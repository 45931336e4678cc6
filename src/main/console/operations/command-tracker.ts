/**
 * Tells the runner which commands of a control can still act. A command without a reply may wait in a tunnel, in the
 * socket of a frozen server or behind a lock, so only the end of its session on the server rules out a late effect.
 */
import { OperationError } from './verb'

/**
 * For a step that sends through no control. The member has not settled a request that is safe to repeat, so the runner
 * sends the step again. If that does not help, the step fails with this explanation.
 */
export class UnknownOutcome extends OperationError {}

/** True if the error, or one of its causes, shows that no connection was made. */
export const isConnectError = (error: unknown): boolean =>
  error instanceof Error &&
  (('syscall' in error && (error.syscall === 'connect' || error.syscall === 'getaddrinfo')) ||
    isConnectError(error.cause))

/** For a control without a tracker. Passes on what each use of it gives, since any may be a request. */
export const reportingUses = <Control extends object>(control: Control, onUse: (result: unknown) => void): Control =>
  new Proxy(control, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      if (typeof value !== 'function') {
        onUse(undefined)
        return value
      }
      return (...args: unknown[]): unknown => {
        const result: unknown = Reflect.apply(value, target, args)
        onUse(result)
        return result
      }
    },
  })

/** Journals a session. The function that it resolves to is called once the server has replied. */
export type SessionJournal = (session: string) => Promise<() => void>

/** A control offers one as its property `tracker`, and sends every changing command through it. */
export class CommandTracker {
  /**
   * Ends a session from another connection, and resolves to true once it is seen gone. It is repeated while it throws
   * or resolves to false. `session` may come from another console's journal, so it must be validated.
   */
  readonly endSession: (session: string) => Promise<boolean>
  /** Set by the runner. */
  journal: SessionJournal | null = null

  constructor(endSession: CommandTracker['endSession']) {
    this.endSession = endSession
  }

  /**
   * `session` identifies the connection that `send` uses, and must match no other after a restart of the server.
   * `isReply` recognises the errors that prove that the command has ended.
   */
  async send<Value>(session: string, send: () => Promise<Value>, isReply: (error: unknown) => boolean): Promise<Value> {
    const onReply = await this.journal?.(session)
    try {
      const value = await send()
      onReply?.()
      return value
    } catch (error) {
      if (isReply(error)) onReply?.()
      throw error
    }
  }
}
