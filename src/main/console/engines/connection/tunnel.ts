/** Connects to members whose addresses are reachable only from an SSH host, or inside Kubernetes. */
import { withLoginBackoff } from '../polling/login-backoff'
import { sanitizePollResult } from '../polling/sanitize'
import type { ConnectionConfig, PollResult, Engine, MemberClient } from '../engine'
import type { RouteFailure, Tunnel, Tunnels } from '../ports'
import { withContainerAddresses } from './container-addresses'
import { withPodAddresses } from './pod-addresses'
import { TlsTrust } from './tls-trust'
import { destinationOf } from './transport'
import { fromRouteBreak, fromTunnelFailure } from './errors'

/**
 * Wraps the poll of a member behind a tunnel. A driver sees only that its connection hangs or breaks, and SSH may take
 * 45 s to notice a lost route. So a failure is attributed to the member only if the host responds meanwhile.
 */
function withRouteCheck(tunnel: Tunnel, endpoint: string, pollMember: MemberClient['poll']): MemberClient['poll'] {
  let lastBreak: RouteFailure | null = null
  return async (timeoutMs, known): Promise<PollResult> => {
    let checking: Promise<RouteFailure | null> | undefined
    const check = (): Promise<RouteFailure | null> => (checking ??= tunnel.findBrokenHop(timeoutMs / 2))
    // Started halfway, the route check ends together with the request.
    const halfway = setTimeout(() => void check(), timeoutMs / 2)
    const outcome = await pollMember(timeoutMs, known).finally(() => clearTimeout(halfway))
    const found = outcome.ok ? null : await check()
    // A request that started while the route was broken did not get its full timeout.
    const cause = found ?? lastBreak
    // After a failure the tunnel backs off before it reconnects.
    lastBreak = !outcome.ok && tunnel.failure?.isBehindHost === false ? cause : found
    if (outcome.ok) return outcome
    if (cause !== null) return { ok: false, connectionError: fromRouteBreak(cause) }
    const { intent, isBesideTunnel } = outcome.connectionError
    if (tunnel.failure === null || isBesideTunnel) return outcome
    const failure = fromTunnelFailure(endpoint, tunnel.via, tunnel.failure)
    return { ok: false, connectionError: { ...failure, ...(intent && { intent }) } }
  }
}

/** `tunnels` is null for a direct connection. */
export function connectMember(
  engine: Engine,
  endpoint: string,
  access: Omit<ConnectionConfig, 'tunnel'>,
  tunnels: Tunnels | null,
): MemberClient {
  const tunnel = tunnels?.open(destinationOf(endpoint)) ?? null
  // A cluster that is not attached is still held to what its member has shown since.
  const { trust = new TlsTrust() } = access
  const member = engine
    .driver()
    .then((driver) => driver.connect(endpoint, { ...access, trust, tunnel, ...(tunnels && { tunnels }) }))
  const pollSanitized = withLoginBackoff(engine, async (timeoutMs, known) =>
    sanitizePollResult(endpoint, engine, await (await member).poll(timeoutMs, known)),
  )
  const verifiesAddress =
    access.tls !== null && access.tls.serverName === null && (access.tls.verify ?? 'full') === 'full'
  const pollMember = tunnels?.podAt
    ? withPodAddresses(
        tunnels,
        endpoint,
        { mayRename: !verifiesAddress, forgetsMembers: engine.forgetsMembers === true },
        pollSanitized,
      )
    : tunnels?.containers
      ? withContainerAddresses(tunnels.containers, endpoint, engine.forgetsMembers === true, pollSanitized)
      : pollSanitized
  return {
    poll: tunnel === null ? pollMember : withRouteCheck(tunnel, endpoint, pollMember),
    close: () => {
      void member.then((each) => {
        each.close()
      })
      tunnel?.close()
    },
  }
}

/** Opens a tunnel to an endpoint for the duration of `use`. `tunnels` is null if none is needed. */
export async function withTunnel<Value>(
  tunnels: Tunnels | null,
  endpoint: string,
  use: (tunnel: Tunnel | null) => Promise<Value>,
): Promise<Value> {
  // Connecting to the SSH host has its own, longer timeouts. The tunnel reports the error if it fails.
  await tunnels?.connectHost()
  const tunnel = tunnels?.open(destinationOf(endpoint)) ?? null
  try {
    return await use(tunnel)
  } finally {
    tunnel?.close()
  }
}
