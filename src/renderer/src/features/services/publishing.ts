import { PUBLISHERS, type DiscoveryName, type DiscoveryStatus, type Publisher } from '#contract/discovery'
import { joinHostPort } from '#core/base'

/** Null if the publisher is off. */
export function addressOf(status: DiscoveryStatus, publisher: Publisher): string | null {
  const target = status[publisher]
  return target && ('url' in target ? target.url : joinHostPort(target.host, target.port))
}

/** Every cluster has names, but they matter only once they are published, or a service has registered. */
export const areNamesInUse = (names: readonly DiscoveryName[], status: DiscoveryStatus | null): boolean =>
  names.some(({ clusterId }) => clusterId === null) || PUBLISHERS.some((each) => status?.[each])
