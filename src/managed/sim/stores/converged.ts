import type { SimulatedNode } from '../node'

/**
 * Returns why the members of a store are not at rest yet; null if they hold the same, know so of each other, and keep
 * nothing for anybody.
 */
export function whyApart(nodes: readonly SimulatedNode[]): string | null {
  const hash = nodes[0]?.driver?.state.hash()
  for (const { id, driver } of nodes) {
    if (driver === null) return `${id} is down.`
    if (driver.state.hash() !== hash)
      return `${id} is in state ${driver.state.hash()}, another one in ${hash ?? 'none'}.`
    const { refill, peers, store } = driver.describe()
    if (refill !== undefined) return `${id} is still being filled.`
    const behind = peers.find(({ lag }) => lag.entries !== 0n)
    if (behind) return `${id} does not know that ${behind.id} holds all its writes.`
    if (store && store.kept.updates > 0)
      return `${id} still keeps ${store.kept.updates} updates or deletions for the others.`
  }
  return null
}
