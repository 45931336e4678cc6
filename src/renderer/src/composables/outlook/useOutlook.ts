/** The forecasts as of the moment shown, soonest first. */
import { computed, watch, type ComputedRef } from 'vue'
import { isFinding, type OutlookItem } from '../../../../contract/outlook'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useTime } from '../time/time'

const READ_EVERY_MS = 10_000

/** For one cluster every forecast whose range ends; for all (null), only the findings, and only while live. */
export function useOutlook(clusterId: string | null): ComputedRef<readonly OutlookItem[]> {
  const [client, time] = [useConsole(), useTime()]
  const isOff = (): boolean => clusterId === null && !time.isLive
  const { run, value, failure } = useRequest((signal, atMs: number | null) =>
    client.call('outlook.list', { clusterId, atMs, isComplete: clusterId !== null }, { signal }),
  )
  watch(
    [() => Math.floor(time.atMs / READ_EVERY_MS), () => time.isLive],
    () => void (isOff() || run(time.viewMs === null ? null : Math.round(time.viewMs))),
    { immediate: true },
  )
  return computed(() =>
    isOff() || failure.value
      ? []
      : (value.value ?? []).filter((each) =>
          clusterId === null
            ? isFinding(each, Date.now())
            : each.forecast.kind !== 'expected' || each.forecast.latestMs !== null,
        ),
  )
}
