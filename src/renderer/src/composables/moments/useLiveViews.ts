/**
 * Each cluster as the console sees it now. News is shown with the next frame; figures wait for the next tick of the
 * clock.
 */
import { onScopeDispose, shallowReactive, watch } from 'vue'
import type { ClusterView } from '../../../../contract/clusters'
import { applyPatch } from '../../../../core/base'
import type { ClusterDerivation } from '../../../../core/observe'
import { useNow } from '../../ui/ticking'
import { useConsole } from '../connection/console'
import { useFrame } from './useFrame'
import { differ } from './useSteady'

/** A page that reads changes this late skips them and asks for all views again, at most this often. */
const LATE_MS = 6_000

/** Whether more than figures changed. A patch leaves the parts that it does not change identical. */
const isNews = (before: ClusterDerivation, after: ClusterDerivation): boolean =>
  differ([before], [after], ['state', 'need', 'margin', 'totals']) ||
  differ(before.issues, after.issues, ['key']) ||
  differ(before.topology.links, after.topology.links, ['state']) ||
  before.shards?.table !== after.shards?.table ||
  differ(before.topology.nodes, after.topology.nodes, [
    'id',
    'role',
    'fence',
    'reachability',
    'stale',
    'voter',
    'half',
    'place',
    'domain',
  ])

export function useLiveViews(): ReadonlyMap<string, ClusterView> {
  const client = useConsole()
  const shown = shallowReactive(new Map<string, ClusterView>())
  const heard = new Map<string, ClusterView>()
  const partial = new Map<string, ClusterView>()
  const news = new Set<string>()
  function show(isWanted: (clusterId: string) => boolean): void {
    for (const [clusterId, view] of heard) if (isWanted(clusterId)) shown.set(clusterId, view)
    news.clear()
  }
  const showNews = useFrame(() => show((clusterId) => news.has(clusterId)))
  // At once, so that no view is judged by a newer clock.
  const nowMs = useNow()
  watch(nowMs, () => show(() => true), { flush: 'sync' })

  // Only changes come. Where one was missed, all views are asked for again.
  const open = (): (() => void) =>
    client.open('clusters.views', {}, ({ clusterId, patch, isPartial }, missed) => {
      if (missed > 0) return reopen()
      const view = applyPatch(partial.get(clusterId) ?? heard.get(clusterId), patch) as ClusterView
      if (isPartial) return void partial.set(clusterId, view)
      partial.delete(clusterId)
      heard.set(clusterId, view)
      if (Date.now() - Math.max(openedAtMs, view.moment.atMs) > LATE_MS) reopen()
      const before = shown.get(clusterId)?.derivation
      if (before && nowMs.value - before.atMs <= view.thresholds.staleAfterMs && !isNews(before, view.derivation))
        return
      news.add(clusterId)
      showNews()
    })
  let [close, openedAtMs] = [open(), Date.now()]
  function reopen(): void {
    close()
    close = open()
    openedAtMs = Date.now()
  }
  onScopeDispose(() => close())
  return shown
}
