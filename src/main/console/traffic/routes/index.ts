/** Routes: the stored and declared ones, each with a HAProxy of its own, so that a fault in one touches no other. */
import * as v from 'valibot'
import type { CommonErrorCode } from '#contract/define'
import {
  routeName,
  routeSchema,
  whyInconsistent,
  type Route,
  type RouteErrorCode,
  type routesContract,
  type RouteStatus,
} from '#contract/routes'
import { bySurface, fail, ok, t, textOf, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { CallContext, Handlers } from '#wire/handlers'
import type { WatchedEntry } from '../../engines/entry-points/watcher'
import type { Participant } from '../../operations'
import { isEnabled, type Clusters, type Collection, type Controller } from '../../platform/resources'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { entryPointsOf } from './entry-point'
import { Haproxy } from './haproxy'
import { drain, routesParticipant } from './participant'
import { failureOf, withRole } from './ports'
import { HOST_RETRY_MS_MAX, Reconciler, type ReconcilerPorts } from './reconciler'
import { whyNotReplace } from './replacement'
import { storedRouteOf, type RouteSpec, type StoredRoute } from './resource'
import { idleStatusOf, pastOf } from './status'
import type { Resolution } from './ports'

export type { Check, RouteExtension } from './configuration'
export { LOCAL_HOST, sshHost } from './hosts'
export { Mesh, meshAuthoritiesSchema, meshKeysSchema, NO_MESH_KEYS } from './mesh'
export type { Destination, Place, PrimaryChecks, ProxyHost, Resolution } from './ports'

const HOME_FOLDER = '.quorate/routes'
const TICK_MS = 1_000
const LIST_TIMEOUT_MS = 3_000
const CLOSE_TIMEOUT_MS = 2_000
/** For the connections at the former port of a route. Nothing could close them after a later failover. */
const DRAIN_SECONDS = 10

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
  readonly resolveAt: (route: Route, atMs: number) => Promise<Resolution>
  readonly routes: Collection<StoredRoute>
  readonly clusters: Clusters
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

type ChangeCode = CommonErrorCode | RouteErrorCode | 'standby' | 'name-taken' | 'stale'

const STANDBY = fail(
  'standby',
  t`Only the active server can change routes, and this server is not active.`,
  t`Use the active server, or wait until one is elected.`,
)
const noSuchRoute = (name: string) =>
  fail('not-found', t`There is no route named ${name}.`, bySurface('See: quorate route list', ''))
const keyOf = ({ host, folder }: Proxy): string => JSON.stringify([host, folder])
const withoutId = ({ id: _id, ...route }: StoredRoute): Route => route
const portOf = (listen: string): string => listen.slice(listen.lastIndexOf(':') + 1)

export class Routes {
  readonly participant: Participant
  /** A member is drained for as long as its host is in maintenance. */
  isReserved: (clusterId: string, memberId: string) => boolean = () => false
  /** A member gets no clients until the run that adds it has ended. */
  isProvisional: (clusterId: string, memberId: string) => boolean = () => false
  readonly #ports: RoutesPorts
  readonly #entries = new Map<string, Entry>()
  /** By cluster id and member id. */
  readonly #draining = new Set<string>()
  /** By key: the attempts to stop a proxy. */
  readonly #stopping = new Map<string, Promise<boolean>>()
  /** The route that is being added or changed. Its proxy runs before it is stored. */
  #pending: Route | null = null
  #changing: Promise<unknown> = Promise.resolve()
  #sweepsAtMs = 0
  #isStarted = false
  #isClosed = false
  #timer: NodeJS.Timeout | undefined

  constructor(ports: RoutesPorts) {
    this.#ports = {
      ...ports,
      onEvent: (route, kind, detail) => {
        if (route !== this.#pending || kind === 'moved') ports.onEvent(route, kind, detail)
      },
    }
    ports.routes.watch(() => this.refresh())
    this.participant = routesParticipant({
      resolve: ports.resolve,
      reconcilersOf: (clusterId) => this.#reconcilers().filter(({ route }) => route.clusterId === clusterId),
      setDraining: (clusterId, memberId, isDraining) =>
        void this.#draining[isDraining ? 'add' : 'delete'](`${clusterId} ${memberId}`),
    })
  }

  readonly handlers = {
    'routes.list': async () => {
      await withTimeoutOr(Promise.all(this.#reconcilers().map((each) => each.sync())), LIST_TIMEOUT_MS, [])
      return ok(this.list().map((each) => this.#statusOf(each)))
    },
    'routes.past': async ({ name, atMs }) => {
      const route = this.list().find((each) => each.name === name)
      return route ? ok(await pastOf(route, (each) => this.#ports.resolveAt(each, atMs))) : noSuchRoute(name)
    },
    'routes.add': ({ name, ...fields }, context) => this.#inTurn(() => this.#add(name, fields, context)),
    'routes.remove': ({ name }) => this.#inTurn(() => this.#remove(name)),
  } satisfies Handlers<typeof routesContract>

  readonly controller: Partial<Controller<RouteSpec, StoredRoute>> = {
    put: async (spec, previous, context) => {
      const entry = storedRouteOf(spec, this.#ports.clusters)
      if (
        entry.copyKey &&
        previous?.copyKey &&
        entry.host !== undefined &&
        (entry.host !== previous.host || entry.clusterId !== previous.clusterId)
      )
        return fail(
          'invalid-input',
          t`This change would copy a client key to ${entry.host}.`,
          t`Remove copyKey as part of this change, and set it again afterwards.`,
        )
      const saved = await this.#inTurn(() => this.#put(entry, previous, context))
      return saved.ok ? ok({ entry }) : saved
    },
    setEnabled: (entry, enabled, context) => this.#inTurn(() => this.#put({ ...entry, enabled }, entry, context)),
    remove: ({ name }) => this.#inTurn(() => this.#remove(name)),
  }

  /** Sorted by name, with the disabled ones. */
  list(): readonly Route[] {
    return this.#ports.routes
      .all()
      .map(withoutId)
      .sort((one, other) => one.name.localeCompare(other.name))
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
    if (this.#entries.size + this.#ports.proxies.get().length + this.#ports.routes.enabled().length > 0)
      this.#timer = setTimeout(this.refresh, TICK_MS).unref()
  }

  /** Adds the faults of its cluster's routes. */
  annotate(observation: NodeObservation): NodeObservation {
    const routeFaults = [...this.#entries.values()].flatMap(({ reconciler }) =>
      reconciler.route.clusterId === observation.clusterId ? (reconciler.lastingFault ?? []) : [],
    )
    return routeFaults.length === 0 ? observation : { ...observation, routeFaults }
  }

  readonly entryPoints = (): WatchedEntry[] => this.#reconcilers().flatMap(entryPointsOf)

  /** Waits briefly for the connections to a reserved member to end. A proxy that is out of reach has its own alert. */
  async drain(clusterId: string, memberId: string, signal: AbortSignal): Promise<void> {
    const own = this.#reconcilers().filter(({ route }) => route.clusterId === clusterId)
    await Promise.allSettled(own.map((each) => drain(each, memberId, signal, this.#ports)))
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

  #statusOf(route: Route): RouteStatus {
    const proxy = this.#proxyOf(route)
    const status = this.#entries.get(keyOf(proxy))?.reconciler.status() ?? idleStatusOf(route, this.#isRecorded(proxy))
    return { ...status, isDeclared: this.#ports.routes.isDeclared({ id: route.name, ...route }) }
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
    const routes = [...this.list().filter(isEnabled), ...(this.#pending ? [this.#pending] : [])]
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
      this.#draining.has(`${clusterId} ${memberId}`) ||
      this.isReserved(clusterId ?? '', memberId) ||
      this.isProvisional(clusterId ?? '', memberId)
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
  #stop(proxy: Proxy, drainSeconds = 0): Promise<boolean> {
    const [{ proxies, hostAt }, key] = [this.#ports, keyOf(proxy)]
    const stop = async (): Promise<boolean> => {
      await new Haproxy(hostAt(proxy), this.#folderOf(proxy)).remove(drainSeconds)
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
  ): Promise<Result<RouteStatus, Exclude<ChangeCode, 'name-taken' | 'stale'> | 'route-exists'>> {
    const { authority, validate } = this.#ports
    if (authority() === 'watch') return STANDBY
    const isService = fields.service !== undefined
    const mistake =
      isService === (fields.clusterId !== null)
        ? t`A route must point to either a cluster or a service.`
        : whyInconsistent(fields, isService)
    if (mistake !== null) return fail('invalid-input', mistake)
    const target = await validate({ name: '', ...fields }, context)
    if (!target.ok) return target
    const route = { name: given ?? this.#nameFor(target.value, fields), ...fields }
    const saved = await this.#put({ id: route.name, ...route }, undefined, context)
    if (saved.ok) return ok(this.#statusOf(route))
    const { code } = saved.error
    return fail(
      code === 'name-taken' || code === 'stale' ? 'route-exists' : code,
      textOf(saved.error, 'message'),
      textOf(saved.error, 'hint'),
    )
  }

  #whyRefused(entry: StoredRoute, previous: StoredRoute | undefined): Result<never, ChangeCode> | null {
    const { routes, authority, hasPeers } = this.#ports
    if (authority() === 'watch') return STANDBY
    if (hasPeers() && entry.sshConfig !== undefined && entry.sshConfig !== previous?.sshConfig)
      return fail(
        'invalid-input',
        t`Servers do not accept file paths from each other, so a shared route cannot have its own SSH configuration.`,
        t`Declare the route in the configuration file, or put its host into each server's ~/.ssh/config.`,
      )
    const rival = routes
      .enabled()
      .find(({ name, host, listen }) => name !== previous?.name && host === entry.host && listen === entry.listen)
    return rival && isEnabled(entry)
      ? fail('port-in-use', t`The route ${rival.name} already listens on ${entry.listen}.`, t`Choose another port.`)
      : routes.refusal(entry, previous)
  }

  /** Stores a route once its proxy serves it. At the same port that is a reload; at another, a second proxy. */
  async #put(
    entry: StoredRoute,
    previous: StoredRoute | undefined,
    context: CallContext,
  ): Promise<Result<StoredRoute, ChangeCode>> {
    const refusal = this.#whyRefused(entry, previous)
    if (refusal !== null) return refusal
    const tried = isEnabled(entry) ? await this.#try(withoutId(entry), context) : ok(null)
    const saved = tried.ok ? (this.#whyRefused(entry, previous) ?? this.#ports.routes.put(entry, previous)) : tried
    const unused = saved.ok ? previous && isEnabled(previous) && previous : this.#pending
    this.#pending = null
    if (unused) await this.#retire(unused, saved.ok && isEnabled(entry) ? DRAIN_SECONDS : 0)
    return saved
  }

  /** Stops the proxy of a route that is not in force, unless the one in force has it too. False if it may still run. */
  async #retire(route: Route, drainSeconds = 0): Promise<boolean> {
    const proxy = this.#proxyOf(route)
    this.#reconcilers()
    if (this.#ports.routes.enabled().some((each) => keyOf(this.#proxyOf(each)) === keyOf(proxy))) {
      await this.#entries.get(keyOf(proxy))?.reconciler.rewrite()
      return false
    }
    this.#record(proxy)
    return this.#stop(proxy, drainSeconds)
  }

  /** Has a proxy serve a route that is not stored yet, if this console may. */
  async #try(route: Route, context: CallContext): Promise<Result<unknown, ChangeCode>> {
    const { validate, resolve } = this.#ports
    const proxy = this.#proxyOf(route)
    const target = await validate(route, context)
    if (!target.ok) return target
    await this.#stopping.get(keyOf(proxy))
    const former = this.reconcilerOf(route.name)
    // A console that has just started waits for its first answer here.
    if (former) await validate(former.route, context)
    await former?.retry()
    const refusal =
      (former && whyNotReplace(former.status(), route, resolve(route))) ?? (await this.#whyUnservable(route, proxy))
    if (refusal !== null) return refusal
    this.#pending = route
    const { reconciler } = this.#entryFor(keyOf(proxy), route)
    await reconciler.rewrite()
    const { problem, state } = reconciler.status()
    if (problem !== null) return { ok: false, error: problem }
    if (!former?.state || (reconciler.isUpToDate && (reconciler === former || resolve(route).destinations !== null)))
      return ok(null)
    return state === 'stopped'
      ? fail(
          'proxy-failed',
          t`A proxy can be moved only while the console is running.`,
          bySurface('Start the window or `quorate serve`.', ''),
        )
      : fail(
          'member-unreachable',
          t`The console cannot see the members of ${route.name}.`,
          t`Try again once the console can see the members.`,
        )
  }

  async #whyUnservable(route: Route, proxy: Proxy): Promise<Result<never, RouteErrorCode> | null> {
    const { resolve, extend } = this.#ports
    try {
      const trial = new Reconciler(route, this.#folderOf(proxy), { ...this.#ports, isDraining: () => false })
      await trial.haproxy.requireInstalled()
      const own = this.#entries.get(keyOf(proxy))?.reconciler
      if (own?.state && own.route.listen !== route.listen)
        await own.haproxy.requireMovable(own.route.listen, route.listen)
      if (!own && !this.#isRecorded(proxy) && (await trial.haproxy.inspect()) !== null)
        return fail('port-in-use', t`Another console’s proxy is listening on ${route.listen}.`, t`Choose another port.`)
      // Any member may become the one that it leads to.
      await trial.requireReachable(extend?.(route)?.upstreams ?? resolve(withRole(route, 'any')).destinations ?? [])
    } catch (error) {
      return { ok: false, error: failureOf(error) }
    }
    return null
  }

  async #remove(name: string): Promise<Result<{ isStopped: boolean }, 'standby' | CommonErrorCode>> {
    const { routes, authority } = this.#ports
    const route = routes.get(name)
    if (route === undefined) return noSuchRoute(name)
    if (authority() === 'watch' && !routes.isDeclared(route)) return STANDBY
    // The folder of a disabled route may be another console's by now.
    const mayRun = isEnabled(route) || this.#isRecorded(this.#proxyOf(route))
    const removed = routes.remove(route)
    return removed.ok ? ok({ isStopped: !mayRun || (await this.#retire(route)) }) : removed
  }
}
