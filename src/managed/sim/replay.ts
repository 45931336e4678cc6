/** Predicts spurious elections and failover time for a timing, by simulating the measured delays of a real cluster. */
import { median } from '#core/foresight'
import type { ProtocolName, Timing } from '../core/machine'
import type { FaultEvent, SimulationPlan } from './plan'
import { scriptedPlan } from './script/plan'
import { Simulation } from './simulation'
import type { TraceEvent } from './types'

export interface MeasuredCluster {
  readonly protocol: ProtocolName
  readonly voters: number
  readonly flushMs: number
  /** Voters are numbered from 0. Round trips are smoothed as members report them, and in time order. */
  readonly links: readonly { readonly from: number; readonly to: number; readonly roundTripsMs: readonly number[] }[]
}

export interface Replayed {
  /** Elections during `REPLAYED_MS` without any failure, not counting the initial one. */
  readonly elections: number
  /** The median time from the loss of the leader to the next. Null if most runs had no leader to lose, or no next. */
  readonly failoverMs: number | null
}

export const REPLAYED_MS = 120_000
const [SAMPLES_MAX, PERIODS, FAILOVERS] = [120, 24, 9]
/** In election timeouts: when the leader is lost, and when the run gives up. */
const FAILOVER_RUN = { lostAt: 20, endsAt: 80 } as const
/**
 * Half the width of a uniform one-way jitter, per median difference of successive reports. Members smooth round trips
 * with a gain of 1/4, which hides most of it.
 */
const JITTER_PER_DIFFERENCE = 6

function planOf(
  { protocol, voters, flushMs, links }: MeasuredCluster,
  timing: Timing,
  seed: number,
  durationMs: number,
  lostAtMs: number | null,
): SimulationPlan {
  const recent = links.map((link) => ({ ...link, samples: link.roundTripsMs.slice(-SAMPLES_MAX) }))
  const jitterMs = median(
    recent.map(({ samples }) => {
      const latest = samples.slice(-PERIODS)
      const differences = latest.slice(1).map((each, at) => Math.abs(each - (latest[at] ?? each)))
      return Math.min(median(latest) / 2, JITTER_PER_DIFFERENCE * median(differences))
    }),
  )
  const faults = recent.flatMap(({ from, to, samples }) => {
    const periods =
      lostAtMs === null
        ? Array.from({ length: PERIODS }, (_, at) => samples[Math.floor((at * samples.length) / PERIODS)] ?? 0)
        : [median(samples.slice(-PERIODS))]
    return periods.map((roundTripMs, at): FaultEvent => ({
      kind: 'late',
      from: `n${from + 1}`,
      to: `n${to + 1}`,
      byMs: Math.max(0, roundTripMs / 2 - jitterMs),
      atMs: (at * durationMs) / periods.length,
      untilMs: ((at + 1) * durationMs) / periods.length,
    }))
  })
  if (lostAtMs !== null) faults.push({ kind: 'crash', node: 'leader', atMs: lostAtMs, untilMs: durationMs })
  const delay = { shape: 'uniform', minMs: 0, meanMs: jitterMs } as const
  const plan = scriptedPlan({ protocol, nodes: voters, durationMs, timing, faults, delay, clients: [] }, seed)
  return { ...plan, disk: { ...plan.disk, flushMinMs: flushMs / 2, flushMeanMs: flushMs } }
}

/** Yields after every step, so that the caller decides how long it runs at a time. */
export function* replay(cluster: MeasuredCluster, timing: Timing): Generator<undefined, Replayed> {
  const epochs = new Set<string>()
  const countElection = (event: TraceEvent): void => {
    if (event.kind === 'role' && (event.role === 'candidate' || event.role === 'leader')) epochs.add(event.epoch)
  }
  const steady = new Simulation(planOf(cluster, timing, 1, REPLAYED_MS, null), { onEvent: countElection })
  while (steady.step()) yield

  const timeoutMs = timing.tickMs * timing.electionTicks
  const failoversMs: number[] = []
  for (let seed = 1; seed <= FAILOVERS; seed++) {
    const seen = { lostAtMs: Infinity, tookMs: Infinity }
    const onEvent = (event: TraceEvent): void => {
      if (event.kind === 'crash') seen.lostAtMs = event.atMs
      if (event.kind === 'role' && event.role === 'leader' && event.atMs > seen.lostAtMs)
        seen.tookMs = event.atMs - seen.lostAtMs
    }
    const plan = planOf(cluster, timing, seed, FAILOVER_RUN.endsAt * timeoutMs, FAILOVER_RUN.lostAt * timeoutMs)
    const run = new Simulation(plan, { onEvent })
    while (seen.tookMs === Infinity && run.step()) yield
    failoversMs.push(seen.tookMs)
  }
  const failoverMs = median(failoversMs)
  return {
    elections: Math.max(0, epochs.size - 1),
    failoverMs: failoverMs === Infinity ? null : Math.round(failoverMs),
  }
}
