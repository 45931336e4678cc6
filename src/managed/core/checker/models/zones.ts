/**
 * An O(n log n) linearizability test for registers whose values are each written at most once: Gibbons and Korach,
 * "Testing Shared Memories", SIAM Journal on Computing 26 (4), 1997. A cluster is a write and the reads of its value.
 * Its zone lies between its earliest completion and its latest invocation. If the completion comes first, it is a
 * forward zone: the register must hold that value throughout.
 */
import type { Operation } from '../history'
import { canonical } from '../values'
import type { Access } from './access'

interface Cluster {
  /** Null until the write is found. */
  written: { invoked: number } | null
  unknown: boolean
  reads: number
  earliestEnd: number
  latestBeginning: number
  earliestReadEnd: number
}

const INITIAL_KEY = 'initial'

/** Returns null if the test does not apply: a value is written twice, written by a cas, or appended. */
export function checkZones(
  accesses: readonly Access[],
  operations: readonly Operation[],
  isEmptyStringInitial: boolean,
): boolean | null {
  const clusters = new Map<string, Cluster>()
  const isInitial = (value: Access['seen']): boolean => value === null || (isEmptyStringInitial && value === '')
  const clusterOf = (value: Access['seen']): Cluster => {
    const key = isInitial(value) ? INITIAL_KEY : canonical(value)
    let cluster = clusters.get(key)
    if (cluster === undefined) {
      cluster = {
        written: null,
        unknown: false,
        reads: 0,
        earliestEnd: Infinity,
        latestBeginning: -Infinity,
        earliestReadEnd: Infinity,
      }
      clusters.set(key, cluster)
    }
    return cluster
  }
  // The initial value counts as written before the first event, whose position is 0.
  Object.assign(clusterOf(null), { written: { invoked: -2 }, earliestEnd: -1, latestBeginning: -2 })
  for (const [i, { effect, seen, written }] of accesses.entries()) {
    const { invoked, completed, outcome } = operations[i] as Operation
    if (effect === 'read' && outcome === 'unknown') continue
    if (effect !== 'read' && effect !== 'write') return null
    const cluster = clusterOf(effect === 'read' ? seen : written)
    if (effect === 'read') {
      cluster.reads++
      cluster.earliestReadEnd = Math.min(cluster.earliestReadEnd, completed)
    } else {
      if (cluster.written !== null) return null
      cluster.written = { invoked }
      cluster.unknown = outcome === 'unknown'
    }
    cluster.earliestEnd = Math.min(cluster.earliestEnd, completed)
    cluster.latestBeginning = Math.max(cluster.latestBeginning, invoked)
  }
  return zonesAgree([...clusters.values()].filter(({ unknown, reads }) => !unknown || reads > 0))
}

/** True if no read precedes its write, no forward zones overlap, and no other zone lies within one. */
function zonesAgree(clusters: readonly Cluster[]): boolean {
  if (clusters.some(({ written, earliestReadEnd }) => written === null || earliestReadEnd < written.invoked))
    return false
  const forwardZones = clusters
    .filter(({ earliestEnd, latestBeginning }) => earliestEnd < latestBeginning)
    .sort((a, b) => a.earliestEnd - b.earliestEnd)
  if (
    forwardZones.some(({ earliestEnd }, i) => i > 0 && earliestEnd < (forwardZones[i - 1] as Cluster).latestBeginning)
  )
    return false
  /** A cluster whose operations all overlap in [latestBeginning, earliestEnd] must not lie within a forward zone. */
  return clusters.every(({ earliestEnd, latestBeginning }) => {
    if (earliestEnd < latestBeginning) return true
    const enclosingZone = lastBefore(forwardZones, latestBeginning)
    return enclosingZone === undefined || earliestEnd > enclosingZone.latestBeginning
  })
}

/** The last zone that begins before `position`. */
function lastBefore(forwardZones: readonly Cluster[], position: number): Cluster | undefined {
  let low = 0
  let high = forwardZones.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((forwardZones[middle] as Cluster).earliestEnd < position) low = middle + 1
    else high = middle
  }
  return forwardZones[low - 1]
}
