/** Tunnels to the containers of one project. They lead nowhere else, so its passwords stay inside it. */
import { isIPv4 } from 'node:net'
import { hostname } from 'node:os'
import type { Duplex } from 'node:stream'
import type { ConnectionErrorCode } from '#contract/engines'
import {
  bySurface,
  containerAddressOf,
  fail,
  joined,
  localize,
  ok,
  splitHostPort,
  t,
  textOf,
  type Failure,
  type Text,
} from '#core/base'
import { sshHostOf } from '#core/observe'
import { endpointOf } from '../outgoing'
import { awaitWithin } from '../ssh'
import type { Destination } from '../ssh/connection'
import { listenOnSocketFile } from '../ssh/tunnels'
import { aliasesOf, publishedAddressOf, resolve, type ContainerPort } from './addresses'
import type { Container } from './container'
import type { Dialer } from './dialer'
import { parseEndpoint } from './endpoint'
import { subnetOf, type Attempt } from './machine'
import type { Project } from './project'

interface DialFailure extends Failure<ConnectionErrorCode> {
  /** Docker responds, but the member does not. */
  readonly isBehindHost: boolean
  /** Nothing runs at the address. */
  readonly isRefused?: boolean
}

const down = (message: Text, isRefused = true): DialFailure => ({
  code: 'unreachable',
  ...localize({ message, hint: t`Check the container’s state and log.` }),
  isBehindHost: true,
  isRefused,
})
/** Says nothing about the member's state. */
const noWay = (message: Text, hint: Text): DialFailure => ({
  ...fail('unreachable', message, hint).error,
  isBehindHost: false,
})

function whyDown(project: Project, name: string): DialFailure | null {
  const container = project.named(name)
  if (container === undefined) return down(t`${name} has no container.`)
  // The event precedes the list.
  const last = project.history.of(name).events.findLast(({ action }) => action === 'die' || action === 'start')
  const hasDied = last?.action === 'die' && last.id === container.id && last.atMs > container.startedAtMs
  const { status, exitCode } = hasDied ? { ...last, status: 'exited' } : container
  if (status === 'running') return null
  if (status === 'paused') return down(t`${name}’s container is paused.`, false)
  if (status === 'created') return down(t`${name}’s container has not started.`)
  return down(t`${name}’s container exited with code ${exitCode}.`)
}

export class ContainerTunnels {
  readonly project: Project
  readonly containers = this
  /** The failure domain that all of the containers share. */
  readonly machineName: string
  readonly #dialer: Dialer
  readonly #via: string
  readonly #isRemote: boolean
  /** By endpoint, for one list of containers. Every poll asks for those of every member. */
  #aliases = { containers: [] as readonly Container[], known: new Map<string, readonly string[]>() }

  constructor(project: Project, dialer: Dialer) {
    this.project = project
    this.#dialer = dialer
    const daemon = parseEndpoint(project.client.endpoint)
    this.machineName = daemon.ok && 'host' in daemon.value ? sshHostOf(daemon.value.host) : hostname()
    this.#isRemote = daemon.ok && 'host' in daemon.value
    this.#via = containerAddressOf(project.name, project.name === '' ? '*' : '')
  }

  connectHost(): Attempt<null> {
    return this.project.current().then((listed) => (listed.ok ? listed : this.project.refresh()))
  }

  aliasesOf(endpoint: string): readonly string[] {
    const { containers } = this.project
    if (containers !== this.#aliases.containers) this.#aliases = { containers, known: new Map() }
    const known = this.#aliases.known.get(endpoint)
    if (known) return known
    const found = this.#resolveEndpoint(endpoint)
    const aliases = found ? aliasesOf(this.project, found) : []
    this.#aliases.known.set(endpoint, aliases)
    return aliases
  }

  publishedAddressOf(endpoint: string): string | undefined {
    const found = this.#resolveEndpoint(this.aliasesOf(endpoint)[0] ?? '')
    const container = found && this.project.named(found.name)
    return container ? publishedAddressOf(container, found.port, this.#isRemote ? this.machineName : null) : undefined
  }

  /** Returns the same port of the service's other running containers. */
  replicasOf(endpoint: string): string[] {
    const [name = '', port] = endpoint.split(':')
    const service = this.project.named(name)?.service
    return this.project.containers
      .filter((each) => each.service === service && each.name !== name && each.status === 'running')
      .map((each) => `${each.name}:${port}`)
  }

  /** True for an IP address that Docker may give to one of the containers. */
  isInNetwork(host: string): boolean {
    return (
      isIPv4(host) &&
      [...this.project.lastRunning.values()]
        .flatMap(({ networks }) => networks)
        .some(
          ({ IPAddress, IPPrefixLen: length }) => length > 0 && subnetOf(host, length) === subnetOf(IPAddress, length),
        )
    )
  }

  open(to: Destination) {
    let refusal: DialFailure | null = null
    /** The dials that wait for Docker, each with its start by the monotonic clock. */
    const starting = new Set<{ readonly sinceMs: number }>()
    const dial = async (): Attempt<Duplex> => {
      const start = { sinceMs: performance.now() }
      const onConnecting = (): void => void starting.delete(start)
      starting.add(start)
      const dialled = await this.#dial(to, onConnecting).finally(onConnecting)
      refusal = 'code' in dialled ? dialled : null
      return 'code' in dialled ? fail(dialled.code, textOf(dialled, 'message'), textOf(dialled, 'hint')) : ok(dialled)
    }
    const listening = listenOnSocketFile(dial)
    const failure = (): DialFailure | null => {
      if (!listening.ok) return { ...listening.error, isBehindHost: false }
      // An open connection to a container that has ended may just hang.
      return this.#whyDown(to) ?? refusal
    }
    const findBrokenHop = async (ms: number) => {
      const isSlow = [...starting].some(({ sinceMs }) => performance.now() - sinceMs > ms / 2)
      const broken = await this.#whySilent(ms)
      const slow =
        isSlow && this.#whyDown(to) === null
          ? noWay(
              t`Docker is taking a long time to open a connection.`,
              t`Publish the member’s port, or reduce the load on the Docker host.`,
            )
          : null
      const found = broken ?? slow
      return found && { ...found, host: this.#via }
    }
    return {
      via: this.#via,
      ...(listening.ok ? listening.value : { file: '', close: (): void => undefined }),
      dial,
      findBrokenHop,
      get failure() {
        return failure()
      },
    }
  }

  #whyDown(to: Destination): DialFailure | null {
    const found = this.#resolve(to)
    return found && whyDown(this.project, found.name)
  }

  #resolveEndpoint(endpoint: string): ContainerPort | null {
    const address = splitHostPort(endpoint)
    return address.host === '' ? null : resolve(this.project, address)
  }

  #resolve(to: Destination): ContainerPort | null {
    return 'path' in to ? null : resolve(this.project, to)
  }

  /** Inspecting a container blocks while Docker starts or removes it, so only a silent daemon is a broken route. */
  async #whySilent(ms: number): Promise<Failure<ConnectionErrorCode> | null> {
    const { client } = this.project
    const ping = client.stream({ path: '/_ping' }, () => Promise.resolve(null))
    const [pinged] = await Promise.all([awaitWithin(ping, ms), awaitWithin(this.project.refresh(), ms)])
    const result = pinged ?? fail('unreachable', t`${client.endpoint} did not respond within ${Math.round(ms)} ms.`)
    return result.ok ? null : result.error
  }

  async #dial(to: Destination, onConnecting: () => void): Promise<Duplex | DialFailure> {
    const known = this.project.named(this.#resolve(to)?.name ?? '')
    const listed =
      known?.status === 'running' && this.project.isCurrent(known) ? ok(null) : await this.project.refresh()
    if (!listed.ok) return { ...listed.error, isBehindHost: false }
    const found = this.#resolve(to)
    if (found === null) return this.#unresolved(to)
    const { name, port } = found
    const container = this.project.named(name)
    const dialled = container?.status === 'running' ? await this.#dialer.dial(container, port, onConnecting) : 'refused'
    if (typeof dialled !== 'string') return dialled
    if (dialled !== 'refused') await this.project.find(name)
    const now = this.project.named(name)
    const ended = whyDown(this.project, name)
    if (ended) return ended
    if (dialled === 'refused' || now?.startedAtMs !== container?.startedAtMs)
      return down(t`Nothing is listening on port ${port} in ${name}’s container.`)
    if (dialled === 'silent') return down(t`Port ${port} on ${name} is not responding.`, false)
    const { relayFailure } = this.#dialer
    return noWay(
      joined(
        t`Port ${port} on ${name} is not reachable from here.`,
        relayFailure ? textOf(relayFailure, 'message') : '',
      ),
      joined(
        t`Publish the port with \`ports: ["127.0.0.1::${port}"]\`.`,
        bySurface('Or attach with --relay IMAGE, naming a local image that has bash or BusyBox.', ''),
      ),
    )
  }

  /** A name without a domain is that of a service whose container was removed. */
  #unresolved(to: Destination): DialFailure {
    if ('host' in to && /^(?!localhost$)[\w-]+$/.test(to.host)) return down(t`${to.host} has no container.`)
    return noWay(
      t`No container of ${this.#via} has the address ${'path' in to ? to.path : endpointOf(to)}.`,
      t`If the cluster has members outside these containers, attach it using the members’ addresses.`,
    )
  }
}
