/** Bounds the clients that a driver has grouped. Pure. */
import { ACTIVITY_LIMITS, type ClientSample } from '#core/observation'

const isBusy = ({ active = {} }: ClientSample): number => Number(Object.keys(active).length > 0)

/** Returns the busiest clients, and the others as one without a name. */
export function busiestClients(clients: readonly ClientSample[]): ClientSample[] {
  const sorted = clients.toSorted(
    (one, other) => isBusy(other) - isBusy(one) || other.writers - one.writers || other.connections - one.connections,
  )
  const rest = sorted.splice(ACTIVITY_LIMITS.clients)
  if (rest.length === 0) return sorted
  const total = (name: 'connections' | 'writers'): number => rest.reduce((sum, each) => sum + each[name], 0)
  return [...sorted, { application: '', user: '', connections: total('connections'), writers: total('writers') }]
}
