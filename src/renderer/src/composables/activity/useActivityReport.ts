/** The report of a query, with clients' names for those who may read sessions. A hidden page asks for nothing. */
import { shallowRef, watch } from 'vue'
import type { ActivityQuery, ActivityReport } from '#contract/activity'
import type { Failure } from '#core/base'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'
import { useAccess } from '../system/access'
import { useTime } from '../time/time'

/** For a period that has not ended. */
export const REFRESH_MS = 5_000
/** Scrubbing and playback start no request for each step. */
const PAUSE_MS_MIN = 400

/** A null query has no report. The previous report stays until the next one arrives. */
export function useActivityReport(query: () => ActivityQuery | null) {
  const [access, client, connection, time] = [useAccess(), useConsole(), useConnection(), useTime()]
  const report = shallowRef<ActivityReport | null>(null)
  const failure = shallowRef<Failure | null>(null)
  let askedAtMs = -Infinity

  async function read(asked: ActivityQuery, signal: AbortSignal): Promise<void> {
    askedAtMs = performance.now()
    const name = access.canQuote(asked.clusterId) ? 'activity.readNamed' : 'activity.read'
    const result = await client.call(name, asked, { signal })
    if (signal.aborted) return
    report.value = result.ok ? result.value : null
    failure.value = result.ok ? null : result.error
  }
  function keyOfRequest(): string | null {
    // The clock also ticks when the page is hidden or shown.
    const [asked, { nowMs }] = [query(), time]
    if (document.hidden || !access.isLoaded || connection.state !== 'connected') return null
    return JSON.stringify([asked, asked && asked.toMs > nowMs && Math.floor(nowMs / REFRESH_MS)])
  }
  watch(
    keyOfRequest,
    (key, _before, onEnd) => {
      const asked = query()
      if (asked === null) report.value = null
      if (asked === null || key === null) return
      const ended = new AbortController()
      const waitMs = Math.max(0, askedAtMs + PAUSE_MS_MIN - performance.now())
      const timer = setTimeout(() => void read(asked, ended.signal), waitMs)
      onEnd(() => {
        clearTimeout(timer)
        ended.abort()
      })
    },
    { immediate: true },
  )
  return { report, failure }
}
