/** The settings that a member's PostgreSQL gets at its next start. Pure. */
import { CAPACITY_SETTINGS } from '../postgres/queries'
import type { MemberStatus } from './responses'

/**
 * Patroni takes these from the dynamic configuration alone, and silently uses its default in place of a lower value
 * (CMDLINE_OPTIONS in patroni/postgresql/config.py).
 */
export const MINIMUMS: Readonly<Record<string, number>> = {
  max_connections: 25,
  max_locks_per_transaction: 32,
  max_prepared_transactions: 0,
  max_replication_slots: 4,
  max_wal_senders: 3,
  max_worker_processes: 2,
  wal_keep_size: 16 * 2 ** 20,
  wal_level: 0,
  wal_log_hints: 0,
}
const SETTINGS_MAX = 16

/** Returns entries such as `max_connections: 40->30`. With `way`, only those whose order of restarts matters. */
export function pendingSettings(
  status: Pick<MemberStatus, 'pending_restart_reason'> | undefined,
  way?: 'lowered' | 'raised',
): string[] {
  return Object.entries(status?.pending_restart_reason ?? {})
    .flatMap(([name, { old_value: from, new_value: to }]) => {
      const isThatWay = way === 'lowered' ? Number(to) < Number(from) : Number(to) > Number(from)
      if (!/^[\w.]+$/.test(name) || (way && !(isThatWay && CAPACITY_SETTINGS.some((each) => each === name)))) return []
      // Other values, such as a connection string, may hold a password.
      return [from, to].every((value) => /^(-?\d+[a-zA-Z]{0,3}|on|off)$/.test(value)) ? `${name}: ${from}->${to}` : name
    })
    .slice(0, SETTINGS_MAX)
}

/**
 * An older Patroni does not name the pending settings. They are then the `running` values that differ from the
 * `configured` ones.
 */
export function pendingBetween(
  running: Readonly<Record<string, string>>,
  configured: Readonly<Record<string, unknown>>,
): Pick<MemberStatus, 'pending_restart_reason'> {
  const reasons = Object.entries(running).flatMap(([name, from]) => {
    const to = configured[name]
    const isValue = typeof to === 'string' || typeof to === 'number' || typeof to === 'bigint'
    const isIgnored = Number(to) < (MINIMUMS[name] ?? -Infinity)
    return isValue && !isIgnored && String(to) !== from
      ? [[name, { old_value: from, new_value: String(to) }] as const]
      : []
  })
  return { pending_restart_reason: Object.fromEntries(reasons) }
}
