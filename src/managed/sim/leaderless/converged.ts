import type { SimulatedNode } from '../node'

/**
 * Returns why a leaderless group has not converged. Null if all members have the same state, know that no peer lags,
 * and retain no updates or tombstones for each other.
 */
export function whyNotConverged(nodes: readonly SimulatedNode[]): string | null {
  const hash = nodes[0]?.driver?.state.hash()
  for (const { id, driver } of nodes) {
    if (driver === null) return `${id} is down.`
    if (driver.state.hash() !== hash)
      return `${id} is in state ${driver.state.hash()}, another one in ${hash ?? 'none'}.`
    // `refill` is a rebuild in progress, and `store.kept` counts what is retained for peers.
    const { refill, peers, store } = driver.describe()
    if (refill !== undefined) return `${id} is still being filled.`
    const laggard = peers.find(({ lag }) => lag.entries !== 0n)
    if (laggard) return `${id} does not know that ${laggard.id} holds all its writes.`
    if (store && store.kept.updates > 0)
      return `${id} still keeps ${store.kept.updates} updates or deletions for the others.`
  }
  return null
}
