/** The open findings of every cluster, for the overview and the tab's count. */
import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import type { ReadinessSummary } from '#contract/readiness'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'
import { useTime } from '../time/time'

const READ_EVERY_MS = 10_000

export const useReadinessSummaries = defineStore('readiness', () => {
  const [client, connection, time] = [useConsole(), useConnection(), useTime()]
  const byCluster = shallowRef<ReadonlyMap<string, ReadinessSummary>>(new Map())
  async function refresh(): Promise<void> {
    if (connection.state !== 'connected') return
    const listed = await client.call('readiness.summaries', {})
    if (listed.ok) byCluster.value = new Map(listed.value.map((each) => [each.clusterId, each]))
  }
  watch([() => Math.floor(time.nowMs / READ_EVERY_MS), () => connection.state], refresh, { immediate: true })
  /** Undefined before the first check, and for the past. */
  const of = (clusterId: string): ReadinessSummary | undefined =>
    time.isLive ? byCluster.value.get(clusterId) : undefined
  return { of, refresh }
})
