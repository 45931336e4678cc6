/** The figures above the three charts: the period's value against the time before, or why there is none. */
import { computed } from 'vue'
import type { ActivityReport } from '#contract/activity'
import { lagText, latencyText, periodLatencyText, rateText } from '#contract/activity-fields'
import { t, type Text } from '#core/base'
import { labelIn, tr, translate } from '#renderer/ui/i18n'
import { lagPeaks } from './model'

const ACTIVITY_NONE_LABELS = {
  unrecorded: t`not recorded`,
  writes: t`not counted here`,
  idle: t`no writes`,
  uncaught: t`too brief to be timed`,
  latency: t`not timed here`,
  lag: t`no replica measured`,
}

const ACTIVITY_SOURCE_LABELS = {
  measured: t`The mean time of a write, as the engine measures it.`,
  sampled: t`Estimated from the age of the writes that polls caught in progress. Fast writes are seldom caught.`,
}

export interface Figure {
  /** Null if it is unknown. The note then says why. */
  readonly value: string | null
  readonly note: string
  readonly source: string
}

export function useFigures(report: () => ActivityReport, nameOf: (nodeId: string) => string) {
  const before = (value: Text): string => tr`${translate(value)} before`
  const unknown = (reason: keyof typeof ACTIVITY_NONE_LABELS): Omit<Figure, 'source'> => ({
    value: null,
    note: labelIn(ACTIVITY_NONE_LABELS, reason),
  })

  function writesOf({ writesPerSecond: { now, before: earlier }, observedMs }: ActivityReport) {
    if (now === null) return unknown(observedMs === 0 ? 'unrecorded' : 'writes')
    return { value: rateText(now), note: earlier === null ? '' : before(rateText(earlier)) }
  }
  function latencyOf(read: ActivityReport) {
    const [{ latencyMs, observedMs, verdict }, now] = [read, periodLatencyText(read)]
    const reason = ({ 'no-writes': 'idle', usual: 'uncaught', slow: 'latency', unknown: 'latency' } as const)[verdict]
    if (now === null) return unknown(observedMs === 0 ? 'unrecorded' : reason)
    const { before: earlier, basis } = latencyMs
    return { value: translate(now), note: earlier === null ? '' : before(latencyText(earlier, basis)) }
  }
  function lagOf(read: ActivityReport) {
    const { series } = read
    const [[now], [earlier]] = series ? [lagPeaks(series, read.period), lagPeaks(series, read.before)] : [[], []]
    if (now === undefined) return unknown('lag')
    const notes = [
      now.peak > 0 && tr`${nameOf(now.nodeId)} at the peak`,
      earlier && before(lagText(earlier.peak, earlier.unit, earlier.isEstimate)),
    ]
    return { value: translate(lagText(now.peak, now.unit, now.isEstimate)), note: notes.filter(Boolean).join(' · ') }
  }
  return computed((): Record<'writes' | 'latency' | 'lag', Figure> => ({
    writes: { ...writesOf(report()), source: tr`Writes per second, as the engine counts them.` },
    latency: { ...latencyOf(report()), source: labelIn(ACTIVITY_SOURCE_LABELS, report().latencyMs.basis) },
    lag: { ...lagOf(report()), source: tr`The highest lag of each member.` },
  }))
}
