/** Finds a way to a port of a running container. */
import { isLoopbackHost } from '#contract/loopback'
import type { Failure } from '#core/base'
import type { Destination } from '../outgoing'
import { awaitWithin } from '../ssh'
import { Bridges, type Dialled } from './bridge'
import type { Container } from './container'
import { hasRouteTo } from './machine'
import { exec, runContainer } from './process'
import type { Project } from './project'

/** A port on the daemon's own machine connects at once, unless a firewall drops the packets. */
const DIRECT_TIMEOUT_MS = 1_500
const NEIGHBOURS_MAX = 8
/** An exec can also fail for a passing reason, such as a full disk. */
const UNABLE_FOR_MS = 60_000
const RELAY_IDLE_MS = 30_000

interface Way {
  readonly key: string
  readonly dial: (onConnecting: () => void) => Promise<Dialled>
}

interface Relay {
  readonly started: ReturnType<typeof runContainer>
  connections: number
  idleTimer?: NodeJS.Timeout
}

const runOf = ({ id, startedAtMs }: Container): string => `${id} ${startedAtMs}`

export class Dialer {
  /** Why the last relay did not start. */
  relayFailure: Failure | null = null
  readonly #project: Project
  readonly #relayImage: string | undefined
  /** By container: the keys of the ways that did not work last time, which are tried last. */
  readonly #doubted = new WeakMap<Container, Set<string>>()
  /** Until when a container is not asked for a bridge, by the monotonic clock. */
  readonly #unableUntilMs = new WeakMap<Container, number>()
  readonly #bridges = new Bridges((id, command) => exec(this.#project.client, id, command))
  /** By `runOf`: a container gets a new network namespace at each start. */
  readonly #relays = new Map<string, Relay>()

  constructor(project: Project, relayImage: string | undefined) {
    this.#project = project
    this.#relayImage = relayImage
  }

  /** `onConnecting` is called once the wait is for the member, and no longer for Docker. */
  async dial(container: Container, port: number, onConnecting: () => void): Promise<Dialled> {
    const doubted = this.#doubted.get(container) ?? new Set<string>()
    this.#doubted.set(container, doubted)
    const ways = [...this.#directWays(container, port, doubted), ...this.#bridgedWays(container, port)]
    let outcome: Dialled = 'unable'
    for (const { key, dial } of ways.toSorted((one, other) => +doubted.has(one.key) - +doubted.has(other.key))) {
      const dialled = await dial(onConnecting)
      if (dialled === 'refused') return dialled
      if (typeof dialled !== 'string') {
        doubted.delete(key)
        doubted.delete(`published ${port}`)
        return dialled
      }
      doubted.add(key)
      if (dialled === 'silent') outcome = dialled
    }
    return outcome
  }

  close(): void {
    this.#bridges.close()
    for (const key of this.#relays.keys()) this.#stopRelay(key)
  }

  /** The container whose network it uses. */
  #ownerOf(container: Container): Container {
    return this.#project.containers.find(({ id }) => container.networkMode === `container:${id}`) ?? container
  }

  #directWays(container: Container, port: number, doubted: Set<string>): Way[] {
    const { client, network } = this.#project
    const { machine } = client
    if (!machine.ok) return []
    const { publicHost } = machine.value
    const { networks, published, networkMode } = this.#ownerOf(container)
    const connect = async (to: Destination, onConnecting: () => void): Promise<Dialled> => {
      onConnecting()
      const dialling = machine.value.dial(to)
      const dialled = await awaitWithin(dialling, DIRECT_TIMEOUT_MS)
      if (dialled?.ok) return dialled.value
      if (dialled) return /refused/i.test(dialled.error.message) ? 'refused' : 'failed'
      void dialling.then((late) => late.ok && late.value.destroy())
      return 'silent'
    }
    const routed = networks
      .filter(({ IPAddress, IPPrefixLen }) => hasRouteTo(network.routes, IPAddress, IPPrefixLen))
      .map(({ IPAddress }) => IPAddress)
    const hosts = networkMode === 'host' && network.routes !== '' ? [publicHost] : routed
    const ways = hosts.map((host): Way => ({
      key: host,
      dial: (onConnecting) => connect({ host, port }, onConnecting),
    }))
    const binding = published.find(
      (each) => each.port === port && (isLoopbackHost(publicHost) || !isLoopbackHost(each.host)),
    )
    if (binding === undefined) return ways
    const key = `published ${port}`
    const dial: Way['dial'] = async (onConnecting) => {
      const host = /^[0.:]*$/.test(binding.host) ? publicHost : binding.host
      const dialled = await connect({ host, port: binding.hostPort }, onConnecting)
      if (typeof dialled === 'string') return dialled === 'refused' ? 'failed' : dialled
      // Docker's proxy accepts a connection even if nothing listens behind it. Another way can tell.
      const doubt = (): void => void (dialled.readableDidRead || doubted.add(key))
      return dialled.once('end', doubt).once('error', doubt)
    }
    return [...ways, { key, dial }]
  }

  /** An image without a shell is reached from another container of its project. */
  #bridgedWays(container: Container, port: number): Way[] {
    const { containers, name } = this.#project
    const networks = this.#ownerOf(container).networks.filter(({ IPAddress }) => IPAddress !== '')
    const own = { host: networks[0]?.IPAddress ?? '127.0.0.1', port }
    const neighbours = (name === '' ? [] : containers).flatMap((from) => {
      const shared = networks.find((each) => from.networks.some((other) => other.name === each.name))
      return shared && from !== container ? { from, to: { host: shared.IPAddress, port } } : []
    })
    const ways = [{ from: container, to: own }, ...neighbours]
      .filter(({ from }) => from.status === 'running' && (this.#unableUntilMs.get(from) ?? 0) <= performance.now())
      .slice(0, NEIGHBOURS_MAX)
      .map(({ from, to }): Way => ({
        key: from.id,
        dial: async (onConnecting) => {
          const sinceMs = performance.now()
          const dialled = await this.#bridges.open(from.id, to, onConnecting)
          if (dialled === 'unable') this.#unableUntilMs.set(from, performance.now() + UNABLE_FOR_MS)
          // A refusal is immediate. From another container, a later failure means that there is no route.
          return dialled === 'refused' && performance.now() - sinceMs > DIRECT_TIMEOUT_MS && from !== container
            ? 'silent'
            : dialled
        },
      }))
    const image = this.#relayImage
    return image === undefined
      ? ways
      : [...ways, { key: 'relay', dial: (onConnecting) => this.#relay(image, container, own, onConnecting) }]
  }

  /** The relay shares the member's network namespace. It ends with its input, so also if the console is killed. */
  async #relay(image: string, container: Container, to: Destination, onConnecting: () => void): Promise<Dialled> {
    const { client } = this.#project
    const key = runOf(container)
    const relay: Relay = this.#relays.get(key) ?? {
      connections: 0,
      started: runContainer(client, {
        Image: image,
        Entrypoint: ['sh', '-c', 'read -r line'],
        User: '65534:65534',
        HostConfig: { NetworkMode: `container:${this.#ownerOf(container).id}`, CapDrop: ['ALL'], ReadonlyRootfs: true },
      }),
    }
    this.#relays.set(key, relay)
    relay.connections += 1
    clearTimeout(relay.idleTimer)
    const release = (): void => {
      relay.connections -= 1
      if (relay.connections === 0 && this.#relays.get(key) === relay)
        relay.idleTimer = setTimeout(() => this.#stopRelay(key), RELAY_IDLE_MS).unref()
    }
    const started = await relay.started
    this.relayFailure = started.ok ? null : started.error
    const dialled = started.ok ? await this.#bridges.open(started.value.id, to, onConnecting) : 'failed'
    if (typeof dialled !== 'string') return dialled.once('close', release)
    release()
    if (dialled === 'failed') this.#stopRelay(key)
    return dialled
  }

  #stopRelay(key: string): void {
    const relay = this.#relays.get(key)
    this.#relays.delete(key)
    clearTimeout(relay?.idleTimer)
    void relay?.started.then((started) => started.ok && started.value.stream.destroy())
  }
}
