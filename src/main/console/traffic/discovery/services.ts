/** The user's own services: their registered and declared instances, and the answers for them. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { declaredError } from '../../../../contract/declared'
import {
  instanceSchema,
  INSTANCES_MAX,
  SERVICE_INSTANCES_MAX,
  type discoveryContract,
  type Instance,
  type InstanceStatus,
} from '../../../../contract/discovery'
import type { SharedList } from '../../../../contract/ha'
import { fail, ok, type Result } from '../../../../core/base'
import {
  UNKNOWN_LAG,
  type Answer,
  type Candidate,
  type Endpoint,
  type LocalizedMessage,
} from '../../../../core/observe'
import type { Handlers } from '../../../../wire/handlers'
import { InstanceMonitor } from './instance-monitor'
import type { Probe } from './probe'

export const storedInstancesSchema = v.array(v.object({ id: v.string(), ...instanceSchema.entries }))
export type StoredInstance = v.InferOutput<typeof storedInstancesSchema>[number]

/** A registration is confirmed without its first check if that takes longer. */
const FIRST_CHECK_WAIT_MS = 3_000
const HEARTBEATS = 'heartbeats/'

export interface ServicePorts {
  readonly stored: SharedList<StoredInstance>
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

const idOf = ({ name, address }: Pick<Instance, 'name' | 'address'>): string => `${name}/${address}`
const reason = (key: string, parameters: LocalizedMessage['parameters'] = {}): LocalizedMessage => ({
  key: `resolve.${key}`,
  parameters,
})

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
  /** By service, then by address. */
  #monitors = new Map<string, Map<string, InstanceMonitor>>()
  /** Instances that were loaded at the start, each with whether it was last recorded as healthy. */
  readonly #inherited = new WeakMap<InstanceMonitor, boolean>()
  #declared: { readonly file: string; readonly instances: readonly Instance[] } = { file: '', instances: [] }
  #isStarted = false

  constructor(ports: ServicePorts) {
    this.#ports = ports
    this.#reconcile()
    ports.stored.onChange(() => this.#reconcile())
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
      return ok(this.#all().map((each) => this.#statusOf(each)))
    },
    'services.register': async (instance) => {
      const { name, address } = instance
      const others = this.#ports.stored.get().filter(({ id }) => id !== idOf(instance))
      if (this.#isDeclared(name)) return declaredError(`The service ${name}`, this.#declared.file)
      if (!this.#monitors.has(name) && this.#ports.isClusterLabel(name))
        return fail('name-taken', `A cluster has the name ${name}.`, 'Choose another name.')
      if (others.length >= INSTANCES_MAX || others.filter((each) => each.name === name).length >= SERVICE_INSTANCES_MAX)
        return fail(
          'too-many',
          `A console holds at most ${INSTANCES_MAX} instances, and ${SERVICE_INSTANCES_MAX} of one service.`,
          'Deregister some, or keep a fleet of this size in Consul.',
        )
      const saved = this.#save([...others, { id: idOf(instance), ...instance }])
      if (!saved.ok) return saved
      await this.checked(name)
      const monitor = this.#monitors.get(name)?.get(address)
      return monitor ? ok(this.#statusOf(monitor)) : fail('not-found', 'The instance was deregistered meanwhile.')
    },
    'services.deregister': ({ name, address }) => {
      if (this.#isDeclared(name)) return declaredError(`The service ${name}`, this.#declared.file)
      const all = this.#ports.stored.get()
      const removed = all.filter((each) => each.name === name && (address === undefined || each.address === address))
      if (removed.length === 0) return this.#notFound(name, address)
      const saved = this.#save(all.filter((each) => !removed.includes(each)))
      if (!saved.ok) return saved
      for (const each of removed) if (each.check.kind === 'ttl') this.#share(each, null)
      return ok(removed.map((each) => each.address))
    },
    'services.heartbeat': ({ name, address }) => {
      const monitor = this.#monitors.get(name)?.get(address)
      if (monitor === undefined) return this.#notFound(name, address)
      if (monitor.instance.check.kind !== 'ttl')
        return fail('no-ttl', `${address} has no TTL check.`, 'Register it again with a TTL.')
      monitor.beat()
      this.#share(monitor.instance, this.#ports.nowMs())
      return ok(this.#statusOf(monitor))
    },
  } satisfies Handlers<Pick<typeof discoveryContract, Extract<keyof typeof discoveryContract, `services.${string}`>>>

  /** Begins the checks. Until its first result, an instance counts as it was last recorded. */
  start(): void {
    for (const [name, monitors] of this.#monitors) {
      const healthy = this.#ports.lastAddresses(name)
      for (const [address, monitor] of monitors) this.#inherited.set(monitor, healthy.includes(address))
    }
    this.#isStarted = true
    this.#reconcile()
  }

  /** A declared service hides the stored instances of its name. */
  declare(file: string, instances: readonly Instance[]): void {
    this.#declared = { file, instances }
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
    if (monitors.length === 0) return this.#notFound(name)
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

  #isDeclared(name: string): boolean {
    return this.#declared.instances.some((each) => each.name === name)
  }

  #notFound(name: string, address?: string): Result<never, 'not-found'> {
    const what = this.#monitors.has(name)
      ? `${name} has no instance at ${address}.`
      : `There is no service called ${name}.`
    return fail('not-found', what, '`quorate service list` shows the instances.')
  }

  /** The query of a check's address may hold a secret. */
  #statusOf({ instance, health, error }: InstanceMonitor): InstanceStatus {
    const { check } = instance
    const shown = check.kind === 'http' ? { ...check, url: check.url.replace(/\?.*/, '?…') } : check
    return { ...instance, check: shown, health, error, isDeclared: this.#isDeclared(instance.name) }
  }

  #share(instance: Instance, sentAtMs: number | null): void {
    if (this.#ports.shared.role() !== null) void this.#ports.shared.write(HEARTBEATS + idOf(instance), sentAtMs)
  }

  #save(instances: StoredInstance[]): Result<null, 'internal'> {
    const saved = this.#ports.stored.set(instances)
    this.#reconcile()
    return saved.ok ? saved : fail('internal', saved.error.message, saved.error.hint)
  }

  /** An instance that is registered again keeps its health, unless its check has changed. */
  #reconcile(): void {
    const { stored, probe, isResident, onChange } = this.#ports
    const declaredNames = new Set(this.#declared.instances.map(({ name }) => name))
    const own = stored.get().flatMap(({ id: _id, ...instance }) => (declaredNames.has(instance.name) ? [] : [instance]))
    const [before, unused] = [this.#monitors, new Set(this.#all())]
    const changed = new Set<string>()
    this.#monitors = new Map()
    for (const instance of [...this.#declared.instances, ...own].sort((one, other) =>
      idOf(one).localeCompare(idOf(other)),
    )) {
      const { name, address, check } = instance
      let monitor = before.get(name)?.get(address)
      if (!isDeepStrictEqual(monitor?.instance, instance)) changed.add(name)
      if (monitor === undefined || !isDeepStrictEqual(monitor.instance.check, check))
        monitor = new InstanceMonitor(instance, { probe, onResult: () => onChange(name) })
      monitor.instance = instance
      unused.delete(monitor)
      this.#monitors.set(name, (this.#monitors.get(name) ?? new Map<string, InstanceMonitor>()).set(address, monitor))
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
