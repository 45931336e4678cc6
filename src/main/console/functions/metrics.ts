/** The metric families of functions. */
import type { FunctionInfo, FunctionUsage } from '#contract/functions'
import type { MetricFamily } from '../platform/metrics/exposition'

/** `totals`: the usage of each function over all days. */
export function functionFamilies(functions: readonly FunctionInfo[], totals: readonly FunctionUsage[]): MetricFamily[] {
  const family = (
    name: string,
    help: string,
    value: (info: FunctionInfo, usage?: FunctionUsage) => number | null | undefined,
  ): MetricFamily => ({
    name: `quorate_function_${name}`,
    help,
    lines: functions.map((info) => [
      { function: info.name },
      value(
        info,
        totals.find((each) => each.function === info.name),
      ),
    ]),
  })
  return [
    family('runs_total', 'Runs that were started.', (_info, usage) => usage?.runs ?? 0),
    family('failures_total', 'Runs that failed or exceeded a limit.', (_info, usage) => usage?.failures ?? 0),
    family('duration_seconds_total', 'The duration of its runs.', (_info, usage) => usage?.durationSeconds ?? 0),
    family('cpu_seconds_total', 'The CPU time of its runs.', (_info, usage) => usage?.cpuSeconds ?? 0),
    family('cost_total', 'The cost of its runs, at the present prices.', (_info, usage) => usage?.cost),
    family('peak_memory_bytes', 'The most memory that a run has used.', (_info, usage) => usage?.peakMemoryBytes),
    family('running', 'Runs in progress.', ({ running }) => running),
    family('waiting_events', 'Events that wait for a run.', ({ waiting }) => waiting),
    family('failed_events', 'Events that have failed for good.', ({ failed }) => failed),
  ]
}
