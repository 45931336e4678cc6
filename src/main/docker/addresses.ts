/** Maps the names and addresses that members announce to containers. Pure. */
import { isLoopbackHost } from '#contract/loopback'
import { endpointOf, type Destination } from '../outgoing'
import { isRunning, type Container } from './container'
import type { Project } from './project'

type Listing = Pick<Project, 'containers' | 'lastRunning' | 'network'>

/** A port inside the container of that name. */
export interface ContainerPort {
  readonly name: string
  readonly port: number
}

const MACHINE_NAMES = ['host.docker.internal', 'host.containers.internal']

const addressesOf = ({ networks }: Container): string[] =>
  networks.flatMap((each) => [each.IPAddress, each.GlobalIPv6Address]).filter(Boolean)

function namesOf(container: Container): string[] {
  const { name, containerName, hostname, domain, id, networks, networkMode } = container
  // A container in the network of another, or of the machine, has that one's host name.
  const own = /^(host$|container:)/.test(networkMode) ? [] : [hostname, domain && `${hostname}.${domain}`]
  const names = [name, containerName, ...own, id.slice(0, 12), ...networks.flatMap(({ Aliases }) => Aliases)]
  return names.filter(Boolean).flatMap((each) => [each, ...networks.map((network) => `${each}.${network.name}`)])
}

/** Running containers come first, since Docker gives the address of a stopped one to the next that starts. */
const candidatesOf = ({ containers, lastRunning }: Listing): Container[] => [
  ...containers.filter(isRunning),
  ...[...lastRunning.values()].reverse(),
  ...containers,
]

/** Null if the address is outside the project. */
export function resolve(listing: Listing, to: Destination): ContainerPort | null {
  const host = to.host.toLowerCase().replace(/^::ffff:|\.$/g, '')
  const isIt = (each: string): boolean => each.toLowerCase() === host
  const candidates = candidatesOf(listing)
  const found =
    candidates.find(({ name }) => isIt(name)) ??
    candidates.find((each) => addressesOf(each).some(isIt) || namesOf(each).some(isIt))
  if (found) return { name: found.name, port: to.port }
  const isMachine = isLoopbackHost(host) || [...MACHINE_NAMES, ...listing.network.names].some(isIt)
  const bindings = candidates
    .flatMap(({ name, published }) => published.map((each) => ({ name, ...each })))
    .filter(({ hostPort }) => hostPort === to.port)
  const binding = bindings.find((each) => isIt(each.host)) ?? (isMachine ? bindings[0] : undefined)
  if (binding) return { name: binding.name, port: binding.port }
  const [sharing, another] = listing.containers.filter(
    ({ networkMode, command, environment }) =>
      isMachine && networkMode === 'host' && [...command, ...environment.values()].join().includes(String(to.port)),
  )
  return sharing && !another ? { name: sharing.name, port: to.port } : null
}

/**
 * Where the port is published for the console's machine. `machine` is the daemon's host, or null if that is the same.
 */
export function publishedAddressOf({ published }: Container, port: number, machine: string | null): string | undefined {
  const binding = published.find((each) => each.port === port && (machine === null || !isLoopbackHost(each.host)))
  if (binding === undefined) return undefined
  const isUsual = /^([0.:]*|127\.0\.0\.1)$/.test(binding.host)
  return endpointOf({ host: isUsual ? (machine ?? 'localhost') : binding.host, port: binding.hostPort })
}

/** Returns every address that leads to the port now, first the one that outlasts the container. */
export function aliasesOf(listing: Listing, { name, port }: ContainerPort): string[] {
  const machine = ['localhost', ...MACHINE_NAMES, ...listing.network.names]
  const all = [...new Set(candidatesOf(listing))]
    .filter((each) => each.name === name)
    .flatMap((container) => [
      ...[...namesOf(container), ...addressesOf(container)].map((host) => ({ host, port })),
      ...(container.networkMode === 'host' ? [{ port, hostPort: port }] : container.published)
        .filter((each) => each.port === port)
        .flatMap(({ hostPort }) => machine.map((host) => ({ host, port: hostPort }))),
    ])
  return [...new Set(all.filter((each) => resolve(listing, each)?.name === name).map(endpointOf))]
}
