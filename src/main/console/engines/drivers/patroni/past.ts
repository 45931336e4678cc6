import type { PastLines } from '../../cause-table'
import { PAST as POSTGRES } from '../postgres/past'

/** The checkpoint with which the member's own WAL ends after crash recovery. */
const OWN_END = /^Local timeline=\d+ lsn=([\dA-F]{1,8})\/([\dA-F]{1,8})/
const FORK = /^(?:\s*stderr=)?(?:pg_rewind: )?servers diverged at WAL location ([\dA-F]{1,8})\/([\dA-F]{1,8})/

/** With archiving on, as in Patroni's crash recovery, a shutdown writes its checkpoint into a new segment. */
const SEGMENT_BYTES_MIN = 1n << 20n
const SEGMENT_HEADER_BYTES = 40n

function positionIn(message: string | undefined, pattern: RegExp): bigint | null {
  const [, high, low] = pattern.exec(message ?? '') ?? []
  return high && low ? (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`) : null
}

export const PAST: PastLines = {
  ...POSTGRES,
  landmarks: [...POSTGRES.landmarks, 'promoted self', 'demot', 'crash recovery', 'local timeline', 'servers diverged'],
  leads: new RegExp(String.raw`^no action\. I am \(\S+\),? the leader with the lock|${POSTGRES.leads.source}`),
  events: [
    ['lock-taken', /^(acquired session lock as a leader|promoted self to leader by acquiring session lock)/],
    ['lock-released', /^Leader key released/],
    ['no-leader', /^Lock owner: None(;|$)/],
    ['leader-known', /^Lock owner: (?<leader>[^;\s]+)/],
    ['follows', /^no action\. I am \(\S+\),? a secondary,? and following a (standby )?leader \((?<leader>[^)\s]+)\)/],
    ['transfer-receiving', /^trying to bootstrap from (leader|replica) /],
    ['transfer-received', /^replica has been created using (?<method>\w+)/],
    ['transfer-failed', /^failed to bootstrap from (leader|replica) /],
    ['rewind', /^running pg_rewind from /],
  ],
  discards: new RegExp(`${OWN_END.source}|${FORK.source}`),
  countDiscarded(lines) {
    const rewind = lines.findIndex(({ message }) => FORK.test(message))
    const fork = positionIn(lines[rewind]?.message, FORK)
    const end = positionIn(lines[rewind - 1]?.message, OWN_END)
    if (fork === null || end === null || end <= fork) return null
    return { count: Number(end - fork), unit: 'bytes', isUpperBound: end % SEGMENT_BYTES_MIN === SEGMENT_HEADER_BYTES }
  },
}
