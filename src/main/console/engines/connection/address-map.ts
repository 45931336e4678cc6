/** Connects to members at other addresses than they announce. They keep their names, also for TLS verification. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { isSocketFile, type Route } from '#contract/engines'
import { bySurface, errorText, fail, joinHostPort, ok, splitHostPort, t } from '#core/base'
import { canonicalEndpoint, canonicalHost } from '../polling/membership'

export const MAPPING_HINT = bySurface(
  'To reach every member, list their published ports in the address, or add --map ANNOUNCED=REACHABLE for each (addressMap in `quorate cluster set`). For a Compose project, use compose://PROJECT.',
  t`To reach every member, list their published ports in the address, or fill in the address map. If the members run in a Compose project, attach the project instead.`,
)

/** Returns undefined if no entry applies. An entry with a port takes precedence over one for the whole host. */
export function mappedEndpoint({ addressMap = [] }: Route, endpoint: string): string | undefined {
  if (addressMap.length === 0 || isSocketFile(endpoint)) return undefined
  const entries = addressMap.map((each) => each.split('='))
  const find = (key: string): string | undefined =>
    entries.findLast(([from = '']) => canonicalEndpoint(from) === key)?.[1]
  const host = find(canonicalHost(endpoint))
  return find(canonicalEndpoint(endpoint)) ?? (host && joinHostPort(host, splitHostPort(endpoint).port))
}

/** Returns a tunnel that only connects to another address. */
export const redirectTo = (endpoint: string) => ({
  via: endpoint,
  redirect: endpoint,
  file: '',
  failure: null,
  findBrokenHop: async () => null,
  dial: () => {
    const socket = connect(splitHostPort(endpoint))
    return once(socket, 'connect').then(
      () => ok(socket),
      (error: unknown) => fail('unreachable', errorText(error)),
    )
  },
  close: () => undefined,
})
