/** Detects a switchover that an operator has requested. */
import { parseFields, numericField, type Fields } from './fields'

/** The mark outlives the command: the other members take seconds to follow. */
const MARK_TTL_MS = 10_000

/** True while FAILOVER is in progress. Valkey also reports CLUSTER FAILOVER. */
export const isFailingOver = (info: Fields): boolean =>
  (info.get('master_failover_state') ?? 'no-failover') !== 'no-failover' ||
  info.get('paused_reason') === 'failover_in_progress'

/** Returns how many FAILOVER commands the server has accepted, from INFO commandstats. */
export function failoverCount(stats: Fields): number {
  const failover = parseFields(stats.get('cmdstat_failover') ?? '', ',', '=')
  return numericField(failover, 'calls', 0) - numericField(failover, 'failed_calls', 0)
}

/** Counts the mfstart messages in CLUSTER INFO. CLUSTER FAILOVER starts with one, unless it has FORCE or TAKEOVER. */
export const manualFailoverCount = (state: Fields): number =>
  numericField(state, 'cluster_stats_messages_mfstart_sent', 0) +
  numericField(state, 'cluster_stats_messages_mfstart_received', 0)

/** Most switchovers finish between two polls, and show only in a counter. Create one per session. */
export class SwitchoverDetector {
  #observeCount = Infinity
  #untilMs = 0

  observeCount(count: number): void {
    if (count > this.#observeCount) this.mark()
    this.#observeCount = count
  }

  mark(): void {
    this.#untilMs = performance.now() + MARK_TTL_MS
  }

  get isRecent(): boolean {
    return performance.now() < this.#untilMs
  }
}
