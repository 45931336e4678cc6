/** What a verb's inspection, conditions and steps may do. `Control` is the engine's connection for commands. */
import type { ClusterView } from '#contract/clusters'
import type { ControlledService } from '#contract/operation-settings'
import type { Translations } from '#core/base'

export interface ShellResult {
  readonly exitCode: number
  /** The end of standard output and standard error. */
  readonly output: string
}

export interface Context<Control> {
  /** Returns the connection to a member of the snapshot. It is the same until an attempt times out or the run ends. */
  control(memberId: string): Control
  /** Closes that connection, so that the next use opens a new one. */
  reconnect?(memberId: string): void
  /** Polls all members. A member that hangs delays it by seconds, so it must not be used while writes are paused. */
  observe(): Promise<ClusterView>
  /** Runs a POSIX shell script on the member's host. Throws if the host is unreachable or the connection is lost. */
  shell(memberId: string, script: string): Promise<ShellResult>
  /** Only for a condition: the members' host access, with which `shell` also reads where no commands are configured. */
  readonly readable?: Readonly<Record<string, ControlledService>>
  /** Journals a value for later steps, their undo and the next console. Never a secret. */
  remember(key: string, value: string): void
  recall(key: string): string | undefined
  /** Adds a sentence to the run's results. */
  report(result: Translations): void
  /** What is left of the write pause's budget; all of it before the pause. */
  pauseLeftMs(): number
  /**
   * Restarts the timeout of the step or its undo, because its work is seen to go on. The budget of a write pause
   * still holds. Throws if the run is cancelled.
   */
  keepWaiting(): void
  /** Given by a verb that has changed how a member starts. If the start fails, it reverts that for a second try. */
  rescue?(this: void, memberId: string): Promise<void>
  /** Aborts when the attempt times out. */
  readonly signal: AbortSignal
}
