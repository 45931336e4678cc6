/** Members whose addresses mean something only to another host. */
import type { RouteBreak } from '../../../contract/reach'
import { admitted } from './admitted'
import type { Access, AskOutcome, Engine, Member } from './engine'
import type { Tunnel, Tunnels } from './ports'
import { splitEndpoint } from './transport'
import { fromBreak, fromTunnel } from './trouble'

/**
 * Returns `ask` for a member behind a tunnel. An engine sees only that its connection hangs or breaks, and SSH may take
 * 45 s to notice a lost route. So a failure counts against the member only if the host answers meanwhile.
 */
function askingThrough(tunnel: Tunnel, endpoint: string, ask: Member['ask']): Member['ask'] {
  let lastBreak: RouteBreak | null = null
  return async (timeoutMs, known): Promise<AskOutcome> => {
    let checking: Promise<RouteBreak | null> | undefined
    const check = (): Promise<RouteBreak | null> => (checking ??= tunnel.findBreak(timeoutMs / 2))
    // The check then ends with the request.
    const halfway = setTimeout(() => void check(), timeoutMs / 2)
    const outcome = await ask(timeoutMs, known).finally(() => clearTimeout(halfway))
    const found = outcome.ok ? null : await check()
    // A request that began while the route was broken had less than its time.
    const cause = found ?? lastBreak
    // After a failure the tunnel waits a while before it connects again.
    lastBreak = !outcome.ok && tunnel.failure?.isBehindHost === false ? cause : found
    if (outcome.ok) return outcome
    if (cause !== null) return { ok: false, trouble: fromBreak(cause) }
    return tunnel.failure === null ? outcome : { ok: false, trouble: fromTunnel(endpoint, tunnel.via, tunnel.failure) }
  }
}

/** `tunnels` null: the member is connected to from here. */
export function connectMember(
  engine: Engine,
  endpoint: string,
  access: Omit<Access, 'tunnel'>,
  tunnels: Tunnels | null,
): Member {
  const tunnel = tunnels?.open(splitEndpoint(endpoint)) ?? null
  const member = engine
    .driver()
    .then((driver) => driver.connect(endpoint, { ...access, tunnel, ...(tunnels && { tunnels }) }))
  const ask: Member['ask'] = async (timeoutMs, known) =>
    admitted(endpoint, engine, await (await member).ask(timeoutMs, known))
  return {
    ask: tunnel === null ? ask : askingThrough(tunnel, endpoint, ask),
    close: () => {
      void member.then((each) => {
        each.close()
      })
      tunnel?.close()
    },
  }
}

/** Opens the way to an endpoint for as long as it is used. `tunnels` null: none is needed. */
export async function throughTunnel<Value>(
  tunnels: Tunnels | null,
  endpoint: string,
  use: (tunnel: Tunnel | null) => Promise<Value>,
): Promise<Value> {
  // The way to the host has its own limits, which are longer. The tunnel tells why the host is not reached.
  await tunnels?.reach()
  const tunnel = tunnels?.open(splitEndpoint(endpoint)) ?? null
  try {
    return await use(tunnel)
  } finally {
    tunnel?.close()
  }
}
