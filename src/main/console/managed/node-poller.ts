/** Polls one node over its control channel, independently of all other nodes. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { FromAgent } from '#contract/agent'
import { AGENT_LIMITS } from '#contract/agent'
import type { SshRouteFailure } from '#contract/ssh-connection'
import { diff, localize, t, textOf, type Text } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { NO_SPACE, unreachableObservation } from '#core/observation'
import { provenOffsetMs } from '#core/series'
import type { Route } from '../hosts'
import { MANAGED_LIMITS } from './limits'
import type { Node } from './node'

export interface NodePollerOptions {
  readonly clusterId: string
  readonly node: Node
  readonly nowMs: () => number
  readonly onObservation: (observation: NodeObservation) => void
}

interface PendingPoll {
  readonly id: number
  /** From `performance.now()`. */
  readonly sentAtMs: number
  deadline: NodeJS.Timeout
  /** True once the deadline has passed and the missing response was reported. */
  late: boolean
}

/**
 * A node is idle after `afterMs` without a client request or state change. Rounds are skipped only if they are at most
 * `roundMsMax` apart.
 */
const IDLE = { afterMs: 10_000, roundMsMax: 750, jitterMs: 250 } as const

/**
 * Timeout of the route check, as a fraction of the poll timeout. Their sum stays below the age at which observations
 * become stale.
 */
const ROUTE_SHARE = 0.75
const CONNECTING = t`The console is connecting to the member’s host.`

/**
 * Runs one poll round for a cluster. While all nodes are idle, every other round is skipped, because responding is
 * most of their cost. A cluster that rests skips all rounds within `restMs` of its last poll.
 */
export function pollRound(pollers: readonly NodePoller[], restMs = 0): void {
  const isSkipped = pollers.every((poller) => poller.canSkipRound(restMs))
  for (const poller of pollers) {
    poller.skippedLastRound = isSkipped
    if (!isSkipped) poller.poll()
  }
}

export class NodePoller {
  skippedLastRound = false
  /** The last response without its metrics, and since when it has been unchanged (`performance.now()`). */
  private unchanged: { readonly signature: unknown; readonly sinceMs: number } | null = null
  private readonly options: NodePollerOptions
  private isActive = false
  private scheduledPoll: NodeJS.Timeout | null = null
  private pending: PendingPoll | null = null
  private sequence = 0
  /** The last route failure to its host. Null once the node is polled over a working route. */
  private lastBreak: SshRouteFailure | null = null
  private isChecking = false
  /**
   * Until this time (`performance.now()`), a node left running is not reported as unknown, since its first response
   * would look like a state change.
   */
  private graceEndsAtMs: number
  private lastPolledAtMs = -Infinity
  /** Current poll timeout. Longer after a slow response. */
  private timeoutMs: number = AGENT_LIMITS.observeTimeoutMs

  constructor(options: NodePollerOptions) {
    this.options = options
    this.graceEndsAtMs = options.node.isStateUnknown ? performance.now() + MANAGED_LIMITS.connectGraceMs : 0
  }

  start(): void {
    this.isActive = true
    this.poll()
  }

  stop(): void {
    this.isActive = false
    if (this.scheduledPoll) clearTimeout(this.scheduledPoll)
    if (this.pending) clearTimeout(this.pending.deadline)
    this.scheduledPoll = this.pending = null
  }

  /** Handles a process state change: drops the request to the old process and reports the new state immediately. */
  stateChanged(): void {
    if (!this.isActive) return
    if (this.options.node.state !== 'paused' && this.pending) {
      clearTimeout(this.pending.deadline)
      this.pending = null
    }
    this.poll()
  }

  receive(message: FromAgent): void {
    if (!this.isActive) return
    if (message.kind === 'changed') this.pollSoon()
    else if (message.kind === 'observation') this.handleResponse(message.id, message.observation)
  }

  /** Polls as soon as any pending response has arrived. */
  pollSoon(): void {
    if (this.scheduledPoll) return
    const waitMs = Math.max(0, this.lastPolledAtMs + MANAGED_LIMITS.changedObserveEveryMs - performance.now())
    this.scheduledPoll = setTimeout(() => {
      this.scheduledPoll = null
      // A pending response may predate the change.
      if (this.pending && !this.pending.late) this.pollSoon()
      else this.poll()
    }, waitMs || 1)
  }

  get isIdle(): boolean {
    const sinceMs = this.unchanged?.sinceMs ?? Infinity
    return performance.now() - sinceMs >= IDLE.afterMs && this.options.node.state === 'running'
  }

  canSkipRound(restMs: number): boolean {
    const waitedMs = performance.now() - this.lastPolledAtMs
    const isEarly =
      restMs > 0 ? waitedMs < restMs + IDLE.jitterMs : !this.skippedLastRound && waitedMs <= IDLE.roundMsMax
    return this.isIdle && this.pending === null && isEarly
  }

  /** Polls the node, unless a request is still pending. */
  poll(): void {
    const { node } = this.options
    if (node.isStateUnknown) return this.reportNotConnected()
    if (node.state !== 'running' && node.state !== 'paused') return this.reportNotRunning()
    if (this.pending) {
      if (!this.pending.late) return
      // At most one pending request, so that a paused process does not resume to a full pipe.
      this.reportNoResponse()
      if (performance.now() - this.pending.sentAtMs < MANAGED_LIMITS.observeRepeatAfterMs) return
    }
    this.sequence += 1
    const id = this.sequence
    if (!node.post({ kind: 'observe', id })) return
    this.lastPolledAtMs = performance.now()
    this.pending = { id, sentAtMs: this.lastPolledAtMs, deadline: this.deadline(id), late: this.pending?.late ?? false }
  }

  private deadline(id: number): NodeJS.Timeout {
    const dueAtMs = performance.now() + this.timeoutMs
    return setTimeout(() => {
      const { pending } = this
      if (pending?.id !== id) return
      // The console itself was stalled, so the response may be waiting unread.
      if (performance.now() - dueAtMs > MANAGED_LIMITS.ownDelayMs) {
        pending.deadline = this.deadline(id)
        return
      }
      // A response that has already arrived is read after this event loop iteration's timers.
      setImmediate(() => {
        if (this.pending !== pending) return
        pending.late = true
        this.reportNoResponse()
      })
    }, this.timeoutMs)
  }

  private handleResponse(id: number, reported: NodeObservation): void {
    const { pending } = this
    if (pending?.id !== id) return
    clearTimeout(pending.deadline)
    this.pending = this.lastBreak = null
    this.graceEndsAtMs = 0
    const waitedMs = performance.now() - pending.sentAtMs
    this.timeoutMs = Math.min(
      Math.max(AGENT_LIMITS.observeTimeoutMs, 2 * waitedMs),
      MANAGED_LIMITS.observePatienceMaxMs,
    )
    // The node was paused and has resumed, so this wait is not an RTT.
    if (pending.late && waitedMs > MANAGED_LIMITS.observePatienceMaxMs) return this.poll()
    const fingerprint = [
      reported.groups.map(({ role, fence, log }) => [role, fence, log]),
      reported.links.map(({ connected }) => connected),
    ]
    if (reported.vitals?.['requests-per-second'] !== 0 || diff(this.unchanged?.signature, fingerprint) !== undefined)
      this.unchanged = { signature: fingerprint, sinceMs: performance.now() }
    const rttMs = Math.round(waitedMs * 1000) / 1000
    const about = this.identity()
    // The node read its clock at some point during the wait, which includes the console's own delay.
    const aheadMs = reported.atMs - about.atMs
    const vitals = reported.vitals && {
      ...reported.vitals,
      'clock-offset-ms': provenOffsetMs(aheadMs, aheadMs + waitedMs + 1),
    }
    this.options.onObservation({ ...reported, ...about, rttMs, ...(vitals && { vitals }) })
  }

  private identity(): Pick<NodeObservation, 'clusterId' | 'nodeId' | 'name' | 'atMs' | 'source'> {
    const { clusterId, node, nowMs } = this.options
    return { clusterId, nodeId: node.nodeId, name: node.nodeId, atMs: nowMs(), source: node.source }
  }

  /** Reports a missing response. On a remote host it counts against the node only if the host itself responds. */
  private reportNoResponse(): void {
    const route = this.options.node.host.route
    if (route === undefined) this.reportTimeout()
    else void this.diagnoseNoResponse(route)
  }

  private async diagnoseNoResponse(route: Route): Promise<void> {
    const found = await this.checkRoute(route)
    const { pending } = this
    if (found === undefined || pending?.late !== true) return
    if (found !== null) return this.reportRouteFailure(found)
    if (this.lastBreak === null && route.connectedAtMs <= pending.sentAtMs) return this.reportTimeout()
    // The route has recovered, and the request may have been lost while it was down.
    clearTimeout(pending.deadline)
    this.pending = this.lastBreak = null
    this.poll()
  }

  /** Checks the route. Returns undefined if a check is already running or the poller has stopped. */
  private async checkRoute(route: Route): Promise<SshRouteFailure | null | undefined> {
    if (this.isChecking) return undefined
    this.isChecking = true
    const found = await route.findBreak(ROUTE_SHARE * this.timeoutMs)
    // After a brief outage, the host's response arrives before the node's.
    if (found === null) await sleep(MANAGED_LIMITS.changedObserveEveryMs)
    this.isChecking = false
    return this.isActive ? found : undefined
  }

  private reportTimeout(): void {
    const paused = this.options.node.state === 'paused'
    const reason = paused
      ? t`The process is paused and is not responding.`
      : t`The process did not respond within ${Math.round(this.timeoutMs)} ms.`
    this.options.onObservation(unreachableObservation(this.identity(), 'timeout', reason))
  }

  private reportRouteFailure(found: SshRouteFailure): void {
    this.lastBreak = found
    this.options.onObservation({
      ...unreachableObservation(this.identity(), 'tunnel-down', textOf(found, 'message')),
      unreachedHost: found.host,
    })
  }

  private reportNotConnected(): void {
    const { node } = this.options
    const { route } = node.host
    if (route === undefined || (node.reason === null && performance.now() < this.graceEndsAtMs))
      return this.reportUnknown(node.reason ?? CONNECTING)
    void this.checkRoute(route).then((found) => {
      if (found === undefined || !node.isStateUnknown) return
      // The route may recover before the node is retried.
      const cause = found ?? this.lastBreak
      if (cause === null) this.reportUnknown(node.reason ?? CONNECTING)
      else this.reportRouteFailure(cause)
    })
  }

  private reportUnknown(reason: Text): void {
    if (performance.now() >= this.graceEndsAtMs || this.options.node.reason !== null)
      this.options.onObservation(unreachableObservation(this.identity(), 'unknown', reason))
  }

  private reportNotRunning(): void {
    const { node, onObservation } = this.options
    if (node.outlivesConsole && node.state === 'starting' && node.runsWith === null && node.reason === null)
      this.reportUnknown(CONNECTING)
    else if (node.state === 'starting') this.reportUnknown(node.reason ?? t`The process is starting.`)
    else if (node.state === 'stopped')
      onObservation(unreachableObservation(this.identity(), 'stopped', node.reason ?? t`The process was stopped.`))
    else if (node.state === 'damaged')
      onObservation(unreachableObservation(this.identity(), 'damaged', node.reason ?? t`The member’s log is damaged.`))
    else if (node.failure?.code === NO_SPACE)
      onObservation({
        ...unreachableObservation(this.identity(), 'ended', textOf(node.failure, 'message')),
        alarms: [{ code: NO_SPACE, ...localize({ text: textOf(node.failure, 'message') }) }],
      })
    else onObservation(unreachableObservation(this.identity(), 'ended', node.reason ?? t`The process was killed.`))
  }
}
