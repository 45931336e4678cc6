/** Follows the advice on the spread by itself, one step per interval, for the clusters that have opted in. */
import * as v from 'valibot'
import { t, type Result, type Translations } from '#core/base'
import { clusterId as clusterIdSchema } from '#contract/fields'
import { rebalanceEveryMs, type Rebalancing, type TuningAction, type TuningAdvice } from '#contract/tuning'
import { SKEW_MAX, skewOf, type LoadedGroup } from '#core/foresight'
import { spreadAdvice } from './spread'

export const rebalancingSchema = v.array(
  v.object({
    clusterId: clusterIdSchema,
    everyMs: rebalanceEveryMs,
    /** The skew before the last move of slots, until the writes are even. */
    movedAtSkew: v.nullable(v.number()),
  }),
)
type Entry = v.InferOutput<typeof rebalancingSchema>[number]

export interface RebalancerPorts {
  readonly nowMs: () => number
  readonly stored: { get(): readonly Entry[]; set(all: Entry[]): Result<null> }
  /** Null unless all members respond, all groups have leaders, and no change is in progress. */
  readonly groupsOf: (clusterId: string) => readonly LoadedGroup[] | null
  /** Why the cluster may not be changed without a person; null if it may. */
  readonly whyHeld: (clusterId: string) => Translations | null
  /** Makes the change as an audited call. */
  readonly perform: (clusterId: string, action: TuningAction) => Promise<Result<unknown>>
}

/** The writes of each group, summed over the samples since the cluster last settled. */
interface Window {
  readonly sinceMs: number
  readonly writes: Map<number, number>
  samples: number
}

/** Slots move again only if the last move brought the skew below this share. */
const PROGRESS_SHARE = 0.95

export class Rebalancer {
  readonly #ports: RebalancerPorts
  readonly #windows = new Map<string, Window>()
  readonly #acting = new Set<string>()

  constructor(ports: RebalancerPorts) {
    this.#ports = ports
  }

  set(clusterId: string, everyMs: number | null): Result<null> {
    this.#windows.delete(clusterId)
    return this.#save(clusterId, everyMs === null ? null : { clusterId, everyMs, movedAtSkew: null })
  }

  forget(clusterId: string): void {
    if (this.#entryOf(clusterId)) this.set(clusterId, null)
  }

  status(clusterId: string): Rebalancing {
    const everyMs = this.#entryOf(clusterId)?.everyMs ?? null
    if (everyMs === null) return { everyMs, text: t`Automatic rebalancing is off.` }
    const [held, seconds] = [this.#ports.whyHeld(clusterId), everyMs / 1_000]
    return {
      everyMs,
      text: held
        ? t`Automatic rebalancing is on, but is on hold: ${held}`
        : t`Automatic rebalancing is on: at most one step every ${seconds} s, each recorded in the audit log.`,
    }
  }

  advice(clusterId: string, groups = this.#ports.groupsOf(clusterId)): TuningAdvice {
    const before = this.#entryOf(clusterId)?.movedAtSkew ?? Infinity
    return spreadAdvice(groups, (skewOf(groups ?? []) ?? 1) < PROGRESS_SHARE * before)
  }

  /** Samples the load, and takes a step once a cluster has been settled for its whole interval. */
  async tick(): Promise<void> {
    const idle = this.#ports.stored.get().filter(({ clusterId }) => !this.#acting.has(clusterId))
    await Promise.all(idle.map((entry) => this.#tend(entry)))
  }

  async #tend(entry: Entry): Promise<void> {
    const { clusterId, everyMs, movedAtSkew } = entry
    const groups = this.#meanLoad(clusterId, everyMs)
    if (groups === null) return
    const [{ action }, skew] = [this.advice(clusterId, groups), skewOf(groups)]
    if (movedAtSkew !== null && skew !== null && skew <= SKEW_MAX)
      this.#save(clusterId, { ...entry, movedAtSkew: null })
    if (action === undefined) return
    this.#acting.add(clusterId)
    const done = await this.#ports.perform(clusterId, action).finally(() => this.#acting.delete(clusterId))
    const current = this.#entryOf(clusterId)
    if (done.ok && current && action.kind === 'move') this.#save(clusterId, { ...current, movedAtSkew: skew })
  }

  /** Adds a sample. At the end of an interval it returns the groups with their mean load, and starts the next. */
  #meanLoad(clusterId: string, everyMs: number): readonly LoadedGroup[] | null {
    const nowMs = this.#ports.nowMs()
    const groups = this.#ports.whyHeld(clusterId) === null ? this.#ports.groupsOf(clusterId) : null
    const window = this.#windows.get(clusterId) ?? { sinceMs: nowMs, writes: new Map<number, number>(), samples: 0 }
    this.#windows.delete(clusterId)
    if (groups === null || nowMs < window.sinceMs) return null
    window.samples += 1
    for (const { id, writesPerSecond } of groups) window.writes.set(id, (window.writes.get(id) ?? 0) + writesPerSecond)
    if (nowMs - window.sinceMs >= everyMs)
      return groups.map((group) => ({ ...group, writesPerSecond: (window.writes.get(group.id) ?? 0) / window.samples }))
    this.#windows.set(clusterId, window)
    return null
  }

  #entryOf(clusterId: string): Entry | undefined {
    return this.#ports.stored.get().find((each) => each.clusterId === clusterId)
  }

  #save(clusterId: string, entry: Entry | null): Result<null> {
    const { stored } = this.#ports
    return stored.set([...stored.get().filter((each) => each.clusterId !== clusterId), ...(entry ? [entry] : [])])
  }
}
