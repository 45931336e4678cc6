/**
 * Tells the runner which commands of a control can still act. A command without a reply may wait in a tunnel, in the
 * socket of a frozen server or behind a lock, so only the end of its session on the server rules out a late effect.
 */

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
