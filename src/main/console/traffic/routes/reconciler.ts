/**
 * Keeps the proxy of one route as the resolver says. Each pass compares what HAProxy reports with what is wanted, so
 * one path starts a proxy, adopts that of an earlier console, and repairs one that was killed or changed.
 */
import type { Route, RouteErrorCode, RouteStatus } from '#contract/routes'
import { english, joinHostPort, mapText, nextBackoff, t, TextError, textOf, type Failure, type Text } from '#core/base'
import type { RouteFault } from '#core/observation'
import { Addresses } from './addresses'
import { assign, type Assignment } from './balancing'
import { configurationOf, skeletonOf, type Check, type ProxySettings, type RouteExtension } from './configuration'
import { Haproxy } from './haproxy'
import {
  isReason,
  isKeyWithheld,
  failureOf,
  RouteError,
  withRole,
  type Destination,
  type Place,
  type PrimaryChecks,
  type ProxyHost,
  type Resolution,
} from './ports'
import { holdCommands, isSameServer, leadsTo, serverCommands, serversInUse, type ProxyState } from './runtime'
import { faultOf, leadOf, statusOf, witnessOf, type Findings, type Lead, type Placement } from './status'
import { formerSessionCommands, leadCommands, steeringOf, type Steering } from './steering'
import { withoutBrackets } from './steering/setup'

/** New connections wait at most this long. */
export const HOLD_MS_MAX = 60_000
/** Without a console, the host ends a hold this much later. */
const HOLD_GRACE_MS = 5_000
/** How often the file is compared, and gets the current weights. */
const AUDIT_INTERVAL_MS = 10_000
/** A steered proxy keeps a member that has left for this long: engines also drop one that is restarting. */
const FORGET_MS = 60_000
/** A fault that lasts this long is more than a move in progress. */
const FAULT_MS = 2_000
const START_RETRY_MS = 5_000
/** An SSH server may ban a client that keeps failing to log in. */
export const HOST_RETRY_MS_MAX = 30_000
/** The part of a new reading in a member's latency. */
const SMOOTHING = 0.3

export type RouteEventKind = 'moved' | 'emptied' | 'failed' | 'restarted' | 'repaired'

/** `run`: it may start a proxy. `change`: it changes one that runs. `watch`: it changes nothing. */
export type Authority = 'run' | 'change' | 'watch'

export interface ReconcilerPorts {
  readonly hostAt: (place: Place) => ProxyHost
  readonly resolve: (route: Route) => Resolution
  readonly checkOf: (route: Route) => Check
  /** Null if a proxy cannot ask this cluster's members for their role. */
  readonly primaryChecksOf: (route: Route) => PrimaryChecks | null
  /** Reports, by member id, what the proxy's own checks find. */
  readonly witness: (route: Route, members: Readonly<Record<string, 'up' | 'down'>>) => void
  readonly extend?: (route: Route) => RouteExtension | null
  readonly isDraining: (route: Route, memberId: string) => boolean
  readonly authority: () => Authority
  readonly onEvent: (route: Route, kind: RouteEventKind, detail: Text) => void
}

export class Reconciler {
  route: Route
  readonly haproxy: Haproxy
  readonly #ports: ReconcilerPorts
  readonly #addresses: Addresses
  /** Null if it does not run; undefined if that is unknown. */
  #state: ProxyState | null | undefined
  #problem: Failure<RouteErrorCode> | null = null
  #resolution: Resolution = { destinations: null, reasons: [], isStale: true }
  #placements: readonly Placement[] = []
  #checks: PrimaryChecks | null = null
  #steering: Steering | null = null
  /** When the proxy last had no server beyond the members. */
  #matchedAtMs = performance.now()
  #soundAtMs = performance.now()
  /** At the end of the last pass that reached the proxy. */
  #lastSeen: Lead | null = null
  #latenciesMs: ReadonlyMap<string, number> = new Map()
  /** The worker that this console started or adopted. */
  #workerPid: number | null = null
  #written = { text: '', servers: '', atMs: -Infinity }
  #startedAtMs = -Infinity
  #wantedSkeleton: string | null = null
  #reportedTargets: string | null = null
  #holdsUntilMs = 0
  #hostRetry = { atMs: 0, pauseMs: 0 }
  #current: Promise<void> = Promise.resolve()
  #next: Promise<void> | null = null
  #isClosed = false

  constructor(route: Route, folder: string, ports: ReconcilerPorts) {
    this.route = route
    this.#ports = ports
    this.haproxy = new Haproxy(ports.hostAt(route), folder)
    this.#addresses = new Addresses(route, ports.hostAt)
  }

  /** Resolves after a pass that began after this call. Never rejects: a failure is in the status. */
  sync(): Promise<void> {
    // A pass that does not reach the proxy resolves nothing.
    if (this.#state === undefined) this.#resolution = this.#ports.resolve(this.route)
    return (this.#next ??= this.#current.then(() => {
      this.#next = null
      return (this.#current = this.#isClosed ? Promise.resolve() : this.#guardedPass())
    }))
  }

  /** Resolves once it touches the proxy no more. The proxy goes on. */
  close(): Promise<void> {
    this.#isClosed = true
    return this.#current
  }

  status(): Omit<RouteStatus, 'isDeclared'> {
    return statusOf(this.route, this.#findings)
  }

  /** Why a route to the primary does not lead there now; null if it does. */
  get fault(): RouteFault | null {
    return faultOf(this.route, this.#findings, this.#lastSeen)
  }

  get lastingFault(): RouteFault | null {
    return performance.now() - this.#soundAtMs > FAULT_MS ? this.fault : null
  }

  /** Like `sync`, without the pause after a host was unreachable. */
  retry(): Promise<void> {
    this.#hostRetry.atMs = 0
    return this.sync()
  }

  /** Like `retry`, after a change of the route: the file is written at once, and a failed start is tried again. */
  async rewrite(): Promise<void> {
    await this.#current
    this.#written.atMs = this.#startedAtMs = -Infinity
    return this.retry()
  }

  get #findings(): Findings {
    return {
      state: this.#state,
      problem: this.#problem,
      resolution: this.#resolution,
      placements: this.#placements,
      checks: this.#checks,
      steering: this.#steering,
      file: this.haproxy.file,
    }
  }

  get state(): ProxyState | null {
    return this.#state ?? null
  }

  /** Whether the last pass left the proxy with the wanted configuration, apart from its servers. */
  get isUpToDate(): boolean {
    return this.#problem === null && this.#state?.skeleton === this.#wantedSkeleton
  }

  /** Whether each server has passed its check since it entered. */
  get isConfirmed(): boolean {
    const servers = this.#placements.flatMap(({ server }) => server ?? [])
    const states = servers.map((server) => this.#state?.servers.find((each) => isSameServer(each, server)))
    return states.length > 0 && states.every((each) => each?.failure === null && each.weight > 0 && !each.isInDoubt)
  }

  /** Returns the open connections to a member. */
  async connectionsTo({ address, origin }: Destination): Promise<number> {
    const located = await this.#addresses.locate(address, origin)
    if (isReason(located) || !this.#state) return 0
    const isTo = (name: string): boolean => leadsTo(name, joinHostPort(located.ip, located.port))
    return this.#state.servers.reduce(
      (sum, { name, traffic }) => sum + (isTo(name) ? traffic.connections : 0),
      this.#state.formerSessions.filter(({ server }) => isTo(server)).length,
    )
  }

  async hold(signal: AbortSignal): Promise<void> {
    await this.haproxy.arm((HOLD_MS_MAX + HOLD_GRACE_MS) / 1_000)
    // The release may have come and gone.
    signal.throwIfAborted()
    this.#holdsUntilMs = performance.now() + HOLD_MS_MAX
    await this.sync()
  }

  async release(): Promise<void> {
    this.#holdsUntilMs = 0
    await this.sync()
    if (this.#state && this.#state.limit > 0) await this.haproxy.disarm()
  }

  /** Throws if the proxy's host cannot connect to one of these members. */
  async requireReachable(destinations: readonly Destination[]): Promise<void> {
    const host = this.#ports.hostAt(this.route)
    const requireOne = async ({ name, origin }: Destination, address: string): Promise<void> => {
      const located = await this.#addresses.locate(address, origin)
      const dialled = isReason(located) ? located : await host.dial({ host: located.ip, port: located.port })
      if (!isReason(dialled)) return void dialled.destroy()
      const member = name === address ? name : t.context('address')`${name} at ${address}`
      const reason = mapText(dialled, (each) => each.replace(/[.。]$/, ''))
      throw new RouteError(
        'member-unreachable',
        t`A proxy on ${host.name} cannot reach ${member}: ${reason}.`,
        t`Run the proxy on a host that can reach the members' client addresses.`,
      )
    }
    const checks =
      this.route.to === 'primary' && !(await this.haproxy.hasLua()) ? this.#ports.primaryChecksOf(this.route) : null
    const check = this.#check(this.#ports.extend?.(this.route) ?? {}, checks)
    await Promise.all(
      destinations.flatMap((each) =>
        [...new Set([each.address, checkedEndpoint(each, check) ?? each.address])].map((at) => requireOne(each, at)),
      ),
    )
  }

  async #guardedPass(): Promise<void> {
    if (performance.now() < this.#hostRetry.atMs) return
    try {
      await this.#pass()
      this.#hostRetry.pauseMs = 0
      this.#lastSeen = leadOf(this.#findings)
      if (this.fault === null) this.#soundAtMs = performance.now()
    } catch (error) {
      const problem = failureOf(error)
      if (problem.code === 'host-unreachable') {
        const pauseMs = Math.min(HOST_RETRY_MS_MAX, nextBackoff(this.#hostRetry.pauseMs) + 250)
        this.#hostRetry = { atMs: performance.now() + pauseMs, pauseMs }
        this.#state = undefined
      }
      if (problem.code !== this.#problem?.code && this.#ports.authority() === 'run')
        this.#ports.onEvent(this.route, 'failed', textOf(problem, 'message'))
      this.#problem = problem
    }
    this.#ports.witness(this.route, witnessOf(this.#findings))
  }

  async #pass(): Promise<void> {
    const { route } = this
    const { isRoot } = await this.haproxy.layout()
    const inspected = await this.haproxy.inspect().catch((error: unknown) => {
      this.#state = undefined
      throw error
    })
    this.#state = inspected
    const extension = this.#ports.extend?.(route) ?? {}
    const isChecked = route.to === 'primary' && route.check !== false && !extension.upstreams
    const offered = isChecked ? this.#ports.primaryChecksOf(route) : null
    const checks = isKeyWithheld(route, offered) ? null : offered
    const isSteered = checks !== null && (await this.haproxy.hasLua())
    const plain = { route, check: this.#check(extension, isSteered ? null : checks), extension, dropsRoot: isRoot }
    this.#wantedSkeleton = skeletonOf(plain)
    const isKnown = await this.#place(plain)
    this.#steering = isSteered ? await steeringOf(checks, this.#resolution, this.#addresses, isRoot) : null
    this.#checks = offered
    const settings = { ...plain, ...(this.#steering && { steering: this.#steering.setup }) }
    const authority = this.#ports.authority()
    if (authority === 'watch' || (inspected === null && authority === 'change')) {
      // Another console may change the proxy meanwhile.
      this.#workerPid = this.#problem = this.#reportedTargets = null
      this.#written = { text: '', servers: '', atMs: -Infinity }
      return
    }
    if (inspected === null && this.#problem && performance.now() - this.#startedAtMs < START_RETRY_MS) return
    const state = inspected ?? (await this.#start(settings))
    // Without evidence, the servers stay as they are. The mesh's rules and certificates need none.
    if (isKnown && this.#steering) await this.#steer(state, settings, this.#steering)
    else if (isKnown) await this.#converge(state, settings)
    else if (extension.files && state.skeleton !== this.#wantedSkeleton && !this.#isHolding)
      await this.#reloadWithSameServers(state, this.#keepsChoice(state) ? settings : plain)
    else if (state.limit === 0 && !this.#isHolding) await this.#reload(state)
    else await this.#send(holdCommands(state, this.#isHolding))
    this.#problem = null
  }

  async #start(settings: ProxySettings): Promise<ProxyState> {
    this.#startedAtMs = performance.now()
    await this.#write(settings)
    if (settings.steering) await this.haproxy.prime(null)
    const state = (this.#state = await this.haproxy.start(this.route.listen))
    if (this.#workerPid !== null || this.#problem) this.#ports.onEvent(this.route, 'restarted', '')
    this.#workerPid = state.workerPid
    return state
  }

  /** Traffic moves first, because the file matters only at the next start. */
  async #converge(state: ProxyState, settings: ProxySettings): Promise<void> {
    const servers = this.#placements.flatMap(({ server }) => server ?? [])
    const commandsFor = (now: ProxyState): string[] => [
      ...serverCommands(now, servers, settings),
      ...holdCommands(now, this.#isHolding),
    ]
    this.#workerPid ??= state.workerPid
    // Somebody else has reloaded it, from a file that may have been edited.
    const isOutdated =
      state.steering !== undefined || state.skeleton !== skeletonOf(settings) || state.workerPid !== this.#workerPid
    const sent = await this.#send(commandsFor(state))
    const isIncomplete = !servers.every((server) => sent.servers.some((each) => isSameServer(each, server)))
    const needsReload = isIncomplete || ((isOutdated || sent.limit === 0) && !this.#isHolding)
    const isDue = performance.now() - this.#written.atMs > AUDIT_INTERVAL_MS
    if (needsReload || isDue || this.#written.servers !== this.#serversKey) await this.#write(settings)
    if (needsReload) await this.#send(commandsFor(await this.#reload(sent)))
    this.#reportTargets()
  }

  /** The proxy chooses among its servers. The console keeps those up to date, and offers its answer. */
  async #steer(state: ProxyState, settings: ProxySettings, steering: Steering): Promise<void> {
    const offer = async (now: ProxyState): Promise<ProxyState> => {
      const led = await this.#send([
        ...leadCommands(now, steering, this.#resolution),
        ...holdCommands(now, this.#isHolding),
      ])
      return this.#send(formerSessionCommands(led))
    }
    this.#workerPid ??= state.workerPid
    const sent = await offer(state)
    const isSame = sent.steering?.id === steering.setup.id
    const isIncomplete = this.#placements.some(
      ({ server }) => server && !sent.servers.some(({ name }) => leadsTo(name, server.address)),
    )
    const mayWrite =
      this.#mayReplace(sent, steering) || isSame || isIncomplete || sent.skeleton !== this.#wantedSkeleton
    const isOutdated = !isSame || sent.skeleton !== this.#wantedSkeleton || sent.workerPid !== this.#workerPid
    const needsReload = isIncomplete || (((isOutdated && mayWrite) || sent.limit === 0) && !this.#isHolding)
    const isDue = isSame && performance.now() - this.#written.atMs > AUDIT_INTERVAL_MS
    if (mayWrite && (needsReload || isDue)) await this.#write(settings)
    if (needsReload && !sent.steering) {
      const [used] = serversInUse(sent)
      await this.haproxy.prime(used ? withoutBrackets(used.address) : null)
    }
    if (needsReload) await offer(await this.#reload(sent))
    this.#reportTargets()
  }

  /** A console with a partial view must not take members or logins from a proxy that may see more. */
  #mayReplace(state: ProxyState, { members }: Steering): boolean {
    if (state.steering === undefined) return true
    const { isStale, reasons, others = [] } = this.#resolution
    // Outdated watchers leave the answer unconfirmed, although they accept the login.
    const isBlind = isStale && !reasons.some(({ key }) => key === 'resolve.primary.outdated')
    const kept = state.servers.filter(({ name }) => members.has(name)).length
    const isPartial = isStale || others.some(({ address }) => address === '')
    if (kept === state.servers.length || isPartial) this.#matchedAtMs = performance.now()
    if (isBlind) return false
    if (kept === state.servers.length) return true
    return this.#keepsChoice(state) && (members.size > kept || performance.now() - this.#matchedAtMs > FORGET_MS)
  }

  #keepsChoice({ steering }: ProxyState): boolean {
    return steering !== undefined && this.#steering?.members.has(steering.current) === true
  }

  async #reloadWithSameServers(state: ProxyState, settings: ProxySettings): Promise<void> {
    await this.haproxy.write(configurationOf(settings, serversInUse(state)), filesOf(settings))
    this.#written = { text: '', servers: '', atMs: -Infinity }
    await this.#reload(state)
  }

  async #reload(state: ProxyState): Promise<ProxyState> {
    const reloaded = (this.#state = await this.haproxy.reload(state))
    this.#workerPid = reloaded.workerPid
    return reloaded
  }

  /** Returns the state after the commands. */
  async #send(commands: readonly string[]): Promise<ProxyState> {
    // The lease may have been lost during this pass.
    if (commands.length > 0 && this.#ports.authority() !== 'watch') {
      await this.haproxy.send(commands)
      this.#state = await this.haproxy.inspect()
    }
    if (!this.#state) throw new TextError(t`HAProxy has exited.`)
    return this.#state
  }

  async #write(settings: ProxySettings): Promise<void> {
    const text = configurationOf(
      settings,
      this.#placements.flatMap(({ server }) => server ?? []),
    )
    const wasReplaced = await this.haproxy.write(text, filesOf(settings))
    if (wasReplaced && text === this.#written.text) this.#ports.onEvent(this.route, 'repaired', this.haproxy.file)
    this.#written = { text, servers: this.#serversKey, atMs: performance.now() }
  }

  /** Decides the servers. Returns false if there is no evidence. */
  async #place({ route, check, extension }: ProxySettings): Promise<boolean> {
    const { upstreams } = extension
    const resolution = upstreams ? { destinations: upstreams, reasons: [], isStale: false } : this.#ports.resolve(route)
    this.#resolution = resolution
    if (resolution.destinations === null) return false
    const primaries =
      route.fallback === true && !upstreams ? this.#ports.resolve(withRole(route, 'primary')).destinations : null
    const [chosen, fallbacks] = [this.#smoothed(resolution.destinations), primaries ?? []]
    const staying = chosen.filter(({ id }) => !this.#ports.isDraining(route, id))
    // The last one serves until it stops.
    const assignments = assign(route, staying.length + fallbacks.length > 0 ? staying : chosen, fallbacks)
    const placements = await Promise.all(assignments.map((each) => this.#locate(each, check)))
    // Two names may have one address, and HAProxy rejects a duplicate.
    this.#placements = [...new Map(placements.map((each) => [placementKey(each), each])).values()]
    return true
  }

  async #locate({ destination, backend, weight }: Assignment, check: Check): Promise<Placement> {
    const endpoint = checkedEndpoint(destination, check)
    const [located, checked] = await Promise.all([
      this.#addresses.locate(destination.address, destination.origin),
      endpoint === undefined ? undefined : this.#addresses.locate(endpoint, destination.origin),
    ])
    if (isReason(located)) return { destination, refusal: english(located) }
    if (isReason(checked)) return { destination, refusal: english(checked) }
    const address = joinHostPort(located.ip, located.port)
    return { destination, server: { backend, address, weight, ...(checked && { check: checked }) } }
  }

  #smoothed(destinations: readonly Destination[]): Destination[] {
    const smoothed = destinations.map((each) => {
      const before = this.#latenciesMs.get(each.id) ?? each.latencyMs
      return before === undefined
        ? each
        : { ...each, latencyMs: before + SMOOTHING * ((each.latencyMs ?? before) - before) }
    })
    this.#latenciesMs = new Map(
      smoothed.flatMap(({ id, latencyMs }) => (latencyMs === undefined ? [] : [[id, latencyMs]])),
    )
    return smoothed
  }

  /** The first targets of a proxy that was just started or adopted are no move. */
  #reportTargets(): void {
    const used = this.#placements.filter(({ server }) => server !== undefined)
    const preferred = used.filter(({ server }) => server?.backend !== 'fallback')
    const steered = this.#state?.steering
    const chosen = steered?.isOpen ? this.#steering?.members.get(steered.current) : undefined
    const names = (preferred.length > 0 ? preferred : used).map(({ destination }) => destination.name)
    const targets = steered ? (chosen?.name ?? '') : names.sort().join(', ')
    if (this.#reportedTargets !== null && targets !== this.#reportedTargets)
      this.#ports.onEvent(this.route, targets === '' ? 'emptied' : 'moved', targets)
    this.#reportedTargets = targets
  }

  /** HAProxy's own role check, for one without Lua, has no certificates. So it sends no login over TLS. */
  #check({ upstreams }: RouteExtension, checks: PrimaryChecks | null): Check {
    if (this.route.check === false) return 'none'
    if (checks && (checks.tls === null || (checks.tls.key === null && checks.role.login === undefined)))
      return checks.role
    return upstreams ? 'connect' : this.#ports.checkOf(this.route)
  }

  get #serversKey(): string {
    return this.#placements.map(placementKey).join()
  }

  get #isHolding(): boolean {
    return performance.now() < this.#holdsUntilMs
  }
}

const filesOf = ({ extension, steering }: ProxySettings): Record<string, string> => ({
  ...extension.files,
  ...steering?.files,
})

const placementKey = ({ server, destination }: Placement): string =>
  server ? `${server.backend} ${server.address}` : destination.id

const checkedEndpoint = ({ address, endpoint }: Destination, check: Check): string | undefined =>
  typeof check !== 'string' && check.isAtEndpoint && endpoint !== address ? endpoint : undefined
