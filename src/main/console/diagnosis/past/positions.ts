/** Reads the positions of a cluster's members from their files, while all of them are down. */
import { dataDirectoryOf, type Service } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import type { EnginesModule } from '../../engines/module'
import { newestOf, type PositionReader, type StoredPosition } from '../../engines/stored-position'
import type { MemberHosts } from '../../hosts/member-hosts'

/** An operator may restore a member's files during the outage. */
const READ_EVERY_MS = 60_000
const SCRIPT_SECONDS = 8
const MEMBERS_MAX = 9
const LABEL_CHARACTERS_MAX = 100

export interface Positions {
  readonly members: { readonly name: string; readonly label: string }[]
  /** The name of the member that holds all that the others hold, if there is one. */
  readonly newest?: string | undefined
}

interface Reading {
  readonly services: string
  /** By the monotonic clock. */
  readonly atMs: number
  isPending: boolean
  positions: Positions | undefined
}

export class StoppedPositions {
  readonly #hosts: MemberHosts
  readonly #engines: EnginesModule
  readonly #readings = new Map<string, Reading>()

  constructor(hosts: MemberHosts, engines: EnginesModule) {
    this.#hosts = hosts
    this.#engines = engines
  }

  /** Returns the latest result, and starts a read if one is due. Undefined unless every member's position is known. */
  of(clusterId: string): Positions | undefined {
    const last = this.#readings.get(clusterId)
    const services = JSON.stringify(this.#hosts.inCluster(clusterId))
    const atMs = performance.now()
    if (last?.services !== services || atMs - last.atMs >= READ_EVERY_MS) {
      const reading = { services, atMs, isPending: true, positions: last?.positions }
      this.#readings.set(clusterId, reading)
      void this.#read(clusterId)
        .catch(() => undefined)
        .then((positions) => Object.assign(reading, { positions, isPending: false }))
    }
    return last?.positions
  }

  isPending(clusterId: string): boolean {
    return this.#readings.get(clusterId)?.isPending === true
  }

  forget(clusterId: string): void {
    this.#readings.delete(clusterId)
  }

  async #read(clusterId: string): Promise<Positions | undefined> {
    const expected = this.#engines.engines.attached(clusterId)?.observed.expected ?? []
    const reader = (await this.#engines.engineOf(clusterId)?.recovery?.loadPosition?.())?.POSITION
    if (reader === undefined || expected.length < 2 || expected.length > MEMBERS_MAX) return undefined
    const reads = expected.map(async ({ id, name }) => {
      const position = await this.#readMember(this.#hosts.serviceOf(clusterId, id), reader)
      return position ? { ...position, name } : []
    })
    const members = (await Promise.all(reads)).flat()
    if (members.length < expected.length) return undefined
    return {
      members: members.map(({ name, label }) => ({ name, label: label.slice(0, LABEL_CHARACTERS_MAX) })),
      newest: newestOf(members)?.name,
    }
  }

  async #readMember(service: Service | null, { script, parse }: PositionReader): Promise<StoredPosition | null> {
    const directory = service && dataDirectoryOf(service)
    if (!directory) return null
    const path = service.binDir === undefined ? '' : `PATH=${shellQuote(service.binDir)}:$PATH`
    const inDirectory = `export LC_ALL=C ${path}; cd ${shellQuote(directory)} || exit\n${script}`
    const asOwner = `as_user "$(owner_of ${shellQuote(directory)})" timeout ${SCRIPT_SECONDS}`
    const result = await this.#hosts.read(service, `${asOwner} sh -c ${shellQuote(inDirectory)} </dev/null 2>/dev/null`)
    return result.ok && result.value.exitCode === 0 ? parse(result.value.output) : null
  }
}
