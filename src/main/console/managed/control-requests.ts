/** Sends an operator's control request to the leader, follows leader changes, and reports the outcome. */
import { t, type Failure, type Result, type Text } from '#core/base'
import { fail, ok } from '#core/base'
import type { ControlOutcome } from '#managed/core/machine'
import { AGENT_LIMITS, type GroupControl } from '#contract/agent'
import { MANAGED_LIMITS } from './limits'
import { retry, sleep } from '../platform/time/wait'

export type ControlCode = 'group-refused' | 'no-such-member' | 'unknown-outcome' | 'no-leader'

/** Refusals that pass by themselves. Their public code, `group-refused`, does not distinguish them from final ones. */
const transientRefusals = new WeakSet<Failure>()

/** Returns true if the same request may succeed on retry. */
export const isRetryable = (failure: Failure): boolean =>
  failure.code === 'unknown-outcome' || failure.code === 'no-leader' || transientRefusals.has(failure)

/** Retries while the error is retryable, up to a timeout. */
export const withRetries = <Value, Code extends string>(
  attempt: () => Promise<Result<Value, Code>>,
): Promise<Result<Value, Code>> =>
  retry(attempt, (result) => !result.ok && isRetryable(result.error), {
    timeoutMs: MANAGED_LIMITS.replaceChangeTimeoutMs,
    intervalMs: MANAGED_LIMITS.leaderSearchEveryMs,
  })

/** The part of a node that receives control requests. */
export interface ControlTarget {
  readonly nodeId: string
  /** Returns false if there is no process to receive the message. */
  post(message: { readonly kind: 'control'; readonly id: number } & GroupControl): boolean
}

interface PendingRequest {
  readonly nodeId: string
  settle(outcome: ControlOutcome): void
}

const UNKNOWN_REASONS: Readonly<Record<Extract<ControlOutcome, { kind: 'unknown' }>['why'], Text>> = {
  'leadership-lost': t`leadership was lost in the meantime`,
  stopped: t`the process exited in the meantime`,
  'timed-out': t`the request timed out`,
}

export class ControlRequests {
  private readonly pending = new Map<number, PendingRequest>()
  private nextId = 1

  handleOutcome(id: number, outcome: ControlOutcome): void {
    this.pending.get(id)?.settle(outcome)
  }

  /** Marks the node's pending requests as having an unknown outcome, after its process exited. */
  handleNodeExit(nodeId: string): void {
    for (const each of [...this.pending.values()])
      if (each.nodeId === nodeId) each.settle({ kind: 'unknown', why: 'stopped' })
  }

  /**
   * Tries each candidate until one is the leader. `candidates` returns the most likely first, and is called again while
   * there is no leader, since an election may be in progress.
   */
  async sendToLeader(
    request: GroupControl,
    candidates: () => readonly ControlTarget[],
  ): Promise<Result<null, ControlCode>> {
    const endMs = performance.now() + AGENT_LIMITS.controlTimeoutMs
    for (;;) {
      let leaderHint: string | null = null
      for (const candidate of candidates()) {
        const outcome = await this.send(candidate, request, endMs - performance.now())
        const settled = outcome === null ? null : toResult(outcome, request.control)
        if (settled !== null) return settled
        if (outcome?.kind === 'not-leader' && outcome.leaderId !== null) leaderHint = outcome.leaderId
      }
      const hinted = leaderHint === null ? undefined : candidates().find(({ nodeId }) => nodeId === leaderHint)
      const outcome = hinted === undefined ? null : await this.send(hinted, request, endMs - performance.now())
      const settled = outcome === null ? null : toResult(outcome, request.control)
      if (settled !== null) return settled
      if (performance.now() >= endMs) {
        return fail(
          'no-leader',
          t`The cluster has no leader to carry out the request.`,
          t`Wait until a leader is elected, or bring members back.`,
        )
      }
      await sleep(MANAGED_LIMITS.leaderSearchEveryMs)
    }
  }

  /** Sends the request to one node. Resolves with null if it could not be sent. */
  private send(node: ControlTarget, request: GroupControl, withinMs: number): Promise<ControlOutcome | null> {
    const id = this.nextId
    this.nextId += 1
    return new Promise((resolve) => {
      const settle = (outcome: ControlOutcome | null): void => {
        clearTimeout(timer)
        this.pending.delete(id)
        resolve(outcome)
      }
      const timer = setTimeout(() => settle({ kind: 'unknown', why: 'timed-out' }), Math.max(0, withinMs))
      this.pending.set(id, { nodeId: node.nodeId, settle })
      if (!node.post({ kind: 'control', id, ...request })) settle(null)
    })
  }
}

function toResult(outcome: ControlOutcome, { kind }: GroupControl['control']): Result<null, ControlCode> | null {
  switch (outcome.kind) {
    case 'done':
      return ok(null)
    case 'refused':
      // The membership is already as requested; an earlier console may have made the same request.
      if (outcome.code === 'nothing-to-do' && kind === 'change-members') return ok(null)
      if (outcome.code === 'no-such-member') return fail('no-such-member', outcome.message, t`Check the member list.`)
      if (outcome.code === 'change-in-flight' || outcome.code === 'not-ready') {
        const refusal = fail('group-refused', outcome.message, t`Try again in a moment.`)
        transientRefusals.add(refusal.error)
        return refusal
      }
      return fail('group-refused', outcome.message, t`Nothing was changed.`)
    case 'unknown':
      return fail(
        'unknown-outcome',
        t`The request was started, but its outcome is unknown: ${UNKNOWN_REASONS[outcome.why]}.`,
        t`Check the status of the members before you try again.`,
      )
    case 'not-leader':
      return null
  }
}
