/** Routes: the stored and declared ones, each with a HAProxy of its own, so that a fault in one touches no other. */
import * as v from 'valibot'
import { declaredError } from '../../../../contract/declared'
import type { CommonErrorCode } from '../../../../contract/define'
import type { SharedList } from '../../../../contract/ha'
import {
  ROUTE_LIMITS,
  routeName,
  routeSchema,
  whyInconsistent,
  type Route,
  type RouteErrorCode,
  type routesContract,
  type RouteStatus,
} from '../../../../contract/routes'
import { fail, ok, type Result } from '../../../../core/base'
import type { NodeObservation } from '../../../../core/observation'
import type { CallContext, Handlers } from '../../../../wire/handlers'
import type { Participant } from '../../operations'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { Haproxy } from './haproxy'
import { routesParticipant } from './participant'
import { failureOf, withRole } from './ports'
import { pastOf } from './status'
import { HOST_RETRY_MS_MAX, Reconciler, type ReconcilerPorts } from './reconciler'

export type { Check, RouteExtension } from './configuration'
export { LOCAL_HOST, sshHost } from './hosts'
export {
  declaredMeshRulesSchema,
  Mesh,
  meshAuthoritiesSchema,
  meshKeysSchema,
  NO_MESH_KEYS,
  storedMeshRulesSchema,
} from './mesh'
export type { Destination, Place, PrimaryChecks, ProxyHost, Resolution } from './ports'

const HOME_FOLDER = '.quorate/routes'
const TICK_MS = 1_000
const LIST_TIMEOUT_MS = 3_000
const CLOSE_TIMEOUT_MS = 2_000

/** `id` is the name. */
export const storedRoutesSchema = v.array(v.object({ id: v.string(), ...routeSchema.entries }))
type StoredRoute = v.InferOutput<typeof storedRoutesSchema>[number]

/** The proxies that may be running, so that one is stopped even if its route went away while no console ran. */
export const proxiesSchema = v.array(
  v.object({
    /** The route's name and port. With the port, the proxies of two consoles on one host do not meet. */
    folder: v.pipe(v.string(), v.regex(/^[a-z\d-]+\.\d+$/)),
    /** It is under the user's home, where every server finds it, and not in the data directory. */
    isInHome: v.boolean(),
    host: routeSchema.entries.host,
    sshConfig: routeSchema.entries.sshConfig,
  }),
)
type Proxy = v.InferOutput<typeof proxiesSchema>[number]

export interface RoutesPorts extends Omit<ReconcilerPorts, 'isDraining'> {
  readonly stored: SharedList<StoredRoute>
  readonly proxies: { get(): readonly Proxy[]; set(all: Proxy[]): Result<null> }
  /** The folder in the data directory for the proxies on this machine. */
  readonly directory: string
  /** Whether another server may have to adopt a proxy. */
  readonly hasPeers: () => boolean
  /** Returns the name of the cluster or service, or why the route cannot lead to it. */
  readonly validate: (route: Route, context: CallContext) => Promise<Result<string, CommonErrorCode>>
  /** Calls the listener when the route's answer may have changed. Returns the unsubscribe function. */
  readonly subscribe: (route: Route, listener: () => void) => () => void
}

interface Entry {
  readonly reconciler: Reconciler
  readonly proxy: Proxy
  unsubscribe: () => void
}

type ChangeCode = CommonErrorCode | RouteErrorCode | 'route-exists' | 'standby'

const STANDBY = fail(
  'standby',
  'Only the active server changes routes, and this one is not.',
  'Use the active server, or wait until one is elected.',
)
const noSuchRoute = (name: string) => fail('not-found', `There is no route named ${name}.`, 'See: quorate route list')
const keyOf = ({ host, folder }: Proxy): string => JSON.stringify([host, folder])
const portOf = (listen: string): string => listen.slice(listen.lastIndexOf(':') + 1)

export class Routes {
  readonly participant: Participant
  readonly #ports: RoutesPorts
  readonly #entries = new Map<string, Entry>()
  /** By cluster id and member id. */
  readonly #draining = new Set<string>()
  /** By key: the attempts to stop a proxy. */
  readonly #stopping = new Map<string, Promise<boolean>>()
  #declared: { readonly file: string; readonly routes: () => readonly Route[] } = { file: '', routes: () => [] }
  /** The route that is being added. Its proxy runs before it is stored. */
  #pending: Route | null = null
  #changing: Promise<unknown> = Promise.resolve()
  #sweepsAtMs = 0
  #isStarted = false
  #isClosed = false
  #timer: NodeJS.Timeout | undefined

  constructor(ports: RoutesPorts) {
    this.#ports = {
      ...ports,
      onEvent: (route, ...event) => void (route === this.#pending || ports.onEvent(route, ...event)),
    }
    ports.stored.onChange(() => this.refresh())
    this.participant = routesParticipant({
      resolve: ports.resolve,
      reconcilersOf: (clusterId) => this.#reconcilers().filter(({ route }) => route.clusterId === clusterId),
      setDraining: (clusterId, memberId, isDraining) =>
        void this.#draining[isDraining ? 'add' : 'delete'](`${clusterId} ${memberId}`),
    })
  }

  readonly handlers = {
    'routes.list': async () => {
      const reconcilers = this.#reconcilers().filter(({ route }) => route !== this.#pending)
      await withTimeoutOr(Promise.all(reconcilers.map((each) => each.sync())), LIST_TIMEOUT_MS, [])
      return ok(reconcilers.map((each) => this.#statusOf(each)))
    },
    'routes.past': ({ name, atMs }) => {
      const route = this.list().find((each) => each.name === name)
      return route ? ok(pastOf(route, (each) => this.#ports.resolve(each, atMs))) : noSuchRoute(name)
    },
    'routes.add': ({ name, ...fields }, context) => this.#inTurn(() => this.#add(name, fields, context)),
    'routes.remove': ({ name }) => this.#inTurn(() => this.#remove(name)),
  } satisfies Handlers<typeof routesContract>

  /** Sorted by name. */
  list(): readonly Route[] {
    return [...this.stored(), ...this.#declared.routes()].sort((one, other) => one.name.localeCompare(other.name))
  }

  /** Without those that a declared route of the same name replaces. */
  stored(): readonly Route[] {
    const declared = new Set(this.#declared.routes().map(({ name }) => name))
    return this.#ports.stored.get().flatMap(({ id: _id, ...route }) => (declared.has(route.name) ? [] : route))
  }

  /** `routes` is asked each time, because a cluster that it names may be attached later. */
  declare(file: string, routes: () => readonly Route[]): void {
    this.#declared = { file, routes }
    this.refresh()
  }

  /** Begins to keep the proxies. Call it once the configuration is in force: a proxy without a route is stopped. */
  start(): void {
    this.#isStarted = true
    this.refresh()
  }

  /** Brings all proxies up to date, in the background. */
  readonly refresh = (): void => {
    clearTimeout(this.#timer)
    if (!this.#isStarted || this.#isClosed) return
    for (const each of this.#reconcilers()) void each.sync()
    if (this.#ports.authority() === 'run' && performance.now() >= this.#sweepsAtMs)
      for (const each of this.#orphans()) void this.#stop(each)
    if (this.#entries.size + this.#ports.proxies.get().length + this.#declared.file.length > 0)
      this.#timer = setTimeout(this.refresh, TICK_MS).unref()
  }

  /** Adds the faults of its cluster's routes. */
  annotate(observation: NodeObservation): NodeObservation {
    const routeFaults = [...this.#entries.values()].flatMap(({ reconciler }) =>
      reconciler.route.clusterId === observation.clusterId ? (reconciler.lastingFault ?? []) : [],
    )
    return routeFaults.length === 0 ? observation : { ...observation, routeFaults }
  }

  reconcilerOf(name: string): Reconciler | undefined {
    return this.#reconcilers().find(({ route }) => route.name === name)
  }

  /** The proxies go on. */
  async close(): Promise<void> {
    this.#isClosed = true
    clearTimeout(this.#timer)
    const entries = [...this.#entries.values()]
    for (const { unsubscribe } of entries) unsubscribe()
    await withTimeoutOr(Promise.all(entries.map(({ reconciler }) => reconciler.close())), CLOSE_TIMEOUT_MS, [])
  }

  #statusOf(reconciler: Reconciler): RouteStatus {
    return { ...reconciler.status(), isDeclared: this.#isDeclared(reconciler.route.name) }
  }

  #isDeclared(name: string): boolean {
    return this.#declared.routes().some((each) => each.name === name)
  }

  #proxyOf({ name, listen, host, sshConfig }: Route): Proxy {
    const { proxies, hasPeers } = this.#ports
    const proxy = {
      folder: `${name}.${portOf(listen)}`,
      isInHome: host !== undefined || hasPeers(),
      ...(host !== undefined && { host }),
      ...(sshConfig !== undefined && { sshConfig }),
    }
    return proxies.get().find((each) => keyOf(each) === keyOf(proxy)) ?? proxy
  }

  #folderOf({ folder, isInHome }: Proxy): string {
    return `${isInHome ? HOME_FOLDER : this.#ports.directory}/${folder}`
  }

  #isRecorded(proxy: Proxy): boolean {
    return this.#ports.proxies.get().some((each) => keyOf(each) === keyOf(proxy))
  }

  #record(proxy: Proxy): void {
    const { proxies } = this.#ports
    if (!this.#isRecorded(proxy)) proxies.set([...proxies.get(), proxy])
  }

  /** Returns a reconciler for each route, and drops those of routes that are gone. */
  #reconcilers(): Reconciler[] {
    if (this.#isClosed) return []
    const routes = [...this.list(), ...(this.#pending ? [this.#pending] : [])]
    const wanted = new Map(routes.map((route) => [keyOf(this.#proxyOf(route)), route]))
    for (const [key, { reconciler, unsubscribe }] of this.#entries) {
      if (wanted.has(key)) continue
      unsubscribe()
      this.#entries.delete(key)
      this.#track(
        key,
        reconciler.close().then(() => false),
      )
    }
    return [...wanted].flatMap(([key, route]) => (this.#stopping.has(key) ? [] : this.#entryFor(key, route).reconciler))
  }

  #entryFor(key: string, route: Route): Entry {
    const { authority, subscribe } = this.#ports
    const known = this.#entries.get(key)
    const proxy = known?.proxy ?? this.#proxyOf(route)
    const isDraining = ({ clusterId }: Route, memberId: string): boolean =>
      this.#draining.has(`${clusterId} ${memberId}`)
    const reconciler = known?.reconciler ?? new Reconciler(route, this.#folderOf(proxy), { ...this.#ports, isDraining })
    const entry = known ?? { reconciler, proxy, unsubscribe: () => undefined }
    if (known === undefined || JSON.stringify(route) !== JSON.stringify(reconciler.route)) {
      entry.unsubscribe()
      entry.unsubscribe = subscribe(route, () => void (this.#isStarted && reconciler.sync()))
    }
    reconciler.route = route
    this.#entries.set(key, entry)
    if (authority() === 'run') this.#record(proxy)
    return entry
  }

  #orphans(): Proxy[] {
    return this.#ports.proxies
      .get()
      .filter((each) => !this.#entries.has(keyOf(each)) && !this.#stopping.has(keyOf(each)))
  }

  #track(key: string, work: Promise<boolean>): void {
    this.#stopping.set(key, work)
    void work.then(() => this.#stopping.get(key) === work && this.#stopping.delete(key))
  }

  /** Resolves to false if it may still run. It then stays on record, and is tried again. */
  #stop(proxy: Proxy): Promise<boolean> {
    const [{ proxies, hostAt }, key] = [this.#ports, keyOf(proxy)]
    const stop = async (): Promise<boolean> => {
      await new Haproxy(hostAt(proxy), this.#folderOf(proxy)).remove()
      if (!this.#isClosed) proxies.set(proxies.get().filter((each) => keyOf(each) !== key))
      return true
    }
    const work = Promise.resolve(this.#stopping.get(key))
      .then(stop)
      .catch(() => {
        this.#sweepsAtMs = performance.now() + HOST_RETRY_MS_MAX
        return false
      })
    this.#track(key, work)
    return work
  }

  #inTurn<Value>(change: () => Promise<Value>): Promise<Value> {
    const changed = this.#changing.then(change)
    this.#changing = changed.catch(() => undefined)
    return changed
  }

  /** Returns `TARGET-ROLE`, with the port if that is taken or is no valid name. */
  #nameFor(target: string, { to, listen }: Omit<Route, 'name'>): string {
    const stem = target
      .toLowerCase()
      .replace(/[^a-z\d]+/g, '-')
      .slice(0, 26)
      .replace(/^-|-$/g, '')
    const name = [stem, to === 'any' ? '' : to].filter((part) => part !== '').join('-')
    const isFree = stem !== '' && v.is(routeName, name) && !this.list().some((each) => each.name === name)
    return isFree ? name : `${name || to}-${portOf(listen)}`
  }

  async #add(
    given: string | undefined,
    fields: Omit<Route, 'name'>,
    context: CallContext,
  ): Promise<Result<RouteStatus, ChangeCode>> {
    const { stored, authority, validate } = this.#ports
    if (authority() === 'watch') return STANDBY
    const isService = fields.service !== undefined
    const mistake =
      isService === (fields.clusterId !== null)
        ? 'A route leads to either a cluster or a service.'
        : whyInconsistent(fields, isService)
    if (mistake !== null) return fail('invalid-input', mistake)
    const target = await validate({ name: '', ...fields }, context)
    if (!target.ok) return target
    const route = { name: given ?? this.#nameFor(target.value, fields), ...fields }
    const others = this.list()
    const rival = others.find(({ host, listen }) => host === route.host && listen === route.listen)
    if (rival) return fail('port-in-use', `The route ${rival.name} listens on ${route.listen}.`, 'Choose another port.')
    if (others.some(({ name }) => name === route.name))
      return fail(
        'route-exists',
        `A route named ${route.name} already exists.`,
        'Choose another name, or remove it first.',
      )
    if (others.length >= ROUTE_LIMITS.routesMax)
      return fail('too-large', `There are already ${ROUTE_LIMITS.routesMax} routes.`, 'Remove one first.')
    const proxy = this.#proxyOf(route)
    await this.#stopping.get(keyOf(proxy))
    const tried = await this.#try(route, proxy)
    const saved = tried.ok ? stored.set([...stored.get(), { id: route.name, ...route }]) : tried
    const wasStarted = this.#pending !== null
    this.#pending = null
    this.refresh()
    if (tried.ok && saved.ok) return tried
    if (wasStarted) await this.#stop(proxy)
    return tried.ok ? fail('internal', saved.ok ? '' : saved.error.message) : tried
  }

  /** Starts the proxy of a route that is not stored yet, if this console may. */
  async #try(route: Route, proxy: Proxy): Promise<Result<RouteStatus, RouteErrorCode>> {
    const { resolve, extend } = this.#ports
    try {
      const trial = new Reconciler(route, this.#folderOf(proxy), { ...this.#ports, isDraining: () => false })
      await trial.haproxy.requireInstalled()
      if (!this.#isRecorded(proxy) && (await trial.haproxy.inspect()) !== null)
        return fail('port-in-use', `The proxy of another console listens on ${route.listen}.`, 'Choose another port.')
      // Any member may become the one that it leads to.
      await trial.requireReachable(extend?.(route)?.upstreams ?? resolve(withRole(route, 'any')).destinations ?? [])
    } catch (error) {
      return { ok: false, error: failureOf(error) }
    }
    this.#pending = route
    const { reconciler } = this.#entryFor(keyOf(proxy), route)
    await reconciler.sync()
    const status = this.#statusOf(reconciler)
    return status.problem === null ? ok(status) : { ok: false, error: status.problem }
  }

  async #remove(name: string): Promise<Result<{ isStopped: boolean }, 'standby' | CommonErrorCode>> {
    const { stored, authority } = this.#ports
    const route = this.list().find((each) => each.name === name)
    if (route === undefined) return noSuchRoute(name)
    if (this.#isDeclared(name)) return declaredError(`The route ${name}`, this.#declared.file)
    if (authority() === 'watch') return STANDBY
    const proxy = this.#proxyOf(route)
    this.#record(proxy)
    const saved = stored.set(stored.get().filter((each) => each.name !== name))
    if (!saved.ok) return fail('internal', saved.error.message, saved.error.hint)
    this.#reconcilers()
    return ok({ isStopped: await this.#stop(proxy) })
  }
}
