/**
 * Polls a cluster between its regular rounds while a failover may be in progress.
 *
 * A quick poll is published only if it shows a change, or belongs to the round that follows one. So history, trends and
 * pending times see the regular polls and the changes, however many quick polls it took to find them.
 */
import type { NodeObservation } from '#core/observation'
import { watchOwnLoad } from './console-load'
import { changeBetween, lacksLeader, leadsAnyGroup, type Change } from './leadership'

export const QUICK_POLLS = {
  intervalMs: 75,
  /** How long a missing leader is waited for. The slowest defaults, Patroni's and Sentinel's, need about 40 s. */
  failoverMs: 90_000,
  /** How long polling stays quick after a change of leadership, while the other members follow it. */
  settleMs: 3_000,
  /** A leader may be paused once its poll takes this long, and this many times as long as its last. */
  lateAfter: { ms: 300, times: 3 },
  /** How many closed connections of one member are checked between two regular rounds. */
  closesMax: 2,
} as const

/** Limits a rate, with a reserve: each use costs time, and at most `reserveMs` can be spent ahead of the clock. */
class Allowance {
  readonly #reserveMs: number
  #spentUntilMs = -Infinity

  constructor(reserveMs: number) {
    this.#reserveMs = reserveMs
  }

  /** Returns the earliest time of this use, by `performance.now()`. */
  spend(costMs: number): number {
    const fromMs = Math.max(this.#spentUntilMs, performance.now())
    this.#spentUntilMs = fromMs + costMs
    return fromMs - this.#reserveMs
  }
}

/** A cluster that never settles gets four quick rounds a second, or one published round in two seconds. */
const CLUSTER_COST = { reserveMs: 1_800_000, roundMs: 250, changeMs: 2_000 } as const
/** All clusters together get 250 quick polls a second. */
const CONSOLE_COST = { reserveMs: 400, pollMs: 4 } as const
const consoleAllowance = new Allowance(CONSOLE_COST.reserveMs)

export interface QuickPollPorts {
  /** The last published observation of each member. */
  readonly latest: ReadonlyMap<string, NodeObservation>
  /** Starts a poll of the member. Returns false if one is already in flight. */
  readonly poll: (nodeId: string) => boolean
  /** The engine's minimum interval between regular rounds. Quick rounds get a tenth of it. */
  readonly intervalMsMin: number
  /** True while the members are being found. Their reports of each other then change without any failover. */
  readonly isDiscovering: () => boolean
}

const responds = (observation: NodeObservation | undefined): boolean => observation?.reachability === 'ok'

export class QuickPolls {
  readonly #ports: QuickPollPorts
  readonly #intervalMs: number
  readonly #allowance = new Allowance(CLUSTER_COST.reserveMs)
  /** Members whose poll in flight is published only if it shows a change. */
  readonly #tentative = new Set<string>()
  /** Members to poll once more: a connection has closed, or the last poll failed for no clear reason. */
  readonly #suspects = new Set<string>()
  /** Members whose last poll failed for no clear reason, and was not published. */
  readonly #unconfirmed = new Set<string>()
  readonly #lateLeaders = new Set<string>()
  readonly #leaderPollMs = new Map<string, number>()
  readonly #closeCounts = new Map<string, number>()
  #state: 'waiting' | 'active' | 'closed' = 'waiting'
  #isLeaderless = false
  #hasChanged = false
  #untilMs = -Infinity
  #next: { readonly timer: NodeJS.Timeout; readonly allowedAtMs: number } | null = null

  constructor(ports: QuickPollPorts) {
    this.#ports = ports
    this.#intervalMs = Math.max(QUICK_POLLS.intervalMs, ports.intervalMsMin / 10)
  }

  /** Call it before each regular round. A cluster without regular rounds gets no quick polls. */
  onRegularRound(): void {
    if (this.#state === 'waiting') this.#state = 'active'
    this.#closeCounts.clear()
  }

  onConnectionClosed(nodeId: string): void {
    const count = this.#closeCounts.get(nodeId) ?? 0
    if (count >= QUICK_POLLS.closesMax || this.#suspects.has(nodeId)) return
    this.#closeCounts.set(nodeId, count + 1)
    this.#suspects.add(nodeId)
    this.#schedule(0)
  }

  /** Has the member's poll in flight published, whatever it shows. */
  requirePublishing(nodeId: string): void {
    this.#tentative.delete(nodeId)
  }

  /** Runs any poll of a member. A paused leader closes no connection, so the others are polled while it is late. */
  async time<Outcome>(nodeId: string, poll: () => Promise<Outcome>): Promise<Outcome> {
    const last = this.#ports.latest.get(nodeId)
    if (this.#state !== 'active' || last === undefined || !leadsAnyGroup(last)) return poll()
    const [startedAtMs, { ms, times }] = [performance.now(), QUICK_POLLS.lateAfter]
    const timer = setTimeout(
      () => {
        this.#lateLeaders.add(nodeId)
        this.#schedule(0)
      },
      Math.max(ms, times * (this.#leaderPollMs.get(nodeId) ?? 0)),
    ).unref()
    try {
      return await poll()
    } finally {
      clearTimeout(timer)
      this.#lateLeaders.delete(nodeId)
      this.#leaderPollMs.set(nodeId, performance.now() - startedAtMs)
    }
  }

  /** Passes the observation to `publish`, unless a quick poll has made it and it is of no interest. */
  receive(observation: NodeObservation, publish: () => void): void {
    const { nodeId, reachability } = observation
    const before = this.#ports.latest.get(nodeId)
    const change = this.#state === 'active' && before !== undefined ? changeBetween(before, observation) : null
    const wasUnconfirmed = this.#unconfirmed.delete(nodeId)
    if (this.#tentative.delete(nodeId)) {
      if (change === null) return
      // A process that is exiting may still accept a connection, and then reset it. The next poll is refused.
      if (reachability === 'unknown' && !wasUnconfirmed) {
        this.#unconfirmed.add(nodeId)
        this.#suspects.add(nodeId)
        this.#schedule(this.#intervalMs)
        return
      }
    }
    publish()
    if (change !== null) this.#onChange(change)
  }

  retainOnly(nodeIds: ReadonlySet<string>): void {
    for (const each of [this.#tentative, this.#unconfirmed, this.#leaderPollMs])
      for (const id of each.keys()) if (!nodeIds.has(id)) each.delete(id)
  }

  close(): void {
    this.#state = 'closed'
    clearTimeout(this.#next?.timer)
  }

  #onChange(change: Change): void {
    const [wasLeaderless, nowMs] = [this.#isLeaderless, performance.now()]
    this.#isLeaderless = lacksLeader([...this.#ports.latest.values()])
    if (change === 'leadership' && !wasLeaderless && !this.#isLeaderless && this.#ports.isDiscovering()) return
    // The elections that a minority holds in vain do not extend the wait.
    if (this.#isLeaderless && (change === 'liveness' || !wasLeaderless)) this.#untilMs = nowMs + QUICK_POLLS.failoverMs
    if (!this.#isLeaderless && (change === 'leadership' || wasLeaderless)) this.#untilMs = nowMs + QUICK_POLLS.settleMs
    this.#hasChanged = true
    this.#schedule(0)
  }

  /** Quick rounds ask only members that respond. Empty ones would use up the allowance of other clusters' failovers. */
  get #isQuick(): boolean {
    if (![...this.#ports.latest.values()].some(responds)) return false
    return this.#lateLeaders.size > 0 || performance.now() < this.#untilMs
  }

  /** A round that is already scheduled is only brought forward. */
  #schedule(waitMs: number): void {
    if (this.#state !== 'active' || (this.#next !== null && waitMs > 0)) return
    const pollCount = Math.max(1, [...this.#ports.latest.values()].filter(responds).length)
    const allowedAtMs =
      this.#next?.allowedAtMs ??
      Math.max(this.#allowance.spend(CLUSTER_COST.roundMs), consoleAllowance.spend(pollCount * CONSOLE_COST.pollMs))
    const wasSaturatedFor = watchOwnLoad()
    clearTimeout(this.#next?.timer)
    const timer = setTimeout(
      () => {
        this.#next = null
        // An overloaded console needs its time for the regular rounds.
        if (!wasSaturatedFor(this.#intervalMs)) this.#runRound()
        if (this.#isQuick || this.#hasChanged || this.#suspects.size > 0) this.#schedule(this.#intervalMs)
      },
      Math.max(waitMs, allowedAtMs - performance.now()),
    ).unref()
    this.#next = { timer, allowedAtMs }
  }

  /** Awaits no poll, so a member that hangs delays no other. */
  #runRound(): void {
    const { latest, poll } = this.#ports
    const [isAfterChange, isQuick] = [this.#hasChanged, this.#isQuick]
    this.#hasChanged = false
    if (isAfterChange) this.#allowance.spend(CLUSTER_COST.changeMs)
    for (const id of this.#suspects) if (!responds(latest.get(id))) this.#suspects.delete(id)
    for (const [id, last] of latest) {
      // Rejected logins may lock the account, so they are repeated only by regular rounds.
      const isDue = isAfterChange
        ? last.reachability !== 'auth-failed'
        : this.#suspects.has(id) || (isQuick && responds(last))
      if (!isDue) continue
      const hasStarted = poll(id)
      if (hasStarted) this.#suspects.delete(id)
      if (isAfterChange && responds(last)) this.requirePublishing(id)
      else if (hasStarted) this.#tentative.add(id)
    }
  }
}
