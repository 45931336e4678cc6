import type { EngineRule } from '../../../../contract/engines'
import type { AlertRule } from '../../../../contract/health'
import { DEFAULT_THRESHOLDS, type IssueCode, type Thresholds } from '../../../../core/observe'

const rule = (
  code: IssueCode,
  pendingForMs: number,
  resolveAfterMs: number,
  notify: boolean,
  limit: AlertRule['limit'] = null,
): AlertRule => ({ code, enabled: true, pendingForMs, resolveAfterMs, notify, limit })

/**
 * The pending times are short enough to watch in the sandbox, and long enough to outlast an election (under half a
 * second on loopback, a few seconds in etcd). One failure raises several alerts, so only the most informative ones
 * notify.
 */
export const DEFAULT_RULES: readonly AlertRule[] = [
  rule('quorum-lost', 1_000, 2_000, true),
  rule('no-leader', 2_000, 2_000, true),
  rule('members-disagree', 3_000, 3_000, true),
  rule('two-primaries', 3_000, 3_000, true),
  rule('primary-unconfirmed', 3_000, 1_000, true),
  rule('standby-astray', 15_000, 3_000, true),
  rule('node-failed', 2_000, 3_000, true),
  rule('not-observed', 2_000, 3_000, true),
  rule('cannot-take-over', 10_000, 5_000, true),
  // The findings of `core/progress/` have lasted already.
  rule('writes-stalled', 0, 5_000, true),
  rule('writes-failing', 0, 5_000, true),
  rule('writes-waiting', 2_000, 10_000, true),
  rule('connections-rejected', 2_000, 10_000, true),
  rule('member-stalled', 2_000, 10_000, true),
  rule('member-diverged', 5_000, 10_000, true),
  rule('delivery-stalled', 10_000, 10_000, true),
  rule('request-failing', 10_000, 10_000, true),
  rule('canary-refused', 1_000, 3_000, true),
  rule('canary-failed', 15_000, 3_000, true),
  rule('operation-unfinished', 2_000, 3_000, true),
  rule('route-down', 2_000, 3_000, true),
  rule('dependency-down', 2_000, 2_000, true),
  rule('data-lost', 0, 5_000, true),
  rule('other-cluster', 2_000, 3_000, true),
  rule('member-damaged', 0, 3_000, true),
  rule('quorum-at-risk', 2_000, 3_000, false),
  rule('link-failed', 3_000, 5_000, true),
  rule('link-unstable', 10_000, 5_000, true),
  rule('engine-alarm', 0, 5_000, true),
  rule('misbehaviour', 0, 5_000, true),
  rule('low-availability', 2_000, 3_000, false, { value: DEFAULT_THRESHOLDS.lowAvailabilityShare, unit: 'share' }),
  rule('high-latency', 5_000, 10_000, false, { value: DEFAULT_THRESHOLDS.highLatencyMs, unit: 'ms' }),
  rule('replication-lag', 10_000, 10_000, false, { value: DEFAULT_THRESHOLDS.lagEntries, unit: 'entries' }),
  rule('leader-changes', 0, 5_000, true, { value: DEFAULT_THRESHOLDS.leaderChanges, unit: 'changes' }),
  rule('slow-disk', 1_000, 5_000, true, { value: DEFAULT_THRESHOLDS.slowDiskMs, unit: 'ms' }),
  rule('quota', 0, 5_000, true, { value: DEFAULT_THRESHOLDS.quotaShare, unit: 'share' }),
  // A forecast from minutes of history may be a burst, so it must last.
  rule('runs-out', 600_000, 60_000, true, { value: 3, unit: 'days' }),
  { ...rule('anomaly', 0, 5_000, true), enabled: false },
  rule('certificate-expiry', 0, 5_000, true, { value: DEFAULT_THRESHOLDS.certificateDays, unit: 'days' }),
  rule('clock-offset', 1_500, 5_000, true, { value: DEFAULT_THRESHOLDS.clockOffsetMs, unit: 'ms' }),
  rule('transaction-in-doubt', 1_000, 2_000, true),
  rule('saga-stuck', 3_000, 2_000, true),
  rule('move-waits', 5_000, 2_000, true),
  rule('move-taken-back', 0, 2_000, true),
  rule('group-over-bound', 5_000, 2_000, false),
  // Does not notify, because the host's members are reported as failed too.
  rule('host-away', 5_000, 5_000, false),
  rule('host-disk', 5_000, 60_000, true, { value: DEFAULT_THRESHOLDS.hostDiskShare, unit: 'share' }),
  rule('host-memory', 60_000, 60_000, true, { value: DEFAULT_THRESHOLDS.hostMemoryShare, unit: 'share' }),
  rule('host-cpu', 300_000, 60_000, false, { value: DEFAULT_THRESHOLDS.hostCpuShare, unit: 'share' }),
  rule('host-clock', 15_000, 60_000, true, { value: DEFAULT_THRESHOLDS.hostClockMs, unit: 'ms' }),
]

const ENGINE_RESOLVE_AFTER_MS = 5_000

export const asAlertRule = ({
  code,
  pendingForMs,
  severity,
  isEffect,
  stopsWrites,
  limit,
  source,
}: EngineRule): AlertRule => ({
  ...rule(
    code,
    pendingForMs,
    ENGINE_RESOLVE_AFTER_MS,
    severity !== 'info' && (isEffect !== true || stopsWrites === true),
    limit && { value: limit.value, unit: limit.unit },
  ),
  source,
})

/** Returns the enabled rules of an engine, with the user's limits. Without `rules` it returns the engine's defaults. */
export function engineLimits(
  own: readonly EngineRule[],
  rules: readonly AlertRule[] = [],
): Pick<Thresholds, 'engineRules'> {
  const limits = own.flatMap(
    ({ code, limit, pendingForMs: _pending, source: _source, translations: _words, ...flags }) => {
      const set = rules.find((each) => each.code === code)
      // Disabling a rule resolves its alert, but must not make the summary claim that writes are accepted.
      if (set?.enabled === false && flags.stopsWrites !== true) return []
      return [[code, { ...flags, limit: limit && { ...limit, value: set?.limit?.value ?? limit.value } }] as const]
    },
  )
  return own.length === 0 ? {} : { engineRules: Object.fromEntries(limits) }
}

/** Returns the thresholds that derivations must use, so that an issue appears at the limit of its rule. */
export function thresholdsOf(rules: readonly AlertRule[], base: Thresholds = DEFAULT_THRESHOLDS): Thresholds {
  const limit = (code: IssueCode, otherwise: number): number =>
    rules.find((each) => each.code === code)?.limit?.value ?? otherwise
  const rulesOff = rules.flatMap(({ code, enabled }) => (enabled ? [] : [code]))
  return {
    ...base,
    ...(rulesOff.length > 0 && { rulesOff }),
    highLatencyMs: limit('high-latency', base.highLatencyMs),
    lowAvailabilityShare: limit('low-availability', base.lowAvailabilityShare),
    lagEntries: limit('replication-lag', base.lagEntries),
    leaderChanges: limit('leader-changes', base.leaderChanges),
    slowDiskMs: limit('slow-disk', base.slowDiskMs),
    quotaShare: limit('quota', base.quotaShare),
    certificateDays: limit('certificate-expiry', base.certificateDays),
    clockOffsetMs: limit('clock-offset', base.clockOffsetMs),
    hostDiskShare: limit('host-disk', base.hostDiskShare),
    hostMemoryShare: limit('host-memory', base.hostMemoryShare),
    hostCpuShare: limit('host-cpu', base.hostCpuShare),
    hostClockMs: limit('host-clock', base.hostClockMs),
  }
}
