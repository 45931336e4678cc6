/** Recognises a switchover that an operator has asked for. */
import { fieldsOf, numberOf, type Fields } from './fields'

/** The mark outlasts the command: the other members take seconds to follow. */
const MARK_LASTS_MS = 10_000

/** FAILOVER is under way. Valkey shows CLUSTER FAILOVER too. */
export const isFailingOver = (info: Fields): boolean =>
  (info.get('master_failover_state') ?? 'no-failover') !== 'no-failover' ||
  info.get('paused_reason') === 'failover_in_progress'

/** Of INFO commandstats: how many FAILOVER commands the server has accepted. */
export function failoverCount(stats: Fields): number {
  const failover = fieldsOf(stats.get('cmdstat_failover') ?? '', ',', '=')
  return numberOf(failover, 'calls', 0) - numberOf(failover, 'failed_calls', 0)
}

/** Of CLUSTER INFO. CLUSTER FAILOVER begins with this message, unless it has FORCE or TAKEOVER. */
export const manualFailoverCount = (state: Fields): number =>
  numberOf(state, 'cluster_stats_messages_mfstart_sent', 0) +
  numberOf(state, 'cluster_stats_messages_mfstart_received', 0)

/** Most switchovers end between two polls, and show only in a counter. Keep one for each session. */
export class Switchovers {
  #count = Infinity
  #untilMs = 0

  count(count: number): void {
    if (count > this.#count) this.mark()
    this.#count = count
  }

  mark(): void {
    this.#untilMs = performance.now() + MARK_LASTS_MS
  }

  get isRecent(): boolean {
    return performance.now() < this.#untilMs
  }
}
