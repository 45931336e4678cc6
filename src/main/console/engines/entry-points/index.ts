/** Watches the entry points of attached clusters, and adds their reports to the members' observations. */
import { isDeepStrictEqual } from 'node:util'
import type { SecretStore } from '#contract/ports'
import { fail, ok, t, TextError } from '#core/base'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { probesEntries } from '#core/observe'
import { secretIn } from '#main/config/fields'
import type { AttachedCluster } from '..'
import type { Controller, Resources } from '../../platform/resources'
import { readSecret, withSealed } from '../../platform/stored-secret/held'
import type { Canaries } from '../canary'
import type { EntryProbe } from '../connection/entry-probe'
import { destinationOf } from '../connection/transport'
import type { ConnectionConfig, Driver } from '../engine'
import type { EnginesPorts } from '../ports'
import { entryPointsParticipant } from './participant'
import { entryResource, settingsOf, type EntrySpec, type StoredEntry } from './resource'
import { ProxyTrust } from './trust'
import type { View } from './verdict'
import { EntryWatcher, type WatchedEntry, type WatcherPorts } from './watcher'

interface Ports extends Pick<EnginesPorts, 'nowMs' | 'tunnels'> {
  readonly secrets: SecretStore
  readonly resources: Resources
  readonly canaries: Pick<Canaries, 'writeThrough'>
  /** Null if the cluster is not attached. */
  readonly attached: (clusterId: string) => AttachedCluster | null
  readonly viewOf: (clusterId: string) => View
  readonly isImpaired: (clusterId: string) => boolean
  /** Returns what an earlier console has last recorded. */
  readonly lastMomentOf: (clusterId: string) => ClusterMoment | null
  readonly onChange: (clusterId: string) => void
}

const UNSUPPORTED = t`Quorate does not probe the entry points of this engine.`

export class EntryPoints {
  readonly participant = entryPointsParticipant((clusterId) => this.#byCluster.get(clusterId) ?? [])
  /** Returns Quorate's own routes. */
  routes: () => readonly WatchedEntry[] = () => []
  readonly #ports: Ports
  #routes: readonly WatchedEntry[] = []
  #byCluster = new Map<string, readonly EntryWatcher[]>()

  constructor(ports: Ports) {
    this.#ports = ports
    ports.resources.control(entryResource, { put: this.#put })
    ports.resources.of(entryResource).watch(() => this.#sync())
    this.#sync()
  }

  /** Call it with each new view, and between them. */
  tick(lastViewOf: (clusterId: string) => View | null): void {
    const routes = this.routes().filter(({ clusterId }) => probesEntries(this.#ports.attached(clusterId)?.engine))
    if (!isDeepStrictEqual(routes, this.#routes)) {
      this.#routes = routes.map((each) => this.#routes.find((known) => isDeepStrictEqual(known, each)) ?? each)
      this.#sync()
    }
    for (const clusterId of this.#byCluster.keys()) {
      const view = lastViewOf(clusterId)
      if (view !== null) this.observe(view)
    }
  }

  /** The first probe waits for the first polls, with which its answer is compared. */
  observe(view: View): void {
    const { clusterId, expected, observations } = view.moment
    if (observations.length === 0 || observations.length < expected.length) return
    for (const watcher of this.#byCluster.get(clusterId) ?? []) watcher.step(view)
  }

  annotate(observation: NodeObservation): NodeObservation {
    const watchers = this.#byCluster.get(observation.clusterId)
    return watchers ? { ...observation, entryPoints: watchers.map(({ report }) => report) } : observation
  }

  readonly #put: Controller<EntrySpec, StoredEntry>['put'] = async (spec, previous) => {
    const { resources, secrets, attached } = this.#ports
    const clusterId = resources.clusters.idOf(spec.cluster)
    if (clusterId === null) return fail('not-found', t`There is no such cluster.`)
    if (attached(clusterId) === null) return fail('invalid-input', UNSUPPORTED)
    // Its address was approved for the login of that cluster alone.
    if (clusterId !== (previous?.clusterId ?? clusterId))
      return fail(
        'invalid-input',
        t`An entry point cannot move to another cluster.`,
        t`Add a new one, and remove this one.`,
      )
    const { value = '', file } = secretIn(spec, 'password') ?? {}
    const entry = await withSealed(secrets, settingsOf(spec, clusterId), value, file)
    const saved = resources.of(entryResource).put(entry, previous)
    return saved.ok
      ? ok({ entry, ...(!probesEntries(attached(clusterId)?.engine) && { notes: [UNSUPPORTED] }) })
      : saved
  }

  #sync(): void {
    const known = [...this.#byCluster.values()].flat()
    const added = this.#ports.resources.of(entryResource).all()
    const routes = this.#routes.filter((route) => added.every(({ address }) => address !== route.address))
    const watchers = [...added, ...routes].map(
      (entry) => known.find((each) => each.entry === entry) ?? this.#watch(entry, known),
    )
    this.#byCluster = Map.groupBy(watchers, ({ entry }) => entry.clusterId)
  }

  /** It has worked before if that was seen under its earlier settings, or by an earlier console. */
  #watch(entry: WatchedEntry, known: readonly EntryWatcher[]): EntryWatcher {
    const { clusterId, address } = entry
    const { nowMs, attached, canaries, viewOf, isImpaired, lastMomentOf, onChange } = this.#ports
    const trust = new ProxyTrust(() => attached(clusterId)?.observed.access.trust?.record ?? {})
    const earlier = [
      ...known.flatMap((each) => (each.entry.clusterId === clusterId ? each.report : [])),
      ...(lastMomentOf(clusterId)?.observations.flatMap(({ entryPoints = [] }) => entryPoints) ?? []),
    ].find((each) => each.address === address && each.to === entry.to)
    const ports: WatcherPorts = {
      nowMs,
      viewOf: () => viewOf(clusterId),
      isImpaired: () => isImpaired(clusterId),
      open: () => this.#open(entry, trust),
      write: (memberId) => canaries.writeThrough(clusterId, memberId, address, () => this.#accessTo(entry, trust)),
      onChange: () => onChange(clusterId),
    }
    return new EntryWatcher(entry, ports, earlier?.result === 'right' ? earlier.sinceMs : earlier?.rightAtMs)
  }

  async #open(entry: WatchedEntry, trust: ProxyTrust): ReturnType<WatcherPorts['open']> {
    const cluster = this.#ports.attached(entry.clusterId)
    const driver: (Driver & { readonly entryProbe?: EntryProbe }) | undefined = await cluster?.engine.driver()
    const probe = driver?.entryProbe
    if (!probe) throw new TextError(UNSUPPORTED)
    const access = await this.#accessTo(entry, trust)
    try {
      return { probe, access: (await probe.accessOf?.(access)) ?? access }
    } catch (error) {
      access.tunnel?.close()
      throw error
    }
  }

  /** With the probe's login. The caller closes the tunnel. */
  async #accessTo(entry: WatchedEntry, trust: ProxyTrust): Promise<ConnectionConfig> {
    const { clusterId, address, database, user, via, sshConfig = null, route } = entry
    const [cluster, password] = [this.#ports.attached(clusterId), await readSecret(this.#ports.secrets, entry)]
    if (!cluster) throw new TextError(UNSUPPORTED)
    if (password === null) throw new TextError(t`Its password is not available on this machine.`)
    if (route?.isServing === false) throw new TextError(t`The route is not serving.`)
    if (route) trust.expectMembersAt(address)
    const { engine, observed } = cluster
    const { target, tls, tunnels: own } = observed.access
    // Adding the entry point has approved its address for the monitoring login.
    const auth = user === undefined ? (engine.takesDbAuth ? (target.dbAuth ?? null) : target.auth) : { user, password }
    const tunnels = via === undefined ? (route ? undefined : own) : this.#ports.tunnels(via, sshConfig)
    const options = { ...target.options, ...(database && { database }) }
    const tunnel = tunnels?.open(destinationOf(address)) ?? null
    return { tls, trust, auth, options, tunnel, ...(tunnels && { tunnels }) }
  }
}
