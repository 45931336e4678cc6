/** An election timeout and a leader that suit the measured delays. */
import { median, quantile } from './statistics'

/** With fewer samples of a series it is too early to tell. */
export const TUNING_SAMPLES_MIN = 20
const RECENT_SAMPLES = 30

export interface Delay {
  readonly typicalMs: number
  /** The 99th percentile. */
  readonly tailMs: number
}
export const NO_DELAY: Delay = { typicalMs: 0, tailMs: 0 }

/** Summarizes samples in time order; null if they are too few. A recent rise counts at once, a recent fall does not. */
export const delayOf = (samplesMs: readonly number[]): Delay | null =>
  samplesMs.length < TUNING_SAMPLES_MIN
    ? null
    : {
        typicalMs: Math.max(median(samplesMs), median(samplesMs.slice(-RECENT_SAMPLES))),
        tailMs: quantile(samplesMs, 0.99),
      }

export const slowest = (delays: readonly Delay[]): Delay => ({
  typicalMs: Math.max(0, ...delays.map(({ typicalMs }) => typicalMs)),
  tailMs: Math.max(0, ...delays.map(({ tailMs }) => tailMs)),
})

/** Bounds the longest round trip between members by those of one observer to each (the triangle inequality). */
export function roundTripBounds(observed: readonly Delay[]): { readonly low: Delay; readonly high: Delay } {
  const sorted = observed.toSorted((one, other) => other.typicalMs - one.typicalMs)
  const [first = NO_DELAY, second = NO_DELAY] = sorted
  const [lowMs, highMs] = [first.typicalMs - (sorted.at(-1)?.typicalMs ?? 0), first.typicalMs + second.typicalMs]
  // The observer's tail includes its own pauses.
  return { low: { typicalMs: lowMs, tailMs: lowMs }, high: { typicalMs: highMs, tailMs: highMs } }
}

export interface TimeoutRange {
  readonly minMs: number
  readonly maxMs: number
  readonly stepMs: number
}

/**
 * Raft needs a broadcast time, one round trip and one flush, an order of magnitude below the election timeout (Ongaro
 * and Ousterhout 2014, section 5.6). Twice the tail also covers a slow round and its repetition.
 */
export function electionTimeoutFor(roundTrip: Delay, flush: Delay, { minMs, maxMs, stepMs }: TimeoutRange): number {
  const neededMs = Math.max(10 * (roundTrip.typicalMs + flush.typicalMs), 2 * (roundTrip.tailMs + flush.tailMs))
  return Math.min(maxMs, Math.max(minMs, Math.ceil(neededMs / stepMs) * stepMs))
}

/** The tolerances keep advice from following the noise. */
export const judgeTimeout = (currentMs: number, advisedMs: number): 'too-short' | 'fine' | 'too-long' =>
  currentMs < 0.75 * advisedMs ? 'too-short' : currentMs > 3 * advisedMs ? 'too-long' : 'fine'

export interface Voter {
  readonly id: string
  readonly flushMs: number
  /** To each other voter, by id. */
  readonly roundTripsMs: ReadonlyMap<string, number>
}

/**
 * Estimates the commit latency under a leader: its own flush, in parallel with the round trip and flush of the slowest
 * follower of its nearest majority (Ongaro 2014, section 10.2.1).
 */
export function commitLatencyMs(leader: Voter, voters: readonly Voter[]): number {
  const acknowledgedMs = voters
    .filter(({ id }) => id !== leader.id)
    .map(({ id, flushMs }) => (leader.roundTripsMs.get(id) ?? 0) + flushMs)
    .sort((one, other) => one - other)
  return Math.max(leader.flushMs, acknowledgedMs[Math.floor(voters.length / 2) - 1] ?? 0)
}

/** A switchover pauses writes, so it has to gain both of these. */
const GAIN_MIN = { share: 0.25, ms: 3 } as const

/** Returns the candidate with the lowest commit latency, or the leader if none is clearly better. */
export function bestLeader(leader: Voter, candidates: readonly Voter[], voters: readonly Voter[]): Voter {
  const latencyOf = (voter: Voter): number => commitLatencyMs(voter, voters)
  const [best = leader] = candidates.toSorted((one, other) => latencyOf(one) - latencyOf(other))
  const gainMs = latencyOf(leader) - latencyOf(best)
  return gainMs >= Math.max(GAIN_MIN.ms, GAIN_MIN.share * latencyOf(leader)) ? best : leader
}
