/**
 * Finds where other members may listen. The password is sent only to addresses that a standby names as its upstream. A
 * primary sees a standby's host but not its port, so such addresses are guesses: they are listed for the user and never
 * contacted. Pure.
 */
import { joinHostPort } from '#core/base'
import type { Reading } from '#core/observation'
import { findMemberByAddress } from '../../polling/membership'
import { splitEndpoint } from '../../connection/transport'
import { POSTGRES } from './description'
import { isForwarded, isLocalHost, resolveReportedEndpoint, type PollResult } from './identity'
import type { WalSender } from './queries'

const CANDIDATES_MAX = 16

/**
 * Returns the `upstreams` that the standby really names. Behind a forwarded port, its loopback may not be the host that
 * Quorate connects to.
 */
export const trustedUpstreams = (poll: PollResult, upstreams: readonly string[]): string[] =>
  upstreams.filter((each) => !isForwarded(poll) || splitEndpoint(each).host !== splitEndpoint(poll.endpoint).host)

export const isOnSameHost = ({ status }: PollResult, { address }: WalSender): boolean =>
  isLocalHost(address) || address === status.address

/**
 * `unknownSenders` serve standbys that are not known members. `localPorts` are the ports of other servers on this
 * server's machine.
 */
export function candidateReadings(
  poll: PollResult,
  unknownSenders: readonly WalSender[],
  localPorts: readonly number[],
): Reading[] {
  const isNew = (endpoint: string): boolean => findMemberByAddress(poll.known, endpoint) === undefined
  const found = localPorts.map((port) => joinHostPort(splitEndpoint(poll.endpoint).host, port)).filter(isNew)
  const guessed = unknownSenders.flatMap((sender) => {
    const likely = isOnSameHost(poll, sender)
      ? found
      : [poll.status.port, POSTGRES.defaultPort].map((port) => resolveReportedEndpoint(poll, sender.address, port))
    return likely.some(isNew) ? likely.filter(isNew) : [resolveReportedEndpoint(poll, sender.address, '?')]
  })
  const candidates = [...new Set([...guessed, ...found])].slice(0, CANDIDATES_MAX)
  return candidates.length === 0 ? [] : [{ rule: 'postgres.unlisted', detail: candidates.join(', ') }]
}
