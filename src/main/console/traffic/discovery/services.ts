/** The user's own services: their registered and declared instances, and the answers for them. */
import { isDeepStrictEqual } from 'node:util'
import type { CommonErrorCode } from '#contract/define'
import {
  INSTANCES_MAX,
  SERVICE_INSTANCES_MAX,
  type discoveryContract,
  type Instance,
  type InstanceStatus,
} from '#contract/discovery'
import { bySurface, english, fail, ok, t, type Result, type Text } from '#core/base'
import { message, UNKNOWN_LAG, type Answer, type Candidate, type Endpoint, type LocalizedMessage } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { Collection, Controller } from '../../platform/resources'
import { InstanceMonitor } from './instance-monitor'
import type { Probe } from './probe'
import { instanceIdOf, withStoredQueries, type Service } from './resource'

/** A registration is confirmed without its first check if that takes longer. */
const FIRST_CHECK_WAIT_MS = 3_000
const HEARTBEATS = 'heartbeats/'

export interface ServicePorts {
  readonly services: Collection<Service>
  readonly probe: Probe
  /** False in a console for one command, which checks only the services that it is asked about. */
  readonly isResident: boolean
  readonly nowMs: () => number
  /** The keys that servers share. A heartbeat reaches only one of them. */
  readonly shared: {
    read(key: string): unknown
    write(key: string, content: unknown): Promise<boolean>
    onKeys(listener: (keys: readonly string[]) => void): void
    role(): string | null
  }
  readonly isClusterLabel: (name: string) => boolean
  /** The addresses of the last recorded answer. */
  readonly lastAddresses: (name: string) => readonly string[]
  /** Called after each check of a service, and when its instances change. */
  readonly onChange: (name: string) => void
}

const byId = (one: Instance, other: Instance): number => instanceIdOf(one).localeCompare(instanceIdOf(other))
const reason = (key: string, values?: Readonly<Record<string, Text | number>>): LocalizedMessage =>
  message(`resolve.${key}`, values)

export const instanceEndpoint = (address: string, tags: readonly string[] = []): Endpoint => ({
  id: address,
  name: address,
  address,
  role: 'instance',
  lag: UNKNOWN_LAG,
  latencyMs: null,
  tags,
  reason: reason('instance.passing'),
})

export class Services {
  readonly #ports: ServicePorts
  /** By service, then by address. A disabled service has none, and keeps its name. */
  #monitors = new Map<string, Map<string, InstanceMonitor>>()
  /** Instances that were loaded at the start, each with whether it was last recorded as healthy. */
  readonly #inherited = new WeakMap<InstanceMonitor, boolean>()
  #isStarted = false

  constructor(ports: ServicePorts) {
    this.#ports = ports
    this.#reconcile()
    ports.services.watch(() => this.#reconcile())
    ports.shared.onKeys((keys) => {
      for (const key of keys.filter((each) => each.startsWith(HEARTBEATS))) {
        const [[, name = '', address = ''], sentAtMs] = [key.split('/'), ports.shared.read(key)]
        if (typeof sentAtMs === 'number')
          this.#monitors
            .get(name)
            ?.get(address)
            ?.beat(ports.nowMs() - sentAtMs)
      }
    })
  }

  readonly handlers = {
    'services.list': async () => {
      await Promise.all(this.names().map((name) => this.checked(name)))
      const instances = this.#ports.services.all().flatMap((each) => each.instances)
      return ok(instances.sort(byId).map((each) => this.#statusOf(each)))
    },
    'services.register': async (instance) => {
      const { name, address } = instance
      const previous = this.#ports.services.get(name)
      const others = previous?.instances.filter((each) => each.address !== address) ?? []
      const saved = this.#put({ ...previous, name, instances: [...others, instance] })
      if (!saved.ok) return saved
      await this.checked(name)
      const current = this.#instance(name, address)
      return current
        ? ok(this.#statusOf(current))
        : fail('not-found', t`The instance was deregistered in the meantime.`)
    },
    'services.deregister': ({ name, address }) => {
      const previous = this.#ports.services.get(name)
      if (previous === undefined) return this.#notFound(name)
      const removed = previous.instances.filter((each) => address === undefined || each.address === address)
      const saved = this.#save({ ...previous, instances: previous.instances.filter((each) => !removed.includes(each)) })
      if (!saved.ok) return saved
      return removed.length === 0 ? this.#notFound(name, address) : ok(removed.map((each) => each.address))
    },
    'services.heartbeat': ({ name, address }) => {
      const instance = this.#instance(name, address)
      if (instance === undefined) return this.#notFound(name, address)
      if (instance.check.kind !== 'ttl')
        return fail('no-ttl', t`${address} has no TTL check.`, t`Register the instance again with a TTL.`)
      this.#monitors.get(name)?.get(address)?.beat()
      this.#share(instance, this.#ports.nowMs())
      return ok(this.#statusOf(instance))
    },
  } satisfies Handlers<Pick<typeof discoveryContract, Extract<keyof typeof discoveryContract, `services.${string}`>>>

  readonly controller: Partial<Controller<Service, Service>> = {
    put: async (given, previous) => {
      const service = this.#ports.services.refusal(given, previous) ?? withStoredQueries(given, previous)
      if (!service.ok) return service
      const saved = this.#put(service.value)
      if (!saved.ok) return saved
      if (this.#ports.isResident) await this.checked(given.name)
      return ok({ entry: service.value })
    },
    remove: (service) => this.#save({ ...service, instances: [] }),
  }

  /** Begins the checks. Until its first result, an instance counts as it was last recorded. */
  start(): void {
    for (const [name, monitors] of this.#monitors) {
      const healthy = this.#ports.lastAddresses(name)
      for (const [address, monitor] of monitors) this.#inherited.set(monitor, healthy.includes(address))
    }
    this.#isStarted = true
    this.#reconcile()
  }

  names(): string[] {
    return [...this.#monitors.keys()]
  }

  has(name: string): boolean {
    return this.#monitors.has(name)
  }

  /** Resolves once each instance has had its first check, or after a few seconds. */
  async checked(name: string): Promise<void> {
    const firsts = [...(this.#monitors.get(name)?.values() ?? [])].map((each) => each.start())
    let timer: NodeJS.Timeout | undefined
    await Promise.race([
      Promise.all(firsts),
      new Promise((resolve) => (timer = setTimeout(resolve, FIRST_CHECK_WAIT_MS))),
    ])
    clearTimeout(timer)
  }

  resolve(name: string, tag?: string): Result<Answer, 'not-found'> {
    const monitors = [...(this.#monitors.get(name)?.values() ?? [])]
    if (!this.has(name)) return this.#notFound(name)
    if (monitors.length === 0)
      return ok({ endpoints: [], excluded: [], reason: reason('service.disabled'), isStale: false, via: null })
    const [endpoints, excluded]: [Endpoint[], Candidate[]] = [[], []]
    let [total, isStale] = [0, false]
    for (const monitor of monitors) {
      const { instance, health, error, latencyMs } = monitor
      const { address, tags, check } = instance
      const exclude = (why: LocalizedMessage): void =>
        void excluded.push({ id: address, name: address, address, reason: why })
      if (tag !== undefined && !tags.includes(tag)) {
        exclude(reason('instance.other-tag', { tag }))
        continue
      }
      total++
      const stands = health === 'pending' && this.#inherited.get(monitor) === true
      isStale ||= stands
      const why = stands ? 'stands' : check.kind === 'none' ? 'unchecked' : health
      if (health === 'passing' || stands)
        endpoints.push({ ...instanceEndpoint(address, tags), latencyMs, reason: reason(`instance.${why}`) })
      else exclude(reason(`instance.${why}`, health === 'failing' ? { error: error ?? '' } : {}))
    }
    const summary =
      total === 0
        ? reason('service.no-tag', { tag: tag ?? '' })
        : endpoints.length === 0
          ? reason('service.failing')
          : reason('service.healthy', { count: endpoints.length, total })
    return ok({
      endpoints,
      excluded,
      reason: summary,
      isStale: isStale || (!this.#isStarted && monitors.some(({ health }) => health === 'pending')),
      via: null,
    })
  }

  close(): void {
    this.#isStarted = false
    for (const monitor of this.#all()) monitor.close()
  }

  #all(): InstanceMonitor[] {
    return [...this.#monitors.values()].flatMap((each) => [...each.values()])
  }

  #instance(name: string, address: string): Instance | undefined {
    return this.#ports.services.get(name)?.instances.find((each) => each.address === address)
  }

  #notFound(name: string, address?: string): Result<never, 'not-found'> {
    const what = this.#monitors.has(name)
      ? t`${name} has no instance at ${String(address)}.`
      : t`There is no service called ${name}.`
    return fail('not-found', what, bySurface('`quorate service list` shows the instances.', ''))
  }

  /** The query of a check's address may hold a secret. */
  #statusOf(instance: Instance): InstanceStatus {
    const { name, address, check } = instance
    const monitor = this.#monitors.get(name)?.get(address)
    const { health = 'pending', error = null } = monitor ?? {}
    const isDeclared = this.#ports.services.isDeclared({ name, instances: [] })
    const shown = check.kind === 'http' ? { ...check, url: check.url.replace(/\?.*/, '?…') } : check
    return {
      ...instance,
      check: shown,
      health,
      error: error && english(error),
      isDeclared,
      ...(!monitor && { enabled: false }),
    }
  }

  #share(instance: Instance, sentAtMs: number | null): void {
    if (this.#ports.shared.role() !== null) void this.#ports.shared.write(HEARTBEATS + instanceIdOf(instance), sentAtMs)
  }

  #put(service: Service): Result<unknown, CommonErrorCode | 'name-taken' | 'too-many'> {
    const [{ services, isClusterLabel }, { name, instances }] = [this.#ports, service]
    const others = services
      .all()
      .flatMap((each) => (each.name === name || services.isDeclared(each) ? [] : each.instances))
    if (!this.has(name) && isClusterLabel(name))
      return fail('name-taken', t`A cluster already has the name ${name}.`, t`Choose another name.`)
    if (others.length + instances.length > INSTANCES_MAX || instances.length > SERVICE_INSTANCES_MAX)
      return fail(
        'too-many',
        t`A console can have at most ${INSTANCES_MAX} instances in total, and ${SERVICE_INSTANCES_MAX} per service.`,
        t`Deregister some instances, or use Consul for a fleet of this size.`,
      )
    return this.#save(service)
  }

  /** A service goes with its last instance. */
  #save(service: Service): Result<unknown, CommonErrorCode> {
    const { services } = this.#ports
    const before = services.get(service.name)?.instances ?? []
    const saved = service.instances.length === 0 ? services.remove(service) : services.set(service)
    for (const each of before)
      if (each.check.kind === 'ttl' && !this.#instance(each.name, each.address)) this.#share(each, null)
    return saved
  }

  /** An instance that is registered again keeps its health, unless its check has changed. */
  #reconcile(): void {
    const { services, probe, isResident, onChange } = this.#ports
    const names = services.all().map(({ name }) => name)
    const instances = services.enabled().flatMap((each) => each.instances)
    const [before, unused] = [this.#monitors, new Set(this.#all())]
    this.#monitors = new Map(names.sort().map((name) => [name, new Map<string, InstanceMonitor>()]))
    const changed = new Set([...before.keys(), ...names].filter((name) => before.has(name) !== this.has(name)))
    for (const instance of instances.sort(byId)) {
      const { name, address, check } = instance
      let monitor = before.get(name)?.get(address)
      if (!isDeepStrictEqual(monitor?.instance, instance)) changed.add(name)
      if (monitor === undefined || !isDeepStrictEqual(monitor.instance.check, check))
        monitor = new InstanceMonitor(instance, { probe, onResult: () => onChange(name) })
      monitor.instance = instance
      unused.delete(monitor)
      this.#monitors.get(name)?.set(address, monitor)
    }
    for (const monitor of unused) {
      monitor.close()
      changed.add(monitor.instance.name)
    }
    if (!this.#isStarted) return
    if (isResident) for (const monitor of this.#all()) void monitor.start()
    for (const name of changed) onChange(name)
  }
}
