import type { DiscoveryStatus, Publisher } from '#contract/discovery'
import { formatAddress } from '#contract/loopback'

/** Null if the publisher is off. */
export function addressOf(status: DiscoveryStatus, publisher: Publisher): string | null {
  const target = status[publisher]
  return target && ('url' in target ? target.url : formatAddress(target.host, target.port))
}
