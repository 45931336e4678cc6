/** The forecasts as of the moment shown, soonest first. */
import { computed, watch, type ComputedRef } from 'vue'
import type { OutlookItem } from '#contract/outlook'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useTime } from '../time/time'

const READ_EVERY_MS = 10_000

/** Returns every forecast whose range ends. */
export function useOutlook(clusterId: string): ComputedRef<readonly OutlookItem[]> {
  const [client, time] = [useConsole(), useTime()]
  const { run, value, failure } = useRequest((signal, atMs: number | null) =>
    client.call('outlook.list', { clusterId, atMs, isComplete: true }, { signal }),
  )
  watch(
    [() => Math.floor(time.atMs / READ_EVERY_MS), () => time.isLive],
    () => void run(time.viewMs === null ? null : Math.round(time.viewMs)),
    { immediate: true },
  )
  return computed(() =>
    failure.value
      ? []
      : (value.value ?? []).filter((each) => each.forecast.kind !== 'expected' || each.forecast.latestMs !== null),
  )
}
