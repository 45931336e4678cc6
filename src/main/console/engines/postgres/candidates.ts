/**
 * Where further members listen. The password goes only to addresses that a standby names for its upstream. A primary
 * sees the host of a standby and not its port, so such addresses are guesses: they are listed for the user, and never
 * contacted. Pure.
 */
import type { Reading } from '../../../../core/observation'
import { endpointAt, memberAt } from '../membership'
import { splitEndpoint } from '../transport'
import { POSTGRES } from './description'
import { isForwarded, isOwnHost, seenFrom, type Heard } from './identity'
import type { Sender } from './questions'

const CANDIDATES_MAX = 16

/** Of `upstreams`, those that the standby really names. Its loopback may not be the host behind a forwarded port. */
export const namedAmong = (heard: Heard, upstreams: readonly string[]): string[] =>
  upstreams.filter((each) => !isForwarded(heard) || splitEndpoint(each).host !== splitEndpoint(heard.endpoint).host)

export const isOnSameHost = ({ status }: Heard, { address }: Sender): boolean =>
  isOwnHost(address) || address === status.address

/**
 * `strangers` serve standbys that are no known members. `neighbours` are the ports of other servers on this server's
 * machine.
 */
export function candidateReadings(
  heard: Heard,
  strangers: readonly Sender[],
  neighbours: readonly number[],
): Reading[] {
  const isNew = (endpoint: string): boolean => memberAt(heard.known, endpoint) === undefined
  const found = neighbours.map((port) => endpointAt(splitEndpoint(heard.endpoint).host, port)).filter(isNew)
  const guessed = strangers.flatMap((sender) => {
    const likely = isOnSameHost(heard, sender)
      ? found
      : [heard.status.port, POSTGRES.defaultPort].map((port) => seenFrom(heard, sender.address, port))
    return likely.some(isNew) ? likely.filter(isNew) : [seenFrom(heard, sender.address, '?')]
  })
  const candidates = [...new Set([...guessed, ...found])].slice(0, CANDIDATES_MAX)
  return candidates.length === 0 ? [] : [{ rule: 'postgres.unlisted', detail: candidates.join(', ') }]
}
