/** The settings that a member's PostgreSQL gets at its next start. Pure. */
import type { MemberStatus } from './responses'

/** A hot standby needs each at least as high as its primary. Patroni starts it with the higher value. */
const BOUND_BY_PRIMARY = [
  'max_connections',
  'max_locks_per_transaction',
  'max_prepared_transactions',
  'max_wal_senders',
  'max_worker_processes',
]
const SETTINGS_MAX = 16

/** Returns entries such as `max_connections: 40->30`. With `way`, only those whose order of restarts matters. */
export function pendingSettings(status: MemberStatus | undefined, way?: 'lowered' | 'raised'): string[] {
  return Object.entries(status?.pending_restart_reason ?? {})
    .flatMap(([name, { old_value: from, new_value: to }]) => {
      const isThatWay = way === 'lowered' ? Number(to) < Number(from) : Number(to) > Number(from)
      if (!/^[\w.]+$/.test(name) || (way && !(isThatWay && BOUND_BY_PRIMARY.includes(name)))) return []
      // Other values, such as a connection string, may hold a password.
      return [from, to].every((value) => /^(-?\d+|on|off)$/.test(value)) ? `${name}: ${from}->${to}` : name
    })
    .slice(0, SETTINGS_MAX)
}
