/**
 * Detects a switchover. The REST API lists a scheduled one, but an immediate one shows only in how the leader steps
 * down. Pure.
 */
import { DEFAULT_SETTINGS, acceptsWrites } from './responses'
import { CLOCK_RESOLUTION_MS, dcsAgeMs, dcsUnreachableForMs, type ApiPollResult } from './poll-result'

/**
 * A scheduled switchover is due from this long before its time, and a switchover lasts this long after its last
 * evidence.
 */
const MARGIN_MS = 10_000
/** Each successful read of `/cluster` renews `dcs_last_seen`, and takes at most this long. */
const READ_MS = 4_000

type SwitchoverInput = Pick<ApiPollResult, 'own' | 'cluster' | 'settings' | 'dateMs' | 'requestedAtMs'>

function isScheduledSwitchoverDue({ cluster, dateMs }: SwitchoverInput): boolean {
  return Math.abs(Date.parse(cluster?.scheduled_switchover?.at ?? '') - dateMs) <= MARGIN_MS
}

/**
 * With etcd's v3 API, `/cluster` is served from a cache and still renews `dcs_last_seen`. So a leader that has lost the
 * DCS steps down as if on request, and this shows only seconds later.
 */
export const hasLostDcs = (poll: SwitchoverInput): boolean =>
  dcsUnreachableForMs(poll) !== null || (poll.cluster === null && (dcsAgeMs(poll) ?? 0) > READ_MS)

/** Patroni also demotes a running leader if it has lost the DCS, or if PostgreSQL crashes and may not be restarted. */
function stepsDownOnRequest(poll: SwitchoverInput): boolean {
  const { own } = poll
  const { loop_wait, primary_start_timeout, master_start_timeout } = poll.settings ?? DEFAULT_SETTINGS
  const isStopping = own.role === 'demoted' || (own.state === 'stopping' && !own.cluster_unlocked)
  return (
    isStopping &&
    (dcsAgeMs(poll) ?? Infinity) <= loop_wait * 1_000 + CLOCK_RESOLUTION_MS &&
    primary_start_timeout > 0 &&
    master_start_timeout > 0
  )
}

/** Returns a function that takes each poll of one member and returns whether a switchover is in progress. */
export function createSwitchoverDetector(): (poll: SwitchoverInput) => boolean {
  let [lastLeaderAtMs, lastEvidenceAtMs] = [-Infinity, -Infinity]
  return (poll) => {
    const { own, requestedAtMs } = poll
    const stepsDown = requestedAtMs - lastLeaderAtMs <= MARGIN_MS && stepsDownOnRequest(poll)
    if (stepsDown || isScheduledSwitchoverDue(poll)) lastEvidenceAtMs = requestedAtMs
    const isLeader =
      (acceptsWrites(own) || own.role === 'standby_leader') && own.state === 'running' && !own.cluster_unlocked
    lastLeaderAtMs = isLeader || (stepsDown && own.state === 'stopping') ? requestedAtMs : -Infinity
    if (hasLostDcs(poll)) lastLeaderAtMs = lastEvidenceAtMs = -Infinity
    return requestedAtMs - lastEvidenceAtMs <= MARGIN_MS
  }
}
