/** What drivers and verbs use of a member's deployment. Without one, each leaves things as they are on a host. Pure. */
import { isIP } from 'node:net'
import type { DefinedRole, Launch, Mount } from '#contract/deployment'
import type { Service } from '#contract/operation-settings'
import { BESIDE_SERVER, IN_PLACE_OF_SERVER, type Startup } from '../hosts/places/place'
import type { ClusterSnapshot } from './verb'

/** Its input holds passwords, so it returns only what it has matched by name. */
export type LaunchReader = (startup: Startup, mounts: readonly Mount[]) => Launch

/** The text in which to look for the options that a server starts with. */
export const launchOf = ({ deployment, start = '' }: Pick<Service, 'deployment' | 'start'>): string =>
  deployment?.launch.options ?? start

/** Marks a script that must see the running server's processes and own files. It may only read, or signal. */
export const besideServer = (service: Pick<Service, 'deployment'> | undefined, script: string): string =>
  service?.deployment ? `${BESIDE_SERVER}\n${script}` : script

/** Marks a script that peers must reach by the name of the stopped member. */
export const inPlaceOfServer = (service: Pick<Service, 'deployment'>, script: string): string =>
  service.deployment ? `${IN_PLACE_OF_SERVER}\n${script}` : script

/** Replaces a container's IP address, which passes to another container, by the member's lasting name. */
export function lastingAddress<Address extends { readonly host: string; readonly port: string | number }>(
  { services, moment }: Pick<ClusterSnapshot, 'services' | 'moment'>,
  memberId: string,
  address: Address,
): Address {
  const { peerName, name } = services[memberId]?.deployment ?? {}
  // Another port is a published one, at the machine's address.
  const isOwnPort = moment.expected.some(({ id, endpoint }) => id === memberId && endpoint.endsWith(`:${address.port}`))
  return peerName && isOwnPort && (isIP(address.host) || address.host === name)
    ? { ...address, host: peerName }
    : address
}

/** Reads the role from PREFIX_REPLICATION_MODE and PREFIX_MASTER_HOST, which Bitnami's entrypoints apply. */
export function roleInEnvironment({ environment }: Startup, ...prefixes: string[]): DefinedRole | undefined {
  const prefix = prefixes.find((each) => environment.get(`${each}_REPLICATION_MODE`))
  if (prefix === undefined) return undefined
  const mode = `${prefix}_REPLICATION_MODE`
  const host = `${prefix}_MASTER_HOST`
  const value = environment.get(mode) ?? ''
  const source = /^(master|primary)$/.test(value) ? null : (environment.get(host) ?? '')
  return {
    source,
    setting: source === null ? `${mode}=${value}` : `${mode}=${value}, ${host}=${source}`,
    asReplica: `${mode}=slave, ${host}={host}`,
    asPrimary: `${mode}=master`,
  }
}
