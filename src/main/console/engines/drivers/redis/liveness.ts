/** Derives peer liveness from the heartbeats between members. Pure. */
import type { NodeObservation } from '#core/observation'

/** Default periods: a replica's acknowledgements and a sentinel's pings, and a primary's pings to its replicas. */
export const HEARTBEAT_MS = { acknowledgement: 1_000, sentinel: 1_000, primary: 10_000 } as const
/** INFO rounds to whole seconds. */
const JITTER_MS = 1_000
export const OVERDUE_MS = 3_000

export type PeerLiveness = 'up' | 'down' | undefined

/** `sinceLastSeenMs` is NaN if it is unknown. */
export function livenessAfter(sinceLastSeenMs: number, periodMs: number): PeerLiveness {
  if (sinceLastSeenMs <= periodMs + JITTER_MS) return 'up'
  return sinceLastSeenMs >= periodMs + OVERDUE_MS ? 'down' : undefined
}

export const peerStatusOf = (
  peers: readonly (readonly [id: string, PeerLiveness])[],
): NonNullable<NodeObservation['peerStatus']> =>
  Object.fromEntries(peers.flatMap(([id, status]) => (status === undefined ? [] : [[id, status]])))
