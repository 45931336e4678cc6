/** Members whose addresses mean something only to another host. */
import { admitted } from './admitted'
import type { Access, Engine, Member } from './engine'
import type { Tunnel, Tunnels } from './ports'
import { splitEndpoint } from './transport'
import { fromTunnel } from './trouble'

/** `tunnels` null: the member is connected to from here. */
export function connectMember(engine: Engine, endpoint: string, access: Omit<Access, 'tunnel'>, tunnels: Tunnels | null): Member {
  const tunnel = tunnels?.open(splitEndpoint(endpoint)) ?? null
  const member = engine.driver().then((driver) => driver.connect(endpoint, { ...access, tunnel, ...(tunnels && { tunnels }) }))
  return {
    ask: async (timeoutMs, known) => {
      const outcome = await (await member).ask(timeoutMs, known)
      // An engine sees only that its connection breaks; the tunnel knows why.
      return outcome.ok || !tunnel?.failure ? admitted(endpoint, engine, outcome) : { ok: false, trouble: fromTunnel(endpoint, tunnel.via, tunnel.failure) }
    },
    close: () => {
      void member.then((each) => { each.close() })
      tunnel?.close()
    },
  }
}

/** Opens the way to an endpoint for as long as it is used. `tunnels` null: none is needed. */
export async function throughTunnel<Value>(tunnels: Tunnels | null, endpoint: string, use: (tunnel: Tunnel | null) => Promise<Value>): Promise<Value> {
  // The way to the host has its own limits, which are longer. The tunnel tells why the host is not reached.
  await tunnels?.reach()
  const tunnel = tunnels?.open(splitEndpoint(endpoint)) ?? null
  try {
    return await use(tunnel)
  } finally {
    tunnel?.close()
  }
}
