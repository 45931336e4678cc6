/** Why a primary, or a node of Galera, refuses or blocks writes. Pure. */
import type { GroupObservation, Reading } from '../../../../core/observation'
import { NO_SPACE, type Galera, type Server } from './answers'
import type { Round } from './server'

/** Up to this level of `innodb_force_recovery`, InnoDB takes writes. */
const RECOVERY_WRITABLE_MAX = 4

export interface WriteEvidence {
  readonly group: Pick<GroupObservation, 'writesRefused' | 'writesInDoubt'>
  readonly readings: readonly Reading[]
}

/** The start option that makes InnoDB read-only; null if it takes writes. */
export function innodbReadOnlyBy({ innodb_force_recovery: level = 0, innodb_read_only }: Server): string | null {
  if (level > RECOVERY_WRITABLE_MAX) return `innodb_force_recovery=${level}`
  return innodb_read_only === true ? 'innodb_read_only=ON' : null
}

export function galeraRefusal({
  wsrep_ready,
  wsrep_reject_queries: rejects,
  wsrep_local_state_comment: state,
}: Galera): Reading | null {
  if (rejects !== 'NONE') return { rule: 'mariadb.rejects-queries', detail: rejects }
  return wsrep_ready ? null : { rule: 'mariadb.not-ready', detail: state }
}

function refusalOf(server: Server, { isCommitLocked }: Round): Reading | null {
  const option = innodbReadOnlyBy(server)
  if (option !== null) return { rule: 'mariadb.innodb-read-only', detail: option }
  if (server.read_only) return { rule: 'mariadb.read-only' }
  const variable = (['transaction_read_only', 'tx_read_only'] as const).find((each) => server[each])
  if (variable !== undefined) return { rule: 'mariadb.read-only-transactions', detail: variable }
  return isCommitLocked ? { rule: 'mariadb.commit-lock' } : null
}

function doubtOf(server: Server, { waitState }: Round): Reading | null {
  if (waitState === NO_SPACE) return { rule: 'mariadb.disk-full' }
  if (waitState !== null) return { rule: 'mariadb.commits-wait', detail: waitState }
  return server.threads_connected >= server.max_connections ? { rule: 'mariadb.no-connections' } : null
}

/**
 * Only the first reason is reported: connections run out and statements wait because of it. `ofMode` is a refusal by
 * replication or by Galera.
 */
export function writeEvidenceOf(server: Server, round: Round, ofMode: Reading | null): WriteEvidence {
  const refusal = refusalOf(server, round) ?? ofMode
  if (refusal !== null) return { group: { writesRefused: refusal.rule }, readings: [refusal] }
  const doubt = doubtOf(server, round)
  return doubt === null ? { group: {}, readings: [] } : { group: { writesInDoubt: doubt.rule }, readings: [doubt] }
}
