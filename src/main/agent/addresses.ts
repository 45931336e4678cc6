/** Member addresses, which come from the console and from the group's replicated membership. */
import type { PeerAddress } from '#contract/agent'
import { parseHostPort } from '#core/base'
import type { ReportedMember } from '#core/observation'

/** Parses `host:port`, with an IPv6 host in brackets. Null if invalid. */
export function parseAddress(nodeId: string, address: string): PeerAddress | null {
  const parsed = parseHostPort(address)
  return parsed?.port ? { nodeId, host: parsed.host, port: parsed.port } : null
}

/** Merges both sources. The console's address of a member takes precedence. */
export function allAddresses(
  configured: readonly PeerAddress[],
  members: readonly ReportedMember[],
): readonly PeerAddress[] {
  const found = new Map(configured.map((each) => [each.nodeId, each]))
  for (const { id, address } of members) {
    const parsed = found.has(id) ? null : parseAddress(id, address)
    if (parsed !== null) found.set(id, parsed)
  }
  return [...found.values()]
}
