/** The containers of one Compose project, or all those without a project. */
import * as v from 'valibot'
import { ok } from '#core/base'
import { filtersOf, type DockerClient } from './client'
import { containerSchema, identityOfSummary, isRunning, summariesSchema, type Container } from './container'
import type { Summary } from './container'
import { History, projectFilter, type ContainerEvent } from './history'
import type { Attempt, MachineNetwork } from './machine'

const CONTAINERS_MAX = 500
/** Events keep the list current. This covers a stream of them that has silently died. */
const STALE_AFTER_MS = 10_000
/** A project that nobody has asked about for this long is no longer watched. */
const IDLE_MS = 120_000

const infoSchema = v.object({
  OperatingSystem: v.nullish(v.string(), ''),
  SecurityOptions: v.nullish(v.array(v.string()), []),
})
const BY_NAME = new Intl.Collator('en', { numeric: true })

export class Project {
  readonly client: DockerClient
  /** Empty for the containers without a project. */
  readonly name: string
  readonly history: History
  /** As last listed: one for each name, in their order. */
  containers: readonly Container[] = []
  /** By name: the container as it was last seen running. Peers go on reporting its address after it has stopped. */
  readonly lastRunning = new Map<string, Container>()
  network: MachineNetwork = { names: [], routes: '' }
  /** By id. `summary` is the list's entry at the time. */
  #inspected = new Map<string, { readonly summary: string; readonly container: Container }>()
  readonly #changedIds = new Set<string>()
  /** An event has come since these were inspected. */
  readonly #outdated = new WeakSet<Container>()
  #gateways: string | null = null
  #listedAtMs = -Infinity
  #latest: Attempt<null> = Promise.resolve(ok(null))
  #isQueued = false
  #idleTimer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(client: DockerClient, name: string) {
    this.client = client
    this.name = name
    this.history = new History(client, name)
  }

  /** Lists the containers, in a request that begins after this call. */
  refresh(): Attempt<null> {
    clearTimeout(this.#idleTimer)
    this.#idleTimer = setTimeout(() => this.history.stop(), IDLE_MS).unref()
    return this.#enqueue()
  }

  /** Waits for the list that the last event has caused. */
  current(): Attempt<null> {
    return performance.now() - this.#listedAtMs > STALE_AFTER_MS ? this.refresh() : this.#latest
  }

  /** Inspects the container that has the name now. Null if there is none. */
  async find(name: string): Attempt<Container | null> {
    const known = this.named(name)
    if (known) this.#changedIds.add(known.id)
    const listed = await this.refresh()
    return listed.ok ? ok(this.named(name) ?? null) : listed
  }

  /** True if no list is needed to know the container. A list may take seconds while others are being replaced. */
  isCurrent(container: Container): boolean {
    const isRecent = performance.now() - this.#listedAtMs < 2 * STALE_AFTER_MS
    return isRecent && this.history.isWatching && !this.#outdated.has(container)
  }

  named(name: string): Container | undefined {
    return this.containers.find((each) => each.name === name)
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#idleTimer)
    this.history.stop()
  }

  #enqueue(): Attempt<null> {
    if (this.#isQueued) return this.#latest
    this.#isQueued = true
    return (this.#latest = this.#latest.then(() => {
      this.#isQueued = false
      return this.#list()
    }))
  }

  async #list(): Attempt<null> {
    const path = `/containers/json?all=1&${filtersOf(projectFilter(this.name))}`
    const listed = await this.client.get(path, summariesSchema)
    if (!listed.ok) return listed
    const own = listed.value.filter((each) => identityOfSummary(each)?.project === this.name).slice(0, CONTAINERS_MAX)
    const results = await Promise.all(own.map((each) => this.#inspect(each)))
    // Docker rejects the request for a container that was removed meanwhile.
    for (const result of results) if (!result.ok && result.error.code !== 'bad-answer') return result
    const inspected = results.flatMap((each) => (each.ok ? each.value : []))
    this.#inspected = new Map(inspected.map((each) => [each.container.id, each]))
    // During a recreation, two containers have one name. The running one counts, or else the newer.
    const ranked = inspected
      .map(({ container }) => container)
      .sort((one, other) => Number(isRunning(one)) - Number(isRunning(other)) || one.createdAtMs - other.createdAtMs)
    const byName = new Map(ranked.map((each) => [each.name, each]))
    this.containers = [...byName.values()].sort((one, other) => BY_NAME.compare(one.name, other.name))
    this.#rememberRunning()
    if (!this.#isClosed) this.history.watch((event) => this.#onEvent(event))
    await this.#readNetwork()
    this.#listedAtMs = performance.now()
    return ok(null)
  }

  async #inspect(entry: Summary): Attempt<{ readonly summary: string; readonly container: Container }> {
    const summary = JSON.stringify(entry)
    const known = this.#inspected.get(entry.Id)
    if (!this.#changedIds.delete(entry.Id) && known?.summary === summary) return ok(known)
    const container = await this.client.get(`/containers/${entry.Id}/json`, containerSchema)
    return container.ok ? ok({ summary, container: container.value }) : container
  }

  /** The map stays in the order in which they were last seen. */
  #rememberRunning(): void {
    for (const container of this.containers.filter(isRunning)) {
      this.lastRunning.delete(container.name)
      this.lastRunning.set(container.name, container)
    }
    for (const name of [...this.lastRunning.keys()].slice(0, -CONTAINERS_MAX)) this.lastRunning.delete(name)
  }

  async #readNetwork(): Promise<void> {
    const all = this.containers.flatMap(({ networks }) => networks.flatMap(({ Gateway }) => Gateway || []))
    const gateways = [...new Set(all)].sort()
    const { machine } = this.client
    if (gateways.join() === this.#gateways || !machine.ok) return
    const [{ names, routes }, info] = await Promise.all([machine.value.network(), this.client.get('/info', infoSchema)])
    // These keep their networks apart from the machine's, where another daemon may use the same subnets.
    const isApart = !info.ok || /desktop|rootless/i.test(JSON.stringify(info.value))
    this.network = { names: [...names, ...gateways], routes: isApart ? '' : routes }
    if (info.ok || info.error.code === 'no-rights') this.#gateways = gateways.join()
  }

  #onEvent({ id, action, atMs }: ContainerEvent): void {
    const container = this.#inspected.get(id)?.container
    if (container) this.#changedIds.add(id)
    if (container) this.#outdated.add(container)
    if (container && (action === 'kill' || action === 'die') && atMs >= container.startedAtMs)
      this.history.keepOutput(container)
    void this.#enqueue()
  }
}
