/**
 * PBFT's tentative execution: applies the commands of one index before they commit, then confirms them or rolls them
 * back. At most one index is pending.
 */
import { assert } from '#core/base'
import type { Committed, Tentative } from '../../core/machine'
import type { StateMachine } from '../../core/statemachine'
import type { Proposals } from './proposals'

interface PendingExecution extends Tentative {
  readonly replies: readonly Uint8Array[]
}

const NONE: readonly Uint8Array[] = []

export class TentativeExecutor {
  readonly #stateMachine: StateMachine
  #pending: PendingExecution | null = null
  confirmed = 0
  undone = 0

  constructor(stateMachine: StateMachine) {
    this.#stateMachine = stateMachine
  }

  /** The state machine can roll commands back. */
  get isSupported(): boolean {
    return (this.#stateMachine.tentative ?? null) !== null
  }

  /** The state includes uncommitted commands. */
  get isPending(): boolean {
    return this.#pending !== null
  }

  /**
   * Executes the commands, and sends replies that are marked as tentative. The final replies follow on commit. Does
   * nothing if the state machine cannot roll back.
   */
  execute(tentative: Tentative, proposals: Proposals): void {
    assert(this.#pending === null, 'at most one tentative execution is pending')
    const { tentative: execution } = this.#stateMachine
    if (!execution) return
    const replies = tentative.commands.map(({ command }) => execution.apply(command))
    this.#pending = { ...tentative, replies }
    for (const [i, { token }] of tentative.commands.entries()) {
      const reply = replies[i]
      // A token identifies a local client's proposal; 0 means that there is none.
      if (token !== 0 && reply !== undefined) proposals.replyTentatively(token, reply, tentative.term)
    }
  }

  /**
   * Returns the replies of the first commands of `committed`, which are already applied; empty if nothing is pending.
   */
  confirm(committed: readonly Committed[]): readonly Uint8Array[] {
    const pending = this.#pending
    if (pending === null) return NONE
    const decided = committed.filter(({ index, command }) => command !== null && index === pending.index)
    assert(
      committed[0]?.index === pending.index && decided.length === pending.commands.length,
      'the committed commands are those that were executed tentatively',
    )
    this.#pending = null
    this.confirmed++
    this.#stateMachine.tentative?.confirm()
    return pending.replies
  }

  undo(): void {
    if (this.#pending === null) return
    this.#pending = null
    this.undone++
    this.#stateMachine.tentative?.undo()
  }
}
