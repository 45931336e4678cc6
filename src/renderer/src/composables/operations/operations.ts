import { defineStore } from 'pinia'
import { computed, shallowReactive, shallowRef } from 'vue'
import type { OperationSettings } from '#contract/operation-settings'
import type { Run, VerbInput } from '#contract/plans'
import { useStream } from '../connection/useStream'

export type RunAction = 'continue' | 'undo' | 'cancel'

/** What the operation dialog shows. */
export interface OperationRequest {
  readonly clusterId: string
  readonly verb: string
  /** Initial values of the form. Those that the verb does not take are ignored. */
  readonly preset: VerbInput
  /** A run to show instead of the form. */
  readonly runId?: string
  /** The action on that run whose button gets the focus. */
  readonly suggested?: RunAction | undefined
}

/** The runs and operation settings of all clusters, and the content of the window's one operation dialog. */
export const useOperations = defineStore('operations', () => {
  const runs = shallowReactive(new Map<string, Run>())
  /** By cluster id; see `useOperationSettings`. */
  const settings = shallowReactive(new Map<string, OperationSettings>())
  const dialog = shallowRef<OperationRequest | null>(null)
  useStream('operations.watch', {}, (run) => runs.set(run.plan.id, run))

  const byCluster = computed(() =>
    Map.groupBy(
      [...runs.values()].sort((one, other) => other.startedAtMs - one.startedAtMs),
      ({ plan }) => plan.clusterId,
    ),
  )
  /** Newest first. */
  const of = (clusterId: string): readonly Run[] => byCluster.value.get(clusterId) ?? []

  /**
   * Call it before a request. The function that it returns stores the runs of the response, except those that the
   * stream has updated meanwhile.
   */
  function expectRuns(): (received: readonly Run[]) => void {
    const before = new Map(runs)
    return (received) => {
      for (const run of received) if (runs.get(run.plan.id) === before.get(run.plan.id)) runs.set(run.plan.id, run)
    }
  }

  /** Opens the dialog to plan a verb. Nothing changes in the cluster until the user applies the plan. */
  function plan(clusterId: string, verb: string, preset: VerbInput = {}): void {
    dialog.value = { clusterId, verb, preset }
  }
  function show({ plan: { id, clusterId, verb, input } }: Run, suggested?: RunAction): void {
    dialog.value = { clusterId, verb, preset: input, runId: id, suggested }
  }
  return { runs, settings, dialog, of, expectRuns, plan, show }
})
