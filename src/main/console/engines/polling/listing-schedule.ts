/** When a driver lists a member's sessions, if that takes a request of its own. */
import { sideIntervalMs, type Paced } from './side-requests'

/** A little less than a bucket of activity, so that each gets a list. */
const USUAL_MS = 9_000
/** Listing only the polls that look bad would overstate their share, so a suspicion covers all polls of this time. */
const BURST_MS = 10_000
const GLANCES_APART_MS = 60_000
/** A list holds the member up for a time that grows with its connections. */
const CONNECTIONS = { burstMax: 1_000, max: 20_000, msEach: 5 } as const
/** Each denial is an error in the member's counters and in its log. */
const REFUSED_RETRY_MS = 3_600_000

export class ListingSchedule {
  readonly #lastMs = { list: -Infinity, suspicion: -Infinity, refusal: -Infinity }

  /** Something is wrong that only a list can show. */
  suspect(atMs: number): void {
    this.#lastMs.suspicion = atMs
  }

  /** Like `suspect`, for a sign that some healthy members show all day. */
  glance(atMs: number): void {
    if (atMs - this.#lastMs.suspicion >= GLANCES_APART_MS) this.suspect(atMs)
  }

  /** The member has denied the list, or does not know the request. */
  noteRefusal(atMs: number): void {
    this.#lastMs.refusal = atMs
  }

  /** Call it once per poll. */
  isDue(access: Paced, connections: number, atMs: number): boolean {
    const { list, suspicion, refusal } = this.#lastMs
    if (connections > CONNECTIONS.max || atMs - refusal < REFUSED_RETRY_MS) return false
    const isBurst = atMs - suspicion < BURST_MS && connections <= CONNECTIONS.burstMax
    if (!isBurst && atMs - list < Math.max(sideIntervalMs(access, USUAL_MS), connections * CONNECTIONS.msEach))
      return false
    this.#lastMs.list = atMs
    return true
  }
}
