/** Asks one node over its control channel what it says, and never waits for another node. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { FromAgent } from '../../../contract/agent'
import { AGENT_LIMITS } from '../../../contract/agent'
import type { RouteBreak } from '../../../contract/reach'
import { diff } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import { NO_SPACE, silentObservation } from '../../../core/observation'
import { provenOffsetMs } from '../../../core/series'
import type { Route } from '../hosts'
import { SANDBOX_LIMITS } from './limits'
import type { Node } from './node'

export interface PollOptions {
  readonly clusterId: string
  readonly node: Node
  readonly nowMs: () => number
  readonly onObservation: (observation: NodeObservation) => void
}

interface Asked {
  readonly id: number
  /** performance.now() */
  readonly sentAtMs: number
  deadline: NodeJS.Timeout
  /** The deadline passed: silence was reported. */
  late: boolean
}

/**
 * A node is quiet after this time without a request or a change. A round is left out only where rounds are at most
 * `roundMsMax` apart.
 */
const QUIET = { afterMs: 10_000, roundMsMax: 750 } as const

/**
 * The share of a node's time to answer that its host gets afterwards. Both together stay below the age at which answers
 * are stale.
 */
const ROUTE_SHARE = 0.75
const CONNECTING = 'The console is connecting to its host.'

/**
 * One round of a cluster. While all its nodes are quiet, every second round is left out: answering is most of what they
 * cost.
 */
export function askRound(polls: readonly NodePoll[]): void {
  const isLeftOut = polls.every((poll) => poll.mayWait())
  for (const poll of polls) {
    poll.hasWaited = isLeftOut
    if (!isLeftOut) poll.ask()
  }
}

export class NodePoll {
  /** The last round was left out. */
  hasWaited = false
  /** The last answer without its figures, and since when it has been the same (performance.now()). */
  private same: { readonly gist: unknown; readonly sinceMs: number } | null = null
  private readonly options: PollOptions
  private isOn = false
  private soon: NodeJS.Timeout | null = null
  private asked: Asked | null = null
  private sequence = 0
  /** What was last found wrong with the route to its host; null once the node is asked over a working one. */
  private lastBreak: RouteBreak | null = null
  private isChecking = false
  /**
   * Until then a node that was left running is not reported as unknown: its first answer would look like a change. By
   * `performance.now()`.
   */
  private graceEndsAtMs: number
  private lastAskedAtMs = -Infinity
  /** How long an answer may take before silence is reported: longer for a node that has just answered slowly. */
  private patienceMs: number = AGENT_LIMITS.observeTimeoutMs

  constructor(options: PollOptions) {
    this.options = options
    this.graceEndsAtMs = options.node.isUnseen ? performance.now() + SANDBOX_LIMITS.connectGraceMs : 0
  }

  start(): void {
    this.isOn = true
    this.ask()
  }

  stop(): void {
    this.isOn = false
    if (this.soon) clearTimeout(this.soon)
    if (this.asked) clearTimeout(this.asked.deadline)
    this.soon = this.asked = null
  }

  /** The state of the process changed: what was asked of the old process is void, and what is known is told at once. */
  stateChanged(): void {
    if (!this.isOn) return
    if (this.options.node.state !== 'paused' && this.asked) {
      clearTimeout(this.asked.deadline)
      this.asked = null
    }
    this.ask()
  }

  receive(message: FromAgent): void {
    if (!this.isOn) return
    if (message.kind === 'changed') this.askSoon()
    else if (message.kind === 'observation') this.answered(message.id, message.observation)
  }

  /** As soon as the answer under way, if there is one, has come. */
  askSoon(): void {
    if (this.soon) return
    const waitMs = Math.max(0, this.lastAskedAtMs + SANDBOX_LIMITS.changedObserveEveryMs - performance.now())
    this.soon = setTimeout(() => {
      this.soon = null
      // An answer under way may be older than the change.
      if (this.asked && !this.asked.late) this.askSoon()
      else this.ask()
    }, waitMs || 1)
  }

  mayWait(): boolean {
    const nowMs = performance.now()
    const isQuiet =
      this.same !== null && nowMs - this.same.sinceMs >= QUIET.afterMs && this.options.node.state === 'running'
    return isQuiet && !this.hasWaited && this.asked === null && nowMs - this.lastAskedAtMs <= QUIET.roundMsMax
  }

  /** One that is still being asked is not asked again. */
  ask(): void {
    const { node } = this.options
    if (node.isUnseen) return this.tellUnseen()
    if (node.state !== 'running' && node.state !== 'paused') return this.tellAbsence()
    if (this.asked) {
      if (!this.asked.late) return
      // One unread request at most: a paused process must not find a pipe full of them.
      this.tellSilence()
      if (performance.now() - this.asked.sentAtMs < SANDBOX_LIMITS.observeRepeatAfterMs) return
    }
    this.sequence += 1
    const id = this.sequence
    if (!node.post({ kind: 'observe', id })) return
    this.lastAskedAtMs = performance.now()
    this.asked = { id, sentAtMs: this.lastAskedAtMs, deadline: this.deadline(id), late: this.asked?.late ?? false }
  }

  private deadline(id: number): NodeJS.Timeout {
    const dueAtMs = performance.now() + this.patienceMs
    return setTimeout(() => {
      const { asked } = this
      if (asked?.id !== id) return
      // It is the console that did not run meanwhile: the answer may be there, unread.
      if (performance.now() - dueAtMs > SANDBOX_LIMITS.ownDelayMs) {
        asked.deadline = this.deadline(id)
        return
      }
      // An answer that has arrived is read after the timers of this turn.
      setImmediate(() => {
        if (this.asked !== asked) return
        asked.late = true
        this.tellSilence()
      })
    }, this.patienceMs)
  }

  private answered(id: number, said: NodeObservation): void {
    const { asked } = this
    if (asked?.id !== id) return
    clearTimeout(asked.deadline)
    this.asked = this.lastBreak = null
    this.graceEndsAtMs = 0
    const waitedMs = performance.now() - asked.sentAtMs
    this.patienceMs = Math.min(
      Math.max(AGENT_LIMITS.observeTimeoutMs, 2 * waitedMs),
      SANDBOX_LIMITS.observePatienceMaxMs,
    )
    // It was paused and lives again: how long that took is no round trip.
    if (asked.late && waitedMs > SANDBOX_LIMITS.observePatienceMaxMs) return this.ask()
    const gist = [
      said.groups.map(({ role, fence, log }) => [role, fence, log]),
      said.links.map(({ connected }) => connected),
    ]
    if (said.vitals?.['requests-per-second'] !== 0 || diff(this.same?.gist, gist) !== undefined)
      this.same = { gist, sinceMs: performance.now() }
    const rttMs = Math.round(waitedMs * 1000) / 1000
    const about = this.about()
    // The node read its clock at some time of the wait, which includes the console's own delay.
    const aheadMs = said.atMs - about.atMs
    const vitals = said.vitals && { ...said.vitals, 'clock-offset-ms': provenOffsetMs(aheadMs, aheadMs + waitedMs + 1) }
    this.options.onObservation({ ...said, ...about, rttMs, ...(vitals && { vitals }) })
  }

  private about(): Pick<NodeObservation, 'clusterId' | 'nodeId' | 'name' | 'atMs' | 'source'> {
    const { clusterId, node, nowMs } = this.options
    return { clusterId, nodeId: node.nodeId, name: node.nodeId, atMs: nowMs(), source: node.source }
  }

  /** On another host, silence counts against the node only if the host answers meanwhile. */
  private tellSilence(): void {
    const route = this.options.node.host.route
    if (route === undefined) this.tellTimeout()
    else void this.explainSilence(route)
  }

  private async explainSilence(route: Route): Promise<void> {
    const found = await this.checkRoute(route)
    const { asked } = this
    if (found === undefined || asked?.late !== true) return
    if (found !== null) return this.tellBreak(found)
    if (this.lastBreak === null && route.connectedAtMs <= asked.sentAtMs) return this.tellTimeout()
    // The route is back, and the request may have been lost with it.
    clearTimeout(asked.deadline)
    this.asked = this.lastBreak = null
    this.ask()
  }

  /** Returns undefined if a check is under way already, or nobody waits for it any longer. */
  private async checkRoute(route: Route): Promise<RouteBreak | null | undefined> {
    if (this.isChecking) return undefined
    this.isChecking = true
    const found = await route.findBreak(ROUTE_SHARE * this.patienceMs)
    // After a short break the host's reply overtakes that of the node.
    if (found === null) await sleep(SANDBOX_LIMITS.changedObserveEveryMs)
    this.isChecking = false
    return this.isOn ? found : undefined
  }

  private tellTimeout(): void {
    const paused = this.options.node.state === 'paused'
    const reason = paused
      ? 'The process is paused and does not answer.'
      : `It did not answer within ${Math.round(this.patienceMs)} ms.`
    this.options.onObservation(silentObservation(this.about(), 'timeout', reason))
  }

  private tellBreak(found: RouteBreak): void {
    this.lastBreak = found
    this.options.onObservation({
      ...silentObservation(this.about(), 'tunnel-down', found.message),
      unreachedHost: found.host,
    })
  }

  private tellUnseen(): void {
    const { node } = this.options
    const { route } = node.host
    if (route === undefined || (node.reason === null && performance.now() < this.graceEndsAtMs))
      return this.tellUnknown(node.reason ?? CONNECTING)
    void this.checkRoute(route).then((found) => {
      if (found === undefined || !node.isUnseen) return
      // The route may be back before the node is tried again.
      const cause = found ?? this.lastBreak
      if (cause === null) this.tellUnknown(node.reason ?? CONNECTING)
      else this.tellBreak(cause)
    })
  }

  private tellUnknown(reason: string): void {
    if (performance.now() >= this.graceEndsAtMs || this.options.node.reason !== null)
      this.options.onObservation(silentObservation(this.about(), 'unknown', reason))
  }

  private tellAbsence(): void {
    const { node, onObservation } = this.options
    if (node.goesOn && node.state === 'starting' && node.runsWith === null && node.reason === null)
      this.tellUnknown(CONNECTING)
    else if (node.state === 'starting') this.tellUnknown(node.reason ?? 'The process is starting.')
    else if (node.state === 'stopped')
      onObservation(silentObservation(this.about(), 'stopped', node.reason ?? 'The process was stopped.'))
    else if (node.state === 'damaged')
      onObservation(silentObservation(this.about(), 'damaged', node.reason ?? 'Its log is damaged.'))
    else if (node.failure?.code === NO_SPACE)
      onObservation({
        ...silentObservation(this.about(), 'ended', node.failure.message),
        alarms: [{ code: NO_SPACE, text: node.failure.message }],
      })
    else onObservation(silentObservation(this.about(), 'ended', node.reason ?? 'The process was killed.'))
  }
}
