/** Derives the facts of progress from successive responses of one member. */
import type { ProgressFacts, ProgressReason, Reading, ReplicaFacts } from '#core/observation'
import { isLeader, isUnstarted, settledIndexOf } from './availability'
import { clientCountersOf } from './client-counters'
import { NO_LEADER, parseAlarm } from './protocol'
import type { EtcdResponse } from './response'
import { RESERVED_FILES } from './limits'

/** etcd applies an entry within milliseconds. */
const STALLED_AFTER_MS = 3_000
const SLOW_FLUSH_MS = 1_000
/** How long a member counts as slow after an entry was seen to wait. */
const SLOW_FOR_MS = 10_000

export const hasSlowFlushes = ({ health }: EtcdResponse): boolean => (health?.lastFlushMs ?? 0) >= SLOW_FLUSH_MS

/** An idle member flushes nothing after a slow flush. Only the commit of its database shows that the disk is back. */
const hasQuickDisk = (response: EtcdResponse): boolean =>
  !hasSlowFlushes(response) || (response.health?.laterCommitMs ?? Infinity) < SLOW_FLUSH_MS

const flushDetail = ({ health }: EtcdResponse): string =>
  `WAL fsync ${Math.round((health?.lastFlushMs ?? 0) / 1_000)} s`

/** A vote counts only once it is on disk. */
export const electionReadings = (response: EtcdResponse): Reading[] =>
  response.status.leader === NO_LEADER && !response.status.isLearner && hasSlowFlushes(response)
    ? [{ rule: 'etcd.slow-election', about: null, detail: flushDetail(response) }]
    : []

/** A leader counts its own entry only once that is on disk (since 3.6), but sends it to the followers before. */
function unappliedCount({ status, raft, health, isRaftBlocked }: EtcdResponse): number {
  const settled = settledIndexOf(status)
  const sent = Object.values(raft?.progress ?? {}).map(({ match, next, state }) =>
    state === 'StateReplicate' && next > match ? next - 1n : match,
  )
  const proposals = health?.metrics?.applied === Number(settled) ? (health.metrics.pending ?? 0) : 0
  return Math.max(
    proposals,
    isRaftBlocked ? 1 : 0,
    ...[status.raftIndex, ...sent].map((index) => Number(index - settled)),
  )
}

function followersOf({ status, raft, members, health }: EtcdResponse, reason: ProgressReason): ReplicaFacts[] {
  return (members ?? []).flatMap((member): ReplicaFacts[] => {
    const [memberId, peer] = [member.ID, raft?.progress[member.ID]]
    if (peer === undefined || memberId === status.header.member_id || isUnstarted(member)) return []
    const [isCopying, attempt] = [peer.state === 'StateSnapshot', health?.metrics?.failedSnapshots.get(memberId) ?? 0]
    const isBehind = peer.match < status.raftIndex && !isCopying && health?.peerStatus[memberId] !== 'down'
    return [
      {
        memberId,
        received: { position: peer.match, isBehind, ...(!member.isLearner && { reason }) },
        ...(isCopying && health?.metrics && { copy: { attempt } }),
      },
    ]
  })
}

const hasAdvanced = (previous: EtcdResponse, { status }: EtcdResponse): boolean =>
  settledIndexOf(previous.status) !== settledIndexOf(status)

export class ProgressReader {
  #previous: EtcdResponse | null = null
  #slowUntilMs = -Infinity
  #commits = 0
  #failures = 0
  /** A scrape has shown confirmed writes that `#commits` does not include yet. */
  #hasConfirmed = false

  isSlow(nowMs: number): boolean {
    return nowMs < this.#slowUntilMs
  }

  next(response: EtcdResponse, nowMs: number): ProgressFacts {
    const [{ status, health }, previous] = [response, this.#previous]
    const { raftIndex, raftAppliedIndex: applied, header, leader, errors } = status
    this.#previous = response
    const count = leader === NO_LEADER ? 0 : unappliedCount(response)
    // Entries are always in flight under load. They wait only if the previous poll saw the same ones.
    const isStill = previous === null || (!hasAdvanced(previous, response) && unappliedCount(previous) > 0)
    if (response.isStatusBlocked || (count > 0 && (hasSlowFlushes(response) || (previous !== null && isStill))))
      this.#slowUntilMs = nowMs + SLOW_FOR_MS
    if (previous !== null) this.#count(previous, response, this.isSlow(nowMs))

    // Between slow flushes the log stands still for seconds, although patient clients may succeed.
    const soon = hasSlowFlushes(response) ? {} : { afterMs: STALLED_AFTER_MS }
    const reason: ProgressReason = {
      rule: 'etcd.leader-stalled',
      ...(hasSlowFlushes(response) && { detail: flushDetail(response) }),
    }
    const [leads, isOpen] = [isLeader(response), leader !== NO_LEADER && !errors.some((each) => parseAlarm(each))]
    const waits = leads && isOpen && count > 0 && (isStill || this.isSlow(nowMs))
    const own: ReplicaFacts = {
      ...(applied !== null && {
        applied: {
          position: applied,
          isBehind: applied < raftIndex && leader !== NO_LEADER,
          ...(!status.isLearner && { reason: { rule: 'etcd.apply-behind', ...(!leads && soon) } }),
        },
      }),
    }
    const { pending, openFiles, openFilesMax = NaN } = health?.metrics ?? {}
    const isPassable =
      pending === 0 && count === 0 && response.isRaftBlocked === false && !this.isSlow(nowMs) && hasQuickDisk(response)
    return {
      commits: this.#commits,
      ...(health?.metrics && { clients: clientCountersOf(health.metrics) }),
      isPassable,
      limits: [
        {
          of: 'connections',
          setting: 'process_max_fds',
          used: openFiles,
          max: openFilesMax - RESERVED_FILES,
          raises: 'near',
        },
      ],
      waiting: waits ? [{ on: 'commit', count, isInferred: isStill, reason: { ...reason, ...(isStill && soon) } }] : [],
      ...(isOpen && health?.metrics && { failedWrites: { total: this.#failures, isCauseGone: isPassable, reason } }),
      replicas: [own, ...(leads ? followersOf(response, { rule: 'etcd.follower-stalled', ...soon }) : [])],
      ...(header.revision !== undefined &&
        applied === raftIndex && { contents: { position: String(applied), counters: `revision=${header.revision}` } }),
    }
  }

  /**
   * Rejected writes advance the log, but not the revision. A slow member also applies writes whose clients have given
   * up, so there only a reply of success counts.
   */
  #count(previous: EtcdResponse, response: EtcdResponse, isSlow: boolean): void {
    const [before, now] = [previous.health?.metrics, response.health?.metrics]
    const hasRisen = (name: 'confirmed' | 'failed'): boolean => (now?.[name] ?? 0) > (before?.[name] ?? Infinity)
    // Clients cancel some requests on a healthy member too.
    if (hasRisen('confirmed')) this.#hasConfirmed = true
    else if (hasRisen('failed') && response.status.leader !== NO_LEADER) this.#failures += 1
    // A scrape comes late, and must not date a commit into a stall.
    if (!hasAdvanced(previous, response)) return
    const isRevised = (response.status.header.revision ?? 0n) > (previous.status.header.revision ?? Infinity)
    const trustsRevision = isLeader(response) && (!isSlow || response.portWithoutMetrics !== undefined)
    if (this.#hasConfirmed || (isRevised && trustsRevision)) this.#commits += 1
    this.#hasConfirmed = false
  }
}
