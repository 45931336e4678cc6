/** Recorded history, fetched as far as the screen needs it at the moment of the time bar. */
import { computed, shallowReactive, shallowRef, watch } from 'vue'
import type { Failure } from '../../../../core/base'
import { useClusters } from '../clusters/clusters'
import { useConsole } from '../connection/console'
import { useTime } from '../time/time'
import { createRecording, holding, type Recording } from './recording'
import { Shelf } from './shelf'
import { useFrame } from './useFrame'

const LIMITS = {
  /** A stretch is shorter where its members would say more than `stretchObservations` in it. */
  stretchMs: 120_000,
  stretchObservations: 1_200,
  changesMax: 5_000,
  /** While the past is played, a row gets what it shows in this time. */
  playedMs: 10_000,
  fetchesAtOnceMax: 16,
  /** Rows that have come wait at most this long for the others, so that one frame shows them all. */
  gatherMs: 200,
  /** The time bar rests after this time. Then the clusters out of sight are fetched too, for their rank. */
  restMs: 400,
} as const

/**
 * A cluster on screen. A page gets the stretch around the moment, which tells durations and trends; a row gets the
 * moment.
 */
export interface Sight {
  readonly clusterId: string
  readonly as: 'page' | 'row'
}

/** What to fetch of the stretch around `atMs`. A stretch that came in part is continued. */
function missingOf(known: readonly Recording[], atMs: number, stretchMs: number) {
  const startMs = Math.floor(atMs / stretchMs) * stretchMs
  const before = known.findLast(({ isOfStretch, untilMs }) => isOfStretch && untilMs >= startMs && untilMs < atMs)
  return { fromMs: before?.untilMs ?? startMs, toMs: startMs + stretchMs, earlier: before?.checkpoints.at(-1)?.earlier }
}

function useResting(viewMs: () => number | null) {
  const rests = shallowRef(false)
  watch(viewMs, (_now, _before, onEnd) => {
    rests.value = false
    const timer = setTimeout(() => (rests.value = true), LIMITS.restMs)
    onEnd(() => clearTimeout(timer))
  })
  return rests
}

export function useRecordings(membersOf: (clusterId: string) => number) {
  const [client, time, clusters] = [useConsole(), useTime(), useClusters()]
  const sights = shallowReactive(new Set<Sight>())
  const pages = computed(() => new Set([...sights].flatMap(({ clusterId, as }) => (as === 'page' ? [clusterId] : []))))
  const rests = useResting(() => time.viewMs)
  let shelf = new Shelf()
  const shown = shallowReactive(new Map<string, readonly Recording[]>())
  let gatheredSinceMs: number | null = null
  const show = useFrame(() => {
    gatheredSinceMs = null
    shelf.byCluster.forEach((recordings, clusterId) => shown.set(clusterId, recordings))
  })
  /** Why the last fetch for a cluster failed. */
  const failures = shallowReactive(new Map<string, Failure>())
  const fetching = new Set<string>()
  /** Clusters whose last fetch brought nothing. They are asked again when the time bar moves. */
  const fruitless = new Set<string>()
  /** Who has waited longest goes first, so that every row follows a drag. */
  const askedAtMs = new Map<string, number>()
  const stretchMsOf = (clusterId: string): number =>
    Math.min(LIMITS.stretchMs, 1_000 * Math.ceil(LIMITS.stretchObservations / membersOf(clusterId)))
  const rowMsOf = (clusterId: string): number =>
    time.playing ? Math.min(stretchMsOf(clusterId) / 6, LIMITS.playedMs * time.speed) : 0

  async function fetchAt(clusterId: string, atMs: number, into: Shelf): Promise<void> {
    const isOfStretch = pages.value.has(clusterId)
    const { fromMs, earlier, ...wanted } = isOfStretch
      ? missingOf(into.of(clusterId), atMs, stretchMsOf(clusterId))
      : { fromMs: time.atMs, toMs: atMs + rowMsOf(clusterId), earlier: undefined }
    const toMs = Math.min(Math.ceil(wanted.toMs), Date.now())
    fetching.add(clusterId)
    askedAtMs.set(clusterId, performance.now())
    const result = await client.call('history.recording', { clusterId, fromMs, toMs, changesMax: LIMITS.changesMax })
    fetching.delete(clusterId)
    const untilMs = result.ok ? Math.min(result.value.completeUntilMs, toMs) : -Infinity
    if (untilMs < atMs && (untilMs <= fromMs || untilMs === toMs || !isOfStretch)) fruitless.add(clusterId)
    if (result.ok) {
      failures.delete(clusterId)
      into.add(clusterId, {
        ...createRecording(result.value.base, result.value.changes, fromMs, untilMs, earlier),
        isOfStretch,
      })
    } else failures.set(clusterId, result.error)
    if (isOfStretch || fetching.size <= LIMITS.fetchesAtOnceMax / 2) fetchMissing()
    gatheredSinceMs ??= performance.now()
    if (isOfStretch || fetching.size === 0 || performance.now() - gatheredSinceMs >= LIMITS.gatherMs) show()
  }

  function fetchMissing(): void {
    if (time.isLive) return
    const rows = [...sights]
      .map(({ clusterId }) => clusterId)
      .sort((one, other) => (askedAtMs.get(one) ?? 0) - (askedAtMs.get(other) ?? 0))
    for (const clusterId of new Set([
      ...pages.value,
      ...rows,
      ...(rests.value ? (clusters.list ?? []).map(({ id }) => id) : []),
    ])) {
      if (fetching.size >= LIMITS.fetchesAtOnceMax) return
      if (fetching.has(clusterId) || fruitless.has(clusterId)) continue
      // What comes next while playing is fetched before it is needed.
      const nextMs = time.atMs + rowMsOf(clusterId) / 4
      const known = shelf.of(clusterId).filter(({ isOfStretch }) => isOfStretch === true || !pages.value.has(clusterId))
      const missingMs = [time.atMs, ...(nextMs < Date.now() ? [nextMs] : [])].find((atMs) => !holding(known, atMs))
      if (missingMs !== undefined) void fetchAt(clusterId, missingMs, shelf)
    }
  }
  watch([() => time.viewMs, () => clusters.list, pages, rests], () => {
    fruitless.clear()
    if (time.isLive) {
      shelf = new Shelf()
      shown.clear()
    }
    fetchMissing()
  })
  return { sights, failures, of: (clusterId: string): readonly Recording[] => shown.get(clusterId) ?? [] }
}
