/** When each member last became a primary, for engines that space their elections. */
import type { Run } from '#contract/plans'
import type { NodeObservation } from '#core/observation'

export class Promotions {
  /** By cluster id, then by member id. */
  readonly #seen = new Map<string, Map<string, { readonly isPrimary: boolean; readonly atMs: number }>>()

  observe({ clusterId, nodeId, atMs, reachability, groups }: NodeObservation): void {
    if (reachability !== 'ok') return
    if (!this.#seen.has(clusterId)) this.#seen.set(clusterId, new Map())
    const members = this.#seen.get(clusterId)
    const [last, isPrimary] = [members?.get(nodeId), groups.some(({ role }) => role === 'primary')]
    if (last?.isPrimary !== isPrimary)
      members?.set(nodeId, { isPrimary, atMs: last && isPrimary ? atMs : (last?.atMs ?? 0) })
  }

  /** By member id. `runs` cover what an earlier console has seen. */
  of(clusterId: string, runs: readonly Run[]): Record<string, number> {
    const observed = [...(this.#seen.get(clusterId) ?? [])].map(([id, { atMs }]) => [id, atMs] as const)
    const made = runs.flatMap(({ plan, steps, endedAtMs, startedAtMs }) =>
      plan.steps.flatMap(({ memberId, isPointOfNoReturn }, i) =>
        plan.clusterId === clusterId && isPointOfNoReturn && memberId !== null && steps[i] === 'done'
          ? [[memberId, endedAtMs ?? startedAtMs] as const]
          : [],
      ),
    )
    return Object.fromEntries([...observed, ...made].sort(([, a], [, b]) => a - b))
  }
}
