/** Advice on the election timeout. */
import { setImmediate } from 'node:timers/promises'
import { joined, t, type Translations } from '#core/base'
import type { TimeoutGuidance, Trial, TuningAdvice } from '#contract/tuning'
import {
  delayOf,
  electionTimeoutFor,
  judgeTimeout,
  median,
  roundTripBounds,
  slowest,
  TUNING_SAMPLES_MIN,
  type Delay,
} from '#core/foresight'
import { LEADER_OPTIONS, type ProtocolName, type Timing } from '#managed/core/machine'
import type { NodeObservation } from '#core/observation'
import { ms, type Measurements } from './measurements'

const topic = 'election-timeout'
/** The longest that a replay holds the console's thread. */
const SLICE_MS = 5

export const TOO_EARLY = t`Too early to tell: Quorate needs ${TUNING_SAMPLES_MIN} samples of member latency from the last hour.`

const known = (delays: readonly (Delay | null)[]): Delay[] => delays.filter((each) => each !== null)

const roundTripText = ({ typicalMs, tailMs }: Delay): Translations =>
  t`The slowest round trip between members takes ${ms(typicalMs)} (99th percentile: ${ms(tailMs)}).`

const flushText = (flushes: readonly Delay[]): Translations => {
  const { typicalMs, tailMs } = slowest(flushes)
  return flushes.length === 0
    ? t`Flush times were not measured.`
    : t`The slowest flush takes ${ms(typicalMs)} (99th percentile: ${ms(tailMs)}).`
}

const verdictText = (currentMs: number, advisedMs: number, isFine: boolean): Translations =>
  isFine
    ? t`The election timeout of ${ms(currentMs)} is fine.`
    : t`${advisedMs > currentMs ? t`Raise` : t`Lower`} the election timeout from ${ms(currentMs)} to ${ms(advisedMs)}.`

function failoverText({ failoverMs: before }: Trial, { failoverMs: after }: Trial): Translations {
  if (after === null) return t`no completed failover`
  if (before === null) return t`failover in ${ms(after)} instead of no stable leader`
  const [difference, isSlower] = [ms(Math.abs(after - before)), after > before]
  return t`failover was ${difference} ${isSlower ? t`slower` : t`faster`}`
}

function replayText({ durationMs, current, advised }: NonNullable<TuningAdvice['replay']>): Translations {
  const [failover, minutes] = [failoverText(current, advised), durationMs / 60_000]
  const count = t.context('replay')`${advised.elections} election${advised.elections === 1 ? '' : 's'}`
  const isSame = advised.elections === current.elections
  const elections = isSame ? t`${count} (unchanged)` : t.context('replay')`${count} instead of ${current.elections}`
  return t`Replayed for ${minutes} minutes in the simulator with a timeout of ${ms(advised.timeoutMs)}: ${elections}, and ${failover}.`
}

const MARGIN_ONLY = t`The change only adds a safety margin: the simulation showed no unnecessary elections with the current timeout.`

async function inSlices<Value>(steps: Generator<undefined, Value>): Promise<Value> {
  for (;;) {
    await setImmediate()
    for (const endMs = performance.now() + SLICE_MS; performance.now() < endMs;) {
      const step = steps.next()
      if (step.done) return step.value
    }
  }
}

export interface ManagedTiming {
  readonly protocol: ProtocolName
  readonly timing: Timing
  /** The timeout that the distance between its hosts gave it. No option goes below it. */
  readonly minMs: number
}

export async function managedTimeoutAdvice(
  { protocol, timing, minMs }: ManagedTiming,
  voters: readonly string[],
  measured: Measurements,
): Promise<TuningAdvice> {
  const links = voters.flatMap((one, from) =>
    voters.flatMap((other, to) => (from === to ? [] : { from, to, roundTripsMs: measured.link(one, other) })),
  )
  const roundTrips = known(links.map(({ roundTripsMs }) => delayOf(roundTripsMs)))
  if (roundTrips.length < links.length) return { topic, verdict: 'too-early', text: TOO_EARLY }
  const [roundTrip, flushes] = [slowest(roundTrips), known(voters.map((id) => measured.flush(id)))]
  const range = { minMs, maxMs: LEADER_OPTIONS.electionTimeoutMs.max, stepMs: 50 }
  const currentMs = timing.tickMs * timing.electionTicks
  const advisedMs = electionTimeoutFor(roundTrip, slowest(flushes), range)
  const isFine = judgeTimeout(currentMs, advisedMs) === 'fine'
  const reasons = joined(verdictText(currentMs, advisedMs, isFine), roundTripText(roundTrip), flushText(flushes))
  if (isFine) return { topic, verdict: 'fine', text: reasons, timeout: { currentMs, advisedMs: currentMs } }

  const { replay, REPLAYED_MS } = await import('#managed/sim/replay')
  const flushMs = flushes.length === 0 ? 1 : median(flushes.map(({ typicalMs }) => typicalMs))
  const trial = async (timeoutMs: number): Promise<Trial> => {
    const tickMs = Math.ceil(timeoutMs / timing.electionTicks)
    const steps = replay({ protocol, voters: voters.length, flushMs, links }, { ...timing, tickMs })
    return { timeoutMs, ...(await inSlices(steps)) }
  }
  const tried = { durationMs: REPLAYED_MS, current: await trial(currentMs), advised: await trial(advisedMs) }
  const isWorse = tried.advised.elections > tried.current.elections && tried.current.failoverMs !== null
  const isMarginOnly = advisedMs > currentMs && tried.current.elections === 0 && tried.current.failoverMs !== null
  return isWorse
    ? {
        topic,
        verdict: 'fine',
        text: joined(verdictText(currentMs, advisedMs, true), replayText(tried)),
        timeout: { currentMs, advisedMs: currentMs },
        replay: tried,
      }
    : {
        topic,
        verdict: 'change',
        text: joined(reasons, replayText(tried), ...(isMarginOnly ? [MARGIN_ONLY] : [])),
        timeout: { currentMs, advisedMs },
        replay: tried,
        action: { kind: 'election-timeout', timeoutMs: advisedMs },
      }
}

/** Returns the shortest timeout that a member reports. */
export function reportedTimeoutMs(
  { reportedAs = '' }: TimeoutGuidance,
  observations: readonly NodeObservation[],
): number | null {
  const reported = observations.map(({ extras }) => Number(extras[reportedAs])).filter((each) => each > 0)
  return reported.length === 0 ? null : Math.min(...reported)
}

export function attachedTimeoutAdvice(
  guidance: TimeoutGuidance,
  currentMs: number | null,
  members: readonly string[],
  measured: Measurements,
): TuningAdvice {
  const { defaultMs } = guidance
  const cited = { topic, guidance: { text: guidance.text, source: guidance.source } } as const
  const observed = known(members.map((id) => delayOf(measured.samples('rtt-ms', id))))
  if (observed.length < 2) return { ...cited, verdict: 'too-early', text: TOO_EARLY }
  const { low, high } = roundTripBounds(observed)
  const flushes = known(members.map((id) => measured.flush(id)))
  const timeoutFor = (roundTrip: Delay): number => electionTimeoutFor(roundTrip, slowest(flushes), guidance)
  const isShort = (roundTrip: Delay): boolean =>
    judgeTimeout(currentMs ?? defaultMs, timeoutFor(roundTrip)) === 'too-short'
  const verdict = isShort(low) ? 'change' : isShort(high) ? 'unknown' : 'fine'
  const advisedMs = verdict === 'fine' ? (currentMs ?? Math.min(defaultMs, timeoutFor(high))) : timeoutFor(high)
  const [advised, usual] = [ms(advisedMs), ms(defaultMs)]
  const summary =
    verdict === 'unknown'
      ? t`If the latency between members is the same as their latency to the console, the election timeout should be ${advised}.`
      : currentMs !== null
        ? verdictText(currentMs, advisedMs, verdict === 'fine')
        : t`Quorate cannot read the current election timeout. Check that it is at least ${advised}; the default is ${usual}.`
  const distance = t`Round trips between members take an estimated ${ms(low.typicalMs)} to ${ms(high.typicalMs)}, based on the console's own round trips.`
  return {
    ...cited,
    verdict: currentMs === null ? 'unknown' : verdict,
    text: joined(summary, distance, flushText(flushes)),
    timeout: { currentMs, advisedMs },
    settings: guidance.settings(advisedMs),
  }
}
