/** Volatile state of the ballot leader election (ballot-election.ts): peer liveness, the current leader, and timers. */
import { backoff, type Random } from '#core/base'
import type { Timing } from '../machine'
import type { Ballot } from './ballot'
import type { ConfigurationHistory } from './configuration'
import type { Heartbeat } from './types'

/** Election timeouts for which removed members still get messages, so that they learn of their removal. */
const LINGERING_TIMEOUTS = 4
/** How often the election timeout can double. */
const DOUBLINGS_MAX = 3

export interface PeerContact {
  tick: number
  heartbeat: Heartbeat | null
}

export class Election {
  readonly lastContact = new Map<string, PeerContact>()
  leaderId: string | null = null
  leaderBallot: Ballot = 0
  leaderContactTick = 0
  /** The leader reports that it is quorum-connected. */
  isLeaderConnected = false
  /** The leader that peers follow, if this member has none. */
  hint: string | null = null
  /** The tick at which the election timer started. */
  sinceTick = 0
  timeoutTicks = 0
  /**
   * Campaigns that timed out since this member last had a leader. Each doubles the timeout, in case the network is
   * slower than assumed.
   */
  failures = 0
  heartbeatElapsed = 0
  /** A state change calls for an immediate heartbeat. */
  isHeartbeatDue = true
  /** Whether this member had a live leader at the previous tick. */
  wasTrusting = false
  readonly #timing: Timing
  readonly #random: Random
  /** Removed members that still get messages, with the tick at which that ends. */
  readonly #lingering = new Map<string, number>()
  #peers: readonly string[] = []
  /** The version of the configuration history that #peers was computed from; -1 forces recomputation. */
  #peersVersion = -1

  constructor(timing: Timing, random: Random) {
    this.#timing = timing
    this.#random = random
    this.resetTimer(0)
  }

  resetTimer(tick: number): void {
    this.sinceTick = tick
    const shortest = backoff(this.#timing.electionTicks, Math.min(this.failures, DOUBLINGS_MAX))
    this.timeoutTicks = shortest + this.#random.integer(0, shortest)
  }

  /** After a promise, waits an extra timeout for it to reach the candidate and for the first heartbeat to return. */
  waitForCandidate(tick: number): void {
    this.resetTimer(tick + this.#timing.electionTicks)
  }

  isAlive(id: string, tick: number): boolean {
    const lastContact = this.lastContact.get(id)
    return lastContact !== undefined && tick - lastContact.tick < this.#timing.electionTicks
  }

  /** True if messages recently flowed in both directions. */
  isConnected(id: string, tick: number): boolean {
    return this.isAlive(id, tick) && (this.lastContact.get(id)?.heartbeat?.hearsYou ?? false)
  }

  /** Returns true if the leader or its ballot changed. */
  setLeader(id: string | null, ballot: Ballot, tick: number): boolean {
    const hasChanged = id !== this.leaderId || (id !== null && ballot !== this.leaderBallot)
    this.leaderId = id
    this.hint = null
    if (id !== null) {
      this.failures = 0
      this.leaderBallot = ballot
      this.leaderContactTick = tick
    }
    return hasChanged
  }

  /** All other members, plus those recently removed. */
  peers(history: ConfigurationHistory, self: string, tick: number): readonly string[] {
    for (const [id, until] of this.#lingering) {
      if (tick < until) continue
      this.#lingering.delete(id)
      this.#peersVersion = -1
    }
    if (this.#peersVersion !== history.version) {
      const ids = new Set<string>()
      for (const { configuration } of history.steps) for (const { id } of configuration.members) ids.add(id)
      for (const id of this.#peers) {
        if (!ids.has(id) && !this.#lingering.has(id))
          this.#lingering.set(id, tick + LINGERING_TIMEOUTS * this.#timing.electionTicks)
      }
      for (const id of this.#lingering.keys()) ids.add(id)
      ids.delete(self)
      this.#peers = [...ids].sort()
      this.#peersVersion = history.version
    }
    return this.#peers
  }
}
