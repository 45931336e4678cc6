/** Advice on the election timeout. */
import { setImmediate } from 'node:timers/promises'
import type { Translations } from '#contract/engines'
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
import { ms, text, type Measurements } from './measurements'

const topic = 'election-timeout'
/** The longest that a replay holds the console's thread. */
const SLICE_MS = 5

export const TOO_EARLY = text(
  `Too early to tell: it takes ${TUNING_SAMPLES_MIN} samples of the members' delays from the last hour.`,
  `数据不足，尚无法判断：需要最近一小时内成员延迟的 ${TUNING_SAMPLES_MIN} 个样本。`,
)

const joined = (...parts: readonly Translations[]): Translations =>
  text(parts.map(({ en }) => en).join(' '), parts.map((each) => each['zh-CN']).join(''))

const known = (delays: readonly (Delay | null)[]): Delay[] => delays.filter((each) => each !== null)

const roundTripText = ({ typicalMs, tailMs }: Delay): Translations =>
  text(
    `The slowest round trip between members takes ${ms(typicalMs)} (99th percentile: ${ms(tailMs)}).`,
    `成员之间最慢的往返时间为 ${ms(typicalMs)}（第 99 百分位：${ms(tailMs)}）。`,
  )

const flushText = (flushes: readonly Delay[]): Translations => {
  const { typicalMs, tailMs } = slowest(flushes)
  return flushes.length === 0
    ? text('Flush times were not measured.', '未测得刷盘时间。')
    : text(
        `The slowest flush takes ${ms(typicalMs)} (99th percentile: ${ms(tailMs)}).`,
        `最慢的刷盘时间为 ${ms(typicalMs)}（第 99 百分位：${ms(tailMs)}）。`,
      )
}

const verdictText = (currentMs: number, advisedMs: number, isFine: boolean): Translations =>
  isFine
    ? text(`The election timeout of ${ms(currentMs)} is fine.`, `${ms(currentMs)} 的选举超时是合适的。`)
    : text(
        `${advisedMs > currentMs ? 'Raise' : 'Lower'} the election timeout from ${ms(currentMs)} to ${ms(advisedMs)}.`,
        `建议将选举超时从 ${ms(currentMs)} ${advisedMs > currentMs ? '提高' : '降低'}到 ${ms(advisedMs)}。`,
      )

function failoverText({ failoverMs: before }: Trial, { failoverMs: after }: Trial): Translations {
  if (after === null) return text('no failover that completes', '故障转移无法完成')
  if (before === null)
    return text(
      `failover in ${ms(after)} instead of no stable leader`,
      `故障转移耗时 ${ms(after)}，而当前设置下没有稳定的领导者`,
    )
  const [difference, isSlower] = [ms(Math.abs(after - before)), after > before]
  return text(
    `failover ${difference} ${isSlower ? 'slower' : 'faster'}`,
    `故障转移${isSlower ? '慢' : '快'} ${difference}`,
  )
}

function replayText({ durationMs, current, advised }: NonNullable<TuningAdvice['replay']>): Translations {
  const [failover, minutes] = [failoverText(current, advised), durationMs / 60_000]
  const count = `${advised.elections} election${advised.elections === 1 ? '' : 's'}`
  const isSame = advised.elections === current.elections
  return text(
    `Replayed for ${minutes} minutes in the simulator: with ${ms(advised.timeoutMs)}, ${count} ${isSame ? 'as now' : `instead of ${current.elections}`}, and ${failover.en}.`,
    `在模拟器中回放 ${minutes} 分钟：使用 ${ms(advised.timeoutMs)} 时选举 ${advised.elections} 次（当前设置下 ${current.elections} 次），${failover['zh-CN']}。`,
  )
}

const MARGIN_ONLY = text(
  'The change only adds a margin: the replay had no needless election with the present timeout.',
  '此调整只是增加余量：回放中，当前的超时设置没有引发不必要的选举。',
)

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
      ? text(
          `If the members are as far from each other as from the console, the election timeout should be ${advised}.`,
          `如果成员之间的距离与它们到控制台的距离相当，选举超时应为 ${advised}。`,
        )
      : currentMs !== null
        ? verdictText(currentMs, advisedMs, verdict === 'fine')
        : text(
            `Quorate cannot read the election timeout in force. Check that it is at least ${advised}; the default is ${usual}.`,
            `Quorate 无法读取当前生效的选举超时。请确认它不低于 ${advised}；默认值为 ${usual}。`,
          )
  const distance = text(
    `Judging by the console's own round trips, those between members take ${ms(low.typicalMs)} to ${ms(high.typicalMs)}.`,
    `根据控制台自身的往返时间推算，成员之间的往返时间在 ${ms(low.typicalMs)} 到 ${ms(high.typicalMs)} 之间。`,
  )
  return {
    ...cited,
    verdict: currentMs === null ? 'unknown' : verdict,
    text: joined(summary, distance, flushText(flushes)),
    timeout: { currentMs, advisedMs },
    settings: guidance.settings(advisedMs),
  }
}
