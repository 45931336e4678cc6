/** Puts a cluster's manager on the observations of all its members: the declared one, or else the last one detected. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { clusterId as clusterIdSchema } from '#contract/fields'
import { managerOf, type Manager, type NodeObservation } from '#core/observation'

/** A session that marks a manager is missing while that restarts, and for a while after its server has. */
const FORGET_AFTER_MS = 300_000

export const detectedManagersSchema = v.array(
  v.object({
    clusterId: clusterIdSchema,
    atMs: v.number(),
    manager: v.object({
      name: v.string(),
      failsOver: v.boolean(),
      source: v.picklist(['detected', 'declared']),
      command: v.exactOptional(v.string()),
      address: v.exactOptional(v.string()),
      isOptIn: v.exactOptional(v.literal(true)),
    }),
  }),
)
type Stored = v.InferOutput<typeof detectedManagersSchema>[number]

export interface ManagerPorts {
  readonly detected: { get(): readonly Stored[]; set(all: Stored[]): unknown }
  readonly members: (clusterId: string) => readonly { readonly id: string }[]
  readonly declaredManager: (name: string) => Manager
}

interface Detection {
  manager: Manager | null
  /** The last time that a member showed it, or could not be asked. */
  atMs: number
  /** By member id. */
  readonly latest: Map<string, { readonly manager: Manager | undefined; readonly responds: boolean }>
}

export class Managers {
  readonly #ports: ManagerPorts
  readonly #settingOf: (clusterId: string) => string
  readonly #detections = new Map<string, Detection>()

  constructor(ports: ManagerPorts, settingOf: (clusterId: string) => string) {
    this.#ports = ports
    this.#settingOf = settingOf
  }

  of(clusterId: string): Manager | null {
    const setting = this.#settingOf(clusterId)
    if (setting === 'auto') return this.#detectionOf(clusterId).manager
    return setting === 'none' ? null : this.#ports.declaredManager(setting)
  }

  annotate(observation: NodeObservation): NodeObservation {
    this.#record(observation)
    const manager = this.of(observation.clusterId)
    if (manager !== null) return { ...observation, manager }
    if (observation.manager === undefined) return observation
    const { manager: _ignored, ...rest } = observation
    return rest
  }

  /** Drops a manager that no member shows now. */
  redetect(clusterId: string): void {
    this.#hold(clusterId, managerOf(this.#detectionOf(clusterId).latest.values()))
  }

  forget(clusterId: string): void {
    this.#hold(clusterId, null)
    this.#detections.delete(clusterId)
  }

  #record({ clusterId, nodeId, manager, reachability, atMs }: NodeObservation): void {
    const detection = this.#detectionOf(clusterId)
    detection.latest.set(nodeId, { manager, responds: reachability === 'ok' })
    if (manager === undefined && detection.manager === null) return
    const members = this.#ports.members(clusterId).map(({ id }) => detection.latest.get(id))
    const shown = managerOf([...members.filter((each) => each !== undefined), { manager }])
    const best = managerOf([{ manager: shown ?? undefined }, { manager: detection.manager ?? undefined }])
    if (best === shown || members.some((each) => each?.responds === false)) detection.atMs = atMs
    const isGone = !members.includes(undefined) && atMs - detection.atMs > FORGET_AFTER_MS
    this.#hold(clusterId, isGone ? shown : best)
  }

  #hold(clusterId: string, manager: Manager | null): void {
    const [detection, { detected }] = [this.#detectionOf(clusterId), this.#ports]
    if (isDeepStrictEqual(manager, detection.manager)) return
    detection.manager = manager
    const others = detected.get().filter((each) => each.clusterId !== clusterId)
    detected.set(manager === null ? others : [...others, { clusterId, atMs: detection.atMs, manager }])
  }

  #detectionOf(clusterId: string): Detection {
    let detection = this.#detections.get(clusterId)
    if (detection === undefined) {
      const { manager = null, atMs = 0 } = this.#ports.detected.get().find((each) => each.clusterId === clusterId) ?? {}
      this.#detections.set(clusterId, (detection = { manager, atMs, latest: new Map() }))
    }
    return detection
  }
}
