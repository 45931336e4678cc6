/**
 * A machine that slept or has come into another network: its hosts are asked at once whether they still answer, and
 * reached again.
 */
import { networkInterfaces } from 'node:os'

/** One look takes a tenth of a millisecond. */
const LOOK_EVERY_MS = 1_000

const ownAddresses = (): string =>
  Object.values(networkInterfaces())
    .flatMap((each = []) => each.flatMap(({ address, internal }) => (internal ? [] : [address])))
    .sort()
    .join()

export interface Roaming {
  readonly reconnect: () => Promise<void>
  readonly close: () => void
}

/** Reconnects whenever this machine gets other addresses. */
export function followNetworks(
  hosts: { check(): Promise<void> },
  readers: { retryAll(): void },
  addresses = ownAddresses,
): Roaming {
  const reconnect = async (): Promise<void> => {
    readers.retryAll()
    await hosts.check()
    readers.retryAll()
  }
  let before = addresses()
  const timer = setInterval(() => {
    const now = addresses()
    if (now === before) return
    before = now
    void reconnect()
  }, LOOK_EVERY_MS)
  return { reconnect, close: () => clearInterval(timer) }
}
