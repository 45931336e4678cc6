/** The clusters as the desktop's window last showed them. Its local storage lies in the data directory. */
import type { Condition } from '#core/observe'
import { PAST_CONDITIONS } from './labels'

export interface KnownCluster {
  readonly name: string
  readonly condition: Condition
}

export interface LastKnown {
  readonly atMs: number
  /** Worst first. */
  readonly clusters: readonly KnownCluster[]
  /** The number of clusters beyond those listed. */
  readonly omitted: number
}

const STORAGE_KEY = 'quorate.last-known'
const CLUSTERS_MAX = 30
const NAME_LENGTH_MAX = 200
const STORED_LENGTH_MAX = 16_384

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0

function isCluster(value: unknown): value is KnownCluster {
  const { name, condition } = (value ?? {}) as Record<string, unknown>
  return (
    typeof name === 'string' &&
    name.length <= NAME_LENGTH_MAX &&
    typeof condition === 'string' &&
    Object.hasOwn(PAST_CONDITIONS, condition)
  )
}

/** Null if the record is missing, empty or damaged, or lies in the future, where its age is unknown. */
export function loadLastKnown(nowMs: number): LastKnown | null {
  try {
    const text = localStorage.getItem(STORAGE_KEY)
    if (text === null || text.length > STORED_LENGTH_MAX) return null
    const { atMs, clusters, omitted } = JSON.parse(text) as Record<string, unknown>
    if (!isCount(atMs) || atMs > nowMs || !isCount(omitted) || !Array.isArray(clusters)) return null
    if (clusters.length === 0 || clusters.length > CLUSTERS_MAX) return null
    return clusters.every(isCluster) ? { atMs, clusters, omitted } : null
  } catch {
    return null
  }
}

export function saveLastKnown(all: readonly KnownCluster[], atMs: number): void {
  const clusters = all
    .slice(0, CLUSTERS_MAX)
    .map(({ name, condition }) => ({ name: name.slice(0, NAME_LENGTH_MAX), condition }))
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify({ atMs, clusters, omitted: all.length - clusters.length }))
  } catch {
    // Local storage may be unavailable; only the next launch is affected.
  }
}

/** A page that is reloaded has a route, and returns to that instead. */
export const lastKnownAtLaunch = location.hash === '' ? loadLastKnown(Date.now()) : null
