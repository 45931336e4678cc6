/** Determines why a primary or a Galera node rejects or blocks writes. Pure. */
import type { GroupObservation, Reading } from '#core/observation'
import type { GaleraStatus, CommonStatus } from './responses'
import type { PollContext } from './server'

/** InnoDB accepts writes up to this level of `innodb_force_recovery`. */
const RECOVERY_WRITABLE_MAX = 4
/**
 * A semi-synchronous timeout of this length means that the primary must never fall back to asynchronous replication.
 */
export const INDEFINITE_WAIT_MS = 3_600_000
/**
 * The default of `rpl_semi_sync_master_timeout`. A timeout up to this long is reported only while a commit is waiting.
 */
export const SHORT_WAIT_MS = 10_000

export interface WriteEvidence {
  readonly group: Pick<GroupObservation, 'writesRefused'>
  readonly readings: readonly Reading[]
}

/** Returns the startup option that makes InnoDB read-only; null if it accepts writes. */
export function innodbReadOnlyOption({
  innodb_force_recovery: level = 0,
  innodb_read_only,
}: Pick<CommonStatus, 'innodb_force_recovery' | 'innodb_read_only'>): string | null {
  if (level > RECOVERY_WRITABLE_MAX) return `innodb_force_recovery=${level}`
  return innodb_read_only === true ? 'innodb_read_only=ON' : null
}

export function galeraWriteRejection({
  wsrep_ready,
  wsrep_reject_queries: rejects,
  wsrep_local_state_comment: state,
}: GaleraStatus): Reading | null {
  if (rejects !== 'NONE') return { rule: 'mariadb.rejects-queries', detail: rejects }
  return wsrep_ready ? null : { rule: 'mariadb.not-ready', detail: state }
}

function writeRejectionOf(server: CommonStatus, { engineId, isCommitLocked }: PollContext): Reading | null {
  const option = innodbReadOnlyOption(server)
  if (option !== null) return { rule: `${engineId}.innodb-read-only`, detail: option }
  if (server.read_only) return { rule: `${engineId}.read-only` }
  const variable = (['transaction_read_only', 'tx_read_only'] as const).find((each) => server[each])
  if (variable !== undefined) return { rule: `${engineId}.read-only-transactions`, detail: variable }
  return isCommitLocked ? { rule: 'mariadb.commit-lock' } : null
}

/**
 * Reports only the first cause: exhausted connections and waiting statements follow from it. `modeRejection` is a
 * rejection by replication or by Galera.
 */
export function writeEvidenceOf(
  server: CommonStatus,
  context: PollContext,
  modeRejection: Reading | null,
): WriteEvidence {
  const rejection = writeRejectionOf(server, context) ?? modeRejection
  if (rejection !== null) return { group: { writesRefused: rejection.rule }, readings: [rejection] }
  const { engineId, busiestClient: detail } = context
  const isFull = server.threads_connected >= server.max_connections
  return { group: {}, readings: isFull ? [{ rule: `${engineId}.no-connections`, detail }] : [] }
}
