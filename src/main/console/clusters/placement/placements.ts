/**
 * Places the members of every cluster. For each level the first of these counts: the user's assignment to the member,
 * the engine's tags, the zone that the user gave its host, the member's address.
 */
import * as v from 'valibot'
import { clusterId as clusterIdSchema, nodeId as nodeIdSchema } from '../../../../contract/fields'
import { byLevel, domainName, type MemberPlacement, type placementContract } from '../../../../contract/placement'
import { diff, fail, filterByName, ok, type Result } from '../../../../core/base'
import {
  DOMAIN_LEVELS,
  type DomainLevel,
  type ExpectedMember,
  type MemberLocation,
  type NodeObservation,
} from '../../../../core/observation'
import { locationOf, sshHostOf, withLocation } from '../../../../core/observe'
import type { Handlers } from '../../../../wire/handlers'

export const placementsSchema = v.array(
  v.object({
    clusterId: clusterIdSchema,
    nodeId: nodeIdSchema,
    location: v.object(byLevel(v.exactOptional(domainName))),
  }),
)
type StoredPlacement = v.InferOutput<typeof placementsSchema>[number]

/** Locations by the name, id or address of a member. */
type Declared = readonly (readonly [string, Levels])[]

type Levels = { readonly [Level in DomainLevel]?: string | null | undefined }

const levelsOf = (given: Levels): MemberLocation =>
  Object.fromEntries(DOMAIN_LEVELS.flatMap((level) => (given[level] ? [[level, given[level]]] : [])))

export interface PlacementPorts {
  readonly stored: { get(): readonly StoredPlacement[]; set(all: StoredPlacement[]): Result<null> }
  /** The zones in the list of clusters, by member id. An entry in `stored` replaces one. */
  readonly listedZonesOf: (clusterId: string) => ReadonlyMap<string, string>
  /** The zones of hosts, by host name or SSH destination. */
  readonly hostZones: () => Readonly<Record<string, string>>
  /** The SSH destination through which a cluster is observed. */
  readonly viaOf: (clusterId: string) => string | undefined
  /** Resolves once all clusters are loaded. */
  readonly loaded: () => Promise<unknown>
  readonly onPlaced: (clusterId: string, members: readonly ExpectedMember[]) => void
}

interface Entry {
  members: readonly ExpectedMember[]
  placed: readonly ExpectedMember[]
  /** The last tags of each member, which outlast its failure. */
  readonly reported: Map<string, MemberLocation | undefined>
}

export class Placements {
  readonly #ports: PlacementPorts
  readonly #entries = new Map<string, Entry>()
  #declared: ReadonlyMap<string, Declared> = new Map()

  constructor(ports: PlacementPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'placement.get': async ({ clusterId }) => {
      await this.#ports.loaded()
      return this.#list(clusterId)
    },
    'placement.set': async ({ clusterId, nodeId, ...changes }) => {
      await this.#ports.loaded()
      const ids = new Set(this.membersOf(clusterId).map(({ id }) => id))
      if (!ids.has(nodeId)) return fail('not-found', 'There is no such member.')
      const location = levelsOf({ ...this.assignedIn(clusterId).get(nodeId), ...changes })
      const others = this.#ports.stored
        .get()
        .filter((each) => each.clusterId !== clusterId || (each.nodeId !== nodeId && ids.has(each.nodeId)))
      const saved = this.#ports.stored.set([...others, { clusterId, nodeId, location }])
      if (!saved.ok) return fail('internal', saved.error.message, saved.error.hint)
      this.#place(clusterId)
      return this.#list(clusterId)
    },
  } satisfies Handlers<Pick<typeof placementContract, 'placement.get' | 'placement.set'>>

  /** Sets the expected members of a cluster. */
  expect(clusterId: string, members: readonly ExpectedMember[]): void {
    const ids = new Set(members.map(({ id }) => id))
    const reported = [...(this.#entries.get(clusterId)?.reported ?? [])].filter(([id]) => ids.has(id))
    const placed = this.#locate(clusterId, members, new Map(reported))
    this.#entries.set(clusterId, { members, placed, reported: new Map(reported) })
    this.#ports.onPlaced(clusterId, placed)
  }

  /** Takes note of the member's tags. */
  observe({ clusterId, nodeId, reachability, location }: NodeObservation): void {
    const reported = this.#entries.get(clusterId)?.reported
    if ((reachability !== 'ok' && !location) || diff(reported?.get(nodeId), location) === undefined) return
    reported?.set(nodeId, location)
    this.#place(clusterId)
  }

  /** By the id of each declared cluster. These replace any stored assignments. */
  declare(declared: ReadonlyMap<string, Declared>): void {
    this.#declared = declared
    this.refresh()
  }

  /** Places all members again, after the zones of hosts have changed. */
  refresh(): void {
    for (const clusterId of this.#entries.keys()) this.#place(clusterId)
  }

  membersOf(clusterId: string): readonly ExpectedMember[] {
    return this.#entries.get(clusterId)?.placed ?? []
  }

  /** Returns what a managed member should not share with other replicas: its zone, or else its host. */
  zoneOf(clusterId: string, nodeId: string, sshHost: string | undefined): string | null {
    const { host = sshHost, zone } = this.assignedIn(clusterId).get(nodeId) ?? {}
    return zone ?? this.#zonesByHost().get(sshHost ?? '') ?? (host === undefined ? null : `host ${host}`)
  }

  /** A cluster whose history is retained gets its assignments back if it is attached again. */
  forget(clusterId: string, keepsHistory: boolean): void {
    this.#entries.delete(clusterId)
    const { stored } = this.#ports
    if (!keepsHistory && stored.get().some((each) => each.clusterId === clusterId))
      stored.set(stored.get().filter((each) => each.clusterId !== clusterId))
  }

  /** Returns what the user or the configuration file assigned, by member id. */
  assignedIn(clusterId: string, members = this.membersOf(clusterId)): ReadonlyMap<string, MemberLocation> {
    const declared = this.#declared.get(clusterId)
    if (declared !== undefined)
      return new Map(
        declared.flatMap(([name, location]) =>
          filterByName(members, name, (each) => [each.id, each.name, each.endpoint]).map(({ id }) => [
            id,
            levelsOf(location),
          ]),
        ),
      )
    return new Map<string, MemberLocation>([
      ...[...this.#ports.listedZonesOf(clusterId)].map(([id, zone]) => [id, { zone }] as const),
      ...this.#ports.stored
        .get()
        .flatMap((each) => (each.clusterId === clusterId ? [[each.nodeId, each.location] as const] : [])),
    ])
  }

  #zonesByHost(): ReadonlyMap<string, string> {
    const zones = Object.entries(this.#ports.hostZones())
    return new Map([...zones.map(([host, zone]) => [sshHostOf(host), zone] as const), ...zones])
  }

  #locate(clusterId: string, members: readonly ExpectedMember[], reported: Entry['reported']): ExpectedMember[] {
    const [assigned, zones, via] = [
      this.assignedIn(clusterId, members),
      this.#zonesByHost(),
      this.#ports.viaOf(clusterId),
    ]
    return members.map((member) => {
      const placed = withLocation(member, { ...reported.get(member.id), ...assigned.get(member.id) }, via)
      const domain = placed.domain ?? zones.get(placed.host ?? '') ?? zones.get(member.host ?? '')
      return domain === undefined ? placed : { ...placed, domain }
    })
  }

  #place(clusterId: string): void {
    const entry = this.#entries.get(clusterId)
    if (entry === undefined) return
    const placed = this.#locate(clusterId, entry.members, entry.reported)
    if (diff(entry.placed, placed) === undefined) return
    entry.placed = placed
    this.#ports.onPlaced(clusterId, placed)
  }

  #list(clusterId: string): Result<MemberPlacement[], 'not-found'> {
    if (!this.#entries.has(clusterId)) return fail('not-found', 'There is no such cluster.')
    const assigned = this.assignedIn(clusterId)
    return ok(
      this.membersOf(clusterId).map((member) => {
        const { id, name, endpoint } = member
        return { id, name: name || id, endpoint, location: locationOf(member), assigned: assigned.get(id) ?? {} }
      }),
    )
  }
}
