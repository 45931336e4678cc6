/** The address at which Quorate reaches a member. Pure. */
import { splitHostPort } from '#core/base'
import type { ClusterSnapshot } from '../verb'

/** The port is text, as scripts and settings take it, and empty if there is none. */
export function splitEndpoint(endpoint: string): { host: string; port: string } {
  const { host, port } = splitHostPort(endpoint.replace(/^\w+:\/\//, ''), 0)
  return { host, port: port === 0 ? '' : String(port) }
}

export const addressOf = (
  { moment }: Pick<ClusterSnapshot, 'moment'>,
  memberId: string,
): { host: string; port: string } => splitEndpoint(moment.expected.find(({ id }) => id === memberId)?.endpoint ?? '')
