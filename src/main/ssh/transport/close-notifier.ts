import type { Failure } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'

type Listener = (reason: Failure<SshErrorCode>) => void

/** Notifies each listener once that a connection has closed, including listeners added afterwards. */
export class CloseNotifier {
  /** Why the connection closed. Null while it is open. */
  reason: Failure<SshErrorCode> | null = null
  private readonly listeners = new Set<Listener>()

  on(listener: Listener): void {
    if (this.reason === null) this.listeners.add(listener)
    else listener(this.reason)
  }

  /** Returns false if the listener has already been notified, or was never added. */
  off(listener: Listener): boolean {
    return this.listeners.delete(listener)
  }

  notify(reason: Failure<SshErrorCode>): void {
    if (this.reason !== null) return
    this.reason = reason
    for (const listener of this.listeners) listener(reason)
    this.listeners.clear()
  }
}
