/** Asks one node over its control channel what it says, and never waits for another node. */
import type { FromAgent } from '../../../contract/agent'
import { AGENT_LIMITS } from '../../../contract/agent'
import { diff } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import { NO_SPACE, silentObservation } from '../../../core/observation'
import { provenOffsetMs } from '../../../core/series'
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

/** A node is quiet after this time without a request or a change. A round is left out only where rounds are at most `roundMsMax` apart. */
const QUIET = { afterMs: 10_000, roundMsMax: 750 } as const

/** One round of a cluster. While all its nodes are quiet, every second round is left out: answering is most of what they cost. */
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
  private lastAskedAtMs = -Infinity
  /** How long an answer may take before silence is reported: longer for a node that has just answered slowly. */
  private patienceMs: number = AGENT_LIMITS.observeTimeoutMs

  constructor(options: PollOptions) {
    this.options = options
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
    const isQuiet = this.same !== null && nowMs - this.same.sinceMs >= QUIET.afterMs && this.options.node.state === 'running'
    return isQuiet && !this.hasWaited && this.asked === null && nowMs - this.lastAskedAtMs <= QUIET.roundMsMax
  }

  /** One that is still being asked is not asked again. */
  ask(): void {
    const { node } = this.options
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
    this.asked = null
    const waitedMs = performance.now() - asked.sentAtMs
    this.patienceMs = Math.min(Math.max(AGENT_LIMITS.observeTimeoutMs, 2 * waitedMs), SANDBOX_LIMITS.observePatienceMaxMs)
    // It was paused and lives again: how long that took is no round trip.
    if (asked.late && waitedMs > SANDBOX_LIMITS.observePatienceMaxMs) return this.ask()
    const gist = [said.groups.map(({ role, fence, log }) => [role, fence, log]), said.links.map(({ connected }) => connected)]
    if (said.vitals?.['requests-per-second'] !== 0 || diff(this.same?.gist, gist) !== undefined) this.same = { gist, sinceMs: performance.now() }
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

  private tellSilence(): void {
    const paused = this.options.node.state === 'paused'
    const reason = paused ? 'The process is paused and does not answer.' : this.options.node.whyAway ?? `It did not answer within ${Math.round(this.patienceMs)} ms.`
    this.options.onObservation(silentObservation(this.about(), 'timeout', reason))
  }

  private tellAbsence(): void {
    const { node, onObservation } = this.options
    if (node.isUnseen || (node.goesOn && node.state === 'starting' && node.runsWith === null && node.reason === null)) onObservation(silentObservation(this.about(), 'unknown', 'The console is connecting to its host.'))
    else if (node.state === 'starting') onObservation(silentObservation(this.about(), 'unknown', node.reason ?? 'The process is starting.'))
    else if (node.state === 'stopped') onObservation(silentObservation(this.about(), 'stopped', node.reason ?? 'The process was stopped.'))
    else if (node.state === 'damaged') onObservation(silentObservation(this.about(), 'damaged', node.reason ?? 'Its log is damaged.'))
    else if (node.failure?.code === NO_SPACE) onObservation({ ...silentObservation(this.about(), 'ended', node.failure.message), alarms: [{ code: NO_SPACE, text: node.failure.message }] })
    else onObservation(silentObservation(this.about(), 'ended', node.reason ?? 'The process was killed.'))
  }
}
