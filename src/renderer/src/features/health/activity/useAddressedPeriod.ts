/** The selected period, kept in the address as `?from=MS&to=MS`. One that a link names is brought into view. */
import { shallowRef, watch, type Ref } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { useTime } from '#renderer/composables'
import { MOMENT_AT_SHARE, RANGES_MS, type TimeRange } from '#renderer/composables/charts/range'

export function useAddressedPeriod(range: Readonly<Ref<TimeRange>>): Ref<TimeRange | null> {
  const [route, router, time] = [useRoute(), useRouter(), useTime()]
  const period = shallowRef<TimeRange | null>(null)

  function reveal({ fromMs, toMs }: TimeRange): void {
    const [startMs, endMs] = [Math.max(fromMs, time.recordedFromMs ?? 0), Math.min(toMs, time.endMs)]
    if (startMs >= range.value.fromMs && endMs <= range.value.toMs) return
    const neededMs = Math.max(time.rangeMs, (toMs - fromMs) / MOMENT_AT_SHARE)
    time.rangeMs = RANGES_MS.find((each) => each >= neededMs) ?? time.rangeMs
    if (fromMs >= time.endMs - time.rangeMs) time.goLive()
    else time.goTo(toMs)
  }
  watch(
    [() => Number(route.query['from']), () => Number(route.query['to'])],
    ([fromMs, toMs]) => {
      if (fromMs === period.value?.fromMs && toMs === period.value.toMs) return
      period.value =
        [fromMs, toMs].every(Number.isSafeInteger) && fromMs >= 0 && fromMs < toMs ? { fromMs, toMs } : null
      if (period.value) reveal(period.value)
    },
    { immediate: true },
  )
  watch(period, (now) => {
    if (route.name === 'health') void router.replace({ query: now ? { from: now.fromMs, to: now.toMs } : {} })
  })
  return period
}
