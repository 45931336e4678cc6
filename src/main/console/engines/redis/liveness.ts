/** What the heartbeats between members show of each other. Pure. */
import type { NodeObservation } from '../../../../core/observation'

/** Default periods: a replica's acknowledgements and a sentinel's pings, and a primary's pings to its replicas. */
export const HEARTBEAT_MS = { acknowledgement: 1_000, sentinel: 1_000, primary: 10_000 } as const
/** INFO rounds to whole seconds. */
const JITTER_MS = 1_000
export const OVERDUE_MS = 3_000

export type Status = 'up' | 'down' | undefined

/** `silentMs` is NaN if it is not known. */
export function statusAfter(silentMs: number, periodMs: number): Status {
  if (silentMs <= periodMs + JITTER_MS) return 'up'
  return silentMs >= periodMs + OVERDUE_MS ? 'down' : undefined
}

export const peerStatusOf = (
  peers: readonly (readonly [id: string, Status])[],
): NonNullable<NodeObservation['peerStatus']> =>
  Object.fromEntries(peers.flatMap(([id, status]) => (status === undefined ? [] : [[id, status]])))
