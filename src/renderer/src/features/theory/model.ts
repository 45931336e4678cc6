/** View helpers for scenarios and verdicts. Pure. */
import { formatValue, type Operation, type Value } from '#managed/core/checker'
import type { Half, Scenario, Settings, Verdict } from '#managed/theory'
import { settingsOf } from '#managed/theory/settings'
import type { DrawnRequest } from '../../composables/history/layout'

/** Returns the variant (`holds` or `breaks`) that has exactly these settings, or null for custom settings. */
export const variantOf = (scenario: Scenario, settings: Settings): Half | null =>
  (['holds', 'breaks'] as const).find((half) =>
    Object.entries(settingsOf(scenario, half)).every(([id, value]) => settings[id] === value),
  ) ?? null

export const isSearch = ({ breaks }: Scenario): boolean => 'among' in breaks

/** Returns the time of the last event in the verdict's evidence, or null if it has no time. */
export function verdictTimeOf({ reason }: Verdict): number | null {
  if (reason?.kind !== 'history') return reason?.steps.findLast(({ atMs }) => atMs !== null)?.atMs ?? null
  const last = reason.operations.find(({ index }) => index === reason.marked) ?? reason.operations.at(-1)
  return last?.completedAt ?? last?.invokedAt ?? null
}

export const valueText = (value: Value): string => (typeof value === 'string' ? value : formatValue(value))

/** Returns the value that was written, or the values that were returned. */
export function valuesOf({ f, input, output }: Operation): string[] {
  const value = f === 'write' ? input : output
  return value === null ? [] : Array.isArray(value) ? (value as readonly Value[]).map(valueText) : [valueText(value)]
}

const VERBS: Readonly<Record<string, string>> = { write: 'put', read: 'get' }
export const verbOf = ({ f }: Operation): string => VERBS[f] ?? f

export function drawnRequests(
  operations: readonly (Operation & { readonly node?: string })[],
  marked: number | null,
): DrawnRequest[] {
  const lastMs = Math.max(...operations.map(({ invokedAt, completedAt }) => completedAt ?? invokedAt ?? 0))
  return operations.map((operation) => ({
    client: operation.process,
    f: verbOf(operation),
    key: valueText(operation.key),
    values: valuesOf(operation),
    outcome: operation.outcome,
    by: operation.node === undefined ? [] : [operation.node],
    fromMs: operation.invokedAt ?? 0,
    untilMs: operation.completedAt ?? lastMs + 1,
    isWrong: operation.index === marked,
  }))
}
