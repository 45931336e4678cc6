/**
 * The hosts that clusters of this console run on or are observed through: which there are, and what each says of
 * itself.
 */
import type { ClusterInfo } from '../../contract/clusters'
import type { Target } from '../../contract/engines'
import { HOST_ASKED_EVERY_MS, HOST_SILENT_AFTER_MS, type KnownHost, type UsedHost } from '../../contract/hosts'
import type { SandboxState } from '../../contract/sandbox'
import type { Settings } from '../../contract/system'
import { shareOf, type HostFigures } from '../../core/host'
import { knownOr, type ExpectedMember } from '../../core/observation'
import type { HostWord } from '../../core/observe'
import { lookUp, stepOf, takeTurns, type Network } from '../ssh'
import { HostReader } from './hosts'
import { createTopic } from './topic'
import type { Ways } from './ways'

/** Hosts that speak within this time are told together. */
const GATHER_MS = 100
/** Between the work for two hosts, so that the window's calls are answered meanwhile. */
const TURN_EVERY_MS = 2

export interface UsedHostsOptions {
  readonly network: (config: string | null) => Pick<Network, 'connect' | 'isConnected'>
  readonly clusters: () => readonly ClusterInfo[]
  /** Null: Quorate does not run the cluster. */
  readonly stateOf: (clusterId: string) => Pick<SandboxState, 'nodes' | 'sshConfig'> | null
  /** Null: nobody has attached the cluster. */
  readonly targetOf: (clusterId: string) => Pick<Target, 'via' | 'sshConfig'> | null
  /** Hears why a host was not reached. */
  readonly tell: Ways['tell']
  readonly nowMs: () => number
  /** A host has said how it is. */
  readonly onFigures: (name: string, atMs: number, figures: HostFigures) => void
}

interface Place extends Pick<UsedHost, 'name' | 'sshConfig'> {
  readonly runs: UsedHost['runs']
  /** Every cluster there was stopped on purpose: the host is left alone until somebody wants it. */
  readonly isIdle: boolean
}

interface Entry {
  place: Place
  known: KnownHost
  readonly reader: HostReader
}

/** Jump hosts may have jump hosts of their own. A ring of them ends somewhere. */
const JUMPS_MAX = 8

async function wayTo(via: readonly string[], configFile: string | null): Promise<readonly string[]> {
  const nearest = via[0]
  if (nearest === undefined || via.length >= JUMPS_MAX) return via
  const before = await findHost(nearest, configFile)
  return before.via.length === 0 ? via : wayTo([...before.via, ...via], configFile)
}

export async function findHost(name: string, configFile: string | null): Promise<KnownHost> {
  const found = await lookUp(name, configFile, null)
  if (!found.ok) return { name, user: '', address: '', port: 0, via: [] }
  const { user, address, port, via } = found.value
  return { name, user, address, port, via }
}

const configOf = (from: { readonly sshConfig?: string } | null): { readonly sshConfig?: string } =>
  from?.sshConfig === undefined ? {} : { sshConfig: from.sshConfig }
const keyOf = ({ name, sshConfig }: Pick<Place, 'name' | 'sshConfig'>): string =>
  JSON.stringify([name, sshConfig ?? null])

/** The zone of a member is that of its host. */
export const inZones = (expected: readonly ExpectedMember[], zones: Settings['zones']): readonly ExpectedMember[] =>
  expected.map((member) => {
    const domain = zones[member.host ?? '']
    return domain === undefined ? member : { ...member, domain }
  })

export class UsedHosts {
  private readonly options: UsedHostsOptions
  private readonly entries = new Map<string, Entry>()
  private readonly topic = createTopic<readonly UsedHost[]>()
  private readonly turn = takeTurns(TURN_EVERY_MS)
  private readonly timer: NodeJS.Timeout
  private gathering: NodeJS.Timeout | undefined

  constructor(options: UsedHostsOptions) {
    this.options = options
    this.timer = setInterval(() => this.ask(), HOST_ASKED_EVERY_MS)
  }

  list(): readonly UsedHost[] {
    return [...this.entries.values()].map(({ known, place, reader: { transport, heardAtMs, figures } }) => ({
      ...known,
      ...configOf(place),
      runs: place.runs,
      transport,
      heardAtMs,
      figures,
    }))
  }

  /** What the hosts of a cluster say. */
  wordsOn(clusterId: string): readonly HostWord[] {
    const used = [...this.entries.values()].filter(
      ({ place }) => !place.isIdle && place.runs.some((each) => each.clusterId === clusterId),
    )
    return used.map(({ place: { name }, reader: { figures, silentForMs } }) => ({
      name,
      answers: silentForMs <= HOST_SILENT_AFTER_MS,
      clock: figures && knownOr(figures.clock, null),
      diskShare: figures && knownOr(shareOf(figures.disk), null),
      memoryShare: figures && knownOr(shareOf(figures.memory), null),
      cpuShare: figures && knownOr(figures.cpuShare, null),
    }))
  }

  /** Tells the listener now and after each change. Returns the function that ends it. */
  watch(listener: (hosts: readonly UsedHost[]) => void): () => void {
    this.ask()
    listener(this.list())
    return this.topic.subscribe(listener)
  }

  /** Returns false if no cluster uses the host. */
  retry(host: Pick<Place, 'name' | 'sshConfig'>): boolean {
    const entry = this.entries.get(keyOf(host))
    if (entry !== undefined) this.find(entry)
    entry?.reader.retry()
    return entry !== undefined
  }

  /** After sleep, or in another network. */
  retryAll(): void {
    for (const { place, reader } of this.entries.values()) if (!place.isIdle) reader.retry()
  }

  close(): void {
    clearInterval(this.timer)
    clearTimeout(this.gathering)
    for (const { reader } of this.entries.values()) reader.close()
  }

  /** Asks every host what it is doing, after a look at which hosts there are. */
  private ask(): void {
    const places = this.places()
    for (const [key, { reader }] of this.entries) {
      if (places.has(key)) continue
      reader.close()
      this.entries.delete(key)
      this.changed()
    }
    for (const [key, place] of places) {
      const entry = this.entries.get(key) ?? this.add(key, place)
      entry.place = place
      // Others have reached the host again while its reader still waits after a failure.
      if (
        !place.isIdle &&
        entry.reader.transport === null &&
        this.options.network(place.sshConfig ?? null).isConnected(place.name)
      )
        entry.reader.retry()
      else if (!place.isIdle || entry.reader.transport !== null) void this.turn().then(() => entry.reader.ask())
      else entry.reader.rest()
    }
  }

  private places(): ReadonlyMap<string, Place> {
    const places = new Map<string, Place>()
    const use = (
      host: Pick<Place, 'name' | 'sshConfig'>,
      { id: clusterId, paused }: ClusterInfo,
      members: readonly string[],
    ): void => {
      const key = keyOf(host)
      const before = places.get(key)
      places.set(key, {
        ...host,
        runs: [...(before?.runs ?? []), { clusterId, members }],
        isIdle: paused && before?.isIdle !== false,
      })
    }
    for (const cluster of this.options.clusters()) {
      const target = this.options.targetOf(cluster.id)
      if (target?.via !== undefined) use({ ...configOf(target), name: target.via }, cluster, [])
      const state = this.options.stateOf(cluster.id)
      const names = new Set(state?.nodes.flatMap(({ host }) => host ?? []))
      for (const name of names)
        use(
          { ...configOf(state), name },
          cluster,
          state?.nodes.flatMap(({ host, nodeId }) => (host === name ? [nodeId] : [])) ?? [],
        )
    }
    return places
  }

  private add(key: string, place: Place): Entry {
    const { network, nowMs, tell, onFigures } = this.options
    const { name, sshConfig = null } = place
    const entry: Entry = {
      place,
      known: { name, user: '', address: '', port: 0, via: [] },
      reader: new HostReader({
        nowMs,
        onChange: () => this.changed(),
        onFigures: (figures, atMs) => onFigures(name, atMs, figures),
        connect: async () => {
          const connection = await network(sshConfig).connect(name)
          // What failed on the way is told of the jump host only.
          if (!connection.ok) tell(name, stepOf('channel', connection, ''))
          return connection
        },
      }),
    }
    this.entries.set(key, entry)
    this.find(entry)
    return entry
  }

  private find(entry: Entry): void {
    const { name, sshConfig = null } = entry.place
    void this.turn().then(async () => {
      const known = await findHost(name, sshConfig)
      entry.known = { ...known, via: await wayTo(known.via, sshConfig) }
      this.changed()
    })
  }

  private changed(): void {
    this.gathering ??= setTimeout(() => {
      this.gathering = undefined
      this.topic.publish(this.list())
    }, GATHER_MS)
  }
}
