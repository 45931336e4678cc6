/** Connects to members at other addresses than they announce. They keep their names, also for TLS verification. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { isSocketFile, type Route } from '#contract/engines'
import { bySurface, errorText, fail, ok, t } from '#core/base'
import { canonicalEndpoint, canonicalHost, joinHostPort } from '../polling/membership'
import type { Tunnel, Tunnels } from '../ports'
import { splitEndpoint } from './transport'

export const MAPPING_HINT = bySurface(
  'To reach every member, list their published ports in the address, or add --map ANNOUNCED=REACHABLE for each (addressMap in `quorate cluster set`). For a Compose project, use compose://PROJECT.',
  t`To reach every member, list their published ports in the address, or fill in the address map. For a Compose project, attach the project instead.`,
)

/** Returns undefined if no entry applies. An entry with a port takes precedence over one for the whole host. */
export function mappedEndpoint({ addressMap = [] }: Route, endpoint: string): string | undefined {
  if (addressMap.length === 0 || isSocketFile(endpoint)) return undefined
  const entries = addressMap.map((each) => each.split('='))
  const find = (key: string): string | undefined =>
    entries.findLast(([from = '']) => canonicalEndpoint(from) === key)?.[1]
  const host = find(canonicalHost(endpoint))
  return find(canonicalEndpoint(endpoint)) ?? (host && joinHostPort(host, splitEndpoint(endpoint).port))
}

const redirectTo = (endpoint: string): Tunnel => ({
  via: endpoint,
  redirect: endpoint,
  file: '',
  failure: null,
  findBrokenHop: async () => null,
  dial: () => {
    const socket = connect(splitEndpoint(endpoint))
    return once(socket, 'connect').then(
      () => ok(socket),
      (error: unknown) => fail('unreachable', errorText(error)),
    )
  },
  close: () => undefined,
})

/** `tunnels` lead through an SSH host, or are null for direct connections. */
export function withAddressMap(tunnels: Tunnels | null, route: Route): Tunnels | null {
  if (!route.addressMap?.length) return tunnels
  return {
    connectHost: async () => tunnels?.connectHost() ?? ok(null),
    open: (to) => {
      const mapped = 'path' in to ? undefined : mappedEndpoint(route, joinHostPort(to.host, to.port))
      if (mapped === undefined) return tunnels?.open(to) ?? null
      return tunnels?.open(splitEndpoint(mapped)) ?? redirectTo(mapped)
    },
  }
}
