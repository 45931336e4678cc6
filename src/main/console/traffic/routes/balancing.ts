/** Which backend each qualifying member belongs to, and its weight there. Pure. */
import type { Route } from '#contract/routes'
import { backendsOf } from './configuration'
import type { Destination } from './ports'

const WEIGHT_MAX = 100
/** Added to each latency, so that differences of a millisecond do not matter. */
const LATENCY_FLOOR_MS = 5
/** What is left of a replica's weight at the lag limit. */
const WEIGHT_AT_LAG_LIMIT = 0.1

export interface Assignment {
  readonly destination: Destination
  readonly backend: string
  readonly weight: number
}

/** Inverse to latency, and falling with lag. An unknown latency counts as the worst known one. Never 0. */
function weightsOf(destinations: readonly Destination[]): number[] {
  const worstMs = Math.max(0, ...destinations.map(({ latencyMs }) => latencyMs ?? 0))
  const scores = destinations.map(
    ({ latencyMs, lagShare = 0 }) =>
      (1 - (1 - WEIGHT_AT_LAG_LIMIT) * Math.min(1, lagShare)) / (LATENCY_FLOOR_MS + (latencyMs ?? worstMs)),
  )
  return scores.map((score) => Math.max(1, Math.round((WEIGHT_MAX * score) / Math.max(...scores))))
}

/** An instance belongs to the first tag of the split that it has. One whose tag has no share gets nothing. */
export function assign(route: Route, chosen: readonly Destination[], fallbacks: readonly Destination[]): Assignment[] {
  const tags = Object.keys(route.split ?? {})
  const tagOf = (destination: Destination): string | null => tags.find((tag) => destination.tags?.includes(tag)) ?? null
  return backendsOf(route).flatMap(({ name, tag }) => {
    const members = name === 'fallback' ? fallbacks : chosen.filter((each) => tagOf(each) === tag)
    // The time of a health check says little about an instance, so a service's are equal.
    const weights = route.clusterId === null ? [] : weightsOf(members)
    return members.map((destination, i) => ({ destination, backend: name, weight: weights[i] ?? WEIGHT_MAX }))
  })
}

/** Returns the share of new connections, from 0 to 1, of each server. Those that cannot be used have the weight 0. */
export function sharesOf(route: Route, servers: readonly Pick<Assignment, 'backend' | 'weight'>[]): number[] {
  const weightIn = (name: string): number =>
    servers.reduce((sum, { backend, weight }) => sum + (backend === name ? weight : 0), 0)
  const backends = backendsOf(route)
  const preferred = backends.find(({ name }) => weightIn(name) > 0)?.name
  const shares = new Map<string | undefined, number>()
  let [undrawn, left] = [1, 100]
  for (const { name, tag, percent } of backends) {
    if (tag === null) continue
    const drawn = weightIn(name) > 0 ? (undrawn * percent) / left : 0
    shares.set(name, drawn)
    undrawn -= drawn
    left -= percent
  }
  shares.set(preferred, (shares.get(preferred) ?? 0) + undrawn)
  return servers.map(({ backend, weight }) => weight && ((shares.get(backend) ?? 0) * weight) / weightIn(backend))
}
